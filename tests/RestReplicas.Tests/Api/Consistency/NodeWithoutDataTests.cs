namespace RestReplicas.Tests.Api.Consistency;

/// <summary>A node that has applied nothing knows neither its cluster's documents nor its level.</summary>
[Tier(Tier.Full)]
public sealed class NodeWithoutDataTests : FolderTest
{
    private static readonly (string, string) ShortReads = ("Reads:TimeLimit", "00:00:00.3");

    private static readonly string[] ReadsOfHistory =
        ["/v1/books/edda/_versions", "/v1/books/edda?.at=2026-01-01T00:00:00Z", "/v1/books?.at=1.5", "/v1/books/_summary?.at=1.5"];

    [Fact]
    public async Task A_node_that_waits_for_a_restore_answers_all_reads_with_503()
    {
        var backups = Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName;
        await using var node = await WebNode.Start(
            "n1", Folder, WebNode.Voters(1), ShortReads, ("Backups:To", backups), ("Backups:GuardBootstrap", "true"));
        string[] others = ["/v1", "/v1/books/edda", "/v1/books?.updatedBy=ann", "/v1/books/_indexes", "/v1/_changes?since=0"];

        var reads = ReadsOfHistory.Concat(others).Select(path => node.Get(path));
        Assert.All(await Task.WhenAll(reads), response => response.IsProblem(503, "no-leader").AssertDetailContains("no data yet"));

        using var stream = await node.Open("/v1/books/_changes?since=0", ("Accept", "text/event-stream"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, stream.StatusCode);
    }

    [Fact]
    public async Task A_node_that_has_not_reached_its_cluster_does_not_advise_an_upgrade()
    {
        await using var node = await WebNode.Start("n1", Folder, WebNode.Voters(3), ShortReads);

        var responses = await Task.WhenAll(ReadsOfHistory.Select(path => node.Get(path)));

        Assert.All(responses, response => response.IsProblem(503, "no-leader"));
    }

    [Fact]
    public async Task A_node_with_a_new_disk_denies_no_document_before_it_has_reached_its_cluster()
    {
        await using var cluster = await WebCluster.Start(3, ShortReads);
        (await (await cluster.Leader()).Put("/v1/books/edda?acks=all", "{}")).Is(201);
        await Task.WhenAll(cluster.Voters.Keys.Select(cluster.Kill));
        Directory.Delete(Path.Combine(cluster.Folder, "n3"), recursive: true);
        var node = await cluster.Start("n3");
        string[] paths = ["/v1", "/v1/books/edda", "/v1/books/edda?consistency=local", "/v1/books", "/v1/books/_summary"];

        var responses = await Task.WhenAll(paths.Select(path => node.Get(path)));

        Assert.All(responses, response => response.IsProblem(503, "no-leader").AssertDetailContains("no data yet"));
        await cluster.Start("n1");
        await cluster.Start("n2");
        await Eventually.Holds(async () =>
        {
            var status = (await node.Get("/v1/books/edda")).Status;
            Assert.Contains(status, (int[])[200, 307, 503]);
            return status == 200;
        });
    }
}
