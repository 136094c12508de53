using Dapper;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.History;

/// <summary>
/// Stores the former versions of documents (PROTOCOL.md, History). Used inside transactions of the writer thread, from
/// <see cref="ClusterLevel.History"/> on. Each node trims its own history.
/// </summary>
internal sealed partial class HistoryWriter(
    SqliteConnection connection, HistoryOptions options, DocumentRow.Writer rows, RemovalTable removals)
{
    private readonly RestorePointTable _restorePoints = new(connection, options.BriefRestorePoints);
    private readonly HistorySizes _sizes = new(connection);
    private FileFormat _format;

    /// <summary>The entry that is being applied.</summary>
    private LogPoint _entry;
    private ReadOnlyMemory<byte> _author;
    private CommandKind? _kind;

    /// <summary>The number of the next version that this entry ends.</summary>
    private long _nextNumber;
    private SqliteStatement? _findLast;
    private SqliteStatement? _findFormer;
    private SqliteStatement? _findEmptying;

    /// <summary>Whether a version records that it created its document.</summary>
    public bool MarksCreations => _format.HasAllVersions;

    private bool IsActive => _format.HasHistory;

    /// <summary>Whether the history records how a document ended.</summary>
    private bool RecordsEnds => _format.HasExactUndo;

    private bool RecordsLives => _format.HasLives;

    /// <summary>Loads the values from the file, also after a rollback.</summary>
    public void Load()
    {
        _format = FileFormat.Of(connection);
        _restorePoints.Load(_format);
        _sizes.Load(_format, _restorePoints.LastLastingIndex);
        _searched.Clear();
        _protectedUntil.Clear();
        _dueAbove = long.MaxValue;
        _isDue = IsActive;
    }

    /// <summary>Prepares the history for an entry. Must be called before an entry is applied.</summary>
    /// <inheritdoc cref="RestorePointTable.Begin"/>
    public void Begin(Entry entry, long before, Command? command)
    {
        _entry = new(entry.Index, entry.Timestamp);
        _author = command?.Author ?? default;
        _kind = command?.Kind;
        _nextNumber = VersionTrail.FirstNumber(entry.Index);
        if (IsActive && _restorePoints.Begin(entry, before, command))
        {
            _isDue = true;
        }

        if (_restorePoints.LastLastingIndex == entry.Index)
        {
            _sizes.Settle();
        }

        if (_kind == CommandKind.BulkChange && _format.HasRequestNames)
        {
            RequestSteps.Add(connection, entry.Position, command!.FirstStep);
        }
    }

    /// <summary>Writes what is written once per transaction.</summary>
    public void Finish()
    {
        _restorePoints.Write();
        _sizes.Write();
    }

    /// <summary>Stores the version of a row that is about to be replaced. Returns the links for the version that replaces it.</summary>
    public VersionLinks KeepReplaced(Change.Put put, DocumentRow.Header row)
    {
        if (!IsActive)
        {
            return default;
        }

        var metadata = row.Meta;
        var end = EndOf(put.Collection, row);
        var hasExpired = HasExpired(metadata, end);
        if (hasExpired && RecordsEnds && !UndoesExpiry(put))
        {
            return ForgetLife(VersionTrail.Last(metadata.Trail), metadata.EarlierLife);
        }

        var trail = metadata.Trail;
        if (!hasExpired && IsWanted(row.Version.Index) && Reserve(put.Collection, row.Bytes))
        {
            var number = _nextNumber++;
            rows.CopyToFormer(row.Number, number, metadata, end, isLast: false);
            trail = VersionTrail.Add(metadata.Trail, number);
        }

        var wasEmptied = !hasExpired && end != _entry;
        return new(trail, wasEmptied ? LifeOf(VersionTrail.Last(trail), end.Time) : metadata.EarlierLife);
    }

    /// <summary>Stores the version of a row that is about to be removed, or else records the end on the previous version.</summary>
    public void KeepRemoved(string collection, DocumentRow.Header row)
    {
        if (!IsActive)
        {
            return;
        }

        var metadata = row.Meta;
        var end = EndOf(collection, row);
        var hasExpired = HasExpired(metadata, end);
        if (!hasExpired && IsWanted(row.Version.Index) && Reserve(collection, row.Bytes))
        {
            var hasAuthor = end == _entry && !_author.IsEmpty; // an emptying stores its author once
            metadata = hasAuthor ? metadata with { LastChange = end.Index, DeletedBy = _author.Span } : metadata;
            rows.CopyToFormer(row.Number, _nextNumber++, metadata, end, isLast: true);
            return;
        }

        if (FindFormer(VersionTrail.Last(metadata.Trail)) is not var (previous, _))
        {
            return;
        }

        if (!RecordsEnds)
        {
            rows.SetFormerMetadata(previous.Number, previous.Meta, end.Time);
            return;
        }

        if (hasExpired && metadata.EarlierLife is { } earlier && earlier.LastVersion == previous.Number)
        {
            // Nothing of this life is stored, so the earlier life is the last again.
            rows.SetFormerMetadata(previous.Number, previous.Meta with { IsIdReused = false }, earlier.EndedAt);
            return;
        }

        var last = hasExpired ? new LogPoint(row.Version.Index, row.UpdatedAt) : end;
        rows.SetFormerMetadata(previous.Number, previous.Meta with { LastChange = last.Index, HasExpired = hasExpired }, last.Time);
    }

    /// <summary>
    /// Stores the path of an index that is about to be deleted, as a document of an internal collection
    /// (<see cref="RestorePoint.IndexesOf"/>).
    /// </summary>
    public void KeepIndex(Change deletion)
    {
        if (!IsActive)
        {
            return;
        }

        var index = connection.QueryFirstOrDefault<(long Number, long Term, long UpdatedAt, byte[]? Path)>(
            "SELECT number, term, updated_at, CAST(path AS BLOB) FROM indexes WHERE collection = @Collection AND name = @Id",
            new { deletion.Collection, deletion.Id });
        var collection = RestorePoint.IndexesOf(deletion.Collection);
        if (index.Path is null || !IsWanted(index.Number) || !Reserve(collection, index.Path.Length))
        {
            return;
        }

        var version = new Position(new Term(index.Term), index.Number);
        rows.InsertFormer(_nextNumber++, collection, new ListedDocument(deletion.Id, version, index.UpdatedAt, index.Path), _entry);
    }

    /// <summary>Returns the links for a new document. It has some if a document with the same id is gone and has former versions.</summary>
    public VersionLinks LinkToDeleted(Change.Put put)
    {
        if (!IsActive || FindLast(put.Collection, put.Id) is not var (last, deletedAt))
        {
            return default;
        }

        if (last.Meta.HasExpired && !UndoesExpiry(put))
        {
            rows.UnmarkLast(last.Number);
            return ForgetLife(last.Number, last.Meta.EarlierLife);
        }

        var wasDeleted = !last.Meta.HasExpired;
        rows.SetFormerMetadata(last.Number, last.Meta with { HasExpired = false, IsIdReused = wasDeleted && RecordsEnds }, deletedAt: 0);
        return new(VersionTrail.Add(last.Meta.Trail, last.Number), wasDeleted ? LifeOf(last.Number, deletedAt) : last.Meta.EarlierLife);
    }

    /// <summary>Records that a collection is emptied. Its documents end with this entry, although their rows are removed later.</summary>
    public void Empty(string collection)
    {
        if (!IsActive)
        {
            return;
        }

        connection.Execute("INSERT INTO emptied VALUES (@collection, @Index, @Time)", new { collection, _entry.Index, _entry.Time });
        if (!_author.IsEmpty)
        {
            var author = Encoding.UTF8.GetString(_author.Span);
            connection.Execute("INSERT INTO emptiers VALUES (@Index, @author)", new { _entry.Index, author });
        }
    }

    /// <summary>Records that all rows of an emptied collection were removed.</summary>
    public void FinishEmptying(string collection, long index)
    {
        if (IsActive)
        {
            connection.Execute("DELETE FROM emptied WHERE collection = @collection AND idx <= @index", new { collection, index });
        }
    }

    /// <summary>
    /// Whether a put restores an expired document. Below <see cref="ClusterLevel.Lives"/>, every bulk change counts: only a restore writes
    /// an expired document.
    /// </summary>
    private bool UndoesExpiry(Change.Put put) => RecordsLives ? put.UndoesExpiry : _kind == CommandKind.BulkChange;

    /// <param name="lastVersion">0 if no version is stored.</param>
    private EarlierLife? LifeOf(long lastVersion, long endedAt) => RecordsLives && lastVersion != 0 ? new(lastVersion, endedAt) : null;

    /// <summary>Forgets the versions of a life that has expired. Returns the links for a new document with its id.</summary>
    private VersionLinks ForgetLife(long lastVersion, EarlierLife? earlier)
    {
        var kept = earlier?.LastVersion ?? 0;
        MarkForgotten(lastVersion, kept);
        return FindFormer(kept) is var (version, _) ? new(VersionTrail.Add(version.Meta.Trail, kept), earlier) : default;
    }

    /// <summary>Below <see cref="ClusterLevel.AllVersions"/>, a version is stored only if it existed at a restore point.</summary>
    /// <param name="written">The index of the entry that wrote the version.</param>
    private bool IsWanted(long written) => _format.HasAllVersions || written < _restorePoints.LastIndex;

    /// <summary>Below <see cref="ClusterLevel.ExactUndo"/>, a version also counts as expired if its collection was emptied first.</summary>
    private bool HasExpired(in DocumentRow.Metadata metadata, LogPoint end) => metadata.ExpiresAt <= (RecordsEnds ? end.Time : _entry.Time);

    /// <summary>
    /// Counts the size of a new version. Returns false if no history is stored now: the history then begins after this entry.
    /// </summary>
    private bool Reserve(string collection, long bodyBytes)
    {
        if (IsShort || options.Keep <= TimeSpan.Zero)
        {
            _sizes.BeginAt(collection, _entry.Index + 1);
            return false;
        }

        _sizes.AddVersion(collection, bodyBytes);
        return true;
    }

    /// <summary>Returns the last stored version of a document that is gone, with the time of its last change; null if none.</summary>
    private (DocumentRow.Header Row, long DeletedAt)? FindLast(string collection, string id)
    {
        _findLast ??= connection.Prepare(
            $"SELECT {DocumentRow.Header.Columns}, deleted_at FROM versions WHERE deleted_at IS NOT NULL AND collection = ?1 AND id = ?2");
        (DocumentRow.Header, long)? found = _findLast.Bind(1, collection).Bind(2, id).Step()
            ? (new DocumentRow.Header(_findLast), _findLast.Long(DocumentRow.Header.FirstAppended))
            : null;
        _findLast.Reset();
        return found;
    }

    /// <param name="number">0 for no version.</param>
    private (DocumentRow.Header Row, string Collection)? FindFormer(long number)
    {
        if (number == 0)
        {
            return null;
        }

        _findFormer ??= connection.Prepare($"SELECT {DocumentRow.Header.Columns}, collection FROM versions WHERE number = ?1");
        (DocumentRow.Header, string)? found = _findFormer.Bind(1, number).Step()
            ? (new DocumentRow.Header(_findFormer), _findFormer.Text(DocumentRow.Header.FirstAppended))
            : null;
        _findFormer.Reset();
        return found;
    }

    /// <summary>
    /// Returns the entry that ends a version. A version ends with the entry that changes its row, unless its collection was emptied before.
    /// </summary>
    private LogPoint EndOf(string collection, in DocumentRow.Header row)
    {
        if (!removals.Hidden.WasEmptied(collection, row.Version))
        {
            return _entry;
        }

        _findEmptying ??= connection.Prepare("SELECT idx, timestamp FROM emptied WHERE collection = ?1 AND idx > ?2 ORDER BY idx");
        _findEmptying.Bind(1, collection).Bind(2, row.Version.Index).Step();
        var end = new LogPoint(Index: _findEmptying.Long(0), Time: _findEmptying.Long(1));
        _findEmptying.Reset();
        return end;
    }
}

/// <summary>The links from a new version to the former ones (<see cref="DocumentRow.Metadata"/>).</summary>
internal readonly ref struct VersionLinks(ReadOnlySpan<byte> trail, EarlierLife? earlierLife)
{
    public ReadOnlySpan<byte> Trail { get; } = trail;

    public EarlierLife? EarlierLife { get; } = earlierLife;
}
