namespace RestReplicas.Storage.Constraints;

/// <summary>A document that is written or deleted, with the values that it will hold then.</summary>
internal sealed class IndexedDocument(string collection, string id)
{
    private readonly List<(UniqueEntry Entry, string Index)> _uniqueEntries = [];
    private HashSet<UniqueEntry>? _lookup;

    public string Collection => collection;

    public string Id => id;

    /// <summary>The values, each with the name of its index.</summary>
    public IReadOnlyList<(UniqueEntry Entry, string Index)> UniqueEntries => _uniqueEntries;

    /// <summary>The name of an index in which the document has too many values; null if there is none. It then has no entries.</summary>
    public string? Overfull { get; private set; }

    public static IndexedDocument Of(string collection, string id, ReadOnlySpan<byte> body, ReadOnlySpan<UniqueIndex> indexes)
    {
        var document = new IndexedDocument(collection, id);
        foreach (var (row, definition) in indexes)
        {
            if (definition.KeysOf(body) is not { } keys || document._uniqueEntries.Count + keys.Count > UniqueDefinition.MaxValuesInEntry)
            {
                return new IndexedDocument(collection, id) { Overfull = row.Name };
            }

            foreach (var key in keys)
            {
                document._uniqueEntries.Add((new UniqueEntry(row.Number, key), row.Name));
            }
        }

        return document;
    }

    public bool Wants(UniqueEntry entry) => _uniqueEntries is [var only]
        ? only.Entry == entry
        : (_lookup ??= [.. _uniqueEntries.Select(each => each.Entry)]).Contains(entry);
}
