using RestReplicas.Replication.Identity;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication.Identity;

/// <summary>The warnings of a cluster that has lost its majority, and the way back to three voters.</summary>
public sealed class MajorityCheckTests
{
    [Fact, Tier(Tier.Full)]
    public async Task After_two_of_three_disks_are_lost_the_nodes_print_a_recover_command_that_brings_back_all_voters()
    {
        await using var cluster = await WebCluster.Start(3, WebCluster.LongTimeouts);
        await (await cluster.Leader()).Write("kept", "1", Acks.All);
        await Task.WhenAll(cluster.Voters.Keys.Select(cluster.Kill));
        Empty("n1", "n2");
        foreach (var name in cluster.Voters.Keys)
        {
            await cluster.Start(name);
        }

        var data = Path.Combine(cluster.Folder, "n3");
        await Warns(cluster["n3"], "the disks of n1 and n2 are lost", $"'restreplicas recover --data {data} --name n3' on n3");
        await Warns(cluster["n1"], "the disks of n1 and n2 are lost", "--name n3' on n3");

        await Task.WhenAll(cluster.Voters.Keys.Select(cluster.Kill));
        var voters = cluster.Voters.Select(voter => $"--Cluster:Voters:{voter.Key}={voter.Value}");
        Assert.Equal(0, await ServerCommands.Recover(["--data", data, "--name", "n3", .. voters]));
        Empty("n1", "n2");
        var recovered = await cluster.Start("n3", WebNode.KeepsLeading);
        await Warns(recovered, "do not vote yet: n1, n2");
        await cluster.Start("n1");
        await cluster.Start("n2");

        await recovered.Until(status => status.View.Configuration is { Voters.Count: 3, Replacing: [] });
        await Eventually.Holds(() => cluster.Nodes.All(node => node.Body("kept") == "1"));
        await Eventually.Holds(() => cluster.Nodes.All(node => node.Status.WarningsExceptSlowness().Count == 0));
        var again = (await (await cluster.Leader()).Send("PUT", "/cluster/voters/n2")).Is(200);
        Assert.Equal("""["n1","n2","n3"]""", again.Json.GetProperty("voters").GetRawText());

        void Empty(params string[] names) =>
            Array.ForEach(names, name => Directory.Delete(Path.Combine(cluster.Folder, name), recursive: true));
    }

    [Fact]
    public void The_warning_about_unreachable_voters_is_delayed_and_advises_starting_them_before_recovering()
    {
        var own = Node("n3", "c", "2.7");

        Assert.Null(MajorityCheck.Describe(own, [], UrlsOf, "/data", countsAbsent: false));
        var warning = MajorityCheck.Describe(own, [], UrlsOf, "/data", countsAbsent: true)!.Detail;
        Assert.Contains("n1 does not answer at http://n1:1 or http://n1:2, and n2 does not", warning, StringComparison.Ordinal);
        Assert.True(warning.ContainsAll("Start the voters", "Only if", "'restreplicas recover --data /data --name n3' on n3"), warning);
    }

    [Fact]
    public void A_missing_address_is_reported_without_delay_and_with_no_advice_to_start_or_recover()
    {
        var warning = MajorityCheck.Describe(Node("n3", "c", "2.7"), [], _ => [], "/data", countsAbsent: false)!.Detail;

        Assert.True(warning.ContainsAll("n2 has no known address", "Cluster:Voters"), warning);
        Assert.DoesNotMatch("Start|recover", warning);
    }

    [Fact]
    public void No_lost_majority_warning_is_given_while_a_majority_has_its_disks_or_no_cluster_exists()
    {
        var empty = new PeerStatus("n1") { Disk = "new" };

        Assert.Null(MajorityCheck.Describe(Node("n3", "c", "2.7"), [empty, Node("n2", "b", "2.6")], UrlsOf, "/data", countsAbsent: true));
        Assert.Null(MajorityCheck.Describe(empty, [], UrlsOf, "/data", countsAbsent: true));
    }

    [Fact]
    public void The_lost_majority_warning_names_the_node_with_the_newest_log()
    {
        PeerStatus[] others = [Node("n1", "learner", "2.9"), Node("n2", "new", "1.12")];

        var warning = MajorityCheck.Describe(Node("n3", "c", "2.7"), others, UrlsOf, "/data", countsAbsent: false)!.Detail;

        Assert.Contains("--name n1' on n1", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void The_lost_majority_warning_advises_recovering_on_a_node_that_kept_its_original_disk_and_not_on_a_wiped_node()
    {
        PeerStatus[] others = [Node("n2", "new2", "2.7"), Node("n3", "c", "2.7")];

        var warning = MajorityCheck.Describe(Node("n1", "new1", "2.7"), others, UrlsOf, "/data", countsAbsent: false)!.Detail;

        Assert.Contains("--name n3' on n3", warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("r1", true)]
    [InlineData("n3", false)]
    public void A_recovered_learner_must_be_added_to_the_voters_or_they_would_start_an_empty_cluster(string name, bool mustBeAdded)
    {
        var own = Node(name, "c", "2.7") with { ConfiguredVoters = ["n1", "n2", "n3"] };

        var warning = MajorityCheck.Describe(own, [], UrlsOf, "/data", countsAbsent: true)!.Detail;

        Assert.Equal(mustBeAdded, warning.Contains($"add {name} to Cluster:Voters on all nodes", StringComparison.Ordinal));
    }

    private static IReadOnlyList<Uri> UrlsOf(NodeName name) => [new Uri($"http://{name}:2"), new Uri($"http://{name}:1")];

    private static PeerStatus Node(string name, string disk, string last) =>
        new(name) { Disk = disk, Last = last, Cluster = "shop", Voters = [new("n1", "a"), new("n2", "b"), new("n3", "c")] };

    private static Task Warns(WebNode node, params string[] facts) =>
        Eventually.Holds(
            () => node.Status.Warnings.Any(warning => warning.ContainsAll(facts)), () => string.Join('\n', node.Status.Warnings));
}
