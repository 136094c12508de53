namespace RestReplicas.Tests.Replication;

[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class MovedNodeTests
{
    [Fact]
    public async Task A_learner_at_the_address_of_a_stopped_voter_does_not_take_its_row_in_the_status()
    {
        await using var cluster = WebCluster.Empty(voters: 1);

        var learner = await cluster.Start("n2", ("Node:PeerUrl", cluster.Voters["n1"]));

        var nodes = (await learner.Get("/cluster")).Json.GetProperty("nodes").EnumerateArray();
        Assert.Equal(["n1 False", "n2 True"], nodes.Select(node => $"{node.GetProperty("name")} {node.GetProperty("reachable")}"));
    }

    [Fact]
    public async Task A_follower_with_its_disk_and_a_new_address_rejoins_and_all_nodes_reach_it()
    {
        await using var cluster = await WebCluster.Start(3, WebCluster.LongTimeouts);
        var name = (await cluster.Follower()).Name;
        await cluster.Stop(name);
        var url = $"http://127.0.0.1:{Ports.Free()}";

        var moved = await cluster.Start(name, ("Node:PeerUrl", url), ($"Cluster:Voters:{name}", url));

        await Eventually.Holds(async () => (await moved.Get("/health/ready")).Status == 200);
        foreach (var node in cluster.Nodes)
        {
            await Eventually.Holds(async () => (await node.Get("/cluster")).Field("tolerates") == "1");
        }
    }
}
