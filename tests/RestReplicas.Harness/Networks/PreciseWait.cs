namespace RestReplicas.Harness.Networks;

/// <summary>Waits for fractions of a millisecond, with Linux's <c>ppoll</c>. The waits of .NET round to whole ones.</summary>
internal static unsafe class PreciseWait
{
    private const short Readable = 1;

    public static void Sleep(TimeSpan time)
    {
        for (var clock = Stopwatch.StartNew(); time - clock.Elapsed is { Ticks: > 0 } left;)
        {
            var limit = new TimeSpec(left);
            _ = Poll(null, 0, &limit, signals: 0);
        }
    }

    /// <summary>Returns whether the socket has bytes or has ended. A signal may end the wait early.</summary>
    /// <param name="time">The longest wait; null for no limit.</param>
    public static bool UntilReadable(Socket socket, TimeSpan? time)
    {
        var watched = new PollEntry((int)socket.Handle, Readable, Happened: 0);
        var limit = new TimeSpec(time ?? TimeSpan.Zero);
        return Poll(&watched, 1, time is null ? null : &limit, signals: 0) > 0;
    }

    [DllImport("libc", EntryPoint = "ppoll")]
    private static extern int Poll(PollEntry* entries, nuint count, TimeSpec* limit, nint signals);

    private readonly record struct PollEntry(int Descriptor, short Wanted, short Happened);

    private readonly record struct TimeSpec(nint Seconds, nint Nanoseconds)
    {
        public TimeSpec(TimeSpan time)
            : this((nint)(time.Ticks / TimeSpan.TicksPerSecond), (nint)(time.Ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick))
        {
        }
    }
}
