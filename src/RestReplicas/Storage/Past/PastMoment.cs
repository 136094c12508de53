using Dapper;

namespace RestReplicas.Storage.Past;

/// <summary>A state of the past that can be read: the one before an entry.</summary>
/// <param name="Before">The position of the entry.</param>
/// <param name="Time">The timestamp of the last entry that the state includes, in Unix milliseconds.</param>
public sealed record PastMoment(Position Before, long Time)
{
    /// <summary>
    /// Returns the name of the internal collection that stores the paths of a collection's former indexes. Clients cannot use such a name.
    /// </summary>
    public static string IndexesOf(string collection) => $"{collection}/_indexes";

    /// <summary>Finds the last moment before a time or position. This node must have applied the entries up to there.</summary>
    /// <exception cref="HistoryGoneException">This node no longer stores that moment of the collection.</exception>
    internal static PastMoment Find(SqliteConnection connection, PastBound at, string collection)
    {
        var first = connection.QuerySingle<long>(
            "SELECT ifnull(max(first), 0) FROM histories WHERE collection IN (@collection, '')", new { collection });
        var found = at.Position is { Index: var index }
            ? Read(connection, "WHERE idx <= @index ORDER BY idx DESC", new { index })
            : Read(connection, "WHERE timestamp < @Time ORDER BY timestamp DESC, idx DESC", new { at.Time });
        if (found is null || found.Before.Index < first)
        {
            throw new HistoryGoneException(Read(connection, "WHERE idx >= @first ORDER BY idx", new { first }));
        }

        return found;
    }

    private static PastMoment? Read(SqliteConnection connection, string which, object values) =>
        connection.Query<(long Term, long Index, long Time)>($"SELECT term, idx, timestamp FROM moments {which} LIMIT 1", values)
            .Select(row => new PastMoment(new Position(new Term(row.Term), row.Index), row.Time))
            .FirstOrDefault();
}

/// <summary>This node no longer stores the requested moment.</summary>
/// <param name="first">The first moment that is still stored; null if there is none, so that the history begins with the next one.</param>
public sealed class HistoryGoneException(PastMoment? first) : Exception("The history does not go back so far.")
{
    public PastMoment? First => first;
}
