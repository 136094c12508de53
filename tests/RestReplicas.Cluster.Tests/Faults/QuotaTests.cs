namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>A disk quota that is used up (EDQUOT) is a full disk, not a damaged one.</summary>
[Tier(Tier.Full)]
public sealed class QuotaTests : ClusterTest
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_write_succeeds_at_the_disk_quota_because_the_node_frees_its_reserved_disk_space(bool joins)
    {
        var cluster = await StartCluster(new() { HasDiskFaults = true, Replicas = 1, RedisServers = 0, Settings = { ["Storage__JoinWalWrites"] = $"{joins}" } });
        var node = cluster.Nodes[0];

        DiskFaults.ExceedQuota(node);
        var backup = (await node.Http.Get("/cluster/backup")).Status;
        if (backup != HttpStatusCode.InsufficientStorage)
        {
            // One of the node's own writes has met the quota first, so there was room again.
            await node.Process.WaitForLine("the reserve is released");
            Assert.Equal(HttpStatusCode.OK, backup);
        }

        (await node.Http.Put("/v1/kept/a?timeout=60000", "{}")).Succeeded();
        await node.Process.WaitForLine("the reserve is released");
        Assert.DoesNotContain(node.Process.Output, line => line.Contains("save failed", StringComparison.OrdinalIgnoreCase));
    }
}
