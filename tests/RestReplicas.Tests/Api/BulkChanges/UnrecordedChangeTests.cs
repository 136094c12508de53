using RestReplicas.Storage.Log;
using RestReplicas.Tests.Api.Constraints;
using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>Bulk changes below the level that has records, and their keys and cursors after the raise.</summary>
public sealed class UnrecordedChangeTests : FolderTest
{
    private static readonly (string, string) Key = ("Idempotency-Key", "once");

    private readonly IReadOnlyDictionary<string, string> _voters = WebNode.Voters(1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_key_that_is_stored_already_stops_the_request_and_only_the_cursor_continues(bool raisesLevel)
    {
        var node = await StartWithDocuments();
        var first = (await node.Increment("c", "&limit=2", Key)).Is(200);
        node = raisesLevel ? await Raise(node) : node;

        var again = (await node.Increment("c", "", Key)).IsProblem(504, "outcome-unknown", "unknown");

        again.AssertDetailContains("Check the documents", $"_restore?.request={first["Replica-Request"]}");
        Assert.Equal((first["Replica-Request"], "1 1 0 0 0"), (again["Replica-Request"], await node.Increments("c")));
        var second = (await node.Increment("c", $"&limit=1&cursor={first.Field("next")}", Key)).Is(200);
        var rest = (await node.Increment("c", $"&cursor={second.Field("next")}", Key)).Is(200);
        Assert.Equal(("1", "2", "1 1 1 1 1"), (second.Field("patched"), rest.Field("patched"), await node.Increments("c")));
        Assert.Equal("5", (await node.UndoRequest("c", rest)).Field("restored"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_part_that_is_stored_already_is_not_applied_again(bool raisesLevel)
    {
        var node = await StartWithDocuments();
        var part = $"&limit=2&cursor={(await node.Increment("c", "&limit=1", Key)).Field("next")}";
        (await node.Increment("c", part, Key)).Is(200);
        node = raisesLevel ? await Raise(node) : node;

        (await node.Increment("c", part, Key)).IsProblem(504, "outcome-unknown", "unknown");

        Assert.Equal("1 1 1 0 0", await node.Increments("c"));
    }

    [Fact]
    public async Task A_request_that_has_changed_nothing_stores_its_key()
    {
        var node = await StartWithDocuments();
        Assert.Equal("""{"deleted":0,"next":null}""", (await node.Delete("/v1/c?n=7", Key)).Is(200).Counts);
        (await node.PutN("c", "new", 7)).Is(201);

        var again = (await node.Delete("/v1/c?n=7", Key)).IsProblem(504, "outcome-unknown", "unknown");

        Assert.Null(again["Replica-Request"]);
        (await node.Get("/v1/c/new")).Is(200);
    }

    [Fact]
    public async Task The_repeat_of_a_restore_defines_no_index_again()
    {
        var node = await StartWithDocuments();
        (await node.Put("/v1/c/_indexes/n", """{"path":"n"}""")).Is(201);
        var mistake = (await node.Delete("/v1/c?n=0")).Is(200);
        (await node.Restore("c", mistake, "", Key)).Is(200);
        (await node.Delete("/v1/c/_indexes/n")).Is(204);

        (await node.Restore("c", mistake, "", Key)).IsProblem(504, "outcome-unknown", "unknown");

        (await node.Get("/v1/c/_indexes/n")).Is(404);
    }

    [Fact]
    public async Task The_end_of_a_request_is_stored_as_the_previous_release_reads_it_but_shown_to_nobody()
    {
        var node = await StartWithDocuments();
        (await node.PutN("c", "d0000", "[0]")).Is(200);

        var end = (await node.Increment("c", "&limit=2", Key)).Is(200)["Replica-Until"]!;

        var stored = Assert.IsType<PositionState.Committed>(node.Reader.StateOf(Position.Parse(end))).Outcome;
        Assert.Equal(["\u007f2147483647 1 d0002 0 0"], Assert.IsType<Outcome.Done>(stored).Ids);
        Assert.Null((await node.Get($"/v1/_positions/{end}")).Json.GetProperty("outcome").GetProperty("id").GetString());
    }

    [Fact]
    public async Task The_retry_of_a_relay_gets_a_status_that_nothing_repeats()
    {
        var node = await StartWithDocuments();
        var key = ("Idempotency-Key", IdempotencyKey.ForRelay(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()));
        var first = (await node.Increment("c", "", key)).Is(200);

        var again = (await node.Increment("c", "", key)).IsProblem(409, "outcome-unknown", "unknown");

        Assert.Equal((first["Replica-Request"], "1 1 1 1 1"), (again["Replica-Request"], await node.Increments("c")));
    }

    private async Task<WebNode> StartWithDocuments()
    {
        var node = await Start(WebNode.StaysAtLevel(ClusterLevel.BulkRecords - 1));
        await node.Fill("c", 5, """{"n":0}""");
        return node;
    }

    private async Task<WebNode> Raise(WebNode old)
    {
        await old.Shutdown();
        await old.DisposeAsync();
        var node = await Start();
        await Eventually.Holds(async () => (await node.Send("POST", "/cluster/level")).Status == 200);
        await Eventually.Holds(() => node.Reader.HasBulkRecords);
        return node;
    }

    private async Task<WebNode> Start(params (string Key, string Value)[] settings)
    {
        var node = Own(await WebNode.Start("n1", Folder, _voters, [HistoryRequests.LongReadTimeout, .. settings]));
        await node.Until(status => status.Leads);
        return node;
    }
}
