namespace RestReplicas.Common;

/// <summary>The deadline of a request, on the monotonic clock.</summary>
public readonly struct Deadline(TimeSpan limit)
{
    private readonly long _from = TimeProvider.System.GetTimestamp();

    public TimeSpan Remaining => TimeSpan.FromTicks(Math.Max(0, (limit - TimeProvider.System.GetElapsedTime(_from)).Ticks));

    public bool IsOver => Remaining == TimeSpan.Zero;

    public static Deadline After(TimeSpan limit) => new(limit);

    public TimeSpan AtMost(TimeSpan limit) => limit < Remaining ? limit : Remaining;

    public TimeSpan AtLeast(TimeSpan limit) => limit > Remaining ? limit : Remaining;
}
