namespace RestReplicas.Tests.Api.BulkChanges;

[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class RemovalClusterTests : FolderTest
{
    private const int Books = 1000;
    private const string Left = """{"collections":[{"name":"sessions","count":1}]}""";

    [Fact]
    public async Task Bulk_deleted_and_expired_documents_stay_deleted_after_a_failover_a_restart_and_a_restore()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var books = Enumerable.Range(0, Books).Select(i => $$$"""{"op":"put","collection":"books","id":"b{{{i}}}","document":{}}""");
        (await leader.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', books)}}]}""")).Is(200);
        (await leader.Put("/v1/sessions/short?expires=2s", "{}")).Is(201);
        (await leader.Put("/v1/sessions/long?expires=30d", "{}")).Is(201);
        (await leader.Send("DELETE", "/v1/books?all=true")).Is(200);
        var name = leader.Name;
        await cluster.Kill(name);

        await cluster.Leader();
        await cluster.Start(name);
        foreach (var node in cluster.Nodes)
        {
            await Eventually.Holds(async () => (await node.Get("/v1")).Text == Left && await CountDeletions(node) == Books + 1);
            (await node.Get("/v1/sessions/short")).Is(404);
        }

        var backup = Path.Combine(Folder, "backup.db");
        await File.WriteAllBytesAsync(backup, (await (await cluster.Follower()).Get("/cluster/backup")).Is(200).Bytes, Cancelled);
        await ServerCommands.Recover(["--from", backup, "--data", Path.Combine(Folder, "n1"), "--name", "n1", "--force"]);
        await using var restored = await WebNode.StartAlone(Folder);
        Assert.Equal(Left, (await restored.Get("/v1")).Text);
        Assert.NotNull((await restored.Get("/v1/sessions/long")).Is(200)["Expires"]);
    }

    /// <summary>The follower sends the request to the next leader, which passes over the steps that are done.</summary>
    [Fact]
    public async Task A_forwarded_patch_by_filter_survives_a_failover_and_changes_each_document_once()
    {
        await using var cluster = await StartWithLogs(parts: 4);
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        var before = leader.Node.Status.Applied.Index;
        var patching = Patch(follower);
        await leader.Until(status => status.Applied.Index > before + 2);
        await cluster.Kill(leader.Name);

        Assert.Equal($$"""{"patched":{{4 * Books}},"unfit":0,"next":null}""", (await patching).Is(200).Text);
        Assert.Equal(4 * Books, await CountPatchedOnce(follower));
    }

    /// <summary>No key tells the next leader what is done, so the client does.</summary>
    [Fact]
    public async Task A_patch_by_filter_without_an_idempotency_key_resumes_by_cursor_after_a_leadership_transfer()
    {
        await using var cluster = await StartWithLogs(parts: 1);
        var leader = await cluster.Leader();
        var before = leader.Node.Status.Applied.Index;
        var patching = Patch(leader);
        await leader.Until(status => status.Applied.Index > before);
        (await leader.Send("POST", "/cluster/transfer")).Is(200);

        var first = await patching;
        List<TestResponse> answers = [first.Field("next") is null ? first.Is(200) : first.IsProblem(409, "unfinished", "unknown")];
        while (answers[^1].Field("next") is { } cursor)
        {
            answers.Add((await Patch(leader, $"&cursor={cursor}")).Is(200));
        }

        Assert.Equal(Books, answers.Sum(answer => answer.Json.GetProperty("patched").GetInt32()));
        Assert.Equal(Books, await CountPatchedOnce(leader));
    }

    private static async Task<WebCluster> StartWithLogs(int parts)
    {
        var cluster = await WebCluster.Start(
            3, WebNode.ReplacesSlowLeader, ("Writes:OnFollower", "Forward"),
            ("Writes:TimeLimit", "00:00:50"), ("Reads:TimeLimit", "00:00:50"));
        for (var part = 0; part < parts; part++)
        {
            var logs = Enumerable.Range(0, Books).Select(i => $$$"""{"op":"put","collection":"logs","id":"l{{{part}}}-{{{i}}}","document":{"n":[]}}""");
            (await (await cluster.Leader()).Post("/v1/_batch?acks=all", $$"""{"operations":[{{string.Join(',', logs)}}]}""")).Is(200);
        }

        return cluster;
    }

    private static Task<TestResponse> Patch(WebNode node, string rest = "") =>
        node.Patch($"/v1/logs?n[exists]=true{rest}", """[{"op":"add","path":"/n/-","value":1}]""");

    private static async Task<int> CountPatchedOnce(WebNode node) =>
        (await node.Get("/v1/logs?n.0=1&n.1[exists]=false&limit=1&consistency=linearizable", ("Prefer", "count=exact"))).Json.GetProperty("count").GetInt32();

    /// <summary>Each once, though two leaders removed them.</summary>
    private static async Task<int> CountDeletions(WebNode node)
    {
        var (deletions, since) = (0, "0.0");
        for (var more = true; more;)
        {
            var page = (await node.Get($"/v1/_changes?since={since}&limit=1000")).Is(200);
            deletions += page.Text.Split("\"kind\":\"deleted\"").Length - 1;
            (since, more) = (page.Field("next"), page.Json.GetProperty("more").GetBoolean());
        }

        return deletions;
    }
}
