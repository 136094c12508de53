namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>Upgrades: every node is restarted, one after the other, and nobody notices.</summary>
[Collection(TimeLimits.Name)]
[Tier(Tier.Full)]
public sealed class RollingRestartTests : ClusterTest
{
    /// <summary>One seed for the clients, or as many as <c>ROUNDS</c> says.</summary>
    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, int.Parse(Environment.GetEnvironmentVariable("ROUNDS") ?? "1", CultureInfo.InvariantCulture))];

    [Theory, MemberData(nameof(Seeds))]
    public async Task A_rolling_restart_fails_no_request_of_clients_that_follow_redirects(int seed)
    {
        var cluster = await StartCluster(new() { ReplacesSlowLeader = true });
        await using var load = await Workload.Start(cluster, clients: 0, seed);
        load.AddClients(4, cluster.Nodes);
        foreach (var node in cluster.Nodes)
        {
            await load.WaitForProgress();
            var watch = Stopwatch.StartNew();
            var led = await node.Leads();
            await node.Process.Stop();
            await load.WaitForProgress();
            node.Start();
            await node.WaitUntilLive();
            await cluster.AllReady();
            TestContext.Current.TestOutputHelper?.WriteLine($"{node.Name}{(led ? ", the leader," : "")} was back after {watch.Elapsed.TotalSeconds:F1} s.");
        }

        await load.WaitForProgress();
        await load.StopAndVerify();
        Assert.Empty(load.Failures);
    }

    [Fact]
    public async Task A_node_stopped_during_startup_exits_without_an_exception()
    {
        var cluster = PrepareCluster(new() { Replicas = 1, RedisServers = 0 });
        var node = cluster.Nodes[0];
        node.Start();
        await node.Process.WaitForLine("n1 starts"); // its listeners are not bound yet
        await node.Process.Stop();
        Assert.DoesNotContain(node.Process.Output, line => line.Contains("exception", StringComparison.OrdinalIgnoreCase));
    }
}
