namespace RestReplicas.Tests.Api.Health;

[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class ReadyStalenessTests
{
    private const string Fresh = "/health/ready?maxStaleness=1000";

    [Fact]
    public async Task A_node_that_is_cut_off_stays_ready_only_without_maxStaleness()
    {
        await using var cluster = await WebCluster.Start(2, WebNode.KeepsLeading);
        var follower = await cluster.Follower();
        await Task.WhenAll(cluster.Nodes.Select(node => Eventually.Holds(async () => (await node.Get(Fresh)).Status == 200)));

        await cluster.Kill((await cluster.Leader()).Name);

        await Eventually.Holds(async () => (await follower.Get(Fresh)).Status == 503);
        (await follower.Get("/health/ready")).Is(200);
        (await follower.Get("/health/ready?maxStalenes=1")).Is(400);
    }
}
