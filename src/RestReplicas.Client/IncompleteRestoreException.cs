using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

/// <summary>
/// A restore or an undo has finished, but has left out documents that it should have restored. The other documents stay restored.
/// </summary>
/// <remarks>To get the result instead, see <see cref="ReplicaCollection{T}.AllowIncomplete"/>.</remarks>
public sealed class IncompleteRestoreException : ReplicaStoreException
{
    internal IncompleteRestoreException(RestoreResult result, string idempotencyKey)
        : base(Describe(result), WriteOutcome.Applied)
    {
        Result = result;
        StatusCode = HttpStatusCode.Conflict;
        Problem = "incomplete";
        Request = result.Request;
        IdempotencyKey = idempotencyKey;
    }

    /// <summary>The counts of the whole call, and the first of the documents that were left out.</summary>
    public RestoreResult Result { get; }

    private static string Describe(RestoreResult result) => BulkChange.DescribeIncomplete(
        $"The call has restored {result.Restored} documents, skipped {result.Skipped}, and left out {result.Conflicts} "
        + "because of a unique index.",
        FindExample(result),
        result.Request);

    /// <summary>Prefers a conflict, because a skipped document does not always make a restore incomplete.</summary>
    private static SkippedDocument? FindExample(RestoreResult result) => result switch
    {
        { Conflicting: [var first, ..] } => new(first.Id, $"It would break the unique index '{first.Index}'."),
        { SkippedDocuments: [var first, ..] } => first,
        _ => null,
    };
}
