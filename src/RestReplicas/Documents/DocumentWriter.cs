using RestReplicas.Common;
using RestReplicas.Documents.Locks;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents;

/// <summary>The entry for writes. Every change that a client causes becomes a command here.</summary>
public sealed class DocumentWriter(
    Node node,
    DocumentLocks locks,
    SchemaChecker schemas,
    IgnoredArrayChecker arrays,
    Scheduler scheduler,
    DocumentReader reader)
{
    /// <summary>A change that always holds, because no document can have its name.</summary>
    internal static readonly Change.Check CheckOfNothing = new("_none", "_none", new Condition.Absent());

    private const int ChainedTries = 2;
    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(5);

    /// <summary>The idempotency keys of the queued patches. The values are not used.</summary>
    private readonly ConcurrentDictionary<KeyHash, bool> _queuedKeys = new();

    /// <summary>
    /// Whether this node leads and is undamaged. Checking this avoids useless work, because a node that does not lead would refuse the
    /// command anyway.
    /// </summary>
    internal bool CanWrite => node.Status is { Leads: true, Damage: null };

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
            var (checkedChanges, known) = CanWrite ? await CheckConstraints(attempt, changes) : Computation.Of(changes);
            result = known ?? await Propose(attempt, checkedChanges);
        }
        while (ShouldRepeat(result, attempt) && changes.Any(change => change is Change.Put));
        return await PreferEarlierOutcome(attempt, result);
    }

    /// <summary>
    /// Computes changes and writes them, until they are applied to the same versions that they were computed from ("The life of a
    /// write" in PROTOCOL.md). It never retries after an unknown outcome.
    /// </summary>
    public async ValueTask<WriteResult> ComputeAndWrite(WriteAttempt attempt, ComputedWrite write, MemoryReserver reserve)
    {
        if (!CanWrite)
        {
            return new WriteResult.NotLeader();
        }

        // All locks are taken again if there are more, because they must be taken in order.
        WriteResult result;
        do
        {
            result = await WriteWithLocks(attempt, write, reserve);
        }
        while (ShouldRepeat(result, attempt));
        return result;
    }

    /// <summary>
    /// Like <see cref="ComputeAndWrite"/>, but concurrent patches of a document do not wait for each other's commits. If two such tries are
    /// stale, the write does wait, so that failures of other patches cannot starve it.
    /// </summary>
    public async ValueTask<WriteResult> Patch(WriteAttempt attempt, PatchingWrite write, MemoryReserver reserve)
    {
        var result = await PatchWithSameLocks(attempt, write, Reserve);
        while (result is DocumentRefusal.NeedsLocks)
        {
            write.ChangeLocks();
            result = attempt.Deadline.IsOver ? new WriteResult.TooSlow() : await PatchWithSameLocks(attempt, write, Reserve);
        }

        return await PreferEarlierOutcome(attempt, result);

        bool Reserve(int bytes) => reserve(bytes + write.FilterBytes);
    }

    /// <summary>
    /// Replaces a refusal that depends on the present state, and that clients do not retry, by the outcome of an earlier request with the
    /// same key. Proposes a no-op with that key, to fetch the stored outcome.
    /// </summary>
    internal async ValueTask<WriteResult> PreferEarlierOutcome(WriteAttempt attempt, WriteResult result)
    {
        var isFinal = result
            is DocumentRefusal.SearchStopped or DocumentRefusal.Unclear or DocumentRefusal.NotReady or DocumentRefusal.OperationRefused
            or DocumentRefusal.TooMuchWork;
        if (!isFinal || attempt.Key is not { } key || !node.Knows(key))
        {
            return result;
        }

        var earlier = await Propose(attempt, [CheckOfNothing with { Condition = new Condition.Unchanged(default(Position)) }]);
        return earlier is WriteResult.Applied { Outcome: Outcome.Stale } or WriteResult.AcksIncomplete { Outcome: Outcome.Stale }
            ? result
            : earlier;
    }

    private async ValueTask<WriteResult> PatchWithSameLocks(WriteAttempt attempt, PatchingWrite write, MemoryReserver reserve)
    {
        var chains = new PatchChains(write.Patches);
        for (var tries = 0; tries < ChainedTries && write.CanFollowQueued; tries++)
        {
            var result = CanWrite ? await PatchAfterQueued(attempt, write, chains, reserve) : new WriteResult.NotLeader();
            if (!ShouldRepeat(result, attempt))
            {
                return result;
            }
        }

        return await ComputeAndWrite(attempt, write, reserve);
    }

    private static bool ShouldRepeat(WriteResult result, WriteAttempt attempt) =>
        result is WriteResult.Applied { Outcome: Outcome.Stale } && !attempt.Deadline.IsOver;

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
            var (changes, known) = await Prepare(attempt, write.Compute, reserve);
            result = known ?? await Propose(attempt, changes);
        }
        while (ShouldRepeat(result, attempt) && !write.TryAddLocks());
        return result;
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

        var (changes, known) = await Prepare(attempt, (client, deadline) => write.ComputeAfter(client, deadline, chains.Bases), reserve);
        var hasQueuedKey = false;
        try
        {
            return known ?? await Propose(attempt, changes, chains.FindEarlier(changes), PassOn);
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

    /// <summary>Computes changes, and reserves memory for them. Returns a result instead if nothing is to be proposed.</summary>
    private async ValueTask<Computation> Prepare(
        WriteAttempt attempt, Func<ClientId, Deadline, ValueTask<Computation>> compute, MemoryReserver reserve)
    {
        try
        {
            var computed = await compute(attempt.Caller.Client, attempt.Deadline);
            if (computed.Result is null && attempt.Kind != CommandKind.BulkChange) // a step applies the constraints itself
            {
                computed = await CheckConstraints(attempt, computed.Changes);
            }

            if (computed.Result is not null)
            {
                return computed;
            }

            if (attempt.Deadline.IsOver)
            {
                return Computation.Of(new WriteResult.TooSlow());
            }

            var bytes = computed.Changes.OfType<Change.Put>().Sum(put => put.Body.Length);
            return reserve(bytes) ? computed : Computation.Of(new DocumentRefusal.Overloaded());
        }
        catch (NoTurnException)
        {
            return Computation.Of(new WriteResult.TooSlow());
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
            return Computation.Of(new WriteResult.NotLeader());
        }
        catch (WorkBudgetException)
        {
            return Computation.Of(new DocumentRefusal.TooMuchWork());
        }
        catch (HistoryGoneException e)
        {
            return Computation.Of(new DocumentRefusal.HistoryGone(e.First));
        }
        catch (RefusedQueryException e)
        {
            return Computation.Of(new DocumentRefusal.Unclear(e.Parameter, e.Message));
        }
    }

    private async ValueTask<Computation> CheckConstraints(WriteAttempt attempt, IReadOnlyList<Change> changes)
    {
        try
        {
            return await arrays.Check(attempt, changes) is { } refusal ? Computation.Of(refusal) : await schemas.Check(attempt, changes);
        }
        catch (NoTurnException)
        {
            return Computation.Of(new WriteResult.TooSlow());
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
            return Computation.Of(new WriteResult.NotLeader());
        }
    }

    /// <summary>Proposes changes as one command. If they have many values of unique indexes, they wait for their turn first.</summary>
    /// <param name="earlier">See <see cref="WriteBasis"/>; null if no change was computed from a queued write.</param>
    private async ValueTask<WriteResult> Propose(
        WriteAttempt attempt,
        IReadOnlyList<Change> changes,
        IReadOnlyDictionary<int, PendingWrite>? earlier = null,
        Action<PendingWrite>? whenQueued = null)
    {
        var caller = attempt.Caller;
        var deadline = attempt.Deadline;
        var seats = UniqueValues.SeatsOf(changes, reader.Constraints);
        var turn = seats == 0 ? null : await scheduler.UniqueValues.TryTake(caller.Client, seats, deadline.Remaining, caller.Revoked);
        if (seats > 0 && turn is null)
        {
            return new WriteResult.TooSlow();
        }

        WriteResult? result = null;
        try
        {
            var (write, refusal) = node.Queue(CommandOf(attempt, changes), attempt.Acks, deadline.Remaining, earlier, turn, caller.Revoked);
            if (write is null)
            {
                return refusal!;
            }

            whenQueued?.Invoke(write);
            result = await write.Answer;
            if (result is WriteResult.TooSlow)
            {
                caller.Revoked.ThrowIfCancellationRequested();
            }

            return result;
        }
        finally
        {
            _ = EndWhenApplied(turn, result);
        }
    }

    /// <summary>
    /// Ends a turn. A write whose client has stopped waiting keeps the turn until its entry is applied, or for a limited time.
    /// </summary>
    private async Task EndWhenApplied(IDisposable? turn, WriteResult? result)
    {
        using (turn)
        {
            if (turn is not null && result is WriteResult.Unknown({ } position))
            {
                await node.WaitForApplied(position.Index, LongestTurn, CancellationToken.None);
            }
        }
    }

    private static Command CommandOf(WriteAttempt attempt, IReadOnlyList<Change> changes) => new(attempt.Key, changes)
    {
        Kind = attempt.Kind,
        Author = attempt.Caller.Author is { } author ? Encoding.UTF8.GetBytes(author) : default,
        FirstStep = attempt.FirstStep,
    };
}
