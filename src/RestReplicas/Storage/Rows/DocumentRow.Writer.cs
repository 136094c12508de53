using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Rows;

internal readonly partial struct DocumentRow
{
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
        private readonly SqliteStatement _setMetadata = connection.Prepare("UPDATE documents SET hash = ?2 WHERE number = ?1");
        private readonly SqliteStatement _delete = connection.Prepare("DELETE FROM documents WHERE number = ?1");
        private SqliteStatement? _copyToFormer;
        private SqliteStatement? _insertFormer;
        private SqliteStatement? _setFormerMetadata;
        private SqliteStatement? _unmarkLast;
        private SqliteStatement? _deleteFormer;

        /// <summary>Returns the metadata of a new version, with its hash and without a trail.</summary>
        public static Metadata MetadataOf(string collection, in ListedDocument document, long? expiresAt, bool isCreation = false) => new()
        {
            Hash = RowHash.OfDocument(collection, document, expiresAt, isCreation),
            ExpiresAt = expiresAt,
            Author = document.Author,
            IsCreation = isCreation,
        };

        /// <summary>Returns the number of the new row.</summary>
        public long Insert(string collection, in ListedDocument document, in Metadata metadata)
        {
            Bind(_insert, document, metadata).Bind(6, collection).Bind(7, document.Id).Run();
            return _insert.LastInserted;
        }

        public void Replace(long number, in ListedDocument document, in Metadata metadata) =>
            Bind(_replace, document, metadata).Bind(6, number).Run();

        public void SetMetadata(long number, in Metadata metadata) => metadata.BindTo(_setMetadata, 2).Bind(1, number).Run();

        public void Delete(long number) => _delete.Bind(1, number).Run();

        /// <summary>Copies a row of <c>documents</c> to <c>versions</c>.</summary>
        /// <param name="isLast">True if no version follows, so that the document is found among the deleted ones.</param>
        public void CopyToFormer(long number, long formerNumber, in Metadata metadata, LogPoint end, bool isLast)
        {
            _copyToFormer ??= connection.Prepare($"""
                INSERT INTO versions ({ContentColumns}, collection, id, number, until, ended_at, deleted_at)
                SELECT term, idx, updated_at, ?6, body, collection, id, ?2, ?3, ?4, iif(?5, ?4, NULL) FROM documents WHERE number = ?1
                """);
            _copyToFormer.Bind(1, number).Bind(2, formerNumber).Bind(3, end.Index).Bind(4, end.Time).Bind(5, isLast ? 1 : 0);
            metadata.BindTo(_copyToFormer, 6).Run();
        }

        /// <summary>Adds the last version of a deleted document that has no row in <c>documents</c>.</summary>
        public void InsertFormer(long formerNumber, string collection, in ListedDocument document, LogPoint end)
        {
            _insertFormer ??= connection.Prepare($"""
                INSERT INTO versions ({ContentColumns}, collection, id, number, until, ended_at, deleted_at)
                VALUES ({ContentValues}, ?6, ?7, ?8, ?9, ?10, ?10)
                """);
            Bind(_insertFormer, document, MetadataOf(collection, document, expiresAt: null)).Bind(6, collection).Bind(7, document.Id);
            _insertFormer.Bind(8, formerNumber).Bind(9, end.Index).Bind(10, end.Time).Run();
        }

        /// <param name="deletedAt">
        /// For the last stored version of a document that is gone, the time of the document's last change; otherwise 0.
        /// </param>
        public void SetFormerMetadata(long formerNumber, in Metadata metadata, long deletedAt)
        {
            _setFormerMetadata ??= connection.Prepare("UPDATE versions SET deleted_at = nullif(?2, 0), hash = ?3 WHERE number = ?1");
            metadata.BindTo(_setFormerMetadata, 3).Bind(1, formerNumber).Bind(2, deletedAt).Run();
        }

        public void UnmarkLast(long formerNumber)
        {
            _unmarkLast ??= connection.Prepare("UPDATE versions SET deleted_at = NULL WHERE number = ?1");
            _unmarkLast.Bind(1, formerNumber).Run();
        }

        public void DeleteFormer(long formerNumber)
        {
            _deleteFormer ??= connection.Prepare("DELETE FROM versions WHERE number = ?1");
            _deleteFormer.Bind(1, formerNumber).Run();
        }

        private static SqliteStatement Bind(SqliteStatement statement, in ListedDocument document, in Metadata metadata)
        {
            statement.Bind(1, document.Version.Term.Value).Bind(2, document.Version.Index).Bind(3, document.UpdatedAt);
            return metadata.BindTo(statement, 4).Bind(5, document.Body);
        }
    }
}
