namespace RestReplicas.Protocol;

/// <summary>A follower's wall clock, as reported in one of its replies.</summary>
/// <param name="Wall">Its reading, in Unix milliseconds.</param>
/// <param name="ReceivedAt">When the leader received the reply.</param>
/// <param name="RoundTrip">How long the leader waited for the reply. The clock was read at some time within that.</param>
internal readonly record struct ReportedWall(long Wall, TimeSpan ReceivedAt, TimeSpan RoundTrip)
{
    /// <summary>The reading and the time since are both cut to whole milliseconds.</summary>
    private const int RoundingMilliseconds = 2;

    /// <summary>
    /// Estimates the follower's clock now. Returns the leader's time if the reply's delay explains the difference. Otherwise that delay
    /// would date a write before a time that its client read before sending it.
    /// </summary>
    public long EstimateAt(ClockReading now)
    {
        var earliest = Wall + (long)(now.Clock - ReceivedAt).TotalMilliseconds;
        var latest = earliest + (long)Math.Ceiling(RoundTrip.TotalMilliseconds) + RoundingMilliseconds;
        return now.Wall >= earliest && now.Wall <= latest ? now.Wall : earliest;
    }
}
