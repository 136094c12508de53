using RestReplicas.Api.Errors;
using RestReplicas.Documents;

namespace RestReplicas.Api.Http.Parameters;

/// <summary>
/// Rules for the names of collections, documents and indexes. Ids are reserved if nothing but lower-case letters follows an initial
/// <c>_</c>, so that new routes never conflict with documents. Other ids may begin with <c>_</c>, as some generated ones do.
/// </summary>
public static class NameRules
{
    public const int MaxCollectionLength = 64;

    public const int MaxIdLength = 128;

    public const string IdCharacters = "1 to 128 ASCII letters, digits or - . _ ~ @ : | + = '";

    /// <summary>Routes beside the documents of a collection. Routing ignores case, so <c>_Changes</c> is not a valid id either.</summary>
    private static readonly string[] Routes = ["_changes", "_indexes"];

    /// <summary>An id has no percent sign and no slash, so a path names the same id however often it is decoded.</summary>
    private static readonly SearchValues<char> InIds =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~@:|+='");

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
        CanBeginId(id)
        && !IsReserved(id)
        && id is not ("." or "..") // URL normalisation removes these as path segments
            ? null
            : Problems.InvalidRequest(
                "id",
                $"An id is {IdCharacters}, but not '.' or '..', or '_' with nothing but lower-case letters after it. "
                + "GET /v1/{collection} finds documents by other fields, and with .id[prefix]=… by the beginning of their ids.");

    public static bool CanBeginId(string text) => text.Length is >= 1 and <= MaxIdLength && !text.AsSpan().ContainsAnyExcept(InIds);

    public static Problem? CheckIndex(string name) =>
        CheckCollection(name) is null
            ? null
            : Problems.InvalidRequest("name", "An index's name is a letter, then letters, digits, '_' or '-'; at most 64 characters.");

    private static bool IsReserved(string id) =>
        id[0] == '_' && (!id.AsSpan(1).ContainsAnyExceptInRange('a', 'z') || Routes.Contains(id, StringComparer.OrdinalIgnoreCase));
}
