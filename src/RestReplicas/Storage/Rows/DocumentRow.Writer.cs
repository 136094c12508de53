using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Hashes;

namespace RestReplicas.Storage.Rows;

internal readonly partial struct DocumentRow
{
    /// <summary>A version of a document that is to be written, with its hash.</summary>
    public readonly struct Content(
        string collection, string id, Position version, long updatedAt, ReadOnlyMemory<byte> body, long? expiresAt)
    {
        public string Collection => collection;

        public string Id => id;

        public Position Version => version;

        public long UpdatedAt => updatedAt;

        public ReadOnlySpan<byte> Body => body.Span;

        public long? ExpiresAt => expiresAt;

        public UInt128 Hash { get; } = RowHash.OfDocument(collection, id, version, updatedAt, body.Span, expiresAt);

        public ListedDocument ToListed() => new(Id, Version, UpdatedAt, Body);
    }

    /// <summary>The entry that replaced or removed a version.</summary>
    /// <param name="Time">Its timestamp, in Unix milliseconds.</param>
    public readonly record struct End(long Index, long Time);

    /// <summary>
    /// Writes the rows of <c>documents</c> and <c>versions</c>. The statements for <c>versions</c> are prepared at their first use, because
    /// files of earlier levels lack that table.
    /// </summary>
    public sealed class Writer(SqliteConnection connection)
    {
        private const string ContentColumns = "term, idx, updated_at, hash, body";

        /// <summary>The parameters that <see cref="Bind"/> sets.</summary>
        private const string ContentValues = "?1, ?2, ?3, ?4, ?5";

        private readonly SqliteStatement _insert =
            connection.Prepare($"INSERT INTO documents ({ContentColumns}, collection, id) VALUES ({ContentValues}, ?6, ?7)");
        private readonly SqliteStatement _replace =
            connection.Prepare($"UPDATE documents SET ({ContentColumns}) = ({ContentValues}) WHERE number = ?6");
        private readonly SqliteStatement _setHash = connection.Prepare("UPDATE documents SET hash = ?2 WHERE number = ?1");
        private readonly SqliteStatement _delete = connection.Prepare("DELETE FROM documents WHERE number = ?1");
        private SqliteStatement? _copyToFormer;
        private SqliteStatement? _insertFormer;
        private SqliteStatement? _setDeletedAt;
        private SqliteStatement? _deleteFormer;

        /// <summary>Returns the number of the new row.</summary>
        public long Insert(in Content content, ReadOnlySpan<byte> trail)
        {
            Bind(_insert, content, trail).Bind(6, content.Collection).Bind(7, content.Id).Run();
            return _insert.LastInserted;
        }

        public void Replace(long number, in Content content, ReadOnlySpan<byte> trail) =>
            Bind(_replace, content, trail).Bind(6, number).Run();

        /// <summary>Sets the hash and the expiry time of a row, which loses its links to former versions.</summary>
        public void SetHash(long number, UInt128 hash, long? expiresAt)
        {
            BindHashBlob(_setHash, 2, hash, expiresAt, trail: []);
            _setHash.Bind(1, number).Run();
        }

        public void Delete(long number) => _delete.Bind(1, number).Run();

        /// <summary>Copies a row of <c>documents</c> to <c>versions</c>.</summary>
        /// <param name="isDeleted">True if no version follows, so that the document is found among the deleted ones.</param>
        public void CopyToFormer(long number, long formerNumber, End end, bool isDeleted)
        {
            _copyToFormer ??= connection.Prepare($"""
                INSERT INTO versions ({ContentColumns}, collection, id, number, until, ended_at, deleted_at)
                SELECT {ContentColumns}, collection, id, ?2, ?3, ?4, iif(?5, ?4, NULL) FROM documents WHERE number = ?1
                """);
            _copyToFormer.Bind(1, number).Bind(2, formerNumber).Bind(3, end.Index).Bind(4, end.Time).Bind(5, isDeleted ? 1 : 0).Run();
        }

        /// <summary>Adds the last version of a deleted document that has no row in <c>documents</c>.</summary>
        public void InsertFormer(long formerNumber, in Content content, End end)
        {
            _insertFormer ??= connection.Prepare($"""
                INSERT INTO versions ({ContentColumns}, collection, id, number, until, ended_at, deleted_at)
                VALUES ({ContentValues}, ?6, ?7, ?8, ?9, ?10, ?10)
                """);
            Bind(_insertFormer, content, trail: []).Bind(6, content.Collection).Bind(7, content.Id);
            _insertFormer.Bind(8, formerNumber).Bind(9, end.Index).Bind(10, end.Time).Run();
        }

        /// <summary>Marks a former version as the last one of a deleted document.</summary>
        /// <param name="time">When the document was deleted, in Unix milliseconds. 0 removes the mark.</param>
        public void SetDeletedAt(long formerNumber, long time)
        {
            _setDeletedAt ??= connection.Prepare("UPDATE versions SET deleted_at = nullif(?2, 0) WHERE number = ?1");
            _setDeletedAt.Bind(1, formerNumber).Bind(2, time).Run();
        }

        public void DeleteFormer(long formerNumber)
        {
            _deleteFormer ??= connection.Prepare("DELETE FROM versions WHERE number = ?1");
            _deleteFormer.Bind(1, formerNumber).Run();
        }

        private static SqliteStatement Bind(SqliteStatement statement, in Content content, ReadOnlySpan<byte> trail)
        {
            statement.Bind(1, content.Version.Term.Value).Bind(2, content.Version.Index).Bind(3, content.UpdatedAt);
            BindHashBlob(statement, 4, content.Hash, content.ExpiresAt, trail);
            return statement.Bind(5, content.Body);
        }
    }
}
