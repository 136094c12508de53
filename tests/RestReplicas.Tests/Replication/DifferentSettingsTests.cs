namespace RestReplicas.Tests.Replication;

/// <summary>Nodes that were given different settings do no harm, and say what is wrong.</summary>
[Tier(Tier.Full)]
public sealed class DifferentSettingsTests : FolderTest
{
    private readonly Dictionary<string, string> _voters = WebNode.Voters(3);

    [Fact]
    public async Task A_node_with_the_wrong_cluster_secret_is_excluded_until_the_secret_is_fixed()
    {
        await using var cluster = await WebCluster.Start(3, ("Cluster:Secret", "the one that all nodes know"));
        var leader = await cluster.Leader();
        var name = (await cluster.Follower()).Name;
        await cluster.Stop(name);
        var odd = await cluster.Start(name, ("Cluster:Secret", "another one, of another cluster"));
        await Says(leader, "secret");
        await Says(odd, "secret");
        (await odd.Get("/health/ready")).Is(503);
        (await leader.Put("/v1/things/one?timeout=60000", "{}")).Is(201);

        await cluster.Stop(name);
        await cluster.Start(name);
        await cluster.Leader(); // whom all follow
    }

    [Fact]
    public async Task Nodes_with_different_voter_lists_do_not_bootstrap_and_report_why()
    {
        await using var first = await Start("n1");
        await using var second = await Start("n2");
        var all = _voters["n2"];
        _voters.Remove("n2");
        await using (await Start("n3"))
        {
            await Says(first, "(Cluster:Voters)");
            await Says(second, "(Cluster:Voters)");
            (await first.Put("/v1/things/one?timeout=1000", "{}")).Is(503);
        }

        _voters["n2"] = all;
        await using var third = await Start("n3");
        (await (await Leader(first, second, third)).Put("/v1/things/one?timeout=60000", "{}")).Is(201);
    }

    private Task<WebNode> Start(string name) => WebNode.Start(name, Folder, _voters);

    private static async Task<WebNode> Leader(params WebNode[] nodes)
    {
        await Eventually.Holds(() => nodes.Any(node => node.Node.Status.Leads));
        return nodes.First(node => node.Node.Status.Leads);
    }

    /// <summary>In its account of itself, where an operator looks first.</summary>
    private static async Task Says(WebNode node, string words)
    {
        var text = "";
        await Eventually.Holds(async () => (text = (await node.Get("/cluster")).Text).Contains(words, StringComparison.OrdinalIgnoreCase),
       () => $"{node.Name} says: {text}");
    }
}
