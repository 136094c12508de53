using Dapper;
using RestReplicas.Storage.Log;

namespace RestReplicas.Storage.History;

/// <summary>How far back this node's history goes.</summary>
/// <param name="CutCollections">The collections whose history was cut after a given time, ordered by name.</param>
/// <param name="OldestEnd">When the oldest former version ended, in Unix milliseconds; null if there is none.</param>
public sealed record HistoryStatus(IReadOnlyList<string> CutCollections, long? OldestEnd)
{
    /// <param name="since">The time from which each history should be complete, in Unix milliseconds.</param>
    /// <param name="lastEntry">The timestamp of the last applied entry.</param>
    internal static HistoryStatus Read(SqliteConnection connection, long since, long lastEntry)
    {
        if (!FileFormat.Of(connection).HasHistory)
        {
            return new([], OldestEnd: null);
        }

        var oldestEnd = connection.QueryFirstOrDefault<long?>("SELECT ended_at FROM versions ORDER BY number LIMIT 1");
        if (lastEntry < since)
        {
            return new([], oldestEnd);
        }

        // A restore keeps only the end of the history. No disk space brings the rest back, so that does not count as a cut.
        var cut = connection.Query<string>(
            """
            SELECT collection FROM histories
            WHERE collection <> '' AND collection NOT LIKE '%/%'
                AND first > ifnull((SELECT idx FROM moments WHERE timestamp < @since ORDER BY timestamp DESC, idx DESC LIMIT 1), 0)
                AND first > (
                    SELECT ifnull(max(start), 0) FROM (SELECT first AS start, term - lag(term) OVER (ORDER BY first) AS gap FROM terms)
                    WHERE gap >= @RestoreTermGap)
            ORDER BY collection
            """,
            new { since, LogTable.RestoreTermGap });
        return new(cut.AsList(), oldestEnd);
    }
}
