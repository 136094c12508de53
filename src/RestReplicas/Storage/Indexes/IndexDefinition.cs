using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Indexes;

/// <summary>The definition of an index, which is part of the replicated state.</summary>
/// <param name="Version">
/// The position of the entry that defined it. Its log index is also the number of the index, so that contents of different
/// definitions are never mixed up.
/// </param>
internal sealed record IndexDefinition(string Collection, string Name, IndexPaths Paths, Position Version, long UpdatedAt)
{
    /// <summary>The columns that <see cref="Read"/> needs, in its order.</summary>
    public const string Columns = "i.number, i.collection, i.name, i.path, i.term, i.updated_at, i.hash";

    /// <summary>The number of the first column that a query appends for its own use.</summary>
    public const int FirstAppended = 7;

    private const int MaxCached = 1024;

    /// <summary>Each list reads the definitions of its collection, and parsing their paths would take longer than a small page.</summary>
    private static readonly ConcurrentDictionary<string, IndexPaths?> Parsed = new(StringComparer.Ordinal);

    public long Number => Version.Index;

    public UInt128 Hash => RowHash.OfIndex(Collection, Name, Paths.Text, Version, UpdatedAt);

    /// <summary>Throws <see cref="DamagedStateException"/> if the row does not match its hash.</summary>
    public static IndexDefinition Read(SqliteStatement row)
    {
        var collection = row.Text(1);
        var name = row.Text(2);
        if (Parse(row.Text(3)) is { } paths)
        {
            var version = new Position(new Term(row.Long(4)), row.Long(0));
            var index = new IndexDefinition(collection, name, paths, version, UpdatedAt: row.Long(5));
            if (index.Hash == row.Sum(6))
            {
                return index;
            }
        }

        throw new DamagedStateException($"The index {collection}/{name} does not match its hash.");
    }

    private static IndexPaths? Parse(string text)
    {
        if (Parsed.TryGetValue(text, out var paths))
        {
            return paths;
        }

        if (Parsed.Count >= MaxCached)
        {
            Parsed.Clear();
        }

        return Parsed[text] = IndexPaths.Parse(text);
    }
}
