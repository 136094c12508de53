namespace RestReplicas.Replication;

/// <summary>
/// The monotonic clock for all intervals of the protocol. On Linux it is <c>CLOCK_BOOTTIME</c>, which advances while the machine is
/// suspended. <c>CLOCK_MONOTONIC</c> does not, so staleness bounds would be too low after a suspension.
/// </summary>
public static class NodeClock
{
    private const int BootTime = 7;

    public static TimeSpan Elapsed
    {
        get
        {
            if (OperatingSystem.IsLinux() && Read(BootTime, out var time) == 0)
            {
                return TimeSpan.FromTicks((time.Seconds * TimeSpan.TicksPerSecond) + (time.Nanoseconds / TimeSpan.NanosecondsPerTick));
            }

            return TimeProvider.System.GetElapsedTime(0);
        }
    }

    public static ClockReading Now => new(Elapsed, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());

    [DllImport("libc", EntryPoint = "clock_gettime")]
    private static extern int Read(int clock, out TimeSpec time);

    /// <summary>
    /// struct timespec: two pointer-sized numbers. On 32-bit ARM, too, the function <c>clock_gettime</c> uses this layout.
    /// </summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct TimeSpec
    {
        public nint Seconds;
        public nint Nanoseconds;
    }
}
