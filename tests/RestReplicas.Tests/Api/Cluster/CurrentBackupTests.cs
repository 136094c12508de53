namespace RestReplicas.Tests.Api.Cluster;

/// <summary>A backup has every acknowledged write, or fails.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class CurrentBackupTests : FolderTest
{
    [Fact]
    public async Task A_follower_includes_the_write_before_the_request()
    {
        await using var cluster = await WebCluster.Start(3, [.. WebCluster.LongTimeouts, ("Reads:TimeLimit", "00:00:50")]);
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();

        for (var i = 0; i < 5; i++)
        {
            (await leader.Put($"/v1/orders/order{i}", "{}")).Is(201);

            Assert.Contains($"order{i}", (await follower.Get("/cluster/backup")).Is(200).Text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_node_without_a_majority_gives_only_its_own_state_on_request()
    {
        await using var cluster = await WebCluster.Start(3, [.. WebCluster.LongTimeouts, ("Reads:TimeLimit", "00:00:01")]);
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        (await leader.Put("/v1/orders/order1?acks=all&timeout=60000", "{}")).Is(201);
        (await follower.Get("/v1/orders/order1?consistency=linearizable&timeout=60000")).Is(200);
        foreach (var other in cluster.Nodes.Where(node => node != follower).ToList())
        {
            await cluster.Stop(other.Name);
        }

        (await follower.Get("/cluster/backup")).IsProblem(503, "no-quorum").AssertDetailContains("ownState=true", "--own-state");

        Assert.Contains("order1", (await follower.Get("/cluster/backup?ownState=true")).Is(200).Text, StringComparison.Ordinal);
    }
}
