using RestReplicas.Documents.Locks;
using RestReplicas.Documents.Patches;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents;

/// <summary>
/// Writes patches. Concurrent patches of a document do not wait for each other's commits: each builds on the last queued one. If two such
/// tries are stale, the patch becomes a locked write, so that failures of other patches cannot starve it.
/// </summary>
public sealed class ChainedWriter(
    INodeView node, DocumentLocks locks, WritePreparer preparer, CommandProposer proposer, LockedWriter locked)
{
    private const int ChainedTries = 2;

    /// <summary>The idempotency keys of the queued patches. The values are not used.</summary>
    private readonly ConcurrentDictionary<KeyHash, bool> _queuedKeys = new();

    internal async ValueTask<WriteResult> Write(WriteAttempt attempt, PatchingWrite write, MemoryReserver reserve)
    {
        var result = await PatchWithSameLocks(attempt, write, Reserve);
        while (result is DocumentRefusal.NeedsLocks)
        {
            write.ChangeLocks();
            result = attempt.Deadline.IsOver ? new WriteResult.TooSlow() : await PatchWithSameLocks(attempt, write, Reserve);
        }

        return await proposer.PreferEarlierOutcome(attempt, result);

        bool Reserve(int bytes) => reserve(bytes + write.FilterBytes);
    }

    private async ValueTask<WriteResult> PatchWithSameLocks(WriteAttempt attempt, PatchingWrite write, MemoryReserver reserve)
    {
        var chains = new PatchChains(write.Patches);
        for (var tries = 0; tries < ChainedTries && write.CanFollowQueued; tries++)
        {
            var result = proposer.CanWrite ? await PatchAfterQueued(attempt, write, chains, reserve) : new WriteResult.NotLeader();
            if (!attempt.ShouldRepeat(result))
            {
                return result;
            }
        }

        return await locked.Write(attempt, write, reserve);
    }

    /// <summary>Computes patches from the last queued ones, and holds the locks only until the write is queued.</summary>
    private async ValueTask<WriteResult> PatchAfterQueued(
        WriteAttempt attempt, PatchingWrite write, PatchChains chains, MemoryReserver reserve)
    {
        using var documentLock = new DocumentLock(locks, write.Locks);
        var revoked = attempt.Caller.Revoked;
        if (!await documentLock.Take(attempt.Deadline, revoked) || !await chains.Join(documentLock, attempt.Deadline, revoked))
        {
            return new DocumentRefusal.Overloaded();
        }

        var (changes, known) = await preparer.Prepare(
            attempt, (client, deadline) => write.ComputeAfter(client, deadline, chains.Bases), reserve);
        var hasQueuedKey = false;
        try
        {
            return known ?? await proposer.Propose(attempt, changes, chains.FindEarlier(changes), PassOn);
        }
        finally
        {
            if (hasQueuedKey)
            {
                _queuedKeys.TryRemove(attempt.Key!.Hash, out _);
            }
        }

        void PassOn(PendingWrite queued)
        {
            // Let no patch build on a repeated request: the request changes nothing, so those patches would be stale.
            hasQueuedKey = attempt.Key is { } key && !node.Knows(key) && _queuedKeys.TryAdd(key.Hash, true);
            if (attempt.Key is null || hasQueuedKey)
            {
                chains.Extend(documentLock, changes, queued);
            }

            documentLock.Release();
        }
    }
}
