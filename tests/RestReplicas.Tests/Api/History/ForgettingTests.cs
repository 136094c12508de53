using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Tests.Api.History;

[Tier(Tier.Full)]
public sealed class ForgettingTests
{
    private const string Name = "Madeupname";
    private const string Feed = "/v1/guests/_changes?since=0&include=document";

    [Fact]
    public async Task No_node_returns_a_deleted_documents_content_once_the_documents_history_is_erased()
    {
        await using var cluster = await HistoryRequests.StartCluster(3);
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        var since = (await leader.Put("/v1/guests/other", """{"name":"Stays"}""")).Is(201)["Replica-Position"];
        await follower.CatchesUpWith(leader);
        using var listening = await follower.Open("/v1/_changes", ("Accept", "text/event-stream")); // so that changes stay in memory
        (await leader.Put("/v1/guests/g", $$"""{"name":"{{Name}}"}""")).Is(201);
        var deleted = (await leader.Send("DELETE", "/v1/guests/g")).Is(204)["Replica-Position"];
        string[] urls = [Feed, $"/v1/_changes?since={since}&include=document", "/v1/guests/g/_versions", $"/v1/guests?.at={deleted}"];
        await follower.CatchesUpWith(leader);
        foreach (var url in urls)
        {
            Assert.Contains(Name, (await follower.Get(url)).Is(200).Text, StringComparison.Ordinal);
        }

        (await leader.Send("DELETE", "/v1/guests/g/_versions")).Is(204);

        foreach (var node in cluster.Nodes)
        {
            await node.CatchesUpWith(leader);
            foreach (var url in urls)
            {
                Assert.DoesNotContain(Name, (await node.Get(url)).Is(200).Text, StringComparison.Ordinal);
            }
        }

        var name = follower.Name;
        await cluster.Stop(name);
        var restarted = await cluster.Start(name);
        Assert.Equal("created other,deleted g", Changes(await restarted.Get(Feed)));
        Assert.Equal("created other,created g,deleted g", Changes(await restarted.Get("/v1/guests/_changes?since=0")));
    }

    [Fact]
    public async Task Erasing_a_documents_history_keeps_its_current_and_later_versions_in_the_feed()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/guests/g", $$"""{"name":"{{Name}}"}""")).Is(201);
        (await node.Put("/v1/guests/g", "{}")).Is(200);

        (await node.Send("DELETE", "/v1/guests/g/_versions")).Is(204);
        (await node.Put("/v1/guests/g", "{}")).Is(200);

        Assert.Equal("replaced g,replaced g", Changes(await node.Get(Feed)));
    }

    [Theory]
    [InlineData(1, 20_000)]
    [InlineData(3, 1500)]
    [InlineData(200, 100)]
    public async Task A_backup_after_erasing_a_document_has_none_of_its_content_but_keeps_recent_idempotency_keys(int versions, int bytes)
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        for (var i = 0; i < versions; i++)
        {
            await node.Put("/v1/guests/g", $$"""{"name":"{{Name}}","note":"{{new string('x', bytes)}}{{Name}}"}""");
        }

        var key = ("Idempotency-Key", "once");
        var created = (await node.Post("/v1/orders", "{}", key, ("Replica-Actor", "ann"))).Is(201);
        (await node.Send("DELETE", "/v1/guests/g")).Is(204);
        (await node.Send("DELETE", "/v1/guests/g/_versions")).Is(204);

        var backup = (await node.Get("/cluster/backup")).Is(200).Bytes;

        Assert.Equal(-1, backup.AsSpan().IndexOf(Encoding.UTF8.GetBytes(Name)));
        await using var restored = await Restore(cluster, backup);
        Assert.Equal(created.Field("id"), (await restored.Post("/v1/orders", "{}", key)).Is(201).Field("id"));
        Assert.Equal("/ann", (await restored.Get("/v1/orders")).JoinItemField("updatedBy"));
    }

    [Fact]
    public async Task A_backup_has_no_field_names_of_refused_writes_and_still_replays_their_refusals()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/guests/_schema", """{"additionalProperties":false}""")).Is(201);
        (await node.Put("/v1/guests/g", "{}")).Is(201);
        for (var i = 0; i < 100; i++)
        {
            Assert.Contains(Name, (await Put(node, i)).Is(422).Text, StringComparison.Ordinal);
        }

        Assert.Contains(Name, (await Patch(node)).Is(409).Text, StringComparison.Ordinal);

        var backup = (await node.Get("/cluster/backup")).Is(200).Bytes;

        Assert.Equal(-1, backup.AsSpan().IndexOf(Encoding.UTF8.GetBytes(Name)));
        await using var restored = await Restore(cluster, backup);
        Assert.Equal("true", (await Put(restored, 7)).IsProblem(422, "schema-violation")["Idempotency-Replayed"]);
        Assert.Equal("true", (await Patch(restored)).IsProblem(409, "patch-conflict")["Idempotency-Replayed"]);

        static Task<TestResponse> Put(WebNode node, int key) =>
            node.Put("/v1/guests/g", $$"""{"{{Name}}":1}""", ("Idempotency-Key", $"{key}"));

        static Task<TestResponse> Patch(WebNode node) =>
            node.Patch("/v1/guests/g", $$"""[{"op":"remove","path":"/{{Name}}"}]""", ("Idempotency-Key", "patch"));
    }

    [Fact]
    public async Task Erasing_a_history_is_recorded_whenever_it_may_have_happened()
    {
        await using var cluster = await HistoryRequests.StartCluster(3);
        var leader = await cluster.Leader();
        var followers = cluster.Nodes.Where(node => node != leader).Select(node => node.Name).ToList();
        (await leader.Send("DELETE", "/v1/guests/refused/_versions", ("If-Match", "*"))).Is(400);

        await cluster.Stop(followers[0]);
        await Eventually.Holds(async () => await Forget("durable") == "committed");
        await cluster.Stop(followers[1]);
        var withoutMajority = await Forget("unknown"); // the leader may have noticed it already

        var events = (await leader.Get("/cluster/history?event=access")).Is(200).Text;
        Assert.Contains("DELETE /v1/guests/durable/_versions\",\"status\":504", events, StringComparison.Ordinal);
        Assert.Equal(withoutMajority == "unknown", events.Contains("/unknown/_versions", StringComparison.Ordinal));
        Assert.DoesNotContain("/refused/_versions", events, StringComparison.Ordinal);

        async Task<string?> Forget(string id) =>
            (await leader.Send("DELETE", $"/v1/guests/{id}/_versions?acks=all&timeout=300")).Field("outcome");
    }

    private static Task<WebNode> Restore(WebCluster cluster, byte[] backup)
    {
        var file = Path.Combine(cluster.Folder, "backup.db");
        var folder = Path.Combine(cluster.Folder, "restored");
        File.WriteAllBytes(file, backup);
        DataDirectory.Recover(Path.Combine(folder, "n1"), file, "restored", new("n1"), _ => { }, force: false);
        return WebNode.StartAlone(folder, ("Cluster:Name", "restored"));
    }

    private static string Changes(TestResponse page) => string.Join(
        ',',
        from told in page.Is(200).Json.GetProperty("events").EnumerateArray()
        from change in told.GetProperty("changes").EnumerateArray()
        select $"{change.GetProperty("kind")} {change.GetProperty("id")}");
}
