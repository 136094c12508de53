using RestReplicas.Storage.History;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Reader;

/// <summary>Finds the versions whose rows log entries have replaced or removed. Must be used inside a transaction.</summary>
internal sealed class PreviousVersions(SqliteConnection connection, FileFormat format, HistoryView view) : IDisposable
{
    /// <summary>The documents of which the entry at <see cref="_index"/> has stored a version.</summary>
    private readonly HashSet<(string Collection, string Id)> _stored = [];
    private long _index;
    private HistoryReader? _history;
    private string? _collection;

    /// <inheritdoc cref="DocumentReader.VersionDamaged"/>
    public Action<string, long>? Damaged { get; init; }

    /// <summary>The times that filters compare as instants in this state.</summary>
    public Collation Collation => format.Collation;

    /// <summary>Whether the entry at an index has stored a version of a document. This is much quicker than <see cref="Find"/>.</summary>
    public bool IsStored(string collection, string id, long index)
    {
        if (format.HasHistory && _index != index)
        {
            _index = index;
            _stored.Clear();
            using var rows = connection.Rent("SELECT collection, id FROM versions WHERE number >= ?1 AND number < ?2");
            rows.Bind(1, VersionTrail.FirstNumber(index)).Bind(2, VersionTrail.FirstNumber(index + 1));
            while (rows.Step())
            {
                _stored.Add((rows.Text(0), rows.Text(1)));
            }
        }

        return _stored.Contains((collection, id));
    }

    /// <summary>Returns the version before the entry at an index; null if it is not stored, or is erased, expired or damaged.</summary>
    public StoredDocument? Find(string collection, string id, long index)
    {
        if (!IsStored(collection, id, index))
        {
            return null;
        }

        // Erased and expired versions keep their rows for a while. Only the links from the document's last version exclude them.
        foreach (var row in HistoryOf(collection).VersionsOf(view, id, before: index).Take(1))
        {
            // The number names the entry that changed the row. The version's end is earlier if its collection was emptied.
            if (row.Address.IsFormer && VersionTrail.IndexOf(row.Number) == index)
            {
                return ReadIntact(row, collection, index);
            }
        }

        return null;
    }

    public void Dispose() => _history?.Dispose();

    private StoredDocument? ReadIntact(DocumentRow row, string collection, long index)
    {
        var version = row.ToListed();
        if (row.MatchesHash(collection, version))
        {
            return row.ToDocument(version);
        }

        Damaged?.Invoke(collection, index);
        return null;
    }

    private HistoryReader HistoryOf(string collection)
    {
        if (_history is null || _collection != collection)
        {
            _history?.Dispose();
            _history = new HistoryReader(connection, collection);
            _collection = collection;
        }

        return _history;
    }
}
