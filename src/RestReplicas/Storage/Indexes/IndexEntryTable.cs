using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Indexes;

/// <param name="Document">The number of the document's row.</param>
internal readonly record struct IndexEntry(byte[] Key, string Id, long Document);

/// <summary>Writes the table <c>index_entries</c>. Each method takes the number of an index.</summary>
internal sealed class IndexEntryTable(SqliteConnection connection)
{
    /// <summary>The number of entries that background work reads or removes before it checks its time limit again.</summary>
    public const int BatchSize = 256;

    /// <summary>The number of sorted entries in one statement, within which SQLite keeps its place at the end of the tree.</summary>
    private const int EntriesPerInsert = 32;

    private readonly SqliteStatement _addSorted = connection.Prepare(
        "INSERT OR IGNORE INTO index_entries (number, key, id, document) VALUES "
        + string.Join(", ", Enumerable.Repeat("(?1, ?, ?, ?)", EntriesPerInsert)));
    private readonly SqliteStatement _add = connection.Prepare(
        "INSERT OR REPLACE INTO index_entries (number, key, id, document) VALUES (?1, ?2, ?3, ?4)");
    private readonly SqliteStatement _remove = connection.Prepare("DELETE FROM index_entries WHERE number = ?1 AND key = ?2 AND id = ?3");
    private readonly SqliteStatement _removeBatch = connection.Prepare($"""
        DELETE FROM index_entries
        WHERE number = ?1 AND (key, id) IN (SELECT key, id FROM index_entries WHERE number = ?1 LIMIT {BatchSize})
        """);
    private readonly SqliteStatement _after = connection.Prepare(
        $"SELECT key, id, document FROM index_entries WHERE number = ?1 AND (key, id) > (?2, ?3) ORDER BY key, id LIMIT {BatchSize}");

    public void Add(long index, IndexEntry entry) => _add.Bind(1, index).Bind(2, entry.Key).Bind(3, entry.Id).Bind(4, entry.Document).Run();

    /// <summary>Adds entries that the index does not have.</summary>
    public void AddSorted(long index, IEnumerable<IndexEntry> entries)
    {
        foreach (var chunk in entries.Chunk(EntriesPerInsert))
        {
            if (chunk.Length < EntriesPerInsert)
            {
                Array.ForEach(chunk, entry => Add(index, entry));
                return;
            }

            var parameter = 1;
            _addSorted.Bind(parameter++, index);
            foreach (var (key, id, document) in chunk)
            {
                _addSorted.Bind(parameter++, key).Bind(parameter++, id).Bind(parameter++, document);
            }

            _addSorted.Run();
        }
    }

    /// <summary>Returns false if the entry was missing.</summary>
    public bool Remove(long index, byte[] key, string id)
    {
        _remove.Bind(1, index).Bind(2, key).Bind(3, id).Run();
        return _remove.Changed > 0;
    }

    /// <summary>Removes some entries, and returns how many.</summary>
    public int RemoveBatch(long index)
    {
        _removeBatch.Bind(1, index).Run();
        return _removeBatch.Changed;
    }

    /// <summary>Reads the batch of entries that follows an entry.</summary>
    public List<IndexEntry> ReadAfter(long index, IndexEntry last)
    {
        var entries = new List<IndexEntry>();
        _after.Bind(1, index).Bind(2, last.Key).Bind(3, last.Id);
        while (_after.Step())
        {
            entries.Add(new(Key: _after.Blob(0).ToArray(), Id: _after.Text(1), Document: _after.Long(2)));
        }

        _after.Reset();
        return entries;
    }
}
