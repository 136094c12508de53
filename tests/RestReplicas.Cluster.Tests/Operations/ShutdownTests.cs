namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>A node that is asked to stop has ended before its supervisor loses patience: `docker stop` kills after 10 s.</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class ShutdownTests : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    [Fact, Tier(Tier.Extended)]
    public async Task A_slow_backup_download_does_not_block_shutdown_or_leave_temporary_files()
    {
        var cluster = await StartCluster(new() { Replicas = 1, RedisServers = 0, HasDefaultTimeouts = true });
        var node = cluster.Nodes[0];
        await Fill(cluster, documents: 40);
        using (var download = await node.Http.GetAsync(new Uri("/cluster/backup", UriKind.Relative), HttpCompletionOption.ResponseHeadersRead, Cancelled))
        {
            Assert.Equal(HttpStatusCode.OK, download.StatusCode);
            await Stop(node);
        }

        node.Start();
        await cluster.Leader();
        Assert.Empty(Directory.EnumerateFiles(Path.Combine(node.Settings["Node__DataDirectory"]!, "snapshots")));
        Assert.Equal(HttpStatusCode.OK, (await node.Http.Get("/v1/kept/d39")).Status);
    }

    [Fact]
    public async Task A_hanging_disk_does_not_block_shutdown()
    {
        var cluster = await StartCluster(new() { HasDiskFaults = true, Replicas = 1, RedisServers = 0, HasDefaultTimeouts = true });
        var node = cluster.Nodes[0];
        await Fill(cluster, documents: 1);
        DiskFaults.HangSyncs(node);
        var write = node.Http.Put("/v1/kept/meanwhile", "{}");
        await Stop(node);
        await Assert.ThrowsAnyAsync<Exception>(async () => (await write).Succeeded());

        DiskFaults.End(node);
        node.Start();
        await cluster.Leader();
        Assert.Equal(HttpStatusCode.OK, (await node.Http.Get("/v1/kept/d0")).Status);
    }

    [Fact]
    public async Task A_follower_whose_stream_waits_for_a_hanging_disk_answers_heartbeats_and_reads_and_can_stop()
    {
        var cluster = await StartCluster(new() { HasDiskFaults = true, Replicas = 2 });
        var leader = await cluster.Leader();
        var follower = Assert.Single(await cluster.Followers());
        await Fill(cluster, documents: 5);
        await cluster.WaitForDocumentOnAllNodes("/v1/kept/d4");

        DiskFaults.HangSyncs(follower);
        Assert.Equal(HttpStatusCode.GatewayTimeout, (await leader.Http.Put("/v1/kept/meanwhile?timeout=500", "{}")).Status);

        // The leader confirms this read with a heartbeat.
        Assert.Equal(HttpStatusCode.OK, (await leader.Http.Get("/v1/kept/d0?consistency=linearizable")).Status);
        Assert.Equal(HttpStatusCode.OK, (await follower.Http.Get("/v1/kept/d0")).Status);
        await Stop(follower);
    }

    /// <summary>Whoever makes a snapshot waits for the disk, and the end of the process for him.</summary>
    [Fact, Tier(Tier.Extended)]
    public async Task A_snapshot_stuck_on_a_hanging_disk_does_not_block_shutdown()
    {
        var cluster = await StartCluster(
            new()
            {
                HasDiskFaults = true,
                RedisServers = 0,
                Settings =
                { ["Storage__LogWindowBytes"] = "65536", ["Storage__LogBytes"] = "1048576" }
            });
        await Fill(cluster, documents: 10);
        var leader = await cluster.Leader();
        var follower = cluster.Nodes.First(node => node != leader);
        await follower.Kill();
        Directory.Delete(follower.Settings["Node__DataDirectory"]!, recursive: true);
        DiskFaults.HangSyncs(leader);
        follower.Start(); // what it needs is no longer in the log
        var snapshots = Path.Combine(leader.Settings["Node__DataDirectory"]!, "snapshots");
        await Eventually.Holds(() => Directory.EnumerateFiles(snapshots).Any(), () => "a snapshot is begun");

        await Stop(leader);
        DiskFaults.End(leader);
    }

    /// <summary>Within its supervisor's patience, and what it waits for a processor on which other programs are busy.</summary>
    private static async Task Stop(ReplicaProcess node)
    {
        var (watch, before, waited) = (Stopwatch.StartNew(), ProcessTable.CpuWaitTime(node.Process.Id), TimeSpan.Zero);
        node.Process.Signal(Posix.SigTerm);
        for (var elapsed = watch.Elapsed; !node.Process.Ended; elapsed = watch.Elapsed)
        {
            Assert.True(elapsed < Patience + waited, $"{node.Name} still runs after {elapsed.TotalSeconds:0.0} s, of which it waited {waited.TotalSeconds:0.0} s for a processor");
            var now = ProcessTable.CpuWaitTime(node.Process.Id) - before;
            waited = now > waited ? now : waited;
            await Task.Delay(20, Cancelled);
        }

        Assert.Equal(0, await node.Process.WaitForExit());
        TestContext.Current.TestOutputHelper?.WriteLine($"stopped after {watch.Elapsed.TotalSeconds:0.0} s");
    }

    /// <summary>A megabyte each: many are more than the system keeps for a client that does not read.</summary>
    private static async Task Fill(TestCluster cluster, int documents)
    {
        for (var i = 0; i < documents; i++)
        {
            using var answer = await cluster.Put($"/v1/kept/d{i}", $$"""{"a":"{{new string('x', 1_000_000)}}"}""");
        }
    }
}
