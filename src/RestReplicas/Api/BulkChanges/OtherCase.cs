using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.BulkChanges;

/// <summary>Finds a field that a document lacks at one of some paths, but has under that name in another case.</summary>
/// <param name="known">The names of the paths that the request uses, and that are therefore no mistake.</param>
internal sealed class OtherCase(IEnumerable<FieldPath> paths, IEnumerable<IReadOnlyList<string>> known)
{
    private const int MaxDepth = 1024;

    private readonly List<FieldPath> _paths = [.. paths.Where(path => !path.IsMetadata).Select(path => path.Plain).Distinct()];
    private readonly HashSet<FieldPath> _known = [.. known.Where(names => names.Count > 0).Select(names => FieldPath.Of([.. names]))];

    /// <summary>The filter for documents that may have such a field; null if none can.</summary>
    public Filter? Suspected => _paths switch
    {
        [] => null,
        _ when _paths.Exists(path => path.Names.Count > 1) => Filter.All([]), // some elements of an array may have the field
        _ => Filter.Any(_paths.Select(path => new Filter.Negation(new Filter.Field(path, ValueTest.Exists)))),
    };

    public (FieldPath Asked, FieldPath Stored)? FindIn(StoredDocument document)
    {
        using var json = JsonDocument.Parse(document.Body, new JsonDocumentOptions { MaxDepth = MaxDepth });
        foreach (var path in _paths)
        {
            if (Find(json.RootElement, path.Names, [.. path.Names], depth: 0) is { } stored)
            {
                return (path, stored);
            }
        }

        return null;
    }

    /// <param name="stored">The names as they are stored, up to <paramref name="depth"/>.</param>
    private FieldPath? Find(JsonElement value, IReadOnlyList<string> asked, string[] stored, int depth)
    {
        if (depth == asked.Count)
        {
            return stored.SequenceEqual(asked) || _known.Contains(FieldPath.Of(stored)) ? null : FieldPath.Of([.. stored]);
        }

        if (value.ValueKind == JsonValueKind.Array)
        {
            stored[depth] = asked[depth];
            return FieldPath.IndexOf(asked[depth]) is { } position
                ? Find(value.EnumerateArray().ElementAtOrDefault(position), asked, stored, depth + 1)
                : value.EnumerateArray().Select(element => Find(element, asked, stored, depth)).FirstOrDefault(path => path is not null);
        }

        if (value.ValueKind != JsonValueKind.Object)
        {
            return null;
        }

        var comparison = value.TryGetProperty(asked[depth], out _) ? StringComparison.Ordinal : StringComparison.OrdinalIgnoreCase;
        foreach (var field in value.EnumerateObject())
        {
            stored[depth] = field.Name;
            if (stored[depth].Equals(asked[depth], comparison) && Find(field.Value, asked, stored, depth + 1) is { } path)
            {
                return path;
            }
        }

        return null;
    }
}
