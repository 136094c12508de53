using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// Stores where the unfinished attempts of a request have ended, so that a retry with the same idempotency key continues there, on any
/// leader. Each point is stored like a <see cref="StoredProgress"/>, under a key that is derived from the client's. Release 1.0.2555 never
/// looks for these keys.
/// </summary>
/// <typeparam name="T">A point. It is stored as JSON, and must have no content of documents.</typeparam>
internal sealed class ResumePoints<T>(INodeView node, DocumentWriter writer, string collection, IdempotencyKey key)
    where T : class
{
    /// <summary>A point has its own time, because the attempt may have used up the request's.</summary>
    private static TimeSpan TimeToAdd => TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the latest point, or else null. The result is that of asking the log; null if the log has no point.</summary>
    public async ValueTask<(T? Point, WriteResult? Result)> ReadLatest(WriteAttempt attempt)
    {
        var count = Count();
        if (count == 0)
        {
            return default;
        }

        var result = await Write(attempt, count - 1, StoredProgress.Probe(collection));
        return result switch
        {
            WriteResult.Applied { Outcome: Outcome.Replayed { First: Outcome.Done { Ids: [var id] } } } =>
                (JsonSerializer.Deserialize<T>(id.AsSpan(StoredProgress.Prefix.Length)), result),
            WriteResult.Applied { Outcome: Outcome.Stale } => default,
            _ => (null, result),
        };
    }

    /// <summary>Stores a point. If that fails, a retry only begins earlier.</summary>
    public async ValueTask Add(WriteAttempt attempt, T point)
    {
        var id = StoredProgress.Prefix + JsonSerializer.Serialize(point);
        var check = new Change.Check(collection, id, new Condition.Absent());
        await Write(attempt with { Deadline = Deadline.After(TimeToAdd) }, Count(), check);
    }

    private int Count()
    {
        var count = 0;
        while (node.Knows(KeyOf(count)))
        {
            count++;
        }

        return count;
    }

    private IdempotencyKey KeyOf(int number) => key.Derive($"resume {number}");

    private ValueTask<WriteResult> Write(WriteAttempt attempt, int number, Change.Check check) =>
        writer.Write(attempt with { Key = KeyOf(number), Acks = Acks.Majority }, [check]);
}
