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

    private string KeyFile => Path.Combine(Folder, "backup.key");

    [Fact]
    public async Task Three_nodes_take_writes_fail_over_compact_send_a_snapshot_and_restore_a_backup_under_the_rules_of_macOS()
    {
        var cluster = await StartCluster(new() { Settings = await Settings() });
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
        await ScheduleBackups(first);
        first.Start();

        // After a snapshot, a node redirects new linearizable reads until it hears the leader again. One that has waited since before
        // the snapshot is served earlier, so the local read comes first.
        await cluster.WaitForDocumentOnAllNodes($"/v1/scans/{Scans - 1}");
        await cluster.WaitForDocumentOnAllNodes($"/v1/scans/{Scans - 1}?consistency=linearizable");
        Assert.True(Directory.Exists(Path.Combine(DataOf(first), "gen-2")), "the first leader has installed a snapshot");
        await AssertHasDocuments(first);

        var backup = Path.Combine(Folder, "copy.db");
        await RunTool(first, "backup", "--from", first.Url, "--output", backup);
        await WaitUntilRestorable(first);
        await Task.WhenAll(cluster.Nodes.Select(node => node.Kill()));

        await AssertHasDocuments(await Restore(from: backup));
        var scheduled = await Restore(from: Backups);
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

    private static async Task WaitUntilRestorable(ReplicaProcess node)
    {
        var written = DateTime.UtcNow;
        await Eventually.Holds(async () =>
        {
            var status = JsonNode.Parse((await node.Http.Get("/cluster")).Text)!;
            return status["nodes"]!.AsArray().Any(report => (DateTime?)report!["backup"]?["restorableUntil"] > written);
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

    private static async Task<Dictionary<string, string>> Settings() => new(await MacOSSimulation.Variables())
    {
        ["Storage__LogWindowBytes"] = "65536",
        ["Storage__LogBytes"] = "65536",
    };

    /// <summary>Call it last: the small log is trimmed before it is archived, and a node refuses to compact during a backup.</summary>
    private async Task ScheduleBackups(ReplicaProcess node)
    {
        await File.WriteAllTextAsync(KeyFile, "correct horse battery staple\n", Cancelled);
        node.Settings["Backups__To"] = Directory.CreateDirectory(Backups).FullName;
        node.Settings["Backups__KeyFile"] = KeyFile;
        node.Settings["Backups__Every"] = "00:00:10";
        node.Settings["Backups__LogEvery"] = "00:00:00.2";
    }

    /// <summary>Returns the running node of a new cluster.</summary>
    private async Task<ReplicaProcess> Restore(string from)
    {
        var cluster = PrepareCluster(new() { Replicas = 1, RedisServers = 0, Settings = await Settings() });
        var node = cluster.Nodes[0];
        await RunTool(node, "recover", "--from", from, $"--Backups:KeyFile={KeyFile}", "--force");
        await cluster.Start();
        return node;
    }
}
