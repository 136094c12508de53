namespace RestReplicas.Benchmarks.Driving;

/// <summary>What the kernel says of processes.</summary>
internal static class ProcessTimes
{
    /// <summary>USER_HZ: the kernel counts in hundredths of a second for everybody outside (proc(5)).</summary>
    private const double TicksPerSecond = 100;

    /// <summary>
    /// Seconds of processor time that they took since they began, in user mode and in the kernel; and what their children took that have ended.
    /// </summary>
    public static double Cpu(IEnumerable<int> processes) => processes.Sum(Cpu);

    /// <summary>The parent comes last, so that its time includes a child that ends before it is read.</summary>
    public static IEnumerable<int> WithChildren(int process) =>
        File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/task/{process}/children"))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(child => int.Parse(child, CultureInfo.InvariantCulture))
            .Append(process);

    private static double Cpu(int process)
    {
        string stat;
        try
        {
            stat = File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/stat"));
        }
        catch (IOException)
        {
            return 0; // the process has ended since it was listed
        }

        // The second field is the name in parentheses, and may hold anything; utime, stime, cutime and cstime are fields 14 to 17.
        var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        return fields[11..15].Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture)) / TicksPerSecond;
    }
}
