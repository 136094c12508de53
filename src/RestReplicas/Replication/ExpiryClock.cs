using RestReplicas.Replication.Status;

namespace RestReplicas.Replication;

/// <summary>
/// Lets documents expire on a node that is cut off. The log's time stands still there, so the last known time of the cluster runs on by
/// the monotonic clock. Can be used from any thread.
/// </summary>
internal sealed class ExpiryClock
{
    /// <summary>A node that is fresher than this goes by the log alone, and so agrees with all others.</summary>
    private static readonly TimeSpan MaxStaleness = TimeSpan.FromSeconds(1);

    /// <summary>The time of the latest heartbeat that this node has sent or received. An idle cluster's log is much older.</summary>
    private volatile Reading? _ofHeartbeat;

    /// <param name="time">The leader's time, in Unix milliseconds.</param>
    public void RecordHeartbeat(long time) => _ofHeartbeat = new Reading(new ClusterTime(time, NodeClock.Elapsed));

    /// <summary>Returns the time in Unix milliseconds; 0 while the log's time is recent.</summary>
    public long Read(NodeStatus status, ClockReading now)
    {
        if (status.View.Freshness?.Staleness(now) <= MaxStaleness)
        {
            return 0;
        }

        var ofLog = status.View.Time;
        var known = _ofHeartbeat?.Time is { } heard && heard.Clock > ofLog.Clock ? heard : ofLog;
        var runOn = known.Milliseconds + (long)(now.Clock - known.Clock).TotalMilliseconds;

        // The monotonic clock does not tell how long the node was down.
        return status.LeaderKnownAt is null ? Math.Max(runOn, now.Wall) : runOn;
    }

    private sealed record Reading(ClusterTime Time);
}
