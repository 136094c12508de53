using Dapper;
using RestReplicas.Storage.BulkChanges;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Revocations;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Restore;

/// <summary>Accepts the rows of a damaged state by computing their hashes again. Used only when an operator forces a recovery.</summary>
internal static class HashRebuilder
{
    /// <summary>
    /// Computes the hashes of documents and index definitions, and the digest. Deletes damaged idempotency records, because a wrong outcome
    /// is worse than none. All indexes are built again.
    /// </summary>
    public static void Rebuild(SqliteConnection connection)
    {
        using var transaction = connection.BeginTransaction();
        var format = FileFormat.Of(connection);
        if (format.HasHistory)
        {
            // The rebuilt rows have no links to former versions.
            var tables = connection.Query<string>("SELECT name FROM sqlite_schema").Intersect(DatabaseFormat.History);
            connection.Run(string.Concat(tables.Select(table => $"DELETE FROM {table};")) + DatabaseFormat.BeginHistory);
        }

        var digest = RebuildDocuments(connection, format);
        digest += DeleteDamagedRecords(connection);
        digest += RebuildIndexDefinitions(connection);
        digest += format.HasConstraints ? RebuildConstraints(connection) : UInt128.Zero;
        digest += format.HasRevocations ? RevocationTable.Rebuild(connection) : UInt128.Zero;
        digest += format.HasBulkRecords ? BulkRecordTable.DeleteDamaged(connection) : UInt128.Zero;
        connection.Execute($"UPDATE index_contents SET state = {(int)IndexState.Clearing}");
        using var reindex = new SqliteStatement(connection, "REINDEX");
        reindex.Run();
        using var write = new SqliteStatement(connection, "UPDATE applied SET digest = ?1");
        write.Bind(1, digest).Run();
        transaction.Commit();
    }

    /// <summary>Computes the hash of each document, and schedules its expiry again. Returns the sum of the hashes.</summary>
    private static UInt128 RebuildDocuments(SqliteConnection connection, FileFormat format)
    {
        var canExpire = format.HasExpiry;
        var hasAuthors = format.HasAuthors;
        if (canExpire)
        {
            connection.Execute("DELETE FROM removals WHERE at > 0");
        }

        var writer = new DocumentRow.Writer(connection);
        var removals = new RemovalTable(connection);
        var sum = UInt128.Zero;

        // SQLite allows changes to the current row of a running query.
        using var rows = new SqliteStatement(connection, $"{StateTable.Documents.Rows} ORDER BY number");
        while (rows.Step())
        {
            var row = new DocumentRow(rows);
            var expiresAt = canExpire ? row.Meta.ExpiresAt : null;
            var collection = StateTable.CollectionOf(row);
            var document = hasAuthors ? row.ToListed() : row.ToListed() with { Author = [] };
            var metadata = DocumentRow.Writer.MetadataOf(collection, document, expiresAt);
            sum += metadata.Hash;
            if (expiresAt is { } time)
            {
                removals.Add(time, collection, document.Id, document.Version.Index);
            }

            writer.SetMetadata(row.Number, metadata);
        }

        return sum;
    }

    /// <summary>Returns the sum of the hashes of the records that stay.</summary>
    private static UInt128 DeleteDamagedRecords(SqliteConnection connection)
    {
        var sum = UInt128.Zero;
        var damaged = new List<long>();
        using var rows = new SqliteStatement(connection, IdempotencyRow.Query);
        while (rows.Step())
        {
            var row = new IdempotencyRow(rows);
            if (row.IsIntact)
            {
                sum += row.StoredHash;
            }
            else
            {
                damaged.Add(row.Index);
            }
        }

        damaged.ForEach(index => connection.Execute("DELETE FROM idempotency WHERE idx = @index", new { index }));
        return sum;
    }

    /// <summary>
    /// Rebuilds the constraints. Unique indexes check all documents again, because the documents may have changed. Returns the sum of the
    /// new hashes.
    /// </summary>
    private static UInt128 RebuildConstraints(SqliteConnection connection)
    {
        var constraints = new List<ConstraintRow>();
        using var rows = new SqliteStatement(connection, ConstraintRow.Query);
        while (rows.Step())
        {
            var constraint = ConstraintRow.ReadUnverified(rows) with { Reached = "", Holder = "", Documents = 0 };
            var isSchema = constraint.Name == ConstraintChange.SchemaId;
            object? parsed = isSchema
                ? Model.Schemas.CompiledSchema.Compile(constraint.Definition, out _)
                : UniqueDefinition.Parse(Encoding.UTF8.GetString(constraint.Definition));
            if (parsed is not null)
            {
                constraints.Add(constraint with { State = isSchema ? ConstraintState.Ready : ConstraintState.Checking });
            }
        }

        connection.Run("DELETE FROM claims; DELETE FROM rules");
        constraints.ForEach(constraint => constraint.Write(connection));
        return constraints.Aggregate(UInt128.Zero, (sum, constraint) => sum + constraint.Hash);
    }

    /// <summary>Returns the sum of the new hashes.</summary>
    private static UInt128 RebuildIndexDefinitions(SqliteConnection connection)
    {
        var indexes = connection.Query<(long Number, string Collection, string Name, string Path, long Term, long UpdatedAt)>(
            "SELECT number, collection, name, path, term, updated_at FROM indexes");
        using var update = new SqliteStatement(connection, "UPDATE indexes SET hash = ?2 WHERE number = ?1");
        var sum = UInt128.Zero;
        foreach (var index in indexes)
        {
            var version = new Position(new Term(index.Term), index.Number);
            var hash = RowHash.OfIndex(index.Collection, index.Name, index.Path, version, index.UpdatedAt);
            update.Bind(1, index.Number).Bind(2, hash).Run();
            sum += hash;
        }

        return sum;
    }
}
