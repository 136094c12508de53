namespace RestReplicas.Replication;

/// <summary>
/// The monotonic clock for all intervals of the protocol. It advances while the machine is suspended. Otherwise staleness bounds would be
/// too low after a suspension.
/// </summary>
public static class NodeClock
{
    public static TimeSpan Elapsed => SystemClock.Elapsed;
}
