using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.History;

/// <summary>Waits until a restore point has passed, because only then its state is final. Only a leader can do this.</summary>
public sealed class RestorePointWaiter(INodeView node, DocumentReader reader, ClusterClock clock)
{
    /// <summary>Returns null once the state at the bound is final, otherwise the reason why it is not.</summary>
    public async ValueTask<WriteResult?> WaitFor(PointInTime bound, Deadline deadline)
    {
        if (!node.Status.Leads)
        {
            return new WriteResult.NotLeader();
        }

        if (bound.Position is { } position)
        {
            return IsApplied(position) ? null : NotWritten(bound);
        }

        if (node.StopsTime && reader.Time < bound.Time)
        {
            var stoppedAt = Rfc3339.Of(reader.Time);
            return new DocumentRefusal.Unclear(
                bound.Parameter, $"This replica's time stands still at {stoppedAt}. Read that state without {bound.Parameter}.");
        }

        return await clock.RefuseAmbiguous(bound, deadline) ?? await WaitForTime(bound, deadline);
    }

    /// <summary>Like <see cref="WaitFor"/>, for the end of a period. That may be the position of an entry that is still to come.</summary>
    public ValueTask<WriteResult?> WaitForEnd(PointInTime until, Deadline deadline)
    {
        var followsApplied = until.Position is { Index: > 0 } position && IsApplied(position with { Index = position.Index - 1 });
        return followsApplied ? default : WaitFor(until, deadline);
    }

    private static DocumentRefusal.Unclear NotWritten(PointInTime bound) =>
        new(bound.Parameter, $"Nothing was written at {bound.Position}, as far as this cluster knows.");

    private bool IsApplied(Position position) => reader.StateOf(position) is PositionState.Committed or PositionState.Forgotten;

    private async ValueTask<WriteResult?> WaitForTime(PointInTime bound, Deadline deadline)
    {
        while (reader.Time < bound.Time)
        {
            var ahead = TimeSpan.FromMilliseconds(Math.Max(0, bound.Time - clock.Now));
            if (ahead >= deadline.Remaining)
            {
                return new DocumentRefusal.Unclear(
                    bound.Parameter,
                    $"{Rfc3339.Of(bound.Time)} is in the future: the cluster's time is {Rfc3339.Of(clock.Now)}. "
                    + "A time without an offset is UTC.");
            }

            await Task.Delay(ahead);
            if (reader.Time < bound.Time && await clock.AdvanceLog(deadline) is not WriteResult.Applied and var failure)
            {
                return failure;
            }
        }

        return null;
    }
}
