namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>A leader that does not know yet that a majority has elected another one.</summary>
[Collection(TimeLimits.Name)]
[Tier(Tier.Full)]
public sealed class DeposedLeaderTests : ClusterTest
{
    [Fact]
    public async Task A_follower_of_a_deposed_leader_answers_linearizable_reads_with_503()
    {
        var cluster = PrepareCluster(new()
        {
            HasDefaultTimeouts = true,
            Replicas = 5,
            RedisServers = 0,
            HasProxies = true,
            Settings =
            {
                // Few messages: each that meets a cut link costs a connection.
                ["Replication__Heartbeat"] = "00:00:00.5",
                ["Replication__QuorumTimeout"] = "00:00:02",
                ["Replication__ElectionSilence"] = "00:00:03",
            },
        });
        ReplicaProcess[] minority = [cluster.Nodes[0], cluster.Nodes[1]];
        foreach (var node in minority)
        {
            // Long after the others have a new leader, it still takes itself for one.
            node.Settings["Replication__QuorumTimeout"] = "00:00:57";
            node.Settings["Replication__ElectionSilence"] = "00:00:58";
            node.Settings["Lease__Ttl"] = "00:01:00";
        }

        await cluster.Start();
        var (old, follower) = (minority[0], minority[1]);
        await Eventually.Holds(() => LeadsAndWrites(cluster, old), () => $"{old.Name} leads and has written");
        foreach (var (here, there) in minority.SelectMany(here => cluster.Nodes.Except(minority).Select(there => (here, there))))
        {
            cluster.Network.CutBothWays(here.Name, there.Name);
        }

        using var second = await cluster.Put("/v1/books/edda", """{"edition":2}""", except: minority);

        // Every read is refused. One that ends while heartbeats are overdue says "no-leader".
        var refusal = "";
        await Eventually.Holds(
            async () =>
            {
                var read = await follower.Http.Get("/v1/books/edda?consistency=linearizable&timeout=2000");
                Assert.Equal(HttpStatusCode.ServiceUnavailable, read.Status);
                return !(refusal = read.Text).Contains("no-leader", StringComparison.Ordinal);
            },
            () => refusal);

        Assert.Contains("no-quorum", refusal, StringComparison.Ordinal);
        Assert.Equal("""{"edition":1}""", await follower.Http.GetStringAsync("/v1/books/edda", Cancelled)); // what it would have had to tell
        Assert.Equal("leader", (await old.Http.Get("/v1/books/edda")).Header("Replica-Role")); // as it sees itself
    }

    /// <summary>Where heartbeats are late, it may be deposed again before it has written: then it is handed the leadership once more.</summary>
    private static async Task<bool> LeadsAndWrites(TestCluster cluster, ReplicaProcess node)
    {
        if (!await node.Leads())
        {
            using var handed = await (await cluster.Leader()).Http.PostAsync($"/cluster/transfer?to={node.Name}", null, Cancelled);
        }

        return (await node.Http.Put("/v1/books/edda", """{"edition":1}""")).IsSuccess;
    }
}
