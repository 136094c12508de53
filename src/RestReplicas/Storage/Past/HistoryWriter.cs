using Dapper;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Past;

/// <summary>
/// Chooses the moments (the past states that can be read), and stores the versions of documents that existed at them (PROTOCOL.md, The
/// past). Used inside transactions of the writer thread, from <see cref="ClusterLevel.History"/> on. All nodes have the same moments, but
/// each trims its own history.
/// </summary>
internal sealed partial class HistoryWriter(
    SqliteConnection connection, HistoryOptions options, DocumentRow.Writer rows, RemovalTable removals)
{
    /// <summary>The milliseconds between regular moments.</summary>
    private const long Interval = 10_000;

    /// <summary>
    /// A change of many documents has a moment of its own, unless the last moment is less than this many milliseconds old.
    /// </summary>
    private const long ShortInterval = 1_000;

    private readonly HistorySizes _sizes = new(connection);
    private bool _isActive;
    private (long Index, long Time) _lastMoment;

    /// <summary>The number of the next version that the current entry ends.</summary>
    private long _nextNumber;
    private SqliteStatement? _addMoment;
    private SqliteStatement? _findDeleted;
    private SqliteStatement? _findEmptying;

    /// <summary>Loads the values from the file, also after a rollback.</summary>
    public void Load()
    {
        _isActive = Schema.LevelOf(connection) >= ClusterLevel.History;
        if (!_isActive)
        {
            return;
        }

        _lastMoment = connection.QueryFirstOrDefault<(long, long)>("SELECT idx, timestamp FROM moments ORDER BY idx DESC LIMIT 1");
        _sizes.Load(_lastMoment.Index);
        _searched.Clear();
        _isDue = true;
    }

    /// <summary>Decides, before an entry is applied, whether the present state is a moment.</summary>
    /// <param name="before">The timestamp of the previous entry.</param>
    public void Begin(Entry entry, long before, IReadOnlyList<Change> changes)
    {
        _nextNumber = VersionTrail.FirstNumber(entry.Index);
        if (!_isActive || !FollowsMoment(entry, before, changes))
        {
            return;
        }

        _addMoment ??= connection.Prepare("INSERT INTO moments (idx, term, timestamp) VALUES (?1, ?2, ?3)");
        _addMoment.Bind(1, entry.Index).Bind(2, entry.Term.Value).Bind(3, before).Run();
        _lastMoment = (entry.Index, before);
        _sizes.Settle();
        _isDue = true;
    }

    /// <summary>Stores the version of a row that is about to be replaced. Returns the trail for the version that replaces it.</summary>
    public byte[] KeepReplaced(string collection, in DocumentRow.Header row, Entry entry)
    {
        if (!_isActive)
        {
            return [];
        }

        if (!Admit(collection, row, entry))
        {
            return row.Trail;
        }

        var number = _nextNumber++;
        rows.CopyToFormer(row.Number, number, EndOf(collection, row, entry), isDeleted: false);
        return VersionTrail.Add(row.Trail, number);
    }

    /// <summary>
    /// Stores the version of a row that is about to be removed. The last stored version is marked as that of a deleted document.
    /// </summary>
    public void KeepRemoved(string collection, in DocumentRow.Header row, Entry entry)
    {
        if (!_isActive)
        {
            return;
        }

        var end = EndOf(collection, row, entry);
        if (Admit(collection, row, entry))
        {
            rows.CopyToFormer(row.Number, _nextNumber++, end, isDeleted: true);
        }
        else if (VersionTrail.Last(row.Trail) is var previous and not 0)
        {
            rows.SetDeletedAt(previous, end.Time);
        }
    }

    /// <summary>
    /// Stores the path of an index that is about to be deleted, as a document of an internal collection
    /// (<see cref="PastMoment.IndexesOf"/>).
    /// </summary>
    public void KeepIndex(Change deletion, Entry entry)
    {
        if (!_isActive)
        {
            return;
        }

        var index = connection.QueryFirstOrDefault<(long Number, long Term, long UpdatedAt, byte[]? Path)>(
            "SELECT number, term, updated_at, CAST(path AS BLOB) FROM indexes WHERE collection = @Collection AND name = @Id",
            new { deletion.Collection, deletion.Id });
        var collection = PastMoment.IndexesOf(deletion.Collection);
        if (index.Path is null || index.Number >= _lastMoment.Index || !Reserve(collection, index.Path.Length, entry.Index))
        {
            return;
        }

        var version = new Position(new Term(index.Term), index.Number);
        var content = new DocumentRow.Content(collection, deletion.Id, version, index.UpdatedAt, index.Path, expiresAt: null);
        rows.InsertFormer(_nextNumber++, content, new(entry.Index, entry.Timestamp));
    }

    /// <summary>Returns the trail for a new document. It is not empty if a deleted document with the same id has former versions.</summary>
    public byte[] LinkToDeleted(string collection, string id)
    {
        if (!_isActive || FindDeleted(collection, id) is not { } deleted)
        {
            return [];
        }

        rows.SetDeletedAt(deleted.Number, time: 0);
        return VersionTrail.Add(deleted.Trail, deleted.Number);
    }

    /// <summary>
    /// Records that an entry emptied a collection. Its documents end with this entry, although their rows are removed later.
    /// </summary>
    public void Empty(string collection, Entry entry)
    {
        if (_isActive)
        {
            connection.Execute(
                "INSERT INTO emptied VALUES (@collection, @Index, @Timestamp)", new { collection, entry.Index, entry.Timestamp });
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

    /// <summary>Returns whether the state before the entry becomes a moment.</summary>
    private bool FollowsMoment(Entry entry, long before, IReadOnlyList<Change> changes)
    {
        if (_lastMoment == default || entry.Timestamp / Interval > before / Interval)
        {
            return true;
        }

        var changesMany = changes is [Change.DeleteAll] or [not Change.RemoveHidden, _, ..];
        return changesMany && entry.Timestamp - _lastMoment.Time >= ShortInterval;
    }

    /// <summary>Returns true, and counts its size, if a version is to be stored: it existed at a moment, and has not expired.</summary>
    private bool Admit(string collection, in DocumentRow.Header row, Entry entry)
    {
        var existedAtMoment = row.Version.Index < _lastMoment.Index;
        var hasExpired = row.ExpiresAt <= entry.Timestamp;
        return existedAtMoment && !hasExpired && Reserve(collection, row.Bytes, entry.Index);
    }

    /// <summary>
    /// Counts the size of a new version. Returns false if no history is stored now: then it begins again after this entry.
    /// </summary>
    private bool Reserve(string collection, long bodyBytes, long index)
    {
        if (IsShort || options.Keep <= TimeSpan.Zero)
        {
            _sizes.BeginAt(collection, index + 1);
            return false;
        }

        _sizes.AddVersion(collection, bodyBytes);
        return true;
    }

    /// <summary>Returns the last version of a deleted document; null if none is stored.</summary>
    private DocumentRow.Header? FindDeleted(string collection, string id)
    {
        _findDeleted ??= connection.Prepare(
            $"SELECT {DocumentRow.Header.Columns} FROM versions WHERE deleted_at IS NOT NULL AND collection = ?1 AND id = ?2");
        return DocumentRow.Header.Find(_findDeleted.Bind(1, collection).Bind(2, id));
    }

    /// <summary>A version ends with the entry that changes its row, unless its collection was emptied before.</summary>
    private DocumentRow.End EndOf(string collection, in DocumentRow.Header row, Entry entry)
    {
        if (!removals.Hidden.WasEmptied(collection, row.Version))
        {
            return new(entry.Index, entry.Timestamp);
        }

        _findEmptying ??= connection.Prepare("SELECT idx, timestamp FROM emptied WHERE collection = ?1 AND idx > ?2 ORDER BY idx");
        _findEmptying.Bind(1, collection).Bind(2, row.Version.Index).Step();
        var end = new DocumentRow.End(Index: _findEmptying.Long(0), Time: _findEmptying.Long(1));
        _findEmptying.Reset();
        return end;
    }
}
