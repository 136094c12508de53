using Dapper;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Idempotency;

/// <summary>
/// Finds gaps in the saved idempotency keys (PROTOCOL.md, Damage). Each row must begin where the previous row ends, and the last row must
/// reach the log's base. The digest does not contain the keys, so nothing else shows that some are lost.
/// </summary>
internal static class SavedKeys
{
    /// <summary>Gives new tables their first rows: the keys of earlier entries are in the <see cref="IdempotencyTable"/>.</summary>
    public static void BeginAfter(SqliteConnection connection, long index)
    {
        foreach (var table in TablesOf(connection))
        {
            Fill(connection, table, new Gap(After: 0, Last: index));
        }
    }

    /// <summary>Throws <see cref="DamagedStateException"/> if keys are neither saved nor in the log.</summary>
    public static void Check(SqliteConnection connection)
    {
        foreach (var table in TablesOf(connection))
        {
            // Forced recoveries of earlier releases left the last gap open, until the restored cluster trimmed its log.
            var mustReach = LogTable.ContainsRestore(connection) ? 0 : LogTable.BaseOf(connection);
            if (FindGaps(connection, table, mustReach) is [var gap, ..])
            {
                throw new DamagedStateException(
                    $"The idempotency records of the entries from index {gap.After + 1} to {gap.Last} are missing.");
            }
        }
    }

    /// <summary>
    /// Replaces damaged and missing rows with empty ones, because a wrong outcome is worse than none. Used only when an operator forces a
    /// recovery.
    /// </summary>
    public static void AcceptLosses(SqliteConnection connection)
    {
        foreach (var table in TablesOf(connection))
        {
            DeleteDamagedRows(connection, table);
            FindGaps(connection, table, LogTable.BaseOf(connection)).ForEach(gap => Fill(connection, table, gap));
        }
    }

    private static IReadOnlyList<string> TablesOf(SqliteConnection connection) =>
        FileFormat.Of(connection).HasKeysInMemory ? IdempotencyKeys.Tables : [];

    private static void Fill(SqliteConnection connection, string table, Gap gap)
    {
        var hash = RowHash.OfKeys(gap.Last, gap.After, forgotten: 0, keys: []);
        using var insert = new SqliteStatement(connection, $"INSERT INTO {table} ({RecentKeys.Row.Columns}) VALUES (?1, ?2, 0, ?3, x'')");
        insert.Bind(1, gap.Last).Bind(2, gap.After).Bind(3, hash).Run();
    }

    /// <summary>
    /// Finds the ranges of entries whose keys are not saved. There is no gap before the first row, because rows are deleted when their keys
    /// have expired.
    /// </summary>
    private static List<Gap> FindGaps(SqliteConnection connection, string table, long mustReach)
    {
        var gaps = new List<Gap>();
        long reached = 0;
        using var rows = new SqliteStatement(connection, $"SELECT {RecentKeys.Row.RangeColumns} FROM {table} ORDER BY last");
        while (rows.Step())
        {
            var row = new RecentKeys.Row(rows);
            if (reached > 0 && reached < row.After)
            {
                gaps.Add(new Gap(reached, row.After));
            }

            reached = row.Last;
        }

        if (reached < mustReach)
        {
            gaps.Add(new Gap(reached, mustReach));
        }

        return gaps;
    }

    private static void DeleteDamagedRows(SqliteConnection connection, string table)
    {
        var damaged = new List<long>();
        using var rows = new SqliteStatement(connection, RecentKeys.SelectFrom(table));
        while (rows.Step())
        {
            var row = new RecentKeys.Row(rows);
            if (!row.IsIntact)
            {
                damaged.Add(row.Last);
            }
        }

        damaged.ForEach(last => connection.Execute($"DELETE FROM {table} WHERE last = @last", new { last }));
    }

    /// <summary>The entries after one index, up to and including another.</summary>
    private readonly record struct Gap(long After, long Last);
}
