namespace RestReplicas.Benchmarks.Testbeds;

/// <summary>
/// Members on 127.0.0.1, each with limited memory, which includes its page cache. It needs root, and version 1 of control groups.
/// </summary>
internal sealed class SmallMachines : IDisposable
{
    private const string Root = "/sys/fs/cgroup/memory";

    private readonly List<string> _folders = [];

    public SmallMachines(int mebibytes)
    {
        Mebibytes = mebibytes;
        var own = File.ReadLines("/proc/self/cgroup").Select(line => line.Split(':', 3)).FirstOrDefault(fields => fields[1] == "memory");
        if (own is null || !Environment.IsPrivilegedProcess)
        {
            throw new Refusal($"This takes root, and control groups of version 1 in {Root}.");
        }

        for (var member = 0; member < Testbed.Members; member++)
        {
            var folder = Directory.CreateDirectory($"{Root}{own[2]}/restreplicas-{Environment.ProcessId}-{member}").FullName;
            _folders.Add(folder);
            File.WriteAllText(Path.Combine(folder, "memory.limit_in_bytes"), $"{mebibytes}M");
        }
    }

    public int Mebibytes { get; }

    /// <inheritdoc cref="MachineGroups.Entering(string)"/>
    public IReadOnlyList<string> Entering(int member) => MachineGroups.Entering(_folders[member]);

    /// <summary>All members must have ended.</summary>
    public void Dispose() => _folders.ForEach(Directory.Delete);
}
