namespace RestReplicas.CommandLine;

/// <summary>Tells whether anybody reads the standard output. <see cref="Console"/> ignores failed writes to a closed pipe.</summary>
internal static class StandardOutput
{
    private const int Descriptor = 1;

    /// <summary>POLLERR, POLLHUP and POLLNVAL, which <c>poll</c> reports without being asked for them.</summary>
    private const short ClosedEvents = 0x8 | 0x10 | 0x20;

    /// <summary>True if the pipe has no reader any more, or the terminal was closed. Always false on other systems than Linux.</summary>
    public static bool IsClosed()
    {
        var output = new PollEntry(Descriptor, Events: 0, Returned: 0);
        return OperatingSystem.IsLinux() && Poll(ref output, count: 1, timeout: 0) > 0 && (output.Returned & ClosedEvents) != 0;
    }

    [DllImport("libc", EntryPoint = "poll")]
    private static extern int Poll(ref PollEntry entries, nuint count, int timeout);

    /// <summary>struct pollfd.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollEntry(int Descriptor, short Events, short Returned);
}
