namespace RestReplicas.Protocol;

/// <summary>The cluster's time at a moment (PROTOCOL.md, The life of a write).</summary>
/// <param name="Milliseconds">In Unix milliseconds.</param>
/// <param name="Clock">The node's monotonic clock at that moment.</param>
public readonly record struct ClusterTime(long Milliseconds, TimeSpan Clock)
{
    /// <summary>The cluster's time runs slower than real time, so that clocks that are behind catch up: one hour in 50 hours.</summary>
    private const double Pace = 0.98;

    /// <summary>The cluster's time at a later moment, unless the median of the voters' clocks is ahead of it.</summary>
    public long At(TimeSpan clock) => Milliseconds + (long)((clock - Clock).TotalMilliseconds * Pace);
}
