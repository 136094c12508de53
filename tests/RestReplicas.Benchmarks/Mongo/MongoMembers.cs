namespace RestReplicas.Benchmarks.Mongo;

/// <summary>Processes of MongoDB on 127.0.0.1, with default settings. contestants.mjs makes them a replica set.</summary>
/// <param name="folders">The data directory of each member; null for temporary ones.</param>
internal sealed class MongoMembers(string logs, IReadOnlyList<string>? folders = null, int members = Testbed.Members) : IAsyncDisposable
{
    private static readonly TimeSpan ReadyLimit = TimeSpan.FromSeconds(60);
    private readonly string _data = Directory.CreateTempSubdirectory("restreplicas-bench-").FullName;
    private readonly string[] _ports = [.. Ports.Free(members).Select(port => port.ToString(CultureInfo.InvariantCulture))];
    private readonly List<ChildProcess> _processes = [];

    public IEnumerable<string> Hosts => _ports.Select(port => $"127.0.0.1:{port}");

    /// <summary>Megabytes in the first member's data directory, with its journal and its oplog.</summary>
    public double DiskMegabytes => FolderSize.Megabytes(folders?[0] ?? Path.Combine(_data, "n1"));

    /// <summary>The limits of the members' memory; null for none.</summary>
    public SmallMachines? Machines { get; init; }

    /// <summary>MongoDB's documented default for a machine of that size, which it may not detect in a control group.</summary>
    private string[] CacheOptions => Machines is { Mebibytes: var memory }
        ? ["--wiredTigerCacheSizeGB", Math.Max(0.25, ((memory / 1024.0) - 1) / 2).ToString(CultureInfo.InvariantCulture)]
        : [];

    public async Task Begin(CancellationToken cancelled)
    {
        foreach (var port in _ports)
        {
            var name = $"n{_processes.Count + 1}";
            var folder = Directory.CreateDirectory(folders?[_processes.Count] ?? Path.Combine(_data, name)).FullName;
            string[] arguments = ["--replSet", "bench", "--bind_ip", "127.0.0.1", "--port", port, "--nounixsocket", "--dbpath", folder];
            string[] words = [.. Machines?.Entering(_processes.Count) ?? [], Needed.Mongo, .. arguments, .. CacheOptions];
            _processes.Add(new ChildProcess(words[0], words[1..], log: Path.Combine(logs, $"{name}.log")));
        }

        await Task.WhenAll(_processes.Select(process => process.WaitForLine("Waiting for connections", ReadyLimit))).WaitAsync(cancelled);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            await process.DisposeAsync();
        }

        Directory.Delete(_data, recursive: true);
    }
}
