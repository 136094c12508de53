namespace RestReplicas.Platform;

/// <summary>A monotonic clock that advances while the machine is suspended. On Linux and macOS, <see cref="Stopwatch"/> does not.</summary>
internal static class SystemClock
{
    private const int BootTimeOfLinux = 7; // CLOCK_BOOTTIME
    private const int MonotonicRawOfMacOS = 4; // CLOCK_MONOTONIC_RAW

    public static TimeSpan Elapsed
    {
        get
        {
            var clock = CurrentSystem.IsMacOS ? MonotonicRawOfMacOS : BootTimeOfLinux;
            if (!CurrentSystem.IsWindows && Libc.ReadClock(clock, out var time) == 0)
            {
                return TimeSpan.FromTicks((time.Seconds * TimeSpan.TicksPerSecond) + (time.Nanoseconds / TimeSpan.NanosecondsPerTick));
            }

            return TimeProvider.System.GetElapsedTime(0);
        }
    }
}
