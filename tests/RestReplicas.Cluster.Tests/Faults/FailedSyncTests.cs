namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>Real syncs that fail with EIO: what is acknowledged stays, and the node comes back from a file that it could sync.</summary>
[Tier(Tier.Full)]
public sealed class FailedSyncTests(FailedSyncTests.FailingDisks shared) : IClassFixture<FailedSyncTests.FailingDisks>, IAsyncLifetime
{
    private readonly List<string> _acknowledged = [];
    private TestCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await shared.Reset();
        await WriteSome();
    }

    public ValueTask DisposeAsync()
    {
        foreach (var node in _cluster.Nodes)
        {
            DiskFaults.End(node);
            TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', node.Process.Output));
            node.Process.ClearOutput();
        }

        return default;
    }

    [Fact]
    public async Task A_follower_whose_fsync_fails_during_a_commit_rewrites_its_database_and_catches_up()
    {
        var node = (await _cluster.Followers())[0];
        DiskFaults.FailCommit(node);
        await WriteUntilAndBeyond(node, "was written anew");
        await CheckAll();
    }

    [Fact]
    public async Task A_leader_whose_fsync_fails_rewrites_its_database_and_loses_no_acknowledged_write()
    {
        var node = await _cluster.Leader();
        DiskFaults.FailSyncs(node, once: true);
        await WriteUntilAndBeyond(node, "was written anew");
        await CheckAll();
    }

    [Fact]
    public async Task A_follower_whose_fsync_keeps_failing_reports_a_damaged_disk_and_recovers_when_the_disk_works_again()
    {
        var node = (await _cluster.Followers())[0];
        DiskFaults.FailSyncs(node, once: false);
        await WriteUntilAndBeyond(node, "the disk is damaged");

        DiskFaults.End(node);
        await node.Process.WaitForLine("was written anew");
        await CheckAll();
    }

    private async Task WriteSome()
    {
        for (var wanted = _acknowledged.Count + 20; _acknowledged.Count < wanted;)
        {
            await WriteOne();
        }
    }

    /// <summary>Writes until the node logs the line, and then some more.</summary>
    private async Task WriteUntilAndBeyond(ReplicaProcess node, string line)
    {
        await Eventually.Holds(
            async () =>
            {
                await WriteOne();
                return node.Process.Output.Any(l => l.ContainsAll(line));
            },
            () => $"{node.Name} says '{line}':\n{string.Join('\n', node.Process.Output)}");
        await WriteSome();
    }

    /// <summary>Tried again, under another name, where it fails: only what was answered counts.</summary>
    private async Task WriteOne()
    {
        var id = $"d{Guid.NewGuid():N}";
        if ((await (await _cluster.Leader()).Http.Put($"/v1/kept/{id}", "{}")).IsSuccess)
        {
            _acknowledged.Add(id);
        }
    }

    /// <summary>Every node has all that was acknowledged.</summary>
    private async Task CheckAll()
    {
        await _cluster.AllReady();
        foreach (var (node, id) in _cluster.Nodes.SelectMany(_ => _acknowledged, (node, id) => (node, id)))
        {
            var read = await node.Http.Get($"/v1/kept/{id}?consistency=linearizable&timeout=30000");
            Assert.True(read.IsSuccess, $"{id} on {node.Name}: {read.Status}");
        }
    }

    public sealed class FailingDisks() : SharedCluster(new()
    {
        HasDefaultTimeouts = true,
        HasDiskFaults = true,
        Settings = { ["Reads__CatchUp"] = "00:00:10" }, // no follower is too slow to answer a read
    });
}
