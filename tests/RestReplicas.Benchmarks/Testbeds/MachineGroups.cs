namespace RestReplicas.Benchmarks.Testbeds;

/// <summary>
/// Control groups that stand for machines with equal processors: what is started in one gets no more than its share, whatever the others do.
/// Version 1 of Linux's control groups, and root.
/// </summary>
internal sealed class MachineGroups : IDisposable
{
    private const string Root = "/sys/fs/cgroup/cpu";

    private readonly List<string> _folders = [];

    public MachineGroups(int machines)
    {
        if (!File.Exists(Path.Combine(Root, "cpu.cfs_quota_us")) || !Environment.IsPrivilegedProcess)
        {
            throw new Refusal($"This takes root, and control groups of version 1 in {Root}.");
        }

        for (var machine = 1; machine <= machines; machine++)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"restreplicas-{Environment.ProcessId}-{machine}");
            _folders.Add(Directory.CreateDirectory(Path.Combine(Root, name)).FullName);
        }
    }

    /// <summary>The words before a command that put it into a group.</summary>
    public static IReadOnlyList<string> Entering(string group) =>
        ["/bin/sh", "-c", """echo $$ > "$0" && exec "$@" """, Path.Combine(group, "cgroup.procs")];

    public IReadOnlyList<string> Entering(int machine) => Entering(_folders[machine]);

    /// <param name="processors">That each machine has from now on.</param>
    /// <param name="period">
    /// Microseconds. Containers have 100 ms, in which a group uses its share at once, and then stands still until the next period.
    /// </param>
    public void Limit(double processors, int period = 10_000)
    {
        foreach (var folder in _folders)
        {
            File.WriteAllText(Path.Combine(folder, "cpu.cfs_period_us"), period.ToString(CultureInfo.InvariantCulture));
            File.WriteAllText(Path.Combine(folder, "cpu.cfs_quota_us"), ((int)(processors * period)).ToString(CultureInfo.InvariantCulture));
        }
    }

    /// <summary>All that was started in them must have ended.</summary>
    public void Dispose() => _folders.ForEach(Directory.Delete);
}

/// <summary>Members on 127.0.0.1, each in a control group of its own.</summary>
internal sealed class GroupedLoopback(Func<int, IReadOnlyList<string>> entering) : Loopback
{
    public override IReadOnlyList<string> Entering(int member) => entering(member);
}
