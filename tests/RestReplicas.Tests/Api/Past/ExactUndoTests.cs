namespace RestReplicas.Tests.Api.Past;

public sealed class ExactUndoTests
{
    [Fact]
    public async Task In_a_busy_cluster_an_undo_gives_back_one_request_and_nothing_before_or_after_it()
    {
        await using var cluster = await PastRequests.StartExact(1);
        var node = await cluster.Leader();
        await node.Fill("rooms", 450, """{"n":1}""");
        for (var i = 0; i < 110; i++)
        {
            await node.Put("/v1/busy/x", "{}");
        }

        (await node.Merge("/v1/rooms/d0000", """{"n":2}""")).Is(200);
        (await node.Send("DELETE", "/v1/rooms/d0001")).Is(204);
        var key = ("Idempotency-Key", "wrong");
        var wrong = (await Patch()).Is(200);
        (await node.Send("DELETE", "/v1/rooms/d0002")).Is(204);
        (await node.Put("/v1/rooms/d0003", """{"n":3}""")).Is(200);

        var replayed = (await Patch()).Is(200);
        Assert.Equal((wrong["Replica-At"], wrong["Replica-Until"]), (replayed["Replica-At"], replayed["Replica-Until"]));
        Assert.Equal(
            """{"restored":446,"changed":1,"conflicts":0,"conflicting":[],"invalid":0,"next":null}""",
            (await node.Undo("rooms", wrong)).Is(200).Text);
        Assert.Equal("""{"n":2},{"n":3},{"n":1}""", (await node.Get("/v1/rooms?limit=3")).Each("document"));

        Task<Answer> Patch() => node.Send("PATCH", "/v1/rooms?n=1", WebNode.Json("""{"n":0}"""u8.ToArray()), key);
    }

    [Fact]
    public async Task Only_the_indexes_that_the_request_deleted_come_back()
    {
        await using var cluster = await PastRequests.StartExact(1);
        var node = await cluster.Leader();
        await node.Fill("rooms", 2, """{"n":1}""");
        (await node.Put("/v1/rooms/_indexes/n", """{"path":"n"}""")).Is(201);
        var deletion = (await node.Send("DELETE", "/v1/rooms?n=1")).Is(200);
        (await node.Send("DELETE", "/v1/rooms/_indexes/n")).Is(204);
        Assert.Equal("2", (await node.Undo("rooms", deletion)).Is(200).Member("restored"));
        (await node.Get("/v1/rooms/_indexes/n")).Is(404);

        (await node.Put("/v1/rooms/_indexes/n", """{"path":"n"}""")).Is(201);
        var emptying = (await node.Send("DELETE", "/v1/rooms?all=true")).Is(200);
        Assert.Equal("2", (await node.Undo("rooms", emptying)).Is(200).Member("restored"));
        (await node.Get("/v1/rooms/_indexes/n")).Is(200);
    }

    [Fact]
    public async Task A_document_whose_expiry_was_renewed_keeps_its_past()
    {
        await using var cluster = await PastRequests.StartExact(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/passes/a?expires=1h", """{"n":1}""")).Is(201);
        var renewed = (await node.Put("/v1/passes/a?expires=9h", """{"n":2}""")).Is(200)["Replica-Position"];

        await cluster.Pass(TimeSpan.FromHours(2));

        Assert.Equal("""{"n":1}""", (await node.Get($"/v1/passes/a?.at={renewed}")).Is(200).Text);
        Assert.Equal("""{"n":2},{"n":1}""", (await node.Get("/v1/passes/a/_versions")).Each("document"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_document_that_has_expired_comes_back_only_if_its_expiry_is_undone(bool isRowRemoved)
    {
        await using var cluster = await PastRequests.StartExact(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/passes/a", "{}")).Is(201);
        var expiry = isRowRemoved ? "1h" : "2001-01-01T00:00:00Z";
        var wrong = (await node.Post("/v1/_batch", $$"""
            {"operations":[{"op":"put","collection":"passes","id":"a","expires":"{{expiry}}","document":{ } }]}
            """)).Is(200);
        if (isRowRemoved)
        {
            await cluster.Pass(TimeSpan.FromHours(2));
            await Eventually.Holds(() => node.Reader.ReadDue(long.MaxValue, before: null, most: 1).Due.Count == 0);
        }

        (await node.Get($"/v1/passes/a?.at={wrong["Replica-At"]}")).Is(404);
        Assert.Equal("", (await node.Get("/v1/passes/a/_versions")).Each("version"));
        Assert.Equal("0", (await node.Send("POST", $"/v1/passes/_restore?.at={wrong["Replica-At"]}")).Is(200).Member("restored"));
        Assert.Equal("1", (await node.Undo("passes", wrong)).Is(200).Member("restored"));
        Assert.Equal("never", (await node.Get("/v1/passes/a")).Is(200)["Replica-Expires"]);
        (await node.Get($"/v1/passes/a?.at={wrong["Replica-At"]}")).Is(200); // its past is back, too
    }

    [Fact]
    public async Task A_living_document_is_not_replaced_by_a_version_that_has_expired_since()
    {
        await using var cluster = await PastRequests.StartExact(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/passes/a?expires=1h", """{"n":1}""")).Is(201);
        var renewal = (await node.Post("/v1/_batch", """
            {"operations":[{"op":"put","collection":"passes","id":"a","expires":"9h","document":{"n":2}}]}
            """)).Is(200);
        await cluster.Pass(TimeSpan.FromHours(2));

        Assert.Equal(
            """{"restored":0,"changed":1,"conflicts":0,"conflicting":[],"invalid":0,"next":null}""",
            (await node.Undo("passes", renewal)).Is(200).Text);
        Assert.Equal("""{"n":2}""", (await node.Get("/v1/passes/a")).Is(200).Text);
    }

    [Fact]
    public async Task A_position_without_a_moment_of_its_own_is_refused_with_the_last_one_before_it()
    {
        await using var cluster = await PastRequests.StartExact(1);
        var node = await cluster.Leader();
        var position = "";
        await Eventually.Holds(async () =>
        {
            await Task.WhenAll(Enumerable.Range(0, 120).Select(i => node.Put($"/v1/rooms/d{i}", "{}")));
            position = (await node.Send("DELETE", "/v1/rooms/d0")).Is(204)["Replica-Position"];
            return (await node.Get($"/v1/rooms/d1?.at={position}"))["Replica-At"] != position;
        });
        var earlier = (await node.Get($"/v1/rooms/d1?.at={position}"))["Replica-At"];

        var refusal = await node.Send("POST", $"/v1/rooms/_restore?.at={position}");

        refusal.IsProblem(400, "invalid-request").Names($".at={earlier}");
        (await node.Send("POST", $"/v1/rooms/_restore?.at={earlier}")).Is(200);
    }

    [Fact]
    public async Task A_deleted_document_that_would_have_expired_by_now_is_shown_but_not_restored()
    {
        await using var cluster = await PastRequests.StartExact(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/passes/a?expires=1h", "{}")).Is(201);
        var emptying = (await node.Send("DELETE", "/v1/passes?all=true")).Is(200);

        await cluster.Pass(TimeSpan.FromHours(2));

        (await node.Get($"/v1/passes/a?.at={emptying["Replica-At"]}")).Is(200);
        Assert.Equal(
            """{"restored":0,"changed":1,"conflicts":0,"conflicting":[],"invalid":0,"next":null}""",
            (await node.Undo("passes", emptying)).Is(200).Text);
    }

    [Fact]
    public async Task A_period_that_ends_at_a_position_that_is_still_far_away_is_refused()
    {
        await using var cluster = await PastRequests.StartExact(1);
        var node = await cluster.Leader();
        await node.Fill("rooms", 1);
        var at = (await node.Send("DELETE", "/v1/rooms?all=true")).Is(200)["Replica-At"]!;

        var refusal = await node.Send("POST", $"/v1/rooms/_restore?.at={at}&.until={at}000");

        Assert.Equal(".until", refusal.IsProblem(400, "invalid-request").Member("parameter"));
    }

    [Fact]
    public async Task The_state_after_a_request_can_be_read_although_nobody_has_written_since()
    {
        await using var cluster = await PastRequests.StartExact(1);
        var node = await cluster.Leader();
        await node.Fill("rooms", 2);
        var until = (await node.Send("DELETE", "/v1/rooms?.id=d0000")).Is(200)["Replica-Until"];

        Assert.Equal("d0001", (await node.Get($"/v1/rooms?.at={until}")).Each("id"));
    }

    [Fact]
    public async Task At_level_4_there_is_no_Replica_Until_and_no_author()
    {
        await using var cluster = await WebCluster.Start(1, WebNode.StaysAtLevel4);
        var node = await cluster.Leader();
        (await node.Put("/v1/rooms/a", "{}", ("Replica-Actor", "%ff"))).Is(201);
        (await node.Put("/v1/rooms/b", "{}", ("Replica-Actor", "ann"))).Is(201);

        Assert.Equal("-,-", (await node.Get("/v1/rooms")).Each("updatedBy"));
        (await node.Get("/v1/rooms?.updatedBy=ann")).IsProblem(400, "invalid-request").Names("level 5");
        (await node.Put("/v1/rooms/_indexes/by", """{"path":".updatedBy"}""")).IsProblem(409, "refused");
        Assert.Null((await node.Send("DELETE", "/v1/rooms?all=true")).Is(200)["Replica-Until"]);
        Assert.Null((await node.Get("/cluster")).Member("nextLevel"));
    }
}
