namespace RestReplicas.Tests.Replication;

[Collection(WebClusters.Name)]
public sealed class MovedNodeTests
{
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
