using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents;

/// <summary>Turns a client's changes into a command, passes it to the node, and waits for the outcome. It never retries.</summary>
public sealed class CommandProposer(Node node, Scheduler scheduler, DocumentReader reader)
{
    /// <summary>A change that always holds, because no document can have its name.</summary>
    internal static readonly Change.Check CheckOfNothing = new("_none", "_none", new Condition.Absent());

    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether this node leads and is undamaged. Checking this avoids useless work, because a node that does not lead would refuse the
    /// command anyway.
    /// </summary>
    internal bool CanWrite => node.Status is { Leads: true, Damage: null };

    /// <summary>Proposes changes as one command. If they have many values of unique indexes, they wait for their turn first.</summary>
    /// <param name="earlier">See <see cref="WriteBasis"/>; null if no change was computed from a queued write.</param>
    internal async ValueTask<WriteResult> Propose(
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
    /// Replaces a refusal that depends on the present state, and that clients do not retry, by the outcome of an earlier request with the
    /// same key.
    /// </summary>
    internal async ValueTask<WriteResult> PreferEarlierOutcome(WriteAttempt attempt, WriteResult result)
    {
        var isFinal = result
            is DocumentRefusal.SearchStopped or DocumentRefusal.Unclear or DocumentRefusal.NotReady or DocumentRefusal.OperationRefused
            or DocumentRefusal.TooMuchWork;
        return isFinal ? await FindEarlierOutcome(attempt) ?? result : result;
    }

    /// <summary>Proposes a no-op with the attempt's key, to fetch the stored outcome. Returns null if the key is not stored.</summary>
    internal async ValueTask<WriteResult?> FindEarlierOutcome(WriteAttempt attempt)
    {
        if (attempt.Key is not { } key || !node.Knows(key))
        {
            return null;
        }

        var earlier = await Propose(attempt, [CheckOfNothing with { Condition = new Condition.Unchanged(default(Position)) }]);
        return earlier is WriteResult.Applied { Outcome: Outcome.Stale } or WriteResult.AcksIncomplete { Outcome: Outcome.Stale }
            ? null
            : earlier;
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
