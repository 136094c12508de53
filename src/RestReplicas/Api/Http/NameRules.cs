using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Http;

/// <summary>
/// Rules for the names of collections, documents and indexes. Ids are reserved if nothing but lower-case letters follows an initial
/// <c>_</c>, so that new routes never conflict with documents. Other ids may begin with <c>_</c>, as some generated ones do.
/// </summary>
public static class NameRules
{
    public const int MaxCollectionLength = 64;

    public const int MaxIdLength = 128;

    /// <summary>Routes beside the documents of a collection. Routing ignores case, so <c>_Changes</c> is not a valid id either.</summary>
    private static readonly string[] Routes = ["_changes", "_indexes"];

    /// <summary>These characters are never percent-encoded (RFC 3986 §2.3), so an id has only one spelling in a URL.</summary>
    private static readonly SearchValues<char> Unreserved =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~");

    private static readonly SearchValues<char> InCollections = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-");

    public static Problem? CheckCollection(string name) =>
        name.Length is >= 1 and <= MaxCollectionLength
        && char.IsAsciiLetter(name[0])
        && !name.AsSpan().ContainsAnyExcept(InCollections)
            ? null
            : Problems.InvalidRequest(
                "collection", "A collection's name is a letter, then letters, digits, '_' or '-'; at most 64 characters.");

    public static Problem? CheckId(string id) =>
        id.Length is >= 1 and <= MaxIdLength
        && !IsReserved(id)
        && id is not ("." or "..") // URL normalisation removes these as path segments
        && !id.AsSpan().ContainsAnyExcept(Unreserved)
            ? null
            : Problems.InvalidRequest(
                "id",
                "An id is 1 to 128 letters, digits, '-', '.', '_' or '~', but not '.' or '..', "
                + "or '_' with nothing but lower-case letters after it. "
                + "GET /v1/{collection} finds documents by other fields, and with .id[prefix]=… by the beginning of their ids.");

    public static Problem? CheckIndex(string name) =>
        CheckCollection(name) is null
            ? null
            : Problems.InvalidRequest("name", "An index's name is a letter, then letters, digits, '_' or '-'; at most 64 characters.");

    private static bool IsReserved(string id) =>
        id[0] == '_' && (!id.AsSpan(1).ContainsAnyExceptInRange('a', 'z') || Routes.Contains(id, StringComparer.OrdinalIgnoreCase));
}
