namespace RestReplicas.Tests.Api.History;

[Tier(Tier.Full)]
public sealed class ExactUndoTests
{
    [Fact]
    public async Task An_undo_in_a_busy_cluster_reverts_exactly_one_request_and_no_earlier_or_later_write()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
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
            """{"restored":446,"skipped":1,"conflicts":0,"conflicting":[],"invalid":0,"incomplete":true,"next":null}""",
            (await node.Undo("rooms", wrong)).IsIncomplete().Counts);
        Assert.Equal("""{"n":2},{"n":3},{"n":1}""", (await node.Get("/v1/rooms?limit=3")).JoinItemField("document"));

        Task<TestResponse> Patch() => node.Send("PATCH", "/v1/rooms?n=1", WebNode.Json("""{"n":0}"""u8.ToArray()), key);
    }

    [Fact]
    public async Task An_undo_restores_only_the_indexes_that_the_undone_request_deleted()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        await node.Fill("rooms", 2, """{"n":1}""");
        (await node.Put("/v1/rooms/_indexes/n", """{"path":"n"}""")).Is(201);
        var deletion = (await node.Send("DELETE", "/v1/rooms?n=1")).Is(200);
        (await node.Send("DELETE", "/v1/rooms/_indexes/n")).Is(204);
        Assert.Equal("2", (await node.Undo("rooms", deletion)).Is(200).Field("restored"));
        (await node.Get("/v1/rooms/_indexes/n")).Is(404);

        (await node.Put("/v1/rooms/_indexes/n", """{"path":"n"}""")).Is(201);
        var emptying = (await node.Send("DELETE", "/v1/rooms?all=true")).Is(200);
        Assert.Equal("2", (await node.Undo("rooms", emptying)).Is(200).Field("restored"));
        (await node.Get("/v1/rooms/_indexes/n")).Is(200);
    }

    [Fact]
    public async Task A_document_whose_expiry_was_extended_keeps_its_history()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/passes/a?expires=1h", """{"n":1}""")).Is(201);
        var renewed = (await node.Put("/v1/passes/a?expires=9h", """{"n":2}""")).Is(200)["Replica-Position"];

        await cluster.AdvanceClocks(TimeSpan.FromHours(2));

        Assert.Equal("""{"n":1}""", (await node.Get($"/v1/passes/a?.at={renewed}")).Is(200).Text);
        Assert.Equal("""{"n":2},{"n":1}""", (await node.Get("/v1/passes/a/_versions")).JoinItemField("document"));
    }

    [Fact]
    public async Task A_document_that_was_patched_before_a_wrong_expiry_time_is_named_and_the_advice_brings_it_back()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        await node.Fill("carts", 3, """{"n":0}""");
        var wrong = await node.Post("/v1/carts/_patch", """{"where":{"n":0},"patch":{},"expires":"1h"}""");
        (await node.Merge("/v1/carts/d0000", """{"n":1}""")).Is(200);
        (await node.Send("DELETE", "/v1/carts/d0001")).Is(204);
        await cluster.AdvanceClocks(TimeSpan.FromHours(2));

        var undo = (await node.UndoRequest("carts", wrong)).IsIncomplete();

        Assert.Equal(("1", "1"), (undo.Field("restored"), undo.Field("skipped")));
        var at = $".at={wrong["Replica-At"]}";
        Assert.True(undo.Field("skippedDocuments").ContainsAll("d0000", "undo a period"), undo.Text);
        var now = DateTimeOffset.FromUnixTimeMilliseconds(node.Node.Now.Wall).UtcDateTime;
        Assert.Equal("1", (await node.Send("POST", $"/v1/carts/_restore?{at}&.until={now:O}&.id=d0000")).Is(200).Field("restored"));
        Assert.Equal("d0000,d0002", (await node.Get("/v1/carts")).JoinItemField("id"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_expired_document_is_restored_only_by_an_undo_of_the_write_that_set_the_expiry(bool isRowRemoved)
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/passes/a", "{}")).Is(201);
        var expiry = isRowRemoved ? "1h" : "2001-01-01T00:00:00Z";
        var wrong = (await node.Post("/v1/_batch", $$"""
            {"operations":[{"op":"put","collection":"passes","id":"a","expires":"{{expiry}}","document":{ } }]}
            """)).Is(200);
        if (isRowRemoved)
        {
            await cluster.AdvanceClocks(TimeSpan.FromHours(2));
            await Eventually.Holds(() => node.Reader.ReadDue(long.MaxValue, before: null, most: 1).Due.Count == 0);
        }

        (await node.Get($"/v1/passes/a?.at={wrong["Replica-At"]}")).Is(404);
        Assert.Equal("", (await node.Get("/v1/passes/a/_versions")).JoinItemField("version"));
        Assert.Equal("0", (await node.Send("POST", $"/v1/passes/_restore?.at={wrong["Replica-At"]}")).Is(200).Field("restored"));
        Assert.Equal("1", (await node.Undo("passes", wrong)).Is(200).Field("restored"));
        Assert.Equal("never", (await node.Get("/v1/passes/a")).Is(200)["Replica-Expires"]);
        (await node.Get($"/v1/passes/a?.at={wrong["Replica-At"]}")).Is(200); // its past is back, too
    }

    [Fact]
    public async Task An_undo_does_not_replace_a_live_document_with_a_version_that_has_since_expired()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/passes/a?expires=1h", """{"n":1}""")).Is(201);
        var renewal = (await node.Post("/v1/_batch", """
            {"operations":[{"op":"put","collection":"passes","id":"a","expires":"9h","document":{"n":2}}]}
            """)).Is(200);
        await cluster.AdvanceClocks(TimeSpan.FromHours(2));

        Assert.Equal(
            """{"restored":0,"skipped":1,"conflicts":0,"conflicting":[],"invalid":0,"incomplete":true,"next":null}""",
            (await node.Undo("passes", renewal)).IsIncomplete().Counts);
        Assert.Equal("""{"n":2}""", (await node.Get("/v1/passes/a")).Is(200).Text);
    }

    [Fact]
    public async Task Below_level_9_an_undo_in_a_busy_cluster_does_not_revert_the_deposit_that_was_made_just_before_it()
    {
        await using var cluster = await HistoryRequests.StartCluster(1, WebNode.StaysAtLevel(ClusterLevel.AllVersions - 1));
        var node = await cluster.Leader();
        var account = "";
        var mistake = "";
        await Eventually.Holds(async () =>
        {
            account = $"a{node.Status.Applied.Index}";
            await node.Post("/v1/_batch", $$"""{"operations":[{"op":"put","collection":"accounts","id":"{{account}}","document":{ } }]}""");
            await Task.WhenAll(Enumerable.Range(0, 120).Select(i => node.Put($"/v1/busy/d{i}", "{}")));
            (await node.Put($"/v1/accounts/{account}", """{"n":500}""")).Is(200);
            mistake = (await node.Put($"/v1/accounts/{account}", """{"n":-1}""")).Is(200)["Replica-Position"];
            return (await node.Get($"/v1/accounts/{account}?.at={mistake}")).Field("n") != "500";
        });

        var refusal = (await node.Get($"/v1/accounts/{account}?.at={mistake}")).IsProblem(422, "no-restore-point");
        (await node.Get($"/v1/accounts?.at={mistake}")).IsProblem(422, "no-restore-point");
        (await node.Get($"/v1/accounts?.at={refusal.Field("before")}")).Is(200);
        (await node.Send("POST", $"/v1/accounts/_restore?.at={mistake}&.id={account}")).IsProblem(422, "no-restore-point");
        Assert.Equal("-1", (await node.Get($"/v1/accounts/{account}")).Field("n"));
    }

    [Fact]
    public async Task A_deleted_document_past_its_expiry_time_is_readable_in_the_history_but_is_not_restored()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/passes/a?expires=1h", "{}")).Is(201);
        var emptying = (await node.Send("DELETE", "/v1/passes?all=true")).Is(200);

        await cluster.AdvanceClocks(TimeSpan.FromHours(2));

        (await node.Get($"/v1/passes/a?.at={emptying["Replica-At"]}")).Is(200);
        Assert.Equal(
            """{"restored":0,"skipped":1,"conflicts":0,"conflicting":[],"invalid":0,"incomplete":true,"next":null}""",
            (await node.Undo("passes", emptying)).IsIncomplete().Counts);
    }

    [Fact]
    public async Task A_restore_whose_until_parameter_is_far_beyond_the_end_of_the_log_gets_400()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        await node.Fill("rooms", 1);
        var at = (await node.Send("DELETE", "/v1/rooms?all=true")).Is(200)["Replica-At"]!;

        var refusal = await node.Send("POST", $"/v1/rooms/_restore?.at={at}&.until={at}000");

        Assert.Equal(".until", refusal.IsProblem(400, "invalid-request").Field("parameter"));
    }

    [Fact]
    public async Task A_point_in_time_read_at_the_Replica_Until_position_of_a_delete_shows_the_deletion_without_a_later_write()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        await node.Fill("rooms", 2);
        var until = (await node.Send("DELETE", "/v1/rooms?.id=d0000")).Is(200)["Replica-Until"];

        Assert.Equal("d0001", (await node.Get($"/v1/rooms?.at={until}")).JoinItemField("id"));
    }
}
