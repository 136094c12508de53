namespace RestReplicas.Client.Sending;

/// <summary>The time at which a call must end, including its retries.</summary>
internal readonly struct Deadline(long at)
{
    public static Deadline Never { get; } = new(long.MaxValue);

    public bool IsOver => Environment.TickCount64 >= at;

    public static Deadline After(TimeSpan time) =>
        time == Timeout.InfiniteTimeSpan ? Never : new(Environment.TickCount64 + (long)time.TotalMilliseconds);

    /// <summary>The smaller of the given time and the time left, within the range of timers.</summary>
    public TimeSpan AtMost(TimeSpan time)
    {
        var milliseconds = Math.Min(at - Environment.TickCount64, time.TotalMilliseconds);
        return TimeSpan.FromMilliseconds(Math.Clamp(milliseconds, 1, int.MaxValue));
    }
}
