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

    [Fact]
    public async Task A_node_with_a_new_disk_is_ready_before_it_has_joined()
    {
        await using var cluster = await WebCluster.Start(3, ("Replication:ReplaceAfter", "00:05:00"));
        var leader = await cluster.Leader();
        var name = (await cluster.Follower()).Name;
        await cluster.Stop(name);
        Directory.Delete(Path.Combine(cluster.Folder, name), recursive: true);

        var wiped = await cluster.Start(name);
        await Passes(wiped, "ready");
        (await wiped.Get("/health/joined")).IsProblem(503, "not-ready").AssertDetailContains("does not vote yet");

        // A removed voter and a learner wait for no vote.
        await Eventually.Holds(async () => (await leader.Send("DELETE", $"/cluster/voters/{name}")).Status == 200);
        await Passes(wiped, "joined");
        await Passes(await cluster.Start("n4"), "joined");
    }

    [Fact]
    public async Task A_node_with_a_new_disk_votes_when_it_has_joined()
    {
        await using var cluster = await WebCluster.Start(3, ("Replication:ReplaceAfter", "00:00:02"));
        await cluster.Leader();
        var name = (await cluster.Follower()).Name;
        await cluster.Stop(name);
        Directory.Delete(Path.Combine(cluster.Folder, name), recursive: true);

        var wiped = await cluster.Start(name);
        await Passes(wiped, "joined");

        var status = wiped.Status;
        Assert.True(status.View.Configuration!.Names(status.Name, status.Disk));
    }

    [Fact]
    public async Task A_node_that_has_lost_the_others_has_joined_only_without_a_bound()
    {
        await using var cluster = await WebCluster.Start(3);
        var follower = await cluster.Follower();
        await Passes(follower, "joined?maxStaleness=1000");

        await Task.WhenAll(cluster.Nodes.Where(node => node != follower).Select(node => node.Name).ToList().Select(cluster.Kill));

        await Eventually.Holds(async () => (await follower.Get("/health/joined?maxStaleness=1000")).Status == 503);
        (await follower.Get("/health/joined?maxStaleness=600000")).Is(200);
        (await follower.Get("/health/joined")).Is(200);
        (await follower.Get("/health/joined?maxStaleness=soon")).Is(400);
    }

    private static Task Passes(WebNode node, string check) =>
        Eventually.Holds(async () => (await node.Get($"/health/{check}")).Status == 200);

    private static async Task Is(WebNode node, int ready, int leads, int follows)
    {
        (await node.Get("/health/live")).Is(200);
        (await node.Get("/health/ready")).Is(ready);
        (await node.Get("/health/joined")).Is(ready);
        (await node.Get("/health/leader")).Is(leads);
        (await node.Get("/health/follower")).Is(follows);
    }
}
