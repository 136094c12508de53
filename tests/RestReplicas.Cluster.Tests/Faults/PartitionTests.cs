namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>Networks that split, and a leader that freezes, under load; what was held up arrives late, when that is over.</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class PartitionTests(ProxiedCluster shared) : ClusterTest, IClassFixture<ProxiedCluster>
{
    /// <summary>Longer than a patient leader waits for its followers.</summary>
    private static readonly TimeSpan Split = TimeSpan.FromSeconds(6);

    /// <summary>Longer than a patient follower's: it would like to lead.</summary>
    private static readonly TimeSpan LongSilence = TimeSpan.FromSeconds(5);

    [Fact]
    public async Task An_isolated_leader_acknowledges_no_write_and_the_majority_elects_a_new_leader()
    {
        var cluster = await shared.Reset();
        await using var load = await Workload.Start(cluster);
        await load.WaitForProgress();
        var old = await cluster.Leader();
        cluster.Isolate(old);
        var cut = load.Now;
        var successor = await cluster.Leader(old);
        Assert.False(await old.Leads(), "two nodes lead, as a load balancer sees it");
        await Eventually.HoldFaultFor(Split - (load.Now - cut));
        cluster.Network.Heal();
        await load.WaitForProgress();

        await load.StopAndVerify();
        Assert.DoesNotContain(load.Operations, o => o.Acknowledged && o.Node == old.Name && o.Sent > cut && o.Ended < cut + Split);
        Assert.Contains(load.Operations, o => o.Acknowledged && o.Node == successor.Name);
    }

    [Fact, Tier(Tier.Release)]
    public async Task A_leader_that_can_send_but_not_receive_is_replaced()
    {
        var cluster = await StartCluster(new() { HasProxies = true, HasDefaultTimeouts = true });
        await using var load = await Workload.Start(cluster);
        await load.WaitForProgress();
        var old = await cluster.Leader();
        foreach (var node in cluster.Nodes.Where(n => n != old))
        {
            cluster.Network.Cut(node.Name, old.Name);
        }

        await cluster.Leader(old);
        await load.WaitForProgress();
        cluster.Network.Heal();
        await load.WaitForProgress();
        await load.StopAndVerify();
    }

    [Fact]
    public async Task A_flapping_link_to_a_follower_causes_no_leader_change_and_no_failed_request_on_other_nodes()
    {
        var cluster = await StartCluster(new() { HasProxies = true });
        await using var load = await Workload.Start(cluster);
        await load.WaitForProgress();
        var leader = await cluster.Leader();
        var follower = cluster.Nodes.First(n => n != leader);
        await using var others = await Workload.Start(cluster, clients: 0);
        others.AddClients(2, [.. cluster.Nodes.Where(n => n != follower)]);
        for (var round = 0; round < 2; round++)
        {
            cluster.Network.CutBothWays(leader.Name, follower.Name); // the third node it still hears
            await Eventually.HoldFaultFor(LongSilence);
            cluster.Network.Heal();
            await others.WaitForProgress();
        }

        Assert.Same(leader, await cluster.Leader());
        await load.StopAndVerify();
        await others.StopAndVerify();
        Assert.Empty(others.Failures);
    }

    [Fact]
    public async Task A_frozen_leader_acknowledges_nothing_after_it_was_replaced_and_steps_down()
    {
        var longerThanEveryLimit = TimeSpan.FromSeconds(8); // that of a leader without followers, the lease's 5 s
        var cluster = await shared.Reset();
        await using var load = await Workload.Start(cluster);
        await load.WaitForProgress();

        var old = await cluster.Leader();
        var frozen = Stopwatch.StartNew();
        old.Process.Freeze();
        await cluster.Leader(old);

        // The kernel takes the requests of these for it; it reads them when it is thawed, and believes that it leads.
        load.AddClients(20, [old]);
        await Eventually.HoldFaultFor(longerThanEveryLimit - frozen.Elapsed);
        old.Process.Thaw();
        await Eventually.Holds(async () => (await old.Http.Get("/v1")).Header("Replica-Role") == "follower", () => $"{old.Name} follows");
        await load.WaitForProgress();
        await load.StopAndVerify();
    }
}
