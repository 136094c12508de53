using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage;
using RestReplicas.Storage.State;
using RestReplicas.Timing;

namespace RestReplicas.Documents;

/// <summary>Waits until a moment has passed, because only then its state is final.</summary>
public sealed class MomentWaiter(Node node, DocumentReader reader, DocumentWriter writer)
{
    /// <summary>
    /// Waits until the applied entries have reached a time, and writes an empty entry to advance them. Only a leader can do this.
    /// Returns null once the state at that time is final, otherwise the reason why it is not.
    /// </summary>
    public async ValueTask<WriteResult?> WaitFor(PastBound at, Caller caller, Deadline deadline)
    {
        var status = node.Status;
        if (!status.Leads)
        {
            return new WriteResult.NotLeader();
        }

        if (status.View.Level < ClusterLevel.History)
        {
            return new WriteResult.NeedsLevel(ClusterLevel.History);
        }

        if (at.Position is { } position)
        {
            return reader.StateOf(position) is PositionState.Committed or PositionState.Forgotten
                ? null
                : new WriteResult.Unclear(".at", $"Nothing was written at {position}, as far as this cluster knows.");
        }

        if (node.StopsTime && reader.Time < at.Time)
        {
            var stoppedAt = Rfc3339.Of(reader.Time);
            return new WriteResult.Unclear(".at", $"This replica's time stands still at {stoppedAt}. Read that state without .at.");
        }

        while (reader.Time < at.Time)
        {
            var ahead = TimeSpan.FromMilliseconds(Math.Max(0, at.Time - node.Status.View.Time.At(node.Now.Clock)));
            if (ahead >= deadline.Remaining)
            {
                return new WriteResult.Unclear(".at", $"{Rfc3339.Of(at.Time)} is in the future, by the cluster's clock.");
            }

            await Task.Delay(ahead);
            var nothing = new Change.Check("moments", "-", new Condition.Absent());
            var result = await writer.Write(new WriteAttempt(caller, Key: null, Acks.Majority, deadline), [nothing]);
            if (result is not WriteResult.Applied)
            {
                return result;
            }
        }

        return null;
    }
}
