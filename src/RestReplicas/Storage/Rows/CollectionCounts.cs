using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Rows;

/// <summary>
/// The table <c>collections</c>: the number of documents in each collection, including expired ones whose rows still exist. Changes are
/// written once per transaction of the writer thread.
/// </summary>
internal sealed class CollectionCounts(SqliteConnection connection)
{
    private readonly SqliteStatement _add = connection.Prepare(
        "INSERT INTO collections (name, documents) VALUES (?1, ?2) ON CONFLICT DO UPDATE SET documents = documents + excluded.documents");
    private readonly SqliteStatement _removeEmpty = connection.Prepare("DELETE FROM collections WHERE name = ?1 AND documents = 0");
    private readonly SqliteStatement _remove = connection.Prepare("DELETE FROM collections WHERE name = ?1");
    private readonly Dictionary<string, long> _unwritten = [];

    /// <summary>Reads the written count, on any connection.</summary>
    public static long Read(SqliteConnection connection, string collection)
    {
        using var count = connection.Rent("SELECT documents FROM collections WHERE name = ?1");
        return count.Bind(1, collection).Step() ? count.Long(0) : 0;
    }

    public void Add(string collection, long documents) => _unwritten[collection] = _unwritten.GetValueOrDefault(collection) + documents;

    /// <summary>Removes the count of a collection that is emptied, and returns it.</summary>
    public long Remove(string collection)
    {
        Write();
        var count = Read(connection, collection);
        _remove.Bind(1, collection).Run();
        return count;
    }

    /// <summary>Writes the changed counts. Must be called before the commit.</summary>
    public void Write()
    {
        foreach (var (collection, added) in _unwritten)
        {
            if (added != 0)
            {
                _add.Bind(1, collection).Bind(2, added).Run();
                _removeEmpty.Bind(1, collection).Run();
            }
        }

        _unwritten.Clear();
    }

    /// <summary>Discards the changes after their transaction was rolled back.</summary>
    public void Discard() => _unwritten.Clear();
}
