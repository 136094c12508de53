using RestReplicas.Api.Cluster;
using RestReplicas.Common;
using RestReplicas.Operations.Administration;
using RestReplicas.Operations.Connections;

namespace RestReplicas.CommandLine.Tests.Administration;

[Tier(Tier.Full)]
public sealed class CompactCommandTests : ClusterTest
{
    [Fact]
    public async Task After_deleting_nine_tenths_each_database_has_at_most_a_third_of_its_size()
    {
        var cluster = await StartCluster(new()
        {
            Settings = { ["History__Keep"] = "00:00:00", ["Storage__LogWindowBytes"] = "65536", ["Storage__LogBytes"] = "16777216" },
        });
        for (var i = 0; i < 50; i++)
        {
            await cluster.Put($"/v1/scans/{i}", $$"""{"tenth":{{i % 10}},"text":"{{new string('x', 200_000)}}"}""");
        }

        (await (await cluster.Leader()).Http.Ask("DELETE", "/v1/scans?tenth[gte]=1&timeout=60000")).Succeeded();
        await cluster.Put("/v1/scans/last", "{}");
        await cluster.WaitForDocumentOnAllNodes("/v1/scans/last");
        await Eventually.Holds(async () => (await cluster.Nodes[0].Http.Get("/cluster")).Json.GetProperty("nodes").EnumerateArray()
            .All(node => node.GetProperty("reachable").GetBoolean() && node.GetProperty("logFrom").GetInt64() >= 50));

        var output = await Cli.Output(CompactOf(cluster));

        foreach (var node in cluster.Nodes)
        {
            Assert.Contains($"{node.Name}: from ", output, StringComparison.Ordinal);
            var generation = Assert.Single(new DirectoryInfo(node.Settings["Node__DataDirectory"]!).GetDirectories("gen-*"));
            Assert.InRange(generation.GetFiles().Sum(file => file.Length), 1_000_000, 10_000_000 / 3);
        }

        await cluster.WaitForDocumentOnAllNodes("/v1/scans/40");
    }

    [Fact]
    public async Task A_single_node_says_how_long_it_will_pause_and_needs_consent()
    {
        var compact = CompactOf(await StartCluster(new() { Replicas = 1, RedisServers = 0 }));

        Assert.Matches(@"pause for about \d+ seconds.*--pause.\nNot compacted: n1", await Cli.Output(compact, code: 1));
        Assert.Contains("no node n7", await Cli.Output([.. compact, "n7"], code: 1), StringComparison.Ordinal);
        Assert.Contains("n1: from ", await Cli.Output([.. compact, "--pause"]), StringComparison.Ordinal);
    }

    /// <summary>As on the host of containers, whose names it cannot resolve.</summary>
    [Fact]
    public async Task A_node_whose_public_URL_cannot_be_reached_is_compacted_at_a_given_address()
    {
        var cluster = await StartCluster(new() { Replicas = 1, RedisServers = 0 });
        var node = cluster.Nodes[0];
        await node.Kill();
        node.Settings["Node__PublicListen"] = node.Url;
        node.Settings["Node__PublicUrl"] = $"http://127.0.0.1:{Ports.Free()}";
        node.Start();
        await cluster.Leader();

        Assert.Contains("n1: from ", await Cli.Output([.. CompactOf(cluster), "--pause"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task In_the_environment_of_a_node_a_command_needs_no_address()
    {
        var cluster = await StartCluster(new() { Replicas = 1, RedisServers = 0 });
        var environment = new Dictionary<string, string?> { ["Node__PublicUrl"] = cluster.Nodes[0].Url };

        var output = await Cli.Output([.. Cli.Local, "cluster", "compact", "--pause"], environment: environment);

        Assert.Contains("n1: from ", output, StringComparison.Ordinal);
    }

    [Fact]
    public void The_wait_for_a_node_shows_the_progress_of_its_snapshot_or_why_there_is_none()
    {
        var leader = new ClusterNode("n1") { LastError = "Could not create a snapshot." };
        var copying = leader with { Copies = [new(CopyPurposes.Snapshot, CopySteps.Copying, 20_000_000, 70_000_000)] };

        Assert.EndsWith("n1: snapshot, copying: 20 of about 70 MB.", Describe(copying), StringComparison.Ordinal);
        Assert.EndsWith("Could not create a snapshot.", Describe(leader), StringComparison.Ordinal);

        static string? Describe(ClusterNode leader) =>
            CatchUpWait.Describe(ClusterStatuses.Of("n1", [leader, new("n2") { Reachable = true }]) with { Leader = "n1" }, "n2");
    }

    private static string[] CompactOf(TestCluster cluster) => [.. Cli.Local, "cluster", "compact", "--nodes", cluster.Nodes[0].Url];
}
