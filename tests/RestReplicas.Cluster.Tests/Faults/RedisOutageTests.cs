namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>
/// Redis that forgets, freezes and dies, under a leader that is well and with one that dies, too. It says who may try to lead;
/// what is written does not depend on it.
/// </summary>
[MostlyWaiting]
public sealed class RedisOutageTests : ClusterTest
{
    /// <summary>Longer than the lease lives, and than a node waits for it before it does without.</summary>
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(12);

    /// <summary>Longer than the lease lives.</summary>
    private static readonly TimeSpan Freeze = TimeSpan.FromSeconds(7);

    [Fact, Tier(Tier.Release)]
    public async Task No_write_fails_under_a_healthy_leader_when_Redis_is_flushed_frozen_or_killed()
    {
        var cluster = await StartCluster();
        var redis = cluster.Redis[0];
        var leader = await cluster.Leader();
        await using var load = await Workload.Start(cluster, clients: 0);
        load.AddClients(2, cluster.Nodes);
        await load.WaitForProgress();

        await redis.Execute("FLUSHALL");
        await redis.LeaseHeldBy(leader.Name);

        redis.Process.Freeze();
        await Eventually.HoldFaultFor(Freeze);
        redis.Process.Thaw();
        await redis.LeaseHeldBy(leader.Name);

        await redis.Process.Kill();
        await Eventually.HoldFaultFor(Outage);
        await Eventually.Holds(
            async () => (await leader.Http.GetStringAsync(new Uri("/cluster", UriKind.Relative), TestContext.Current.CancellationToken)).Contains("\"lease\":\"failsafe\"", StringComparison.Ordinal),
            () => $"{leader.Name} leads without the lease");
        await redis.Start(); // empty
        await redis.LeaseHeldBy(leader.Name);
        await load.WaitForProgress();

        await load.StopAndVerify();
        Assert.Empty(load.Failures);
        Assert.Same(leader, await cluster.Leader());
    }

    [Fact]
    public async Task Writes_resume_while_Redis_is_still_down_after_Redis_and_the_leader_are_killed_together()
    {
        var cluster = await StartCluster(new() { ReplacesSlowLeader = !TestSelection.IsQuickRun });
        await using var load = await Workload.Start(cluster);
        await load.WaitForProgress();
        var leader = await cluster.Leader();
        await Task.WhenAll(cluster.Redis[0].Process.Kill(), leader.Kill());
        await load.WaitForProgress();

        leader.Start();
        await cluster.Redis[0].Start();
        await leader.WaitUntilLive();
        await cluster.LeaderHoldsLease(cluster.Redis[0]);
        await load.StopAndVerify();
    }

    [Fact, Tier(Tier.Release)]
    public async Task A_majority_of_three_Redis_servers_is_enough_for_elections()
    {
        var cluster = PrepareCluster(new() { RedisServers = 3, HasDefaultTimeouts = true });
        await cluster.Start(cluster.Redis.Skip(1)); // nobody listens where the first should be
        await using var load = await Workload.Start(cluster);
        await load.WaitForProgress();
        var first = await cluster.Leader();
        await first.Kill();
        await load.WaitForProgress();
        await cluster.LeaderHoldsLease(cluster.Redis[1]);
        await cluster.LeaderHoldsLease(cluster.Redis[2]);
        first.Start();
        await first.WaitUntilLive();
        await load.StopAndVerify();
    }
}
