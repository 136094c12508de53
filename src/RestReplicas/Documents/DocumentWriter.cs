using RestReplicas.Documents.Locks;
using RestReplicas.Documents.Patches;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents;

/// <summary>The entry for every change that a client causes. It writes plain changes itself, and passes computed ones on.</summary>
public sealed class DocumentWriter(
    DocumentLocks locks, WritePreparer preparer, CommandProposer proposer, LockedWriter locked, ChainedWriter chained)
{
    /// <inheritdoc cref="CommandProposer.CanWrite"/>
    internal bool CanWrite => proposer.CanWrite;

    /// <summary>
    /// Proposes changes as one command. Returns <see cref="WriteResult.NotLeader"/> immediately if this node does not lead. A write
    /// is not cancelled when its client disconnects, because it may happen anyway: the deadline ends the wait.
    /// </summary>
    public async ValueTask<WriteResult> Write(WriteAttempt attempt, IReadOnlyList<Change> changes)
    {
        if (!await locks.WaitBeforePlainWrite(changes, attempt.Deadline, attempt.Caller.Revoked))
        {
            return new DocumentRefusal.Overloaded();
        }

        WriteResult result;
        do
        {
            // A put is stale if it was not checked against the present schema, as when this node did not serve yet.
            var (checkedChanges, known) = proposer.CanWrite ? await preparer.CheckConstraints(attempt, changes) : Computation.Of(changes);
            result = known ?? await proposer.Propose(attempt, checkedChanges);
        }
        while (attempt.ShouldRepeat(result) && changes.Any(change => change is Change.Put));
        return await proposer.PreferEarlierOutcome(attempt, result);
    }

    /// <inheritdoc cref="LockedWriter.Write"/>
    public ValueTask<WriteResult> ComputeAndWrite(WriteAttempt attempt, ComputedWrite write, MemoryReserver reserve) =>
        locked.Write(attempt, write, reserve);

    /// <summary>Like <see cref="ComputeAndWrite"/>, but concurrent patches of a document do not wait for each other's commits.</summary>
    public ValueTask<WriteResult> Patch(WriteAttempt attempt, PatchingWrite write, MemoryReserver reserve) =>
        chained.Write(attempt, write, reserve);

    /// <inheritdoc cref="CommandProposer.PreferEarlierOutcome"/>
    internal ValueTask<WriteResult> PreferEarlierOutcome(WriteAttempt attempt, WriteResult result) =>
        proposer.PreferEarlierOutcome(attempt, result);

    /// <inheritdoc cref="CommandProposer.FindEarlierOutcome"/>
    internal ValueTask<WriteResult?> FindEarlierOutcome(WriteAttempt attempt) => proposer.FindEarlierOutcome(attempt);
}
