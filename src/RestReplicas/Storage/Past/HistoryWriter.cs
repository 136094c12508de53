using Dapper;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Past;

/// <summary>
/// Stores the versions of documents that existed at a moment (PROTOCOL.md, The past). Used inside transactions of the writer thread, from
/// <see cref="ClusterLevel.History"/> on. All nodes have the same moments, but each trims its own history.
/// </summary>
internal sealed partial class HistoryWriter(
    SqliteConnection connection, HistoryOptions options, DocumentRow.Writer rows, RemovalTable removals)
{
    private readonly MomentTable _moments = new(connection, options.BriefMoments);
    private readonly HistorySizes _sizes = new(connection);
    private int _level;

    /// <summary>The entry that is being applied.</summary>
    private LogPoint _entry;
    private ReadOnlyMemory<byte> _author;

    /// <summary>
    /// Whether that entry undoes an expiry if it writes an expired document. Of all selections, only a restore does that.
    /// </summary>
    private bool _revives;

    /// <summary>The number of the next version that this entry ends.</summary>
    private long _nextNumber;
    private SqliteStatement? _findLast;
    private SqliteStatement? _findFormer;
    private SqliteStatement? _findEmptying;

    private bool IsActive => _level >= ClusterLevel.History;

    /// <summary>Whether the history records how a document ended.</summary>
    private bool RecordsEnds => _level >= ClusterLevel.ExactUndo;

    /// <summary>Loads the values from the file, also after a rollback.</summary>
    public void Load()
    {
        _level = Schema.LevelOf(connection);
        if (!IsActive)
        {
            return;
        }

        _moments.Load(_level);
        _sizes.Load(_moments.LastLastingIndex);
        _searched.Clear();
        _protectedUntil.Clear();
        _isDue = true;
    }

    /// <summary>Must be called before an entry is applied.</summary>
    /// <inheritdoc cref="MomentTable.Begin"/>
    public void Begin(Entry entry, long before, Command? command)
    {
        _entry = new(entry.Index, entry.Timestamp);
        _author = command?.Author ?? default;
        _revives = command?.Kind == CommandKind.Selection;
        _nextNumber = VersionTrail.FirstNumber(entry.Index);
        if (IsActive && _moments.Begin(entry, before, command))
        {
            _isDue = true;
        }

        if (_moments.LastLastingIndex == entry.Index)
        {
            _sizes.Settle();
        }
    }

    /// <summary>Writes what is written once per transaction.</summary>
    public void Finish()
    {
        _moments.Write();
        _sizes.Write();
    }

    /// <summary>Stores the version of a row that is about to be replaced. Returns the trail for the version that replaces it.</summary>
    public ReadOnlySpan<byte> KeepReplaced(string collection, DocumentRow.Header row)
    {
        if (!IsActive)
        {
            return [];
        }

        var metadata = row.Meta;
        var end = EndOf(collection, row);
        var hasExpired = HasExpired(metadata, end);
        if (hasExpired && RecordsEnds && !_revives)
        {
            MarkForgotten(VersionTrail.Last(metadata.Trail)); // an expired document has no past, and this is a new one
            return [];
        }

        if (hasExpired || !ExistedAtMoment(row) || !Reserve(collection, row.Bytes))
        {
            return metadata.Trail;
        }

        var number = _nextNumber++;
        rows.CopyToFormer(row.Number, number, metadata, end, isLast: false);
        return VersionTrail.Add(metadata.Trail, number);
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
        if (!hasExpired && ExistedAtMoment(row) && Reserve(collection, row.Bytes))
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

        var last = hasExpired ? new LogPoint(row.Version.Index, row.UpdatedAt) : end;
        rows.SetFormerMetadata(previous.Number, previous.Meta with { LastChange = last.Index, HasExpired = hasExpired }, last.Time);
    }

    /// <summary>
    /// Stores the path of an index that is about to be deleted, as a document of an internal collection
    /// (<see cref="PastMoment.IndexesOf"/>).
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
        var collection = PastMoment.IndexesOf(deletion.Collection);
        if (index.Path is null || index.Number >= _moments.LastIndex || !Reserve(collection, index.Path.Length))
        {
            return;
        }

        var version = new Position(new Term(index.Term), index.Number);
        rows.InsertFormer(_nextNumber++, collection, new ListedDocument(deletion.Id, version, index.UpdatedAt, index.Path), _entry);
    }

    /// <summary>Returns the trail for a new document. It is not empty if a deleted document with the same id has former versions.</summary>
    public byte[] LinkToDeleted(string collection, string id)
    {
        if (!IsActive || FindLast(collection, id) is not { } last)
        {
            return [];
        }

        if (last.Meta.HasExpired && !_revives)
        {
            rows.UnmarkLast(last.Number);
            MarkForgotten(last.Number);
            return [];
        }

        var wasDeleted = !last.Meta.HasExpired;
        rows.SetFormerMetadata(last.Number, last.Meta with { HasExpired = false, IsIdReused = wasDeleted && RecordsEnds }, deletedAt: 0);
        return VersionTrail.Add(last.Meta.Trail, last.Number);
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

    private bool ExistedAtMoment(in DocumentRow.Header row) => row.Version.Index < _moments.LastIndex;

    /// <summary>Below <see cref="ClusterLevel.ExactUndo"/>, a version also counts as expired if its collection was emptied first.</summary>
    private bool HasExpired(in DocumentRow.Metadata metadata, LogPoint end) => metadata.ExpiresAt <= (RecordsEnds ? end.Time : _entry.Time);

    /// <summary>Counts the size of a new version. Returns false if no history is stored now: it then begins after this entry.</summary>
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

    /// <summary>Returns the last stored version of a document that is gone; null if there is none.</summary>
    private DocumentRow.Header? FindLast(string collection, string id)
    {
        _findLast ??= connection.Prepare(
            $"SELECT {DocumentRow.Header.Columns} FROM versions WHERE deleted_at IS NOT NULL AND collection = ?1 AND id = ?2");
        return DocumentRow.Header.Find(_findLast.Bind(1, collection).Bind(2, id));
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

    /// <summary>A version ends with the entry that changes its row, unless its collection was emptied before.</summary>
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
