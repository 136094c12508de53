using RestReplicas.Tests.Api.Consistency;

namespace RestReplicas.Tests.Api.Documents;

/// <summary>What clients see of full disks: a bound of the database is one, as good as a disk's.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public class StorageFullTests
{
    private static readonly (string, string)[] Small =
    [
        ("Storage:MaxDatabaseBytes", "8388608"), ("Storage:Reserve", "2097152"), ("Storage:LogWindowBytes", "65536"), ("Storage:LogBytes", "1048576"),
        ("Writes:TimeLimit", "00:00:50"),
        ("Writes:OnFollower", "Forward"), // the leader that is full first hands over, also during a request
    ];

    [Fact]
    public async Task A_full_cluster_answers_writes_with_507_but_allows_reads_and_deletes_until_space_is_freed()
    {
        await using var cluster = await WebCluster.Start(3, Small);
        var body = $$"""{"x":"{{new string('x', 100_000)}}"}""";
        (await (await cluster.Leader()).Put("/v1/books/_indexes/by-y", """{"path":"y"}""")).Is(201);
        var written = 0;
        TestResponse last;
        while ((last = await (await cluster.Leader()).Put($"/v1/books/b{written}", body)).Status == 201 && written <= 100)
        {
            written++;
        }

        last.IsProblem(507, "storage-full");
        Assert.InRange(written, 10, 100);
        var leader = await cluster.Leader();
        (await leader.Post("/v1/books", "{}")).IsProblem(507, "storage-full");
        const string exchange = """{"operations":[{"op":"delete","collection":"books","id":"b0"},{"op":"put","collection":"books","id":"more","document":{}}]}""";
        (await leader.Post("/v1/_batch", exchange)).IsProblem(507, "storage-full");
        (await leader.Send("DELETE", "/v1/books/_indexes/by-y")).Is(204);
        (await leader.Get($"/v1/books/b{written}")).Is(404);
        (await leader.Get("/v1/books/b0?consistency=linearizable")).Is(200);
        var picture = await ReachableClusterStatus.Of(leader);
        var low = picture.GetProperty("nodes").EnumerateArray().First(n => n.GetProperty("storageLow").ValueKind == JsonValueKind.True);
        Assert.Contains("Storage:Reserve", low.GetProperty("warnings").ToString(), StringComparison.Ordinal);
        Assert.Equal(0, picture.GetProperty("tolerates").GetInt32());

        for (var i = 0; i < written; i++)
        {
            (await (await cluster.Leader()).Send("DELETE", $"/v1/books/b{i}")).Is(204);
        }

        await Eventually.Holds(async () => (await (await cluster.Leader()).Put("/v1/books/again", body)).Status == 201);
        Assert.All(cluster.Nodes, node => Assert.DoesNotContain("save", node.Node.Status.LastError ?? "", StringComparison.Ordinal));
    }

    /// <summary>As under a quota: the disk says that there is room, and takes nothing.</summary>
    [Fact]
    public async Task A_backup_that_runs_out_of_disk_space_gets_507_and_leaves_no_files()
    {
        using var disk = SmallDisk.TryMount(megabytes: 32);
        Needs.Root(disk is not null, "mount a file system");

        await using var node = await WebNode.StartAlone(disk.Path, ("Storage:Reserve", "0"));
        (await node.Put("/v1/books/a", $$"""{"x":"{{new string('x', 1_000_000)}}"}""")).Is(201);
        node.Data.Copies.FreeBytes = () => long.MaxValue;
        disk.Fill();

        (await node.Get("/cluster/backup")).IsProblem(507, "storage-full").AssertDetailContains("another node");
        Assert.Empty(Directory.GetFiles(node.Data.Snapshots));
        (await node.Get("/v1/books/a")).Is(200);
    }
}
