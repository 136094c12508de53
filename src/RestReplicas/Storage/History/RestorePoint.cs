using Dapper;

namespace RestReplicas.Storage.History;

/// <summary>
/// The state before an entry. From <see cref="ClusterLevel.AllVersions"/> on, these states only mark each ten seconds. Below that level,
/// they are the only ones that are stored whole.
/// </summary>
/// <param name="Before">The position of the entry.</param>
/// <param name="Time">The timestamp of the last entry that the state includes, in Unix milliseconds.</param>
public sealed record RestorePoint(Position Before, long Time)
{
    /// <summary>
    /// Returns the name of the internal collection that stores the paths of a collection's former indexes. Clients cannot use such a name.
    /// </summary>
    public static string IndexesOf(string collection) => $"{collection}/_indexes";

    /// <summary>Returns the last restore point before a time or position; null if none is stored.</summary>
    internal static RestorePoint? FindLast(SqliteConnection connection, PointInTime at)
    {
        var found = at.Position is { Index: var index }
            ? ReadOfEachTable(connection, "WHERE idx <= @index ORDER BY idx DESC", new { index })
            : ReadOfEachTable(connection, "WHERE timestamp < @Time ORDER BY timestamp DESC, idx DESC", new { at.Time });
        return found.MaxBy(point => point.Before.Index);
    }

    /// <summary>Returns the following restore point; null if there is none yet.</summary>
    internal RestorePoint? FindNext(SqliteConnection connection) =>
        ReadOfEachTable(connection, "WHERE idx > @Index ORDER BY idx", new { Before.Index }).MinBy(point => point.Before.Index);

    /// <summary>Returns the first restore point that the history of a collection has; null if there is none yet.</summary>
    internal static RestorePoint? First(SqliteConnection connection, string collection)
    {
        var first = Math.Max(FirstIndex(connection, collection), connection.QuerySingle<long>("SELECT ifnull(min(idx), 0) FROM moments"));
        return ReadOfEachTable(connection, "WHERE idx >= @first ORDER BY idx", new { first }).MinBy(point => point.Before.Index);
    }

    /// <summary>Returns the index from which the history of a collection is complete.</summary>
    internal static long FirstIndex(SqliteConnection connection, string collection) => connection.QuerySingle<long>(
        "SELECT ifnull(max(first), 0) FROM histories WHERE collection IN (@collection, '')", new { collection });

    /// <summary>
    /// Returns the first restore point that a condition and an order select, of the lasting restore points and of the brief ones.
    /// </summary>
    private static IEnumerable<RestorePoint> ReadOfEachTable(SqliteConnection connection, string which, object values)
    {
        string[] tables = FileFormat.Of(connection).HasExactUndo ? ["moments", "brief_moments"] : ["moments"];
        return
            from table in tables
            let query = $"SELECT term, idx, timestamp FROM {table} {which} LIMIT 1"
            from row in connection.Query<(long Term, long Index, long Time)>(query, values)
            select new RestorePoint(new Position(new Term(row.Term), row.Index), row.Time);
    }
}

/// <summary>This node no longer stores the requested state.</summary>
/// <param name="first">
/// The first restore point that is still stored; null if there is none, so that the history begins with the next one.
/// </param>
public sealed class HistoryGoneException(RestorePoint? first) : Exception("The history does not go back so far.")
{
    public RestorePoint? First => first;
}
