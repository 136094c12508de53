namespace RestReplicas.Tests.Api.Health;

/// <summary>What a rolling upgrade and load balancers go by.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class HealthTests
{
    [Fact]
    public async Task A_node_is_ready_once_it_has_heard_of_a_leader_since_it_started()
    {
        await using var cluster = await WebCluster.Start(3);
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        await Is(leader, ready: 200, leads: 200, follows: 503);
        await Is(follower, ready: 200, leads: 503, follows: 200);

        // Alone with all its documents, it cannot know how old they are.
        var name = follower.Name;
        await Task.WhenAll(cluster.Nodes.Select(node => node.Name).ToList().Select(cluster.Kill));
        await Is(await cluster.Start(name), ready: 503, leads: 503, follows: 503);
    }

    [Fact]
    public async Task A_draining_node_fails_all_health_checks_except_liveness()
    {
        await using var cluster = await WebCluster.Start(1);
        var node = await cluster.Leader();
        _ = node.Node.Drain();
        await node.Until(status => status.Draining);
        Assert.True(node.Node.Status.Leads);
        await Is(node, ready: 503, leads: 503, follows: 503);
    }

    private static async Task Is(WebNode node, int ready, int leads, int follows)
    {
        (await node.Get("/health/live")).Is(200);
        (await node.Get("/health/ready")).Is(ready);
        (await node.Get("/health/leader")).Is(leads);
        (await node.Get("/health/follower")).Is(follows);
    }
}
