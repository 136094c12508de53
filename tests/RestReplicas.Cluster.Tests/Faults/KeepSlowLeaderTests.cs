namespace RestReplicas.Cluster.Tests.Faults;

/// <summary><c>Replication:KeepSlowLeader</c>. <see cref="DegradedLeaderTests"/> has the default.</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class KeepSlowLeaderTests : ClusterTest
{
    /// <summary>More than a leader tolerates: a 25th of the patient cluster's ElectionSilence of 4 s.</summary>
    private const int SyncMilliseconds = 500;

    [Fact, Tier(Tier.Extended)]
    public async Task With_KeepSlowLeader_a_leader_with_a_slow_disk_warns_but_keeps_leading()
    {
        var shape =
            new ClusterShape { HasDiskFaults = true, Settings = { ["Replication__KeepSlowLeader"] = "true" } };
        var cluster = await StartCluster(shape);
        var leader = await cluster.Leader();

        DiskFaults.DelaySyncs(leader, SyncMilliseconds);

        // The warning comes after ten seconds of slow syncs. A handover would come after half a second.
        await Eventually.Holds(async () =>
        {
            await leader.Http.Ask("POST", "/v1/books", "{}");
            return (await leader.Http.Get("/cluster")).Text.ContainsAll("This machine is slow", "Replication:KeepSlowLeader");
        });
        var transfers = await leader.Http.Get("/cluster/history?event=transfer");
        Assert.Equal(HttpStatusCode.OK, transfers.Status);
        Assert.DoesNotContain($"for the disk of {leader.Name}", transfers.Text, StringComparison.Ordinal);
    }
}
