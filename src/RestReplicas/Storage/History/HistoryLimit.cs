using Dapper;

namespace RestReplicas.Storage.History;

/// <summary>
/// The default limit of the history's size, from <see cref="ClusterLevel.AllVersions"/> on. It follows the size of the rest of the
/// database. A deletion moves documents from that rest into the history, so the table <c>peak_sizes</c> remembers how large the rest was.
/// </summary>
internal static class HistoryLimit
{
    private const long Day = 24 * 60 * 60 * 1000;

    /// <summary>
    /// Returns the limit, which is never lower than at the rest's peak of today or yesterday. What the rest has lost since then is added,
    /// so that the deleted documents fit beside the history that was there.
    /// </summary>
    /// <param name="rest">The number of bytes in the database that are not history.</param>
    /// <param name="history">The size of the history. Without any peak, as after the upgrade, it may all be from deletions.</param>
    /// <param name="least">The limit for a small database.</param>
    public static long Update(SqliteConnection connection, long now, long rest, long history, long least)
    {
        var today = now / Day;
        var peak = connection.QuerySingle<long>(
            """
            INSERT INTO peak_sizes SELECT @today, @rest + @history WHERE NOT EXISTS (SELECT 1 FROM peak_sizes);
            DELETE FROM peak_sizes WHERE day < @today - 1;
            INSERT INTO peak_sizes VALUES (@today, @rest) ON CONFLICT DO UPDATE SET bytes = @rest WHERE bytes < @rest;
            SELECT max(bytes) FROM peak_sizes
            """,
            new { today, rest, history });
        return Math.Max(peak, least) + (peak - rest);
    }
}
