using RestReplicas.Documents.Locks;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents;

/// <summary>Writes changes that are computed from stored documents, and keeps those documents locked until the outcome is known.</summary>
public sealed class LockedWriter(DocumentLocks locks, WritePreparer preparer, CommandProposer proposer)
{
    /// <summary>
    /// Computes changes and writes them, until they are applied to the same versions that they were computed from ("The life of a
    /// write" in PROTOCOL.md). It never retries after an unknown outcome.
    /// </summary>
    internal async ValueTask<WriteResult> Write(WriteAttempt attempt, ComputedWrite write, MemoryReserver reserve)
    {
        if (!proposer.CanWrite)
        {
            return new WriteResult.NotLeader();
        }

        // All locks are taken again if there are more, because they must be taken in order.
        WriteResult result;
        do
        {
            result = await WriteWithLocks(attempt, write, reserve);
        }
        while (attempt.ShouldRepeat(result));
        return result;
    }

    /// <summary>Holds the locks until the outcome is known, the time is over, or the write needs more of them.</summary>
    private async ValueTask<WriteResult> WriteWithLocks(WriteAttempt attempt, ComputedWrite write, MemoryReserver reserve)
    {
        using var documentLock = new DocumentLock(locks, write.Locks, write.DelaysPlainWrites);
        var revoked = attempt.Caller.Revoked;
        if (!await documentLock.Take(attempt.Deadline, revoked) || !await documentLock.WaitForQueued(attempt.Deadline, revoked))
        {
            return new DocumentRefusal.Overloaded();
        }

        WriteResult result;
        do
        {
            var (changes, known) = await preparer.Prepare(attempt, write.Compute, reserve);
            result = known ?? await proposer.Propose(attempt, changes);
        }
        while (attempt.ShouldRepeat(result) && !write.TryAddLocks());
        return result;
    }
}
