using RestReplicas.Api.Cluster;
using RestReplicas.Tests.Replication.Peers;

namespace RestReplicas.Tests.Api.Cluster;

/// <summary>The status of nodes that do not answer the node that is asked, or that its cluster refuses.</summary>
[Tier(Tier.Full)]
public sealed class SilentNodeTests
{
    [Fact]
    public async Task Every_node_says_how_many_entries_a_silent_follower_lacks_and_for_how_long_it_is_silent()
    {
        await using var cluster = await WebCluster.Start(3, WebCluster.LongTimeouts);
        var leader = await cluster.Leader();
        var silent = (await cluster.Follower()).Name;
        var last = await leader.LogEndWhenIdle();
        await leader.Until(status => status.View.Followers.All(follower => follower.Match == last.Index));
        var sinceAnswer = Stopwatch.StartNew();
        await cluster.Kill(silent);
        for (var i = 0; i < 20; i++)
        {
            await leader.Write($"d{i}");
        }

        await leader.Until(status => status.View.Followers.Any(follower => follower.LastAnswerAgo > TimeSpan.FromMilliseconds(500)));
        foreach (var node in cluster.Nodes)
        {
            var rows = (await StatusOf(node)).Nodes.ToLookup(row => row.Name == silent);
            var row = Assert.Single(rows[true]);
            Assert.Equal(20, row.LagEntries);
            Assert.InRange(row.SilentMs!.Value, 500, sinceAnswer.ElapsedMilliseconds + 3000);
            Assert.All(rows[false], other => Assert.Null(other.SilentMs));
        }
    }

    [Fact]
    public async Task A_follower_lists_a_learner_that_only_the_leader_reaches_apart_from_its_nodes()
    {
        await using var cluster = await WebCluster.Start(2, WebCluster.LongTimeouts);
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        using var firewall = new StreamProxy(UpgradeSupport.Full) { RefusedPeer = follower.Name };
        await cluster.Start("r1", ("Node:PeerUrl", firewall.Url), ("Node:PeerListen", $"http://127.0.0.1:{firewall.TargetPort}"));

        var status = await Eventually.NotNull(
            async () => await StatusOf(follower) is { RemoteLearners: not null } found ? found : null, () => "the learner is listed");

        Assert.Equal(["n1", "n2"], status.Nodes.Select(node => node.Name));
        Assert.True(Assert.Single(status.RemoteLearners!) is { Name: "r1", HeardByLeader: true, PublicUrl: not null });
        Assert.DoesNotContain(status.Checks!, check => check.Nodes.Contains("r1"));
        await Eventually.Holds(async () => await StatusOf(leader) is { RemoteLearners: null, Nodes: [_, _, { Reachable: true }] });
    }

    [Fact]
    public async Task A_remote_learner_does_not_hide_an_unfinished_upgrade()
    {
        await using var cluster = WebCluster.Empty(2, WebCluster.LongTimeouts);
        await cluster.Start("n1", WebNode.StaysAtLevel(7));
        await cluster.Start("n2", WebNode.StaysAtLevel(7));
        await cluster.Leader();
        await cluster.Stop("n1", "n2");
        var newest = WebNode.ServesLevel(7);
        await cluster.Start("n1", newest);
        await cluster.Start("n2", newest);
        var follower = await cluster.Follower();
        using var firewall = new StreamProxy(UpgradeSupport.Full) { RefusedPeer = follower.Name };
        await cluster.Start("r1", newest, ("Node:PeerUrl", firewall.Url), ("Node:PeerListen", $"http://127.0.0.1:{firewall.TargetPort}"));

        await Eventually.Holds(async () => await StatusOf(follower) is { RemoteLearners: [_], Level: 7, NextLevel: ClusterLevel.Newest });
    }

    [Fact]
    public async Task Voters_that_have_started_an_empty_cluster_warn_of_the_learners_that_have_the_old_one()
    {
        await using var cluster = await WebCluster.Start(1, WebCluster.LongTimeouts);
        await cluster["n1"].Write("precious");
        await (await cluster.Start("r1")).CatchesUpWith(cluster["n1"]);
        await (await cluster.Start("r2")).CatchesUpWith(cluster["n1"]);
        await cluster.Stop("n1");
        Directory.Delete(Path.Combine(cluster.Folder, "n1"), recursive: true);

        var wiped = await cluster.Start("n1");

        const string Warning = "r1, r2: The node belongs to another cluster, and may have data that this cluster lacks.";
        await Eventually.Holds(async () => (await WarningsOf(wiped)).Any(text => text.StartsWith(Warning, StringComparison.Ordinal)));
        await cluster.Stop("r1", "r2");
        await Eventually.Holds(async () => !(await WarningsOf(wiped)).Any(text => text.ContainsAll("another cluster")));
    }

    [Fact]
    public async Task A_learner_of_a_cluster_with_another_name_causes_no_warning()
    {
        await using var cluster = await WebCluster.Start(1, WebCluster.LongTimeouts);
        await (await cluster.Start("r1")).CatchesUpWith(cluster["n1"]);
        await cluster.Stop("n1");
        Directory.Delete(Path.Combine(cluster.Folder, "n1"), recursive: true);

        var shop = await cluster.Start("n1", ("Cluster:Name", "shop"));
        await shop.Until(status => status.LastError == "r1 belongs to another cluster.");
        await Eventually.HoldFaultFor(TimeSpan.FromSeconds(3));

        Assert.DoesNotContain(await WarningsOf(shop), text => text.ContainsAll("another cluster"));
    }

    private static async Task<IEnumerable<string>> WarningsOf(WebNode node) =>
        (await StatusOf(node)).Checks!.Where(check => check.State == CheckStates.Warning).Select(check => check.ToString());

    private static Task<ClusterBody> StatusOf(WebNode node) => node.Services.GetRequiredService<ClusterStatusCollector>().Take(Cancelled);
}
