using RestReplicas.Api.Http.Parameters;

namespace RestReplicas.Api.Changes;

/// <summary>Selects changes by their ids. Unlike a filter on the content, that is exact for deletions, and needs no state.</summary>
/// <param name="Id">The whole id; null for any.</param>
/// <param name="Prefix">The beginning of the id; null for any.</param>
public readonly record struct IdFilter(string? Id, string? Prefix)
{
    public const string IdParameter = ".id";
    public const string PrefixParameter = ".id[prefix]";

    public static IdFilter Read(QueryStringReader query) => new(ReadValue(query, IdParameter), ReadValue(query, PrefixParameter));

    /// <param name="id">Empty for the emptying of a collection, which concerns every id.</param>
    public bool Includes(string id) =>
        id.Length == 0 || ((Id is null || id == Id) && (Prefix is null || id.StartsWith(Prefix, StringComparison.Ordinal)));

    /// <summary>Refuses a value that matches no id, because its client would wait for ever. It may be quoted, as in a list.</summary>
    private static string? ReadValue(QueryStringReader query, string name)
    {
        var text = query.Text(name);
        var value = text is ['"', .. var quoted, '"'] ? quoted : text;
        if (value is not null && !NameRules.CanBeginId(value))
        {
            query.Refuse(name, $"'{name}' takes one value of {NameRules.IdCharacters}. In a URL's query, write + as %2B.");
        }

        return value;
    }
}
