namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>
/// The name server is silent about one name. Docker's is when a container dies: it forgets the name at once, and asks outside. Nobody may wait for that.
/// </summary>
[MostlyWaiting]
public sealed class SilentNameServerTests : ClusterTest
{
    /// <summary>So many look-ups of the name have begun by then that they would take all threads of the pool.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(8);

    [Theory, Tier(Tier.Release)]
    [InlineData("follower")]
    [InlineData("leader")]
    [InlineData("Redis")]
    [InlineData("nobody")] // and the silence is about the leader
    public async Task A_hanging_DNS_lookup_for_one_host_fails_no_request_and_does_not_depose_the_leader(string process)
    {
        var cluster = PrepareCluster(new()
        {
            ReplacesSlowLeader = process == "leader",
            Settings = { ["Writes__OnFollower"] = "Forward" },
        });
        var names = await HostNameFaults.Prepare(cluster);
        await cluster.Start();
        var leader = await cluster.Leader();
        foreach (var node in cluster.Nodes)
        {
            // So that each follower has looked up the leader once, as in a cluster that is in use.
            using var body = new StringContent("{}", Encoding.UTF8, "application/json");
            (await node.Http.PutAsync($"/v1/before/{node.Name}", body, Cancelled)).Dispose();
        }

        var dead = process == "leader" ? leader : process == "follower" ? (await cluster.Followers())[0] : null;
        names.HangLookupsOf(process == "Redis" ? "redis0" : (dead ?? leader).Name);
        await (process == "nobody" ? Task.CompletedTask : dead?.Kill() ?? cluster.Redis[0].Process.Kill());
        leader = await cluster.Leader([.. cluster.Nodes.Where(node => node == dead)]);

        await using var load = await Workload.Start(cluster, clients: 0);
        load.AddClients(3, [.. cluster.Nodes.Where(node => node != dead)]);
        await Eventually.HoldFaultFor(Silence);
        await load.WaitForProgress();
        await load.Stop();

        Assert.Empty(load.Failures);
        Assert.Same(leader, await cluster.Leader([.. cluster.Nodes.Where(node => node == dead)]));
    }
}
