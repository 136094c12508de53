namespace RestReplicas.Client.Sending;

/// <summary>The total in the response to a list with <see cref="Request.WantsCount"/>.</summary>
/// <param name="CountIsExact">Null if the node has not counted.</param>
internal sealed record MatchCount(long Count, bool? CountIsExact, string? Hint)
{
    public static MatchCount Of(Response answer) => answer.Read(MatchCountFormat.Default.MatchCount);

    /// <exception cref="ReplicaStoreException">The count is missing, or may be too low.</exception>
    public long Exact(string collection) => CountIsExact switch
    {
        true => Count,
        false => throw new ReplicaStoreException(
            $"The matches in '{collection}' were not all counted. Create an index, or raise the store's Timeout. The node says: {Hint}",
            WriteOutcome.NotApplied)
        {
            StatusCode = HttpStatusCode.UnprocessableEntity,
            Problem = "needs-index",
        },
        null => throw new ReplicaStoreException(
            $"The page of '{collection}' has no total. Let the proxy pass on the header Prefer.", WriteOutcome.NotApplied),
    };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, MaxDepth = 1024)]
[JsonSerializable(typeof(MatchCount))]
internal sealed partial class MatchCountFormat : JsonSerializerContext;
