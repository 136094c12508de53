using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Operations.Export;

/// <summary>
/// Builds one consistent state from pages that were read one after the other, and all changes since before the first page. For a changed
/// document, the last change counts, because its page may be older or newer. The documents are in a temporary SQLite file without a name,
/// so a killed run leaves no file behind.
/// </summary>
internal sealed class ConsistentState : IDisposable
{
    private const int BytesBetweenSyncs = 4 << 20;
    private const int BytesBesideBody = 64;
    private const long Never = long.MaxValue;

    private readonly SqliteConnection _file;
    private readonly SqliteStatement _addRead;
    private readonly SqliteStatement _addChange;
    private readonly HashSet<string> _emptied = [];
    private long _unsyncedBytes;
    private bool _hasExpiries;

    public ConsistentState()
    {
        _file = new("Data Source=;Pooling=False");
        _file.Open();
        _file.Run("""
            PRAGMA page_size = 16384;
            PRAGMA journal_mode = OFF;
            PRAGMA synchronous = OFF;
            CREATE TABLE documents (
                collection TEXT, id TEXT, body BLOB, updated INTEGER, expires INTEGER, PRIMARY KEY (collection, id)) WITHOUT ROWID;
            BEGIN
            """);

        // A missing body is bound as an empty one.
        var values = $"?1, ?2, nullif(?3, x''), ?4, nullif(?5, {Never})";
        _addRead = _file.Prepare($"INSERT OR IGNORE INTO documents VALUES ({values})");
        _addChange = _file.Prepare($"INSERT OR REPLACE INTO documents VALUES ({values})");
    }

    /// <summary>
    /// Adds a document of a page, unless its collection was emptied: the page may be older than that, and later writes arrive as changes.
    /// </summary>
    public void AddRead(ExportedDocument document)
    {
        if (!_emptied.Contains(document.Collection))
        {
            Add(_addRead, document);
        }
    }

    /// <summary>Adds a change. Changes must be added in the order in which they were committed.</summary>
    public void AddChange(ExportedDocument document) => Add(_addChange, document);

    /// <summary>Deletes all documents of the collection that were added so far.</summary>
    public void Empty(string collection)
    {
        _emptied.Add(collection);
        Delete("collection = $1", collection);
    }

    /// <summary>
    /// Deletes the documents that had expired at the time of the last write. The cluster reports them as deleted only later.
    /// </summary>
    public void DeleteExpired()
    {
        if (_hasExpiries)
        {
            Delete("expires <= (SELECT max(updated) FROM documents)", "");
        }
    }

    /// <summary>Returns the documents by collection and id, as they are after the last change. Can be read several times.</summary>
    /// <param name="withDeleted">Whether to include documents that were deleted by their last change.</param>
    public IEnumerable<ExportedDocument> Read(bool withDeleted = false)
    {
        var filter = withDeleted ? "" : "WHERE body IS NOT NULL";
        using var rows = _file.Prepare($"SELECT collection, id, body, updated, expires FROM documents {filter} ORDER BY collection, id");
        while (rows.Step())
        {
            yield return new(
                rows.Text(0),
                rows.Text(1),
                rows.IsNull(2) ? null : rows.Blob(2).ToArray(),
                DateTimeOffset.FromUnixTimeMilliseconds(rows.Long(3)),
                rows.IsNull(4) ? null : DateTimeOffset.FromUnixTimeMilliseconds(rows.Long(4)));
        }
    }

    public void Dispose()
    {
        _addRead.Dispose();
        _addChange.Dispose();
        _file.Dispose();
    }

    private void Add(SqliteStatement insert, ExportedDocument document)
    {
        insert.Bind(1, document.Collection).Bind(2, document.Id).Bind(3, document.Body);
        insert.Bind(4, document.UpdatedAt.ToUnixTimeMilliseconds()).Bind(5, document.ExpiresAt?.ToUnixTimeMilliseconds() ?? Never);
        insert.Run();
        _hasExpiries |= document.ExpiresAt is not null;
        SyncAfter(BytesBesideBody + (document.Body?.Length ?? 0));
    }

    /// <summary>
    /// Syncs the file in parts. Otherwise the system would write a gigabyte in one burst, and delay a node on the same disk.
    /// </summary>
    private void SyncAfter(int addedBytes)
    {
        _unsyncedBytes += addedBytes;
        if (_unsyncedBytes >= BytesBetweenSyncs)
        {
            _unsyncedBytes = 0;
            SqliteException.ThrowExceptionForRC(NativeFile.SyncDatabase(_file.Handle!), db: null);
        }
    }

    private void Delete(string condition, string value)
    {
        using var delete = new SqliteCommand($"UPDATE documents SET body = NULL, expires = NULL WHERE {condition}", _file);
        delete.Parameters.AddWithValue("$1", value);
        delete.ExecuteNonQuery();
    }
}
