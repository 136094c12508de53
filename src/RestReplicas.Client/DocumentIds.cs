namespace RestReplicas.Client;

/// <summary>The cluster's rule for ids. The cluster refuses a request for any other id, but to a program it is just not found.</summary>
internal static class DocumentIds
{
    private const int MaxLength = 128;

    private const string PlainCharacters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";

    private static readonly SearchValues<char> Plain = SearchValues.Create(PlainCharacters);

    private static readonly SearchValues<char> Allowed = SearchValues.Create(PlainCharacters + "@:|+='");

    /// <summary>Whether a document can have this id.</summary>
    public static bool IsPossible(string id)
    {
        ArgumentNullException.ThrowIfNull(id);
        return id.Length is > 0 and <= MaxLength && !id.AsSpan().ContainsAnyExcept(Allowed) && !IsReserved(id);
    }

    /// <summary>Whether the id has none of the characters that a URL may have to encode.</summary>
    public static bool IsPlain(string id) => IsPossible(id) && !id.AsSpan().ContainsAnyExcept(Plain);

    private static bool IsReserved(string id) =>
        id is "." or ".."
        || (id[0] == '_' && !id.AsSpan(1).ContainsAnyExceptInRange('a', 'z'))
        || id.Equals("_changes", StringComparison.OrdinalIgnoreCase)
        || id.Equals("_indexes", StringComparison.OrdinalIgnoreCase);
}
