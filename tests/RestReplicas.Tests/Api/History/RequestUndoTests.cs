namespace RestReplicas.Tests.Api.History;

public sealed class RequestUndoTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>, IAsyncLifetime
{
    private const string Increment = """[{"op":"increment","path":"/n","value":1}]""";

    private readonly string _c = $"tickets{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    public async ValueTask InitializeAsync()
    {
        await Node.Fill(_c, 4, """{"n":0}""");
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task An_undo_covers_continuations_and_keeps_the_writes_between_their_steps()
    {
        var first = await IncrementTwo(after: null);
        await Put("d0002", 10);
        await Put("d0000", 20);
        (await Node.Send("DELETE", $"/v1/{_c}/d0001")).Is(204);
        var second = await IncrementTwo(first);
        Assert.Equal(first["Replica-Request"], second["Replica-Request"]);

        Assert.Equal("d0002,d0003", (await Node.UndoRequest(_c, second, "&preview=true")).JoinItemField("id"));
        var undo = (await Node.UndoRequest(_c, second)).IsIncomplete();

        Assert.Equal(("2", "1"), (undo.Field("restored"), undo.Field("skipped")));
        Assert.Equal("20,10,0", await Numbers());
        (await Node.UndoRequest(_c, undo)).Is(200);
        Assert.Equal("20,11,1", await Numbers());
    }

    [Fact]
    public async Task A_continuation_that_was_sent_twice_is_applied_once_and_undone_as_a_whole()
    {
        var first = await IncrementTwo(after: null);
        await IncrementTwo(first);
        await IncrementTwo(first);
        Assert.Equal("1,1,1,1", await Numbers());

        (await Node.UndoRequest(_c, first)).Is(200);

        Assert.Equal("0,0,0,0", await Numbers());
        Assert.Contains("undone already", (await Node.UndoRequest(_c, first)).Field("hint"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cursor_without_a_name_begins_a_new_request()
    {
        await IncrementTwo(after: null);
        var rest = await IncrementTwo(await Node.Get($"/v1/{_c}?n[gte]=0&limit=2"));

        (await Node.UndoRequest(_c, rest)).Is(200);

        Assert.Equal("1,1,0,0", await Numbers());
    }

    [Fact]
    public async Task A_repeated_batch_has_the_same_name_and_its_undo_deletes_the_created_document()
    {
        var batch = $$$"""
            {"operations":[{"op":"delete","collection":"{{{_c}}}","id":"d0000"},
              {"op":"put","collection":"{{{_c}}}","id":"d0001","document":{"n":5}},
              {"op":"put","collection":"{{{_c}}}","id":"new","document":{"n":6}}]}
            """;
        (await Node.Post("/v1/_batch", batch, ("Idempotency-Key", _c))).Is(200);
        var replay = await Node.Post("/v1/_batch", batch, ("Idempotency-Key", _c));

        (await Node.Post($"/v1/{_c}/_restore", $$"""{"request":"{{replay["Replica-Request"]}}"}""")).Is(200);

        Assert.Equal("0,0,0,0", await Numbers());
    }

    [Fact]
    public async Task An_undo_recreates_only_the_indexes_that_its_request_deleted()
    {
        (await Node.Put($"/v1/{_c}/_indexes/kept", """{"path":"n"}""")).Is(201);
        (await Node.Put($"/v1/{_c}/_indexes/dropped", """{"path":"m"}""")).Is(201);
        var first = await IncrementTwo(after: null);
        (await Node.Send("DELETE", $"/v1/{_c}/_indexes/dropped")).Is(204);
        (await Node.UndoRequest(_c, await IncrementTwo(first))).Is(200);

        (await Node.UndoRequest(_c, await Node.Send("DELETE", $"/v1/{_c}?all=true"))).Is(200);

        Assert.Equal("0,0,0,0", await Numbers());
        Assert.Equal(["kept"], Node.Reader.Indexes(_c).Indexes.Select(index => index.Name));
    }

    [Fact]
    public async Task An_undo_refuses_the_cursor_of_its_preview()
    {
        var change = await IncrementTwo(after: null);
        var cursor = (await Node.UndoRequest(_c, change, "&preview=true&limit=1")).Field("next");

        Assert.Equal("d0001", (await Node.UndoRequest(_c, change, $"&preview=true&cursor={cursor}")).JoinItemField("id"));
        (await Node.UndoRequest(_c, change, $"&cursor={cursor}")).IsProblem(400, "invalid-request");
    }

    [Theory]
    [InlineData("1.2", "Replica-Request header")]
    [InlineData("undefined", "Replica-Request header")]
    [InlineData("e1.2&.at=1.2", "only one")]
    [InlineData("e1.99999999", "Nothing was written at")]
    public async Task A_value_that_names_no_request_is_refused(string value, string fact) =>
        (await Node.Send("POST", $"/v1/{_c}/_restore?.request={value}")).IsProblem(400, "invalid-request").AssertDetailContains(fact);

    [Fact, Tier(Tier.Full)]
    public async Task Missing_history_gives_410()
    {
        await using var cluster = await HistoryRequests.StartCluster(1, ("History:Keep", "00:00:00"));
        var node = await cluster.Leader();
        await node.Fill("a", 1, """{"n":0}""");

        (await node.UndoRequest("a", await node.Patch("/v1/a?n=0", Increment))).IsProblem(410, "history-gone");
    }

    private async Task<TestResponse> IncrementTwo(TestResponse? after)
    {
        var cursor = after is null ? "" : $"&cursor={after.Field("next")}";
        return (await Node.Patch($"/v1/{_c}?n[gte]=0&limit=2{cursor}", Increment)).Is(200);
    }

    private async Task Put(string id, int n) => (await Node.Put($"/v1/{_c}/{id}", $$"""{"n":{{n}}}""")).Is(200);

    private async Task<string> Numbers() => Regex.Replace((await Node.Get($"/v1/{_c}")).JoinItemField("document"), "[^0-9,]", "");
}
