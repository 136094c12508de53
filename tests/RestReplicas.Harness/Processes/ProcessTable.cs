using RestReplicas.Platform;

namespace RestReplicas.Harness.Processes;

/// <summary>The kernel's table of processes.</summary>
internal static class ProcessTable
{
    /// <summary>Children, their children, and so on.</summary>
    public static IReadOnlyList<int> Descendants(int process)
    {
        var table = All().ToLookup(entry => entry.Parent, entry => entry.Id);
        var found = new List<int>(table[process]);
        for (var i = 0; i < found.Count; i++)
        {
            found.AddRange(table[found[i]]);
        }

        return found;
    }

    /// <summary>A zombie does not run: it only waits for somebody to ask how it ended.</summary>
    public static bool Runs(int process) => CurrentSystem.IsWindows ? RunsOnWindows(process) : Find(process) is { State: not 'Z' };

    /// <summary>Whether a signal has stopped the process.</summary>
    public static bool IsStopped(int process) => Find(process) is { State: 'T' };

    /// <summary>For how long its threads, all together, were ready to run and had no processor, because others were busy on them.</summary>
    public static TimeSpan CpuWaitTime(int process)
    {
        Needs.Linux("see how long a process waits for a processor");
        try
        {
            return TimeSpan.FromMicroseconds(Directory.GetDirectories($"/proc/{process}/task").Sum(MicrosecondsWaited));
        }
        catch (IOException)
        {
            return TimeSpan.Zero; // it has ended
        }
    }

    private static long MicrosecondsWaited(string thread)
    {
        try
        {
            // In nanoseconds: how long it ran, how long it waited for that; how often.
            return long.Parse(File.ReadAllText(Path.Combine(thread, "schedstat")).Split(' ')[1], CultureInfo.InvariantCulture) / 1000;
        }
        catch (IOException)
        {
            return 0; // it has ended
        }
    }

    private static IEnumerable<Entry> All() => CurrentSystem.IsLinux
        ? Directory.EnumerateDirectories("/proc").Where(folder => Path.GetFileName(folder).All(char.IsAsciiDigit)).SelectMany(ReadProc)
        : AskPs("-A");

    private static Entry? Find(int process) =>
        (CurrentSystem.IsLinux ? ReadProc($"/proc/{process}") : AskPs("-p", $"{process}")).FirstOrDefault();

    /// <summary>A small Linux system has no <c>ps</c>. Returns nothing if the process has ended.</summary>
    private static Entry[] ReadProc(string folder)
    {
        try
        {
            // "123 (a name, with anything in it) S 1 …"
            var text = File.ReadAllText($"{folder}/stat");
            var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
            return [Entry.Parse(Path.GetFileName(folder), parent: fields[1], state: fields[0])];
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static Entry[] AskPs(params string[] selection)
    {
        Needs.Unix("list processes");
        string[] arguments = [.. selection, "-o", "pid=", "-o", "ppid=", "-o", "state="];
        var start = new ProcessStartInfo(Needs.Program("ps"), arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var ps = Process.Start(start)!;
        var lines = ps.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. lines
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Select(fields => Entry.Parse(fields[0], parent: fields[1], state: fields[2]))
            .Where(entry => entry.Id != ps.Id)];
    }

    private static bool RunsOnWindows(int process)
    {
        try
        {
            Process.GetProcessById(process).Dispose();
            return true;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    private sealed record Entry(int Id, int Parent, char State)
    {
        public static Entry Parse(string id, string parent, string state) =>
            new(int.Parse(id, CultureInfo.InvariantCulture), int.Parse(parent, CultureInfo.InvariantCulture), state[0]);
    }
}
