using RestReplicas.Tests.Api.Constraints;
using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>How keys and cursors lead to the record of a bulk change.</summary>
public sealed class BulkRecordTests(ConstraintNode fixture) : IClassFixture<ConstraintNode>, IAsyncLifetime
{
    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    private (string, string) Key => ("Idempotency-Key", _c);

    public async ValueTask InitializeAsync() => await Node.Fill(_c, 5, """{"n":0}""");

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task A_change_of_one_step_is_one_entry_and_its_repeat_is_none()
    {
        var before = (await Node.LogEndWhenIdle()).Index;

        var first = (await Node.Increment(_c, "", Key)).Is(200);
        var again = (await Node.Increment(_c, "", Key)).Is(200);

        Assert.Equal(before + 1, (await Node.LogEndWhenIdle()).Index);
        string[] headers = ["Replica-At", "Replica-Until", "Replica-Request", "Replica-Position"];
        Assert.Equal([first.Text, .. headers.Select(name => first[name])], [again.Text, .. headers.Select(name => again[name])]);
    }

    [Fact]
    public async Task The_counts_and_the_limit_run_from_the_cursor()
    {
        var first = await Node.Increment(_c, "&limit=1");
        var second = await Node.Increment(_c, $"&limit=2&cursor={first.Field("next")}");

        var repeated = await Node.Increment(_c, $"&limit=2&cursor={first.Field("next")}");
        var further = await Node.Increment(_c, $"&limit=3&cursor={first.Field("next")}");
        var rest = await Node.Increment(_c, $"&cursor={second.Field("next")}");

        Assert.Equal((second.Text, second["Replica-At"]), (repeated.Text, repeated["Replica-At"]));
        Assert.Equal((null, "true"), (second["Idempotency-Replayed"], repeated["Idempotency-Replayed"]));
        Assert.Equal(("3", "2", null), (further.Field("patched"), rest.Field("patched"), rest.Field("next")));
        Assert.Equal("1 1 1 1 1", await Node.Increments(_c));
    }

    [Fact]
    public async Task A_key_counts_the_parts_that_a_cursor_has_added_without_it()
    {
        var first = await Node.Increment(_c, "&limit=2", Key);
        (await Node.Increment(_c, $"&cursor={first.Field("next")}")).Is(200);

        Assert.Equal("""{"patched":5,"unfit":0,"next":null}""", (await Node.Increment(_c, "", Key)).Text);
        Assert.Equal("1 1 1 1 1", await Node.Increments(_c));
    }

    [Theory]
    [InlineData("n=0", 5)]
    [InlineData("n=7", 0)]
    public async Task The_repeat_of_a_finished_deletion_spares_new_matches(string filter, int deleted)
    {
        (await Node.Delete($"/v1/{_c}?{filter}", Key)).Is(200);
        (await Node.PutN(_c, "new", filter[2..])).Is(201);

        Assert.Equal($"{deleted}", (await Node.Delete($"/v1/{_c}?{filter}", Key)).Is(200).Field("deleted"));
        (await Node.Get($"/v1/{_c}/new")).Is(200);
    }

    [Fact]
    public async Task A_key_serves_only_one_request_whether_it_is_a_bulk_change_or_a_single_write()
    {
        var ofPut = ("Idempotency-Key", $"{_c}-put");
        (await Node.PutN(_c, "d0000", 0, ofPut)).Is(200);
        (await Node.Increment(_c, "", Key)).Is(200);

        (await Node.Increment(_c, "", ofPut)).IsProblem(422, "idempotency-mismatch");
        (await Node.PutN(_c, "d0000", 9, Key)).IsProblem(422, "idempotency-mismatch");
        (await Node.Delete($"/v1/{_c}?n[gte]=0", Key)).IsProblem(422, "idempotency-mismatch");

        Assert.Equal("1 1 1 1 1", await Node.Increments(_c));
    }

    [Fact]
    public async Task The_cursor_of_a_patch_continues_no_other_change()
    {
        var url = $"/v1/{_c}?n[gte]=0&cursor={(await Node.Increment(_c, "&limit=1")).Field("next")}";

        (await Node.Delete(url)).IsProblem(400, "invalid-request").AssertDetailContains("another method");
        (await Node.Merge(url, """{"n":7}""")).IsProblem(400, "invalid-request").AssertDetailContains("or patch");

        Assert.Equal("1 0 0 0 0", await Node.Increments(_c));
    }

    [Fact]
    public async Task The_cursor_of_a_patch_needs_the_same_expiry()
    {
        const string Patch = """ "where":{"n":{"$gte":0}},"patch":{"n":1} """;
        var next = (await Node.Post($"/v1/{_c}/_patch", $$"""{{{Patch}},"expires":"1h","limit":2}""")).Field("next");

        (await Continue(""","expires":"2h" """)).IsProblem(400, "invalid-request").AssertDetailContains("'expires'");
        (await Continue("")).IsProblem(400, "invalid-request");
        Assert.Equal("3", (await Continue(""","expires":"1h" """)).Is(200).Field("patched"));

        Task<TestResponse> Continue(string expires) => Node.Post($"/v1/{_c}/_patch", $$"""{{{Patch}},"cursor":"{{next}}"{{expires}}}""");
    }

    [Fact]
    public async Task A_record_lasts_24_hours_from_its_last_step()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        await node.Fill(_c, 5, """{"n":0}""");
        var first = await node.Increment(_c, "&limit=1", Key);
        await cluster.AdvanceClocks(TimeSpan.FromHours(23));
        var second = (await node.Increment(_c, $"&limit=1&cursor={first.Field("next")}")).Is(200);
        await cluster.AdvanceClocks(TimeSpan.FromHours(23));
        Assert.Equal("2", (await node.Increment(_c, "&limit=2", Key)).Field("patched"));

        await cluster.AdvanceClocks(TimeSpan.FromHours(1));

        (await node.Increment(_c, $"&cursor={second.Field("next")}")).IsProblem(410, "cursor-expired").AssertDetailContains("24 hours");
        Assert.Equal("1 1 0 0 0", await node.Increments(_c));
    }

    [Fact]
    public async Task A_patch_that_leaves_out_documents_is_no_success_unless_parts_are_accepted()
    {
        (await Node.PutN(_c, "d0001", "[0]")).Is(200); // a filter looks into the array, but $inc does not

        var first = (await Node.Increment(_c, "", Key)).IsProblem(409, "incomplete", "committed");
        var again = (await Node.Increment(_c, "", Key)).IsIncomplete();
        var accepted = (await Node.Increment(_c, "", Key, ("Prefer", "partial"))).Is(200);

        Assert.All([first, again, accepted], each => Assert.Equal("""{"patched":4,"unfit":1,"next":null}""", each.Counts));
        Assert.Contains("d0001", first.Field("unfitDocuments"), StringComparison.Ordinal);
        again.AssertDetailContains("an earlier attempt names");
        Assert.Equal("4", (await Node.UndoRequest(_c, first)).Is(200).Field("restored"));
    }

    [Fact]
    public async Task A_restore_of_deleted_documents_is_complete_although_others_were_changed_but_an_undo_is_not()
    {
        var mistake = (await Node.Increment(_c, "")).Is(200);
        (await Node.PutN(_c, "d0001", 7)).Is(200);
        (await Node.Delete($"/v1/{_c}/d0002")).Is(204);

        var restore = (await Node.Restore(_c, mistake)).Is(200);
        var undo = (await Node.UndoRequest(_c, mistake)).IsIncomplete();

        Assert.Equal(("1", "4", null), (restore.Field("restored"), restore.Field("skipped"), restore.Field("incomplete")));
        Assert.Equal(("3", "d0001", "True"), (undo.Field("restored"), undo.SkippedIds, undo.Field("incomplete")));
    }

    [Theory]
    [InlineData(null, 409)]
    [InlineData("relay", 409)]
    [InlineData("own", 504)]
    public async Task An_unfinished_change_invites_a_retry_only_with_the_callers_key(string? key, int status)
    {
        await using var cluster = await HistoryRequests.StartCluster(3);
        var leader = await cluster.Leader();
        await leader.Fill(_c, 300, """{"n":0}""");
        await cluster.Stop((await cluster.Follower()).Name);
        var value = key == "relay" ? IdempotencyKey.ForRelay(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()) : key;
        (string, string)[] headers = value is null ? [] : [("Idempotency-Key", value)];

        var unfinished = await Eventually.NotNull(
            async () => await leader.Increment(_c, "&acks=all&timeout=1000", headers) is { Status: not 429 } response ? response : null,
            () => "the first step never began");

        Assert.Equal((status, "unknown"), (unfinished.Status, unfinished.Field("outcome")));
        Assert.NotNull(unfinished["Replica-Request"]);
    }

    [Fact]
    public async Task The_key_of_an_erasure_counts_a_first_step_that_its_cursor_knows_nothing_of()
    {
        await using var cluster = await HistoryRequests.StartCluster(3);
        var leader = await cluster.Leader();
        await leader.Fill(_c, 300, """{"n":0}""");
        (await leader.Delete($"/v1/{_c}?n=0")).Is(200);
        var follower = (await cluster.Follower()).Name;
        await cluster.Stop(follower);

        var first = await Eventually.NotNull(
            async () => await Erase("acks=all&timeout=3000", cursor: null) is { Status: 504 } response ? response : null,
            () => "the first step never began");
        await (await cluster.Start(follower)).CatchesUpWith(leader);
        var rest = (await Erase("timeout=60000", first.Field("next"))).Is(200);

        Assert.Equal(("0", "300"), (first.Field("erased"), rest.Field("erased")));

        Task<TestResponse> Erase(string query, string? cursor) => leader.Post(
            $"/v1/{_c}/_erase?{query}",
            cursor is null ? """{"where":{"n":0}}""" : $$"""{"where":{"n":0},"cursor":"{{cursor}}"}""",
            Key,
            ("Prefer", "partial"));
    }

    [Fact]
    public async Task A_finished_change_that_lacks_its_acks_has_its_result_and_invites_no_retry()
    {
        await using var cluster = await HistoryRequests.StartCluster(3);
        var leader = await cluster.Leader();
        await leader.Fill(_c, 2, """{"n":0}""");
        await cluster.Stop((await cluster.Follower()).Name);

        var patch = await UntilCommitted(() => leader.Increment(_c, "&.id=d0000&acks=all&timeout=500", Key));
        var emptying = await UntilCommitted(() => leader.Delete($"/v1/{_c}?all=true&acks=all&timeout=500"));

        Assert.Equal((504, "1", 409), (patch.Status, patch.Field("patched"), emptying.Status));
        Assert.NotNull(patch["Replica-Request"]);

        static Task<TestResponse> UntilCommitted(Func<Task<TestResponse>> send) => Eventually.NotNull(
            async () => await send() is var response && response.Field("type") == "acks-incomplete" ? response : null,
            () => "the change was never committed in time");
    }
}
