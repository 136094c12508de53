namespace RestReplicas.Platform;

/// <summary>The limits, priorities and exit codes of processes.</summary>
internal static class Processes
{
    /// <summary>
    /// Returns how many files this process may open (<c>ulimit -n</c>); null on other systems than Linux, or without a limit.
    /// </summary>
    public static long? MaxOpenFiles()
    {
        const string Limits = "/proc/self/limits";
        const string Name = "Max open files";
        var lines = CurrentSystem.IsLinux && File.Exists(Limits) ? File.ReadLines(Limits) : [];
        var line = lines.FirstOrDefault(line => line.StartsWith(Name, StringComparison.Ordinal));
        var softLimit = line?[Name.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0];
        return long.TryParse(softLimit, NumberStyles.None, CultureInfo.InvariantCulture, out var most) ? most : null;
    }

    /// <summary>Lowers the priority of the calling thread permanently. Only on Linux does a thread have a nice value of its own.</summary>
    public static void LowerThreadPriority(int niceness)
    {
        if (CurrentSystem.IsLinux)
        {
            _ = Libc.Nice(niceness);
        }
    }

    /// <summary>
    /// Returns the signal that has ended a process, or null. Except on Windows, .NET reports 128 + signal, as a shell does.
    /// </summary>
    public static int? SignalOf(int exitCode) => !CurrentSystem.IsWindows && exitCode > 128 ? exitCode - 128 : null;
}
