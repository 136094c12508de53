using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Tests.Replication.Identity;

/// <summary>A disk votes under one name, and from one place.</summary>
[Tier(Tier.Full)]
public sealed class DiskNameTests : FolderTest
{
    [Fact]
    public async Task A_node_does_not_start_on_a_copied_data_directory_while_the_original_node_is_running()
    {
        await using var cluster = await WebCluster.Start(3);
        await cluster.Leader();
        var name = cluster.Nodes.First(n => !n.Status.Leads).Name;
        await cluster.Stop(name);
        Copy(Path.Combine(cluster.Folder, name), Path.Combine(Folder, "copy"));
        await cluster.Start(name);

        foreach (var called in (string[])["n4", name]) // a new node, or the same one on another machine
        {
            var refused = await Eventually.NotNull(() => Refusal(cluster, called), () => "the copy is refused");
            Assert.True(refused.ContainsAll("copy'", $" {name}", "empty directory"), refused);
        }

        using var free = DataDirectory.Open(Path.Combine(Folder, "copy"), "restreplicas"); // nothing holds it any more, and it is as it was
    }

    [Fact]
    public async Task Nodes_restarted_under_new_names_warn_with_their_original_names_and_do_not_lead()
    {
        await using var cluster = await WebCluster.Start(3);
        await Task.WhenAll(cluster.Voters.Keys.Select(cluster.Kill));

        var voters = Enumerable.Range(1, 3).ToDictionary(i => $"host-{i}", _ => $"http://127.0.0.1:{Ports.Free()}");
        var nodes = new List<WebNode>();
        for (var i = 1; i <= 3; i++)
        {
            nodes.Add(await WebNode.Start($"host-{i}", cluster.Folder, voters, ("Node:DataDirectory", Path.Combine(cluster.Folder, $"n{i}"))));
        }

        for (var i = 1; i <= 3; i++)
        {
            var status = await nodes[i - 1].Until(s => s.Warnings.Any(warning => warning.ContainsAll($"Node:Name=n{i}")));
            Assert.Single(status.WarningsExceptSlowness());
            Assert.NotEqual(Role.Leader, status.View.Role);
            await nodes[i - 1].DisposeAsync();
        }
    }

    [Fact]
    public async Task A_node_name_that_differs_from_a_voter_name_only_by_case_causes_a_warning()
    {
        var voters = new Dictionary<string, string> { ["N1"] = $"http://127.0.0.1:{Ports.Free()}" };
        await using var node = await WebNode.Start("n1", Folder, voters, ("Node:PeerUrl", voters["N1"]));
        var status = await node.Until(s => s.WarningsExceptSlowness().Count > 0);
        var warning = Assert.Single(status.WarningsExceptSlowness());
        Assert.True(warning.ContainsAll("N1", "n1", "Node:Name", "Cluster:Voters"), warning);
    }

    /// <summary>Null: the copy has started, because the original did not answer within a second, and was stopped again.</summary>
    private async Task<string?> Refusal(WebCluster cluster, string called)
    {
        try
        {
            await using var copy = await WebNode.Start(
                called, Folder, cluster.Voters, ("Node:DataDirectory", Path.Combine(Folder, "copy")), ("Node:PeerUrl", $"http://127.0.0.1:{Ports.Free()}"));
            return null;
        }
        catch (StartupException refused)
        {
            return refused.Message;
        }
    }

    private static void Copy(string from, string to)
    {
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }
}
