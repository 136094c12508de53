namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>A disk that cannot be read for a while is not a damaged one: nothing is set aside, and nothing is lost.</summary>
[Tier(Tier.Full)]
public sealed class UnreadableDiskTests : ClusterTest
{
    /// <summary>Wherever in the start the disk begins to fail: at each of its reads, until there is a start that needs no more of them.</summary>
    [Theory, Tier(Tier.Extended)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_start_with_disk_read_errors_exits_with_code_1_and_loses_no_data(bool stopped)
    {
        var cluster = await StartCluster(new() { HasDiskFaults = true, Replicas = 1, RedisServers = 0, HasDefaultTimeouts = true });
        var node = cluster.Nodes[0];
        (await node.Http.Put("/v1/kept/a?timeout=60000", "{\"a\":1}")).Succeeded();
        await (stopped ? node.Process.Stop() : node.Kill());

        var refused = 0;
        foreach (var after in (int[])[0, 1, 2, 3, 5, 8, 13, 21])
        {
            var before = Databases(node);
            DiskFaults.FailReads(node, after);
            node.Start();
            await Eventually.Holds(
                async () => node.Process.Ended || await node.IsHealthy("/health/leader"),
                () => $"a start with {after} reads is refused, or needs no more");
            if (!node.Process.Ended)
            {
                await node.Kill();
                break;
            }

            refused++;
            Assert.Equal(1, await node.Process.WaitForExit());
            var sentence = Assert.Single(node.Process.Output, line => line.Contains("cannot be read", StringComparison.Ordinal));
            Assert.Contains("Nothing was changed", sentence, StringComparison.Ordinal);
            Assert.Equal(before.Keys, Databases(node).Keys);
            if (after == 0)
            {
                Assert.Equal(before, Databases(node));
            }
        }

        Assert.True(refused > 3, $"only {refused} starts were refused");
        DiskFaults.End(node);
        node.Start();
        await cluster.Leader();
        Assert.Equal("{\"a\":1}", await node.Http.GetStringAsync(new Uri("/v1/kept/a", UriKind.Relative), Cancelled));
        Assert.Empty(Directory.EnumerateDirectories(node.Settings["Node__DataDirectory"]!, "damaged-*"));
    }

    [Fact]
    public async Task A_running_node_with_disk_read_errors_answers_503_and_has_all_data_after_a_restart()
    {
        var cluster = await StartCluster(new() { HasDiskFaults = true, Replicas = 1, RedisServers = 0, Settings = { ["Storage__CacheBytes"] = "0" } });
        var node = cluster.Nodes[0];
        (await node.Http.Put("/v1/kept/a?timeout=60000", $"{{\"a\":\"{new string('x', 1 << 16)}\"}}")).Succeeded();

        DiskFaults.FailReads(node, after: 0);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await node.Http.Get("/v1/kept/a?timeout=5000")).Status);
        await node.Process.WaitForLine("is no longer read: The file cannot be read");
        await node.Process.Stop();

        DiskFaults.End(node);
        node.Start();
        await cluster.Leader();
        using var read = await node.Http.GetAsync(new Uri("/v1/kept/a", UriKind.Relative), Cancelled);
        Assert.Equal((HttpStatusCode.OK, (1 << 16) + 8), (read.StatusCode, (await read.Content.ReadAsByteArrayAsync(Cancelled)).Length));
    }

    /// <summary>Every database in the data directory, by a hash of its content.</summary>
    private static SortedDictionary<string, string> Databases(ReplicaProcess node) => new(
        Directory.EnumerateFiles(node.Settings["Node__DataDirectory"]!, "replica.db", SearchOption.AllDirectories)
            .ToDictionary(file => file, file => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))));
}
