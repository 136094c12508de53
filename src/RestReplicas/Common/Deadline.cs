namespace RestReplicas.Common;

/// <summary>The deadline of a request, on the monotonic clock.</summary>
public readonly struct Deadline(TimeSpan limit)
{
    private readonly long _from = TimeProvider.System.GetTimestamp();

    public TimeSpan Limit => limit;

    public TimeSpan Remaining => RemainingOf(limit);

    public bool IsOver => Remaining == TimeSpan.Zero;

    public static Deadline After(TimeSpan limit) => new(limit);

    public TimeSpan AtMost(TimeSpan limit) => limit < Remaining ? limit : Remaining;

    /// <summary>Returns the time that would remain with another limit.</summary>
    public TimeSpan RemainingOf(TimeSpan other) =>
        TimeSpan.FromTicks(Math.Max(0, (other - TimeProvider.System.GetElapsedTime(_from)).Ticks));
}
