using Dapper;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Snapshots;

/// <summary>Accepts the rows of a damaged state by computing their hashes again. Used only when an operator forces a recovery.</summary>
internal static class HashRebuilder
{
    /// <summary>
    /// Computes the hashes of documents and index definitions, and the digest. Deletes damaged idempotency records, because a wrong outcome is worse
    /// than none. All indexes are built again.
    /// </summary>
    public static void Rebuild(SqliteConnection connection)
    {
        using var transaction = connection.BeginTransaction();
        var canExpire = Schema.LevelOf(connection) >= ClusterLevel.Expiry;
        if (canExpire)
        {
            connection.Execute("DELETE FROM removals WHERE at > 0");
        }

        if (Schema.LevelOf(connection) >= ClusterLevel.History)
        {
            connection.Execute(string.Concat(Schema.History.Select(table => $"DELETE FROM {table};")) + Schema.BeginHistory); // the rebuilt rows have no links to former versions
        }

        foreach (var row in connection.Query<Row>("SELECT number, collection, id, term, idx, updated_at AS UpdatedAt, hash FROM documents").AsList())
        {
            var body = connection.QuerySingle<byte[]>("SELECT body FROM documents WHERE number = @Number", row);
            using var update = new SqliteStatement(connection, "UPDATE documents SET hash = ?2 WHERE number = ?1");
            var expiresAt = canExpire ? HashColumn.DecodeHashAndExpiry(row.Hash).ExpiresAt : null;
            update.Bind(1, row.Number).Bind(2, HashAndExpiry.Of(row.Collection, row.Id, new(new(row.Term), row.Idx), row.UpdatedAt, body, expiresAt)).Run();
            if (expiresAt is not null)
            {
                connection.Execute("INSERT INTO removals VALUES (@expiresAt, @Collection, @Id, @Idx)", new { expiresAt, row.Collection, row.Id, row.Idx });
            }
        }

        foreach (var index in Damaged(connection, IdempotencyTable.AllColumns, row => IdempotencyTable.HashOf(row) == row.Sum(5)))
        {
            connection.Execute("DELETE FROM idempotency WHERE idx = @index", new { index });
        }

        foreach (var table in Schema.LevelOf(connection) < ClusterLevel.KeysInMemory ? [] : IdempotencyKeys.Tables)
        {
            // Rows before a damaged one are deleted too, because a gap between rows counts as damage.
            connection.Execute($"DELETE FROM {table} WHERE last <= @last", new { last = Damaged(connection, KeyHistory.SelectFrom(table), KeyHistory.IsIntact).Append(0).Max() });
        }

        foreach (var (number, collection, name, path, term, updatedAt) in connection
            .Query<(long, string, string, string, long, long)>("SELECT number, collection, name, path, term, updated_at FROM indexes").AsList())
        {
            using var update = new SqliteStatement(connection, "UPDATE indexes SET hash = ?2 WHERE number = ?1");
            update.Bind(1, number).Bind(2, RowHash.OfIndex(collection, name, path, new(new(term), number), updatedAt)).Run();
        }

        connection.Execute($"UPDATE index_contents SET state = {(int)IndexState.Clearing}");
        using var reindex = new SqliteStatement(connection, "REINDEX");
        reindex.Run();
        using var write = new SqliteStatement(connection, "UPDATE applied SET digest = ?1");
        write.Bind(1, Sum(connection)).Run();
        transaction.Commit();
    }

    /// <summary>Returns the numbers (the first column) of the rows that do not match their hash.</summary>
    private static List<long> Damaged(SqliteConnection connection, string select, Func<SqliteStatement, bool> isIntact)
    {
        using var rows = new SqliteStatement(connection, select);
        var damaged = new List<long>();
        while (rows.Step())
        {
            if (!isIntact(rows))
            {
                damaged.Add(rows.Long(0));
            }
        }

        return damaged;
    }

    private static UInt128 Sum(SqliteConnection connection)
    {
        using var hashes = new SqliteStatement(connection, "SELECT hash FROM documents UNION ALL SELECT hash FROM idempotency UNION ALL SELECT hash FROM indexes");
        var sum = UInt128.Zero;
        while (hashes.Step())
        {
            sum += hashes.HashAndExpiry(0).Hash;
        }

        return sum;
    }

    private sealed record Row(long Number, string Collection, string Id, long Term, long Idx, long UpdatedAt, byte[] Hash);
}
