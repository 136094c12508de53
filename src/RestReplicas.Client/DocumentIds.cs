namespace RestReplicas.Client;

/// <summary>The cluster's rule for ids. The cluster refuses a request for any other id, but to a program it is just not found.</summary>
internal static class DocumentIds
{
    private const int MaxLength = 128;

    private const string PlainCharacters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";

    private static readonly SearchValues<char> Plain = SearchValues.Create(PlainCharacters);

    /// <summary>The further characters need cluster level 8, and a setting.</summary>
    private static readonly SearchValues<char> Allowed = SearchValues.Create(PlainCharacters + "@:|+='");

    /// <summary>Whether a document can have this id in some cluster.</summary>
    public static bool IsPossible(string id)
    {
        ArgumentNullException.ThrowIfNull(id);
        return id.Length is > 0 and <= MaxLength && !id.AsSpan().ContainsAnyExcept(Allowed) && !IsReserved(id);
    }

    /// <summary>Whether every cluster accepts this id.</summary>
    public static bool IsPlain(string id) => IsPossible(id) && !id.AsSpan().ContainsAnyExcept(Plain);

    /// <summary>Returns the response to a request for one document; null if the cluster refuses the id.</summary>
    public static async Task<T?> UnlessIdIsRefused<T>(this Task<T> request)
        where T : class
    {
        try
        {
            return await request.ConfigureAwait(false);
        }
        catch (ReplicaStoreException refusal) when (IsRefusedBy(refusal))
        {
            return null;
        }
    }

    /// <summary>Whether the cluster has refused the id. For an id in a filter, earlier releases say that only in words.</summary>
    private static bool IsRefusedBy(ReplicaStoreException refusal) =>
        refusal is { StatusCode: HttpStatusCode.BadRequest, Outcome: WriteOutcome.NotApplied, Details: { } problem }
        && (problem.Parameter == "id" || problem.Detail?.StartsWith("An id is ", StringComparison.Ordinal) == true);

    private static bool IsReserved(string id) =>
        id is "." or ".."
        || (id[0] == '_' && !id.AsSpan(1).ContainsAnyExceptInRange('a', 'z'))
        || id.Equals("_changes", StringComparison.OrdinalIgnoreCase)
        || id.Equals("_indexes", StringComparison.OrdinalIgnoreCase);
}
