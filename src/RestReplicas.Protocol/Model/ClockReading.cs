namespace RestReplicas.Protocol;

/// <summary>A reading of both clocks of a node (PROTOCOL.md, Reading).</summary>
/// <param name="Clock">Monotonic clock, which also counts suspended time. All intervals are measured with it.</param>
/// <param name="Wall">Wall clock in Unix milliseconds. It dates entries, and reveals a monotonic clock that stopped.</param>
public readonly record struct ClockReading(TimeSpan Clock, long Wall)
{
    /// <summary>If the two clocks' measurements of an interval differ by more than this, its length is unknown.</summary>
    public static readonly TimeSpan Disagreement = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The time since <paramref name="earlier"/>; null if the clocks' measurements differ by more than <see cref="Disagreement"/>.
    /// </summary>
    public TimeSpan? Since(ClockReading earlier)
    {
        var byClock = Clock - earlier.Clock;
        var byWall = TimeSpan.FromMilliseconds(Wall - earlier.Wall);
        return (byClock - byWall).Duration() > Disagreement ? null : byClock;
    }
}
