namespace RestReplicas.Cluster.Tests.Large;

/// <summary>Three nodes with the default timing and without history, each on a disk that can be limited.</summary>
internal sealed class LargeCluster : IAsyncDisposable
{
    public static readonly TimeSpan StepLimit = TimeSpan.FromHours(6);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly LimitedDisk[] _disks = [new(), new(), new()];
    private readonly TestCluster _cluster = new(new()
    {
        HasDefaultTimeouts = true,
        Settings = { ["History__Keep"] = "00:00:00", ["Replication__ReplaceAfter"] = "00:00:01", ["Node__Rehearse"] = "true" },
    });

    public IReadOnlyList<ReplicaProcess> Nodes => _cluster.Nodes;

    /// <summary>A folder on the machine's own disk.</summary>
    public string Scratch { get; } = Directory.CreateTempSubdirectory("restreplicas-large-").FullName;

    public long LargestFolderBytes => Nodes.Where(node => node.Runs).Max(node =>
        new DirectoryInfo(DataOf(node)).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Exists ? file.Length : 0));

    public long PeakMemoryBytes => Nodes.Where(node => node.Runs).Max(node => Process.GetProcessById(node.Process.Id).PeakWorkingSet64);

    public bool HasSnapshot => Nodes.Any(node => Directory.EnumerateFiles(Path.Combine(DataOf(node), "snapshots")).Any());

    public static string DataOf(ReplicaProcess node) => node.Settings["Node__DataDirectory"]!;

    /// <summary>Polls rarely, because the nodes need the processors.</summary>
    public static Task WaitUntil(Func<Task<bool>> condition) => Eventually.Holds(
        async () =>
        {
            await Task.Delay(PollInterval);
            return await condition();
        },
        limit: StepLimit);

    /// <summary>Starts the first node, as the only voter.</summary>
    public async Task Start()
    {
        foreach (var (node, disk) in Nodes.Zip(_disks))
        {
            await disk.Create();
            node.Settings["Node__DataDirectory"] = Path.Combine(disk.Folder, "data");
        }

        await _cluster.Redis[0].Start();
        var first = Nodes[0];
        var otherVoters = first.Settings.Where(setting => setting.Key is "Cluster__Voters__n2" or "Cluster__Voters__n3").ToList();
        otherVoters.ForEach(voter => first.Settings.Remove(voter.Key));
        first.Start();
        await Leader();
        await first.Process.Stop();
        otherVoters.ForEach(voter => first.Settings.Add(voter.Key, voter.Value)); // or no other node would get a vote
        first.Start();
        await Leader();
    }

    public Task AddOtherVoters() => Task.WhenAll(Nodes.Skip(1).Select(node =>
    {
        node.Start();
        return WaitUntil(async () => (await (await Leader()).Http.Ask("PUT", $"/cluster/voters/{node.Name}")).IsSuccess);
    }));

    public void RemoveLimits() => Array.ForEach(_disks, disk => disk.Limit(0));

    /// <summary>Frees the space of deleted files, which is quick only without limits, and then sets the limits.</summary>
    public async Task LimitDisks()
    {
        RemoveLimits();
        await Task.WhenAll(_disks.Select(disk => disk.Flush()));
        await Task.WhenAll(_disks.Select(disk => disk.Trim()));
        await Cli.Output(["sync", "--file-system", Scratch]); // the machine's own file system is still freeing that space
        Array.ForEach(_disks, disk => disk.Limit(1));
    }

    public Task<ReplicaProcess> Leader() => _cluster.Leader();

    public async Task<ReplicaProcess> Follower() => (await _cluster.Followers())[0];

    public async Task<JsonElement> Status() => (await (await Leader()).Http.Get("/cluster")).Json;

    public async Task<JsonElement> StatusOf(ReplicaProcess node) =>
        (await Status()).GetProperty("nodes").EnumerateArray().Single(each => each.GetProperty("name").GetString() == node.Name);

    public async ValueTask DisposeAsync()
    {
        await _cluster.End(showLogs: false);
        await Task.WhenAll(_disks.Select(disk => disk.DisposeAsync().AsTask()));
        Directory.Delete(Scratch, recursive: true);
    }
}
