using Dapper;

namespace RestReplicas.Storage.History;

/// <summary>A state of the history that can be read: the one before an entry.</summary>
/// <param name="Before">The position of the entry.</param>
/// <param name="Time">The timestamp of the last entry that the state includes, in Unix milliseconds.</param>
public sealed record RestorePoint(Position Before, long Time)
{
    /// <summary>
    /// Returns the name of the internal collection that stores the paths of a collection's former indexes. Clients cannot use such a name.
    /// </summary>
    public static string IndexesOf(string collection) => $"{collection}/_indexes";

    /// <summary>Finds the last restore point before a time or position. This node must have applied the entries up to there.</summary>
    /// <exception cref="HistoryGoneException">This node no longer stores that restore point of the collection.</exception>
    internal static RestorePoint Find(SqliteConnection connection, PointInTime at, string collection) =>
        TryFind(connection, at, collection) ?? throw new HistoryGoneException(First(connection, collection));

    /// <summary>Returns null if this node no longer stores the restore point of the collection.</summary>
    internal static RestorePoint? TryFind(SqliteConnection connection, PointInTime at, string collection)
    {
        var found = at.Position is { Index: var index }
            ? ReadOfEachTable(connection, "WHERE idx <= @index ORDER BY idx DESC", new { index })
            : ReadOfEachTable(connection, "WHERE timestamp < @Time ORDER BY timestamp DESC, idx DESC", new { at.Time });
        var last = found.MaxBy(point => point.Before.Index);
        return last?.Before.Index >= FirstIndex(connection, collection) ? last : null;
    }

    /// <summary>Returns the following restore point; null if there is none yet.</summary>
    internal RestorePoint? FindNext(SqliteConnection connection) =>
        ReadOfEachTable(connection, "WHERE idx > @Index ORDER BY idx", new { Before.Index }).MinBy(point => point.Before.Index);

    private static RestorePoint? First(SqliteConnection connection, string collection)
    {
        var first = Math.Max(FirstIndex(connection, collection), connection.QuerySingle<long>("SELECT ifnull(min(idx), 0) FROM moments"));
        return ReadOfEachTable(connection, "WHERE idx >= @first ORDER BY idx", new { first }).MinBy(point => point.Before.Index);
    }

    /// <summary>Returns the index from which the history of a collection is complete.</summary>
    private static long FirstIndex(SqliteConnection connection, string collection) => connection.QuerySingle<long>(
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

/// <summary>This node no longer stores the requested restore point.</summary>
/// <param name="first">
/// The first restore point that is still stored; null if there is none, so that the history begins with the next one.
/// </param>
public sealed class HistoryGoneException(RestorePoint? first) : Exception("The history does not go back so far.")
{
    public RestorePoint? First => first;
}
