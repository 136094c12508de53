using RestReplicas.Harness.Systems;

namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>Runs every step that opens a database's file beside SQLite, in the <see cref="MacOSSimulation"/>.</summary>
[Tier(Tier.Full)]
public sealed class MacOSTests : ClusterTest
{
    private const int Scans = 10;

    /// <summary>Ten of them are more than the log keeps.</summary>
    private static readonly string Scan = $$"""{"text":"{{new string('x', 50_000)}}"}""";

    private string Backups => Path.Combine(Folder, "backups");

    [Fact]
    public async Task Three_nodes_take_writes_fail_over_compact_send_a_snapshot_and_restore_a_backup_under_the_rules_of_macOS()
    {
        var settings = await Settings();
        var cluster = await StartCluster(new() { Settings = settings });
        await cluster.Put("/v1/books/edda", """{"title":"Edda"}""");
        var first = await cluster.Leader();
        await AssertSimulated(first);

        await first.Kill();
        for (var i = 0; i < Scans; i++)
        {
            await cluster.Put($"/v1/scans/{i}", Scan);
        }

        await cluster.Put("/v1/books/_indexes/title", """{"path":"title"}""");
        await CompactWhenLogIsTrimmed(cluster, away: first);
        first.Start();
        await cluster.WaitForDocumentOnAllNodes($"/v1/scans/{Scans - 1}");
        Assert.True(Directory.Exists(Path.Combine(DataOf(first), "gen-2")), "the first leader has installed a snapshot");
        await AssertHasDocuments(first);

        var backup = Path.Combine(Folder, "copy.db");
        await RunTool(first, "backup", "--from", first.Url, "--output", backup);
        await WaitUntilRestorable(cluster);
        await Task.WhenAll(cluster.Nodes.Select(node => node.Kill()));

        await AssertHasDocuments(await Restore(settings, from: backup));
        var scheduled = await Restore(settings, from: Backups);
        await AssertHasDocuments(scheduled);
        (await scheduled.Http.Put("/v1/books/saga", "{}")).Succeeded();
    }

    private static string DataOf(ReplicaProcess node) => node.Settings["Node__DataDirectory"]!;

    private static Task<string> RunTool(ReplicaProcess node, params string[] arguments) =>
        Cli.Output([.. Cli.Local, .. arguments], environment: node.Settings);

    /// <summary>Without this check, a library that has lost its effect would pass. The program <c>flock</c> locks as .NET does.</summary>
    private static async Task AssertSimulated(ReplicaProcess node)
    {
        string[] takeLock = ["flock", "--shared", "--nonblock", Path.Combine(DataOf(node), "gen-1", "replica.db"), "true"];
        await Cli.Output(takeLock, code: 0);
        await Cli.Output(takeLock, code: 1, node.Settings);
    }

    private static async Task CompactWhenLogIsTrimmed(TestCluster cluster, ReplicaProcess away)
    {
        var leader = await cluster.Leader();
        await Eventually.Holds(async () =>
        {
            var nodes = (await leader.Http.Get("/cluster")).Json.GetProperty("nodes").EnumerateArray();
            var others = nodes.Where(node => node.GetProperty("name").GetString() != away.Name);
            return others.All(node => node.GetProperty("reachable").GetBoolean() && node.GetProperty("logFrom").GetInt64() > 7);
        });
        (await leader.Http.Ask("POST", $"/cluster/compact/{leader.Name}?pause=true")).Succeeded();
    }

    /// <summary>The small log may be trimmed before it is archived. A later backup closes that gap.</summary>
    private static async Task WaitUntilRestorable(TestCluster cluster)
    {
        var written = DateTime.UtcNow;
        await Eventually.Holds(async () =>
        {
            var leader = await cluster.Leader();
            var status = JsonNode.Parse((await leader.Http.Get("/cluster")).Text)!;
            return (DateTime?)status["backup"]?["restorableUntil"] > written;
        });
    }

    private static async Task AssertHasDocuments(ReplicaProcess node)
    {
        var books = (await node.Http.Get("/v1/books?title=Edda&consistency=linearizable")).Json.GetProperty("items");
        Assert.Equal("edda", Assert.Single(books.EnumerateArray()).GetProperty("id").GetString());
        for (var i = 0; i < Scans; i++)
        {
            Assert.Equal(Scan, (await node.Http.Get($"/v1/scans/{i}")).Succeeded().Text);
        }
    }

    private async Task<Dictionary<string, string>> Settings()
    {
        var key = Path.Combine(Folder, "backup.key");
        await File.WriteAllTextAsync(key, "correct horse battery staple\n", Cancelled);
        return new(await MacOSSimulation.Variables())
        {
            ["Storage__LogWindowBytes"] = "65536",
            ["Storage__LogBytes"] = "65536",
            ["Backups__To"] = Directory.CreateDirectory(Backups).FullName,
            ["Backups__KeyFile"] = key,
            ["Backups__Every"] = "00:00:10",
            ["Backups__LogEvery"] = "00:00:01",
        };
    }

    /// <summary>Returns the running node of a new cluster.</summary>
    private async Task<ReplicaProcess> Restore(Dictionary<string, string> settings, string from)
    {
        var cluster = PrepareCluster(new() { Replicas = 1, RedisServers = 0, Settings = settings });
        var node = cluster.Nodes[0];
        await RunTool(node, "recover", "--from", from, "--force");
        node.Settings.Remove("Backups__To");
        node.Settings.Remove("Backups__KeyFile");
        await cluster.Start();
        return node;
    }
}
