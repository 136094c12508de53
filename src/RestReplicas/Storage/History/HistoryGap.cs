using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.History;

/// <summary>
/// Below <see cref="ClusterLevel.AllVersions"/>, the entries between two restore points, among which a client's bound lies. The state at
/// the bound is not stored. But a stored version is exact if it was written before the bound, and ended at or after it.
/// </summary>
/// <param name="Next">Null if no restore point follows yet.</param>
public sealed record HistoryGap(PointInTime Bound, RestorePoint Previous, RestorePoint? Next)
{
    /// <summary>Whether a change was made before the bound. False if the bound is a position, and that of the change is unknown.</summary>
    public bool Follows(LastChange change) => Bound.Position is { } position ? change.Index < position.Index : change.Time < Bound.Time;

    /// <summary>Returns null if the restore point has exactly the state at the bound.</summary>
    /// <param name="previous">The last restore point before the bound.</param>
    /// <param name="applied">The last applied entry, which is not before the bound.</param>
    internal static HistoryGap? Find(SqliteConnection connection, PointInTime bound, RestorePoint previous, LogPoint applied)
    {
        if (bound.Position?.Index == previous.Before.Index)
        {
            return null;
        }

        // The entries between two restore points are all in one interval, and the last of them is not before the bound.
        var next = previous.FindNext(connection);
        var last = next is null ? applied : new LogPoint(next.Before.Index - 1, next.Time);
        var earliestTime = last.Index == previous.Before.Index ? last.Time : last.Time - (last.Time % RestorePointTable.Interval);
        return bound.Position is null && bound.Time <= earliestTime ? null : new HistoryGap(bound, previous, next);
    }
}

/// <summary>A read needs a state that lies between two restore points.</summary>
public sealed class HistoryGapException(HistoryGap gap) : Exception("The state lies between two restore points.")
{
    public HistoryGap Gap => gap;
}
