namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>tests/e2e/upgrades/upgrade-too-old.sh runs this with a release before the previous one in RESTREPLICAS_EARLIER.</summary>
[Collection(TimeLimits.Name)]
public sealed class TooOldReleaseTests : ClusterTest
{
    [Fact, Tier(Tier.Extended)]
    public async Task A_rolling_upgrade_stops_at_its_first_node_and_replacing_all_nodes_together_loses_nothing()
    {
        var old = Needs.EarlierRelease();
        var cluster = PrepareCluster(new() { HasStableLeader = true });
        foreach (var node in cluster.Nodes)
        {
            UpgradeTests.Install(node, old);
        }

        await cluster.Start();
        await using var load = await Workload.Start(cluster, clients: 0);
        var first = (await cluster.Followers())[0];
        load.AddClients(4, [.. cluster.Nodes.Except([first])], repeats: true); // as a balancer does while that node is not ready
        await load.WaitForProgress();

        await Replace(Programs.Replica, first);
        await first.Process.WaitForLine("is refused: its release is too old to form a cluster with this one. Upgrade all nodes to");
        await load.WaitForProgress();
        Assert.False(await first.IsHealthy("/health/ready"));

        await Replace(old, first);
        await cluster.AllReady();
        await Replace(Programs.Replica, [.. cluster.Nodes]);
        await cluster.AllReady();
        await load.WaitForProgress();

        await load.StopAndVerify();
        Assert.Equal(8, (await (await cluster.Leader()).Http.Get("/cluster")).Json.GetProperty("level").GetInt32());
    }

    private static async Task Replace(string program, params ReplicaProcess[] nodes)
    {
        await Task.WhenAll(nodes.Select(node => node.Process.Stop()));
        foreach (var node in nodes)
        {
            UpgradeTests.Install(node, program);
            node.Start();
        }

        await Task.WhenAll(nodes.Select(node => node.WaitUntilLive()));
    }
}
