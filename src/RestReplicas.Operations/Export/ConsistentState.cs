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

    private readonly SqliteConnection _file;
    private readonly SqliteCommand _addRead;
    private readonly SqliteCommand _addChange;
    private readonly HashSet<string> _emptied = [];
    private long _unsyncedBytes;

    public ConsistentState()
    {
        _file = new("Data Source=;Pooling=False");
        _file.Open();
        using var create = Command("""
            PRAGMA journal_mode = OFF;
            PRAGMA synchronous = OFF;
            CREATE TABLE documents (
                collection TEXT, id TEXT, body BLOB, updated INTEGER, expires INTEGER, PRIMARY KEY (collection, id)) WITHOUT ROWID;
            BEGIN
            """);
        create.ExecuteNonQuery();
        _addRead = Command("INSERT OR IGNORE INTO documents VALUES ($collection, $id, $body, $updated, $expires)");
        _addChange = Command("INSERT OR REPLACE INTO documents VALUES ($collection, $id, $body, $updated, $expires)");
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
    public void DeleteExpired() => Delete("expires <= (SELECT max(updated) FROM documents)", "");

    /// <summary>Returns the documents by collection and id, as they are after the last change. Can be read several times.</summary>
    /// <param name="withDeleted">Whether to include documents that were deleted by their last change.</param>
    public IEnumerable<ExportedDocument> Read(bool withDeleted = false)
    {
        var filter = withDeleted ? "" : "WHERE body IS NOT NULL";
        using var select = Command($"SELECT collection, id, body, updated, expires FROM documents {filter} ORDER BY collection, id");
        using var rows = select.ExecuteReader();
        while (rows.Read())
        {
            yield return new(
                rows.GetString(0),
                rows.GetString(1),
                rows.IsDBNull(2) ? null : rows.GetFieldValue<byte[]>(2),
                DateTimeOffset.FromUnixTimeMilliseconds(rows.GetInt64(3)),
                rows.IsDBNull(4) ? null : DateTimeOffset.FromUnixTimeMilliseconds(rows.GetInt64(4)));
        }
    }

    public void Dispose()
    {
        _addRead.Dispose();
        _addChange.Dispose();
        _file.Dispose();
    }

    private void Add(SqliteCommand insert, ExportedDocument document)
    {
        insert.Parameters.Clear();
        insert.Parameters.AddWithValue("$collection", document.Collection);
        insert.Parameters.AddWithValue("$id", document.Id);
        insert.Parameters.AddWithValue("$body", document.Body ?? (object)DBNull.Value);
        insert.Parameters.AddWithValue("$updated", document.UpdatedAt.ToUnixTimeMilliseconds());
        insert.Parameters.AddWithValue("$expires", document.ExpiresAt?.ToUnixTimeMilliseconds() ?? (object)DBNull.Value);
        insert.ExecuteNonQuery();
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
        using var delete = Command($"UPDATE documents SET body = NULL, expires = NULL WHERE {condition}");
        delete.Parameters.AddWithValue("$1", value);
        delete.ExecuteNonQuery();
    }

    private SqliteCommand Command(string text) => new(text, _file);
}
