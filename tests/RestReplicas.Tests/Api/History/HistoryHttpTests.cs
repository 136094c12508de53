using RestReplicas.Storage.Indexes;
using RestReplicas.Tests.Api.Queries;
using RestReplicas.Tests.Replication;

namespace RestReplicas.Tests.Api.History;

/// <summary>What people do by mistake can be undone.</summary>
[Tier(Tier.Full)]
public sealed class HistoryHttpTests
{
    private const string August = "arrival[prefix]=2027-08";

    [Fact]
    public async Task A_restore_brings_back_documents_deleted_by_filter_and_keeps_newer_documents()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading);
        var leader = await cluster.Leader();
        await Book(leader, "bookings", 1, 40);
        (await leader.Put("/v1/bookings/_indexes/rooms", """{"path":"room"}""")).Is(201);

        var accident = (await leader.Send("DELETE", $"/v1/bookings?{August}")).Is(200);
        Assert.Equal("40", accident.Field("deleted"));
        var before = accident["Replica-At"]!;
        (await leader.Put("/v1/bookings/b07", """{"arrival":"2027-08-07","guest":"new"}""")).Is(201);
        (await leader.Put("/v1/bookings/later", """{"arrival":"2027-08-30"}""")).Is(201);
        foreach (var node in cluster.Nodes)
        {
            await node.CatchesUpWith(leader);
            var then = (await node.Get($"/v1/bookings?.at={before}&{August}&sort=-room&limit=3", ("Prefer", "count=exact"))).Is(200);
            Assert.Equal(("40", "b40,b39,b38"), (then.Field("count"), Ids(then)));
            Assert.Equal(then.Text, (await node.Get($"/v1/bookings?.at={then["Replica-At"]}&{August}&sort=-room&limit=3", ("Prefer", "count=exact"))).Is(200).Text);
            Assert.Equal("""{"arrival":"2027-08-07","room":7}""", (await node.Get($"/v1/bookings/b07?.at={before}")).Is(200).Text);
            (await node.Get($"/v1/bookings/later?.at={before}")).IsProblem(404, "not-found");
            Assert.Equal("""{"collections":[{"name":"bookings","count":40}]}""", (await node.Get($"/v1?.at={before}")).Is(200).Text);
        }

        var restore = $"/v1/bookings/_restore?.at={before}&{August}";
        var preview = (await leader.Send("POST", $"{restore}&preview=true&limit=1000")).Is(200);
        Assert.Equal((39, "39"), (preview.Json.GetProperty("items").GetArrayLength(), preview.Field("count")));
        var key = ("Idempotency-Key", "cure");
        Assert.Equal(
            """{"restored":39,"skipped":1,"conflicts":0,"conflicting":[],"invalid":0,"next":null}""",
            (await leader.Send("POST", restore, key)).Is(200).Counts);
        Assert.Equal(
            """{"restored":39,"skipped":1,"conflicts":0,"conflicting":[],"invalid":0,"next":null}""",
            (await leader.Send("POST", restore, key)).Is(200).Counts);
        Assert.Equal(
            """{"restored":0,"skipped":1,"conflicts":0,"conflicting":[],"invalid":0,"next":null}""",
            (await leader.Send("POST", restore)).Is(200).Counts);
        Assert.Equal("b07", (await leader.Send("POST", restore)).SkippedIds);
        Assert.Equal("new", (await leader.Get("/v1/bookings/b07")).Field("guest"));
        Assert.Equal("41", (await leader.Get("/v1/bookings", ("Prefer", "count=exact"))).Field("count"));
    }

    [Fact]
    public async Task A_restore_with_an_until_parameter_reverts_a_patch_by_filter_and_keeps_later_writes()
    {
        await using var cluster = await WebCluster.Start(1);
        var node = await cluster.Leader();
        await Book(node, "rooms", 1, 20);
        (await node.Put("/v1/rooms/_indexes/rooms", """{"path":"room"}""")).Is(201);
        var wrong = (await node.Send("PATCH", $"/v1/rooms?{August}", WebNode.Json("""{"room":0}"""u8.ToArray()))).Is(200);
        Assert.Equal("20", wrong.Field("patched"));
        await Task.Delay(10, TestContext.Current.CancellationToken); // times have milliseconds
        var until = DateTimeOffset.UtcNow;
        await Task.Delay(10, TestContext.Current.CancellationToken);
        (await node.Put("/v1/rooms/b03", """{"room":33}""")).Is(200);
        (await node.Send("DELETE", "/v1/rooms/b04")).Is(204);
        (await node.Send("DELETE", "/v1/rooms/_indexes/rooms")).Is(204);

        var restore = $"/v1/rooms/_restore?.at={wrong["Replica-At"]}&.until={until:yyyy-MM-ddTHH:mm:ss.fffZ}";
        Assert.Equal(
            """{"restored":18,"skipped":1,"conflicts":0,"conflicting":[],"invalid":0,"incomplete":true,"next":null}""",
            (await node.Send("POST", restore)).IsIncomplete().Counts);
        Assert.Equal(("33", "2"), ((await node.Get("/v1/rooms/b03")).Field("room"), (await node.Get("/v1/rooms/b02")).Field("room")));
        (await node.Get("/v1/rooms/b04")).IsProblem(404, "not-found");

        var versions = (await node.Get("/v1/rooms/b02/_versions")).Is(200).Json.GetProperty("items").EnumerateArray().ToList();
        Assert.Equal("""{"arrival":"2027-08-02","room":2}""", versions[0].GetProperty("document").GetRawText());
        Assert.Equal((3, JsonValueKind.Null, 2), (versions.Count, versions[0].GetProperty("until").ValueKind, versions[^1].GetProperty("document").GetProperty("room").GetInt32()));
        (await node.Send("DELETE", "/v1/rooms/b02/_versions")).Is(204);
        Assert.Equal(1, (await node.Get("/v1/rooms/b02/_versions")).Is(200).Json.GetProperty("items").GetArrayLength());
        (await node.Get($"/v1/rooms/b02?.at={wrong["Replica-At"]}")).IsProblem(404, "not-found");
    }

    /// <summary>A refusal says that nothing was changed, so a request that has restored something leaves it to the next one.</summary>
    [Theory]
    [InlineData(3, 0, false)]
    [InlineData(3, 0, true)]
    [InlineData(3, 1, false)]
    [InlineData(0, 1, true)]
    public async Task A_restore_that_exceeds_the_index_limit_gets_409_naming_the_index_and_can_be_resumed(
        int documents, int freeIndexes, bool hasKey)
    {
        await using var cluster = await WebCluster.Start(1);
        var node = await cluster.Leader();
        for (var i = 0; i < documents; i++)
        {
            (await node.Put($"/v1/rooms/b{i}", "{}")).Is(201);
        }

        (await node.Put("/v1/rooms/kept", "{}")).Is(201);
        string[] deleted = ["a", "b"];
        await CreateIndexes(deleted);
        var accident = (await node.Send("DELETE", "/v1/rooms?all=true")).Is(200);
        foreach (var name in deleted)
        {
            (await node.Send("DELETE", $"/v1/rooms/_indexes/{name}")).Is(204);
        }

        (await node.Put("/v1/rooms/kept", """{"new":true}""")).Is(201);
        await CreateIndexes(Enumerable.Range(0, IndexTable.MaxIndexes - freeIndexes).Select(i => $"new{i}"));

        var restore = $"/v1/rooms/_restore?.at={accident["Replica-At"]}";
        (string, string)[] headers = hasKey ? [("Idempotency-Key", "cure"), QuerySteps.InParts] : [];
        var first = await node.Send("POST", restore, headers);
        if (!hasKey)
        {
            first.IsProblem(409, "unfinished", "unknown").AssertDetailContains($"index '{deleted[freeIndexes]}'", "16 indexes");
        }

        Assert.Equal($"{documents}", first.Field("restored"));
        Assert.NotNull(first.Field("next"));
        if (hasKey)
        {
            (await node.Send("DELETE", "/v1/rooms/kept")).Is(204);
            var again = await node.Send("POST", restore, headers);
            Assert.Equal(documents == 0 ? (409, null) : (200, $"{documents}"), (again.Status, again.Field("restored")));
            (await node.Get("/v1/rooms/kept")).Is(404);
        }

        var rest = $"{restore}&cursor={first.Field("next")}";
        var refusal = await node.Send("POST", rest, headers);
        refusal.IsProblem(409, "refused").AssertDetailContains($"index '{deleted[freeIndexes]}'", "16 indexes");
        Assert.Equal("none", refusal.Field("outcome"));

        (await node.Send("DELETE", "/v1/rooms/_indexes/new0")).Is(204);
        (await node.Send("DELETE", "/v1/rooms/_indexes/new1")).Is(204);
        Assert.Equal(
            """{"restored":0,"skipped":0,"conflicts":0,"conflicting":[],"invalid":0,"next":null}""",
            (await node.Send("POST", rest, headers)).Is(200).Text);
        (await node.Get("/v1/rooms/_indexes/a")).Is(200);
        (await node.Get("/v1/rooms/_indexes/b")).Is(200);

        async Task CreateIndexes(IEnumerable<string> names)
        {
            foreach (var name in names)
            {
                (await node.Put($"/v1/rooms/_indexes/{name}", $$"""{"path":"{{name}}"}""")).Is(201);
            }
        }
    }

    [Fact]
    public async Task An_idle_cluster_serves_a_point_in_time_read_as_soon_as_that_time_has_passed()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading, HistoryRequests.LongReadTimeout);
        var leader = await cluster.Leader();
        await Book(leader, "quiet", 1, 2);
        await Task.Delay(5, TestContext.Current.CancellationToken);
        foreach (var node in cluster.Nodes)
        {
            var at = DateTimeOffset.UtcNow;
            var then = await node.Get($"/v1/quiet?.at={at:yyyy-MM-ddTHH:mm:ss.fffZ}");
            Assert.True(then.Status == 200 || (then.Status == 307 && node != leader), then.Text);
        }

        (await leader.Get("/v1/quiet?.at=2999-01-01")).IsProblem(400, "invalid-request");
        (await leader.Get("/v1/quiet?.at=yesterday")).IsProblem(400, "invalid-request");
        (await leader.Get("/v1/quiet?at=2026")).Is(200); // a filter
        (await leader.Send("DELETE", "/v1/quiet?.at=2026-01-01&room=1")).IsProblem(400, "invalid-request");
    }

    [Fact]
    public async Task A_restore_retried_after_a_failover_completes_once_and_keeps_concurrent_writes()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading, ("Writes:LongestTimeLimit", "00:05:00"));
        var leader = await cluster.Leader();
        for (var i = 0; i < 30; i++)
        {
            await Book(leader, "bookings", (i * 100) + 1, 100);
        }

        var accident = (await leader.Send("DELETE", "/v1/bookings?room[gt]=0")).Is(200);
        Assert.Equal("3000", accident.Field("deleted"));
        var (new_, done) = (new Dictionary<string, string>(), false);
        var writing = Stopwatch.StartNew(); // if the test fails, nothing else ends the loop
        var others = Task.Run(async () =>
        {
            var random = new Random(3);
            while (!Volatile.Read(ref done) && writing.Elapsed < Eventually.Limit)
            {
                var id = $"b{random.Next(1, 3001):00}";
                try
                {
                    var answer = await (await cluster.AnyLeader()).Put($"/v1/bookings/{id}", $$"""{"guest":{{new_.Count}}}""", ("If-None-Match", "*"));
                    if (answer.Status == 201)
                    {
                        new_.Add(id, answer["ETag"]!);
                    }
                }
                catch (Exception e) when (e is HttpRequestException or OperationCanceledException or ObjectDisposedException)
                {
                }
            }
        }, TestContext.Current.CancellationToken);

        var path = $"/v1/bookings/_restore?.at={accident["Replica-At"]}&timeout=300000";
        await Eventually.Holds(() => new_.Count > 0);
        var node = leader.Node;
        var midway = node.FreezeWhen(
            () => leader.Reader.Collections().Collections is [{ Count: > 400 }],
            () => SpinWait.SpinUntil(() => node.IsStopping, Eventually.Limit));
        var first = leader.Send("POST", path, ("Idempotency-Key", "once"));
        await midway;
        await node.StopAsync(Cancelled); // The host would wait for the frozen thread before it stops the node.
        await cluster.Kill(leader.Name);
        await Assert.ThrowsAnyAsync<Exception>(async () => Assert.Null((await first).Is(200).Field("next")));
        var again = await Eventually.NotNull(
            async () => await (await cluster.AnyLeader()).Send("POST", path, ("Idempotency-Key", "once")) is { Status: 200 } ok ? ok : null,
            () => "the repeated restore succeeds");

        Volatile.Write(ref done, true);
        await others;
        leader = await cluster.AnyLeader();
        Assert.Null(again.Field("next"));
        Assert.Equal(again.Counts, (await leader.Send("POST", path, ("Idempotency-Key", "once"))).Is(200).Counts);
        Assert.Equal("3000", (await leader.Get("/v1/bookings", ("Prefer", "count=exact"))).Field("count"));
        foreach (var (id, version) in new_)
        {
            Assert.Equal(version, (await leader.Get($"/v1/bookings/{id}"))["ETag"]);
        }
    }

    private static async Task Book(WebNode node, string collection, int first, int count)
    {
        var operations = Enumerable.Range(first, count).Select(i => $$$"""{"op":"put","collection":"{{{collection}}}","id":"b{{{i:00}}}","document":{"arrival":"2027-08-{{{i % 28:00}}}","room":{{{i}}}}}""");
        (await node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', operations)}}]}""")).Is(200);
    }

    private static string Ids(TestResponse page) =>
        string.Join(',', page.Json.GetProperty("items").EnumerateArray().Select(item => item.GetProperty("id").GetString()));
}
