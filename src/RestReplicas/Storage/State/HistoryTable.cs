using Dapper;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Past;

namespace RestReplicas.Storage.State;

/// <summary>
/// Chooses the moments (the past states that can be read), and stores the versions of documents that existed at them (PROTOCOL.md, The past).
/// Used inside transactions of the writer thread, from <see cref="ClusterLevel.History"/> on. All nodes have the same moments, but each trims its own history.
/// </summary>
internal sealed partial class HistoryTable(SqliteConnection connection, HistoryOptions options, RemovalTable removals)
{
    /// <summary>The milliseconds between regular moments.</summary>
    private const long Interval = 10_000;

    /// <summary>A change of many documents has a moment of its own, unless the last moment is less than this many milliseconds old.</summary>
    private const long ShortInterval = 1_000;

    private bool _isActive;
    private (long Index, long Time) _moment;
    private (long Index, int Versions) _entry;
    private SqliteStatement _addMoment = null!;
    private SqliteStatement _keep = null!;
    private SqliteStatement _findDeleted = null!;
    private SqliteStatement _setDeleted = null!;
    private SqliteStatement _findEnd = null!;
    private SqliteStatement _setSize = null!;
    private SqliteStatement _remove = null!;

    /// <summary>Loads the values from the file, also after a rollback.</summary>
    public void Load()
    {
        _isActive = Schema.LevelOf(connection) >= ClusterLevel.History;
        if (!_isActive)
        {
            return;
        }

        _addMoment ??= connection.Prepare("INSERT INTO moments (idx, term, timestamp) VALUES (?1, ?2, ?3)");
        _keep ??= connection.Prepare("""
            INSERT INTO versions (number, collection, id, term, idx, updated_at, until, ended_at, deleted_at, hash, body)
            SELECT ?2, collection, id, term, idx, updated_at, ?3, ?4, iif(?5, ?4, NULL), hash, body FROM documents WHERE number = ?1
            """);
        _findDeleted ??= connection.Prepare("SELECT number, hash FROM versions WHERE deleted_at IS NOT NULL AND collection = ?1 AND id = ?2");
        _setDeleted ??= connection.Prepare("UPDATE versions SET deleted_at = iif(?2, ?2, NULL) WHERE number = ?1");
        _findEnd ??= connection.Prepare("SELECT idx, timestamp FROM emptied WHERE collection = ?1 AND idx > ?2 ORDER BY idx");
        _setSize ??= connection.Prepare("INSERT OR REPLACE INTO histories (collection, bytes, first) VALUES (?1, ?2, ?3)");
        _remove ??= connection.Prepare("DELETE FROM versions WHERE number = ?1");
        _moment = connection.QueryFirstOrDefault<(long, long)>("SELECT idx, timestamp FROM moments ORDER BY idx DESC LIMIT 1");
        LoadSizes();
    }

    /// <summary>Decides, before an entry is applied, whether the present state is a moment.</summary>
    /// <param name="before">The timestamp of the previous entry.</param>
    public void Begin(Entry entry, long before, IReadOnlyList<Change> changes)
    {
        var changesMuch = changes is [Change.DeleteAll] or [not Change.RemoveHidden, _, ..];
        _entry = (entry.Index, 0);
        if (_isActive && (_moment == default || entry.Timestamp / Interval > before / Interval || (changesMuch && entry.Timestamp - _moment.Time >= ShortInterval)))
        {
            _addMoment.Bind(1, entry.Index).Bind(2, entry.Term.Value).Bind(3, before).Run();
            _moment = (entry.Index, before);
            SettleSizes();
            _isDue = true;
        }
    }

    /// <summary>
    /// Stores the version of a row before it is replaced or removed, if it existed at a moment that can still be read. Returns the trail for the version
    /// that replaces it.
    /// </summary>
    public byte[] Keep(string collection, in DocumentTable.Found row, Entry entry, bool isDeleted)
    {
        if (!_isActive)
        {
            return [];
        }

        var (end, time) = removals.Hidden.WasEmptied(collection, row.Version) ? EndOf(collection, row.Version.Index) : (entry.Index, entry.Timestamp);
        if (row.Version.Index >= _moment.Index || row.Stored.ExpiresAt <= entry.Timestamp || !HasRoom(collection, row.Bytes, entry.Index))
        {
            if (isDeleted && VersionTrail.Last(row.Trail) is not 0 and var before)
            {
                _setDeleted.Bind(1, before).Bind(2, time).Run();
            }

            return row.Trail;
        }

        var number = VersionTrail.FirstNumber(entry.Index) + _entry.Versions++;
        _keep.Bind(1, row.Number).Bind(2, number).Bind(3, end).Bind(4, time).Bind(5, isDeleted ? 1 : 0).Run();
        return VersionTrail.Add(row.Trail, number);
    }

    /// <summary>Stores the path of an index before it is deleted, as a document of an internal collection (<see cref="PastMoment.IndexesOf"/>).</summary>
    public void KeepIndex(Change index, Entry entry)
    {
        var (version, term, time, path) = connection.QueryFirstOrDefault<(long Version, long Term, long Time, byte[]? Path)>(
            "SELECT number, term, updated_at, CAST(path AS BLOB) FROM indexes WHERE collection = @Collection AND name = @Id", new { index.Collection, index.Id });
        var collection = PastMoment.IndexesOf(index.Collection);
        if (!_isActive || path is null || version >= _moment.Index || !HasRoom(collection, path.Length, entry.Index))
        {
            return;
        }

        using var keep = new SqliteStatement(connection, "INSERT INTO versions VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?8, ?9, ?10)");
        keep.Bind(1, VersionTrail.FirstNumber(entry.Index) + _entry.Versions++).Bind(2, collection).Bind(3, index.Id).Bind(4, term).Bind(5, version).Bind(6, time)
            .Bind(7, entry.Index).Bind(8, entry.Timestamp).Bind(9, HashAndExpiry.Of(collection, index.Id, new(new(term), version), time, path, null)).Bind(10, path).Run();
    }

    /// <summary>Returns the trail for a new document. It is not empty if a deleted document with the same id has former versions.</summary>
    public byte[] Create(string collection, string id)
    {
        if (!_isActive || FindDeleted(collection, id) is not (var number and not 0, var trail))
        {
            return [];
        }

        _setDeleted.Bind(1, number).Bind(2, 0).Run();
        return VersionTrail.Add(trail, number);
    }

    /// <summary>Records that an entry emptied a collection. All its earlier documents ended with this entry, although their rows are removed later.</summary>
    public void Empty(string collection, Entry entry)
    {
        if (_isActive)
        {
            connection.Execute("INSERT INTO emptied VALUES (@collection, @Index, @Timestamp)", new { collection, entry.Index, entry.Timestamp });
        }
    }

    /// <summary>Records that all rows of an emptied collection were removed.</summary>
    public void FinishEmptying(string collection, long index)
    {
        if (_isActive)
        {
            connection.Execute("DELETE FROM emptied WHERE collection = @collection AND idx <= @index", new { collection, index });
        }
    }

    private (long Number, byte[] Trail) FindDeleted(string collection, string id)
    {
        var found = _findDeleted.Bind(1, collection).Bind(2, id).Step() ? (_findDeleted.Long(0), HashColumn.TrailOf(_findDeleted.Blob(1)).ToArray()) : default;
        _findDeleted.Reset();
        return found;
    }

    private (long Index, long Time) EndOf(string collection, long index)
    {
        _findEnd.Bind(1, collection).Bind(2, index).Step();
        var end = (_findEnd.Long(0), _findEnd.Long(1));
        _findEnd.Reset();
        return end;
    }
}
