using Dapper;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.History;

/// <summary>The state before a time or a position that a client names (PROTOCOL.md, History).</summary>
/// <param name="Previous">The last restore point before the bound.</param>
/// <param name="Before">The first entry that the state lacks; null if the bound is a time that this node cannot translate.</param>
public sealed record PastState(PointInTime Bound, RestorePoint Previous, Position? Before)
{
    /// <summary>Null unless the state lacks versions, because it is from below <see cref="ClusterLevel.AllVersions"/>.</summary>
    public HistoryGap? Gap { get; private init; }

    /// <summary>A bound that selects the same state on any node.</summary>
    public string Name => Before?.ToString() ?? Rfc3339.Of(Bound.Time);

    /// <summary>The index from which a history must be complete to have this state.</summary>
    internal long FirstNeeded => Gap is null && Before is { } before ? before.Index : Previous.Before.Index;

    /// <summary>This node must have applied the entries up to the bound.</summary>
    /// <param name="applied">The last applied entry.</param>
    /// <exception cref="HistoryGoneException">This node no longer stores that state of the collection.</exception>
    internal static PastState Find(SqliteConnection connection, PointInTime bound, string collection, LogPoint applied) =>
        TryFind(connection, bound, collection, applied) ?? throw new HistoryGoneException(RestorePoint.First(connection, collection));

    /// <summary>Returns null if this node no longer stores that state of the collection.</summary>
    internal static PastState? TryFind(SqliteConnection connection, PointInTime bound, string collection, LogPoint applied)
    {
        if (RestorePoint.FindLast(connection, bound) is not { } previous)
        {
            return null;
        }

        var state = previous.Before.Index >= RestorePointTable.ReadCompleteFrom(connection)
            ? new PastState(bound, previous, bound.Position ?? FindEntryAt(connection, bound.Time, previous, applied))
            : OfEarlierLevel(connection, bound, previous, applied);
        return state.FirstNeeded >= RestorePoint.FirstIndex(connection, collection) ? state : null;
    }

    /// <summary>Whether a version was its document's current one in this state.</summary>
    internal bool Has(DocumentRow version) => Before is { } before
        ? version.ExistedBefore(before.Index)
        : version.UpdatedAt < Bound.Time && !(version.End?.Time < Bound.Time);

    private static PastState OfEarlierLevel(SqliteConnection connection, PointInTime bound, RestorePoint previous, LogPoint applied)
    {
        var gap = HistoryGap.Find(connection, bound, previous, applied);
        return new(bound, previous, gap is null ? previous.Before : bound.Position) { Gap = gap };
    }

    /// <summary>Searches the log for the first entry at or after a time. Returns null if the log does not go back so far.</summary>
    private static Position? FindEntryAt(SqliteConnection connection, long time, RestorePoint previous, LogPoint applied)
    {
        var trimmed = connection.QuerySingle<(long Index, long Time)>("SELECT idx, timestamp FROM base");
        if (trimmed.Time >= time || applied.Time < time)
        {
            return null;
        }

        using var entry = connection.Rent("SELECT timestamp, term FROM log WHERE idx = ?1");
        var earlier = Math.Max(trimmed.Index, previous.Before.Index - 1);
        var later = applied.Index;
        while (later - earlier > 1)
        {
            var middle = earlier + ((later - earlier) / 2);
            if (!entry.Bind(1, middle).Step())
            {
                return null;
            }

            if (entry.Long(0) < time)
            {
                earlier = middle;
            }
            else
            {
                later = middle;
            }

            entry.Reset();
        }

        return entry.Bind(1, later).Step() ? new Position(new Term(entry.Long(1)), later) : null;
    }
}
