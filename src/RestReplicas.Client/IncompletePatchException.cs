using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

/// <summary>
/// A patch or an update by query has finished, but has left matching documents unchanged. The other matches stay changed.
/// </summary>
/// <remarks>To get the result instead, see <see cref="ReplicaCollection{T}.AllowIncomplete"/>.</remarks>
public sealed class IncompletePatchException : ReplicaStoreException
{
    internal IncompletePatchException(PatchResult result, string idempotencyKey)
        : base(Describe(result), WriteOutcome.Applied)
    {
        Result = result;
        StatusCode = HttpStatusCode.Conflict;
        Problem = "incomplete";
        Request = result.Request;
        IdempotencyKey = idempotencyKey;
    }

    /// <summary>The counts of the whole call, and the first of the documents that were left unchanged.</summary>
    public PatchResult Result { get; }

    private static string Describe(PatchResult result) => BulkChange.DescribeIncomplete(
        $"The call has changed {result.Patched} documents, and left {result.Unfit} matching documents unchanged.",
        result.UnfitDocuments is [var first, ..] ? first : null,
        result.Request);
}
