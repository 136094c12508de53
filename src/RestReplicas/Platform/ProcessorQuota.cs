namespace RestReplicas.Platform;

/// <summary>
/// Reads the quota of processor time from Linux's control groups. <see cref="Environment.ProcessorCount"/> does not tell it, because .NET
/// rounds a quota up to a whole processor, and ignores that of a parent group.
/// </summary>
internal static class ProcessorQuota
{
    /// <summary>Whether this process may use less than one processor.</summary>
    public static bool IsFractional { get; } = CurrentSystem.IsLinux && Read("/") < 1;

    /// <summary>Returns the smallest quota of this process's group and of those above it, in processors; null if there is none.</summary>
    /// <param name="root">The root of the file system.</param>
    public static double? Read(string root)
    {
        var top = Path.Join(root, "sys/fs/cgroup");
        var groups = ReadLines(Path.Join(root, "proc/self/cgroup")).Select(line => line.Split(':', 3));
        var folders = groups.SelectMany(fields => fields switch
        {
            [_, "", var path] => FoldersOf(top, path),
            [_, var controllers, var path] when controllers.Split(',').Contains("cpu") => FoldersOf(Path.Join(top, "cpu"), path),
            _ => [],
        });
        return folders.Min(QuotaIn);
    }

    /// <summary>
    /// Returns the folders of a group and of all groups above it. A container may see its own group as the top one, and lack the others.
    /// </summary>
    private static IEnumerable<string> FoldersOf(string top, string group)
    {
        var names = group.Split('/', StringSplitOptions.RemoveEmptyEntries);
        return Enumerable.Range(0, names.Length + 1).Select(depth => Path.Join([top, .. names[..depth]]));
    }

    /// <summary>Reads the file of version 2, or the two files of version 1. Without a limit, they have the quota "max" or -1.</summary>
    private static double? QuotaIn(string folder)
    {
        string[] files = ["cpu.max", "cpu.cfs_quota_us", "cpu.cfs_period_us"];
        var words = files.SelectMany(file => ReadLines(Path.Join(folder, file))).SelectMany(line => line.Split(' '));
        return words.ToList() is [var quota, var period] ? Parse(quota) / Parse(period) : null;
    }

    private static double? Parse(string text) =>
        double.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var microseconds) ? microseconds : null;

    private static string[] ReadLines(string file)
    {
        try
        {
            return File.Exists(file) ? File.ReadAllLines(file) : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
