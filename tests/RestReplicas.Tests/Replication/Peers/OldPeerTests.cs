namespace RestReplicas.Tests.Replication.Peers;

/// <summary>Nodes that read only level 7 stand for a release before the previous one.</summary>
[Tier(Tier.Full)]
public sealed class OldPeerTests
{
    private static readonly (string, string) Old = WebNode.StaysAtLevel(7);

    [Fact]
    public async Task A_node_among_too_old_peers_takes_no_part_until_a_majority_is_replaced_and_no_write_is_lost()
    {
        await using var cluster = await WebCluster.Start(3, Old);
        var leader = await cluster.Leader();
        var (first, second) = (cluster.Nodes.First(node => node != leader).Name, cluster.Nodes.Last(node => node != leader).Name);
        await cluster.Stop(first);
        var upgraded = await cluster.Start(first, WebNode.StaysAtLevel(ClusterLevel.Newest));
        (await leader.Put("/v1/things/late", "{}")).Is(201);

        await upgraded.Until(status => status.LastError?.Contains("too old", StringComparison.Ordinal) == true);
        await upgraded.Until(status => status.Warnings.Any(text => text.ContainsAll(second, "too old", "stop all nodes")));
        (await upgraded.Get("/health/ready")).Is(503);
        (await upgraded.Get("/v1/things/late")).Is(503);
        Assert.Equal((null, 7), (upgraded.Body("late"), upgraded.Status.View.Level));

        var last = leader.Name;
        await cluster.Stop(second);
        await cluster.Start(second, WebNode.StaysAtLevel(ClusterLevel.Newest));
        await upgraded.Until(status => status.View.Level == ClusterLevel.OldestServed && status.View.Freshness is not null);
        (await upgraded.Get("/v1/things/late")).Is(200);

        await cluster.Stop(last);
        await cluster.Start(last, WebNode.StaysAtLevel(ClusterLevel.Newest));
        await cluster.Leader();
        await upgraded.Until(status => !status.Warnings.Any(text => text.Contains("too old", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Under_a_leader_of_a_lower_level_a_node_is_not_ready_passes_reads_on_and_names_the_step()
    {
        await using var cluster = await WebCluster.Start(3, Old);
        await cluster.Stop("n1", "n2", "n3");
        foreach (var name in (string[])["n1", "n2"])
        {
            await cluster.Start(name, WebNode.StaysAtLevel(ClusterLevel.Newest), WebNode.ServesLevel(7));
        }

        var leader = await cluster.Leader();
        (await leader.Put("/v1/things/a", "{}")).Is(201);
        var upgraded = await cluster.Start("n3", WebNode.StaysAtLevel(ClusterLevel.Newest));

        await upgraded.Until(status => status.Warnings.Any(text => text.ContainsAll("level 7", "POST /cluster/level")));
        await upgraded.CatchesUpWith(leader);
        (await upgraded.Get("/health/ready")).Is(503);
        Assert.StartsWith(leader.Url, (await upgraded.Get("/v1/things/a")).Is(307)["Location"], StringComparison.Ordinal);
    }
}
