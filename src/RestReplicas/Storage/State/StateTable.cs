using RestReplicas.Storage.BulkChanges;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Revocations;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.State;

/// <summary>How the rows of a replicated table are read and checked. <see cref="DigestTable"/> numbers the tables.</summary>
/// <param name="Rows">The query for all rows.</param>
/// <param name="Number">The name of the column that numbers the rows.</param>
/// <param name="Check">Throws <see cref="DamagedStateException"/> if a row does not match its hash.</param>
internal sealed record StateTable(string Rows, string Number, Func<SqliteStatement, CheckedRow> Check)
{
    public static readonly StateTable Documents =
        new($"SELECT {DocumentRow.Present}, d.collection FROM documents d", "number", CheckDocument);

    public static IReadOnlyList<StateTable> Of(FileFormat format)
    {
        List<StateTable> tables =
        [
            Documents,
            new(IdempotencyRow.Query, "idx", CheckKey),
            new($"SELECT {IndexDefinition.Columns} FROM indexes i", "number", CheckIndex),
        ];
        if (format.HasKeysInMemory)
        {
            tables.AddRange(IdempotencyKeys.Tables.Select(table => new StateTable(RecentKeys.SelectFrom(table), "last", CheckKeys)));
        }

        if (format.HasConstraints)
        {
            tables.Add(new(ConstraintRow.Query, "number", CheckConstraint));
            tables.Add(new(UniqueEntryRow.Query, "number", CheckUniqueEntry));
        }

        if (format.HasRevocations)
        {
            tables.Add(new(RevocationTable.Query, "number", CheckRevocation));
        }

        if (format.HasBulkRecords)
        {
            tables.Add(new(BulkRecord.Query, "number", CheckBulkRecord));
        }

        return tables;
    }

    /// <summary>Returns the collection of a row of <see cref="Documents"/>.</summary>
    public static string CollectionOf(DocumentRow row) => row.Statement.Text(DocumentRow.FirstAppended);

    private static CheckedRow CheckDocument(SqliteStatement statement)
    {
        var row = new DocumentRow(statement);
        row.Verify(CollectionOf(row), row.ToListed());
        return new(row.Number, row.Meta.Hash, row.Body.Length);
    }

    private static CheckedRow CheckKey(SqliteStatement statement)
    {
        var row = new IdempotencyRow(statement);
        return row.IsIntact ? new(row.Index, row.StoredHash, row.EncodedOutcome.Length) : throw DamageEvidence.Key(row.Index);
    }

    private static CheckedRow CheckIndex(SqliteStatement statement)
    {
        var index = IndexDefinition.Read(statement);
        return new(index.Number, index.Hash, HashColumn.Size);
    }

    private static CheckedRow CheckConstraint(SqliteStatement statement)
    {
        var constraint = ConstraintRow.Read(statement);
        return new(constraint.Number, constraint.Hash, constraint.Definition.Length);
    }

    private static CheckedRow CheckUniqueEntry(SqliteStatement statement)
    {
        var entry = UniqueEntryRow.Read(statement);
        return new(entry.Number, entry.Hash, UniqueKey.Size);
    }

    private static CheckedRow CheckRevocation(SqliteStatement statement)
    {
        var (number, key, hash) = RevocationTable.ReadRow(statement);
        return new(number, hash, key.Length);
    }

    private static CheckedRow CheckBulkRecord(SqliteStatement statement)
    {
        var record = BulkRecord.Read(statement);
        return new(record.Number, record.ComputeHash(), record.Progress.Place.Length);
    }

    /// <summary>
    /// Checks a row of idempotency keys. The digest does not contain these rows, because each node divides the keys into rows differently.
    /// </summary>
    private static CheckedRow CheckKeys(SqliteStatement statement)
    {
        var row = new RecentKeys.Row(statement).Verified();
        return new(row.Last, Hash: UInt128.Zero, row.Keys.Length);
    }
}

/// <param name="Hash">What the row adds to the digest.</param>
/// <param name="Bytes">The size of the row's content, which counts toward the speed limit of the check.</param>
internal readonly record struct CheckedRow(long Number, UInt128 Hash, int Bytes);
