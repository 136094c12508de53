namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>A majority is one of disks: what a follower has only written, and not synced, counts for nothing.</summary>
[Tier(Tier.Full)]
public sealed class SlowSyncTests : ClusterTest
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_write_is_not_acknowledged_until_a_follower_has_synced_it_to_disk(bool joins)
    {
        var cluster = await StartCluster(
            new() { HasDiskFaults = true, HasStableLeader = true, Settings = { ["Storage__JoinWalWrites"] = $"{joins}" } });
        var (leader, followers) = (await cluster.Leader(), await cluster.Followers());
        await followers[0].Kill();
        Assert.Equal(HttpStatusCode.Created, await Put(leader, "before", 60_000));

        DiskFaults.HangSyncs(followers[1]);
        Assert.Equal(HttpStatusCode.GatewayTimeout, await Put(leader, "meanwhile", 1_500));
        Assert.Same(leader, await cluster.Leader()); // so nothing but the sync was missing

        DiskFaults.End(followers[1]);
        Assert.Equal(HttpStatusCode.Created, await Put(leader, "after", 60_000));
        Assert.Equal(HttpStatusCode.OK, (await leader.Http.Get("/v1/kept/meanwhile?consistency=linearizable")).Status);
    }

    private static async Task<HttpStatusCode> Put(ReplicaProcess node, string id, int milliseconds) =>
        (await node.Http.Put($"/v1/kept/{id}?acks=majority&timeout={milliseconds}", "{}")).Status;
}
