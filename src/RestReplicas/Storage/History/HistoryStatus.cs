using Dapper;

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

        var cut = connection.Query<string>(
            """
            SELECT collection FROM histories
            WHERE collection <> '' AND collection NOT LIKE '%/%'
                AND first > ifnull((SELECT idx FROM moments WHERE timestamp < @since ORDER BY timestamp DESC, idx DESC LIMIT 1), 0)
            ORDER BY collection
            """,
            new { since });
        return new(cut.AsList(), oldestEnd);
    }
}
