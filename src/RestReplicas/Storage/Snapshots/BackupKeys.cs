using Dapper;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Snapshots;

/// <summary>
/// Removes the names of fields from the refusals that a backup stores with idempotency keys. A name can be personal data, and a key does
/// not say which document it belongs to, so forgetting a document cannot find it. The keys are not part of the digest.
/// </summary>
internal static class BackupKeys
{
    private static readonly Violation UnknownViolation =
        new("#", "The cluster was restored from a backup, which does not say where the document is wrong.");

    /// <summary>Removes the names of fields from the stored refusals. The connection must overwrite what it deletes.</summary>
    public static void RemoveDetails(SqliteConnection connection)
    {
        // Changing rows in their table can leave copies in its pages. Without a condition, DELETE clears them all.
        foreach (var table in IdempotencyKeys.Tables.Where(table => HasDetails(connection, table)))
        {
            connection.Execute($"CREATE TABLE cleaned ({RecentKeys.Row.Columns})");
            CopyWithoutDetails(connection, table);
            connection.Run(
                $"DELETE FROM {table}; INSERT INTO {table} ({RecentKeys.Row.Columns}) SELECT * FROM cleaned; DROP TABLE cleaned");
        }
    }

    private static bool HasDetails(SqliteConnection connection, string table) =>
        ReadRows(connection, table).Any(row => !RecentKeys.WithOutcomes(row, WithoutDetails).Span.SequenceEqual(row.Keys));

    private static void CopyWithoutDetails(SqliteConnection connection, string table)
    {
        using var insert = new SqliteStatement(connection, "INSERT INTO cleaned VALUES (?1, ?2, ?3, ?4, ?5)");
        foreach (var row in ReadRows(connection, table))
        {
            var keys = RecentKeys.WithOutcomes(row, WithoutDetails).Span;
            var hash = RowHash.OfKeys(row.Last, row.After, row.Forgotten, keys);
            insert.Bind(1, row.Last).Bind(2, row.After).Bind(3, row.Forgotten).Bind(4, hash).Bind(5, keys).Run();
        }
    }

    private static IEnumerable<RecentKeys.Row> ReadRows(SqliteConnection connection, string table)
    {
        using var rows = new SqliteStatement(connection, RecentKeys.SelectFrom(table));
        while (rows.Step())
        {
            yield return new RecentKeys.Row(rows).Verified();
        }
    }

    private static ReadOnlyMemory<byte> WithoutDetails(ReadOnlyMemory<byte> outcome) => OutcomeCodec.Decode(outcome) switch
    {
        Outcome.SchemaViolation refusal => OutcomeCodec.Encode(refusal with { Violations = [UnknownViolation] }),
        Outcome.PatchFailed refusal => OutcomeCodec.Encode(refusal with { Error = refusal.Error with { Target = "" } }),
        _ => outcome,
    };
}
