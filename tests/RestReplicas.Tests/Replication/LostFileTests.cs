using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Tests.Replication;

/// <summary>The database or its WAL is deleted under a running node.</summary>
[Tier(Tier.Full)]
public sealed class LostFileTests : FolderTest
{
    [Theory]
    [InlineData("replica.db")]
    [InlineData("replica.db-wal")]
    [InlineData("*")]
    public async Task A_sole_voter_refuses_writes_and_its_data_can_be_exported(string files)
    {
        await using var node = await WebNode.StartAlone(Folder);
        await node.Write("a", """{"n":1}""");

        await Delete(node, files);

        (await node.Put("/v1/things/b", "{}")).IsProblem(503, "no-leader").AssertDetailContains("was deleted");
        Assert.NotEqual(200, (await node.Send("POST", "/cluster/compact/n1?pause=true")).Status);
        var reads = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => node.Get("/v1/things?consistency=linearizable&timeout=60000")));
        Assert.All(reads, read => Assert.Equal(1, read.Is(200).Json.GetProperty("items").GetArrayLength()));
        Assert.Contains("""{"n":1}""", await Cli.Output([.. Cli.Local, "export", "--from", node.Url]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_commits_of_a_deleted_WAL_reach_the_database_while_the_node_runs()
    {
        await using var node = await WebNode.StartAlone(Folder);
        await node.Write("a", """{"only":"in the WAL"}""");

        await Delete(node, "replica.db-wal");

        await UntilRestartIsAdvised(node);
        var database = LiveFile.ReadAllBytes(node.Data.Database);
        Assert.True(database.AsSpan().IndexOf("in the WAL"u8) >= 0);
    }

    [Fact]
    public void A_database_behind_a_link_is_not_lost()
    {
        Needs.Unix("create a link");
        var target = Path.Combine(Directory.CreateDirectory(Folder).FullName, "elsewhere.db");
        using var writer = SqliteConnections.OpenWriter(target, create: true);
        var files = new DatabaseFiles();

        files.Watch(SymbolicLinks.CreateToFile(Path.Combine(Folder, "replica.db"), target).FullName);

        Assert.Null(files.FindLost());
        files.StopWatching();
    }

    [Theory]
    [InlineData("replica.db")]
    [InlineData("replica.db-wal")]
    public async Task A_leader_hands_over_saves_nothing_more_and_has_all_data_after_a_restart(string files)
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading, ("Writes:OnFollower", "Forward"));
        var node = await cluster.Leader();
        var name = node.Name;
        await node.Write("a");

        await Delete(node, files);
        var retired = await node.Until(status => status.FoundLeader is not null);

        (await node.Put("/v1/things/b?timeout=60000", "{}")).Is(201);
        (await node.Get("/v1/things/b?consistency=linearizable&timeout=60000")).Is(200);
        (await node.Get("/health/ready")).Is(503);
        Assert.Equal("0", (await node.Get("/cluster")).Field("tolerates"));
        Assert.Equal(retired.View.Saved, node.Status.View.Saved);

        await UntilRestartIsAdvised(node);
        await cluster.Stop(name);
        var restarted = await cluster.Start(name);
        await Eventually.Holds(() => restarted.Body("a") is not null && restarted.Body("b") is not null);
    }

    [Fact]
    public void A_failed_stat_is_no_loss_but_another_file_with_the_same_name_is()
    {
        Needs.Linux("compare inodes");
        var generation = Directory.CreateDirectory(Path.Combine(Folder, "gen-1")).FullName;
        var database = Path.Combine(generation, "replica.db");
        using var writer = SqliteConnections.OpenWriter(database, create: true);
        var files = new DatabaseFiles();
        files.Watch(database);

        Directory.Move(generation, $"{generation}.away");
        SymbolicLinks.CreateToFile(generation, generation);
        Assert.Null(files.FindLost());

        File.Delete(generation);
        Directory.Move($"{generation}.away", generation);
        Assert.Null(files.FindLost());

        File.Delete(database);
        File.WriteAllText(database, "");
        Assert.Equal(database, files.FindLost());
        files.StopWatching();
    }

    private static async Task UntilRestartIsAdvised(WebNode node) =>
        await node.Until(status => status.Warnings.Any(warning => warning.ContainsAll("was deleted", "restart")));

    private static async Task Delete(WebNode node, string files)
    {
        Needs.Unix("delete an open database");
        Array.ForEach(Directory.GetFiles(node.Data.Generation, files), File.Delete);
        await node.Until(status => status.Warnings.Any(warning => warning.ContainsAll("replica.db", "was deleted")));
    }
}
