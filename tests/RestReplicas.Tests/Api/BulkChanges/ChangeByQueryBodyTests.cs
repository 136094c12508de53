using RestReplicas.Configuration.Loading;
using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary><c>_delete</c>, <c>_patch</c> and <c>_restore</c> with a query in JSON.</summary>
public sealed class ChangeByQueryBodyTests(ChangeByQueryBodyTests.NodeWithHistory fixture)
    : IClassFixture<ChangeByQueryBodyTests.NodeWithHistory>, IAsyncLifetime
{
    private readonly string _books = $"/v1/books{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    public async ValueTask InitializeAsync()
    {
        for (var n = 1; n <= 4; n++)
        {
            (await Node.Put($"{_books}/d{n}", $$"""{"n":{{n}}}""")).Is(201);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("""{"where":{"$or":[{"n":1},{"n":{"$gt":3}}]}}""", "d2,d3")]
    [InlineData("""{"where":{"n":{"$gt":1}},"filters":"n[lt]=4"}""", "d1,d4")]
    [InlineData("""{"where":{"n":2},"all":true}""", "d1,d3,d4")]
    [InlineData("""{"filters":"n=2","all":true}""", "d1,d3,d4")]
    [InlineData("""{"where":{"n":2},"filters":null,"limit":null,"cursor":null,"all":false}""", "d1,d3,d4")]
    public async Task Delete_removes_the_documents_that_match(string body, string left)
    {
        var answer = (await Post("_delete", body)).Is(200);

        Assert.Equal(left, await Ids());
        Assert.Equal($$"""{"deleted":{{4 - left.Split(',').Length}},"next":null}""", answer.Text);
    }

    [Theory]
    [InlineData("_delete", "{}")]
    [InlineData("_delete", """{"where":{}}""")]
    [InlineData("_delete", """{"where":null,"all":false}""")]
    [InlineData("_delete", """{"where":{"$and":[{}]}}""")]
    [InlineData("_delete", """{"where":{"m":{"$ne":1}}}""")]
    [InlineData("_patch", """{"patch":{"n":0}}""")]
    [InlineData("_patch", """{"where":{},"patch":{"n":0}}""")]
    public async Task A_change_of_all_documents_is_refused_without_all(string route, string body)
    {
        (await Post(route, body)).IsProblem(400, "invalid-request").AssertDetailContains("\"all\": true");

        Assert.Equal("""{"n":1},{"n":2},{"n":3},{"n":4}""", await Documents());
    }

    [Fact]
    public async Task Delete_of_all_documents_keeps_the_indexes()
    {
        (await Node.Put($"{_books}/_indexes/by-n", """{"path":"n"}""")).Is(201);

        Assert.Equal("4", (await Post("_delete", """{"all":true}""")).Is(200).Field("deleted"));

        Assert.Equal("", await Ids());
        (await Node.Get($"{_books}/_indexes/by-n")).Is(200);
    }

    [Theory]
    [InlineData("""{"where":{"n":{"$in":[1,3]}},"patch":{"n":0}}""", """{"n":0},{"n":2},{"n":0},{"n":4}""")]
    [InlineData("""{"all":true,"patch":[{"op":"increment","path":"/n","value":1}]}""", """{"n":2},{"n":3},{"n":4},{"n":5}""")]
    public async Task Patch_takes_a_merge_patch_or_a_JSON_Patch(string body, string documents)
    {
        (await Post("_patch", body)).Is(200);

        Assert.Equal(documents, await Documents());
    }

    [Fact]
    public async Task An_error_in_the_patch_has_its_place_in_the_body()
    {
        var refusal = await Post("_patch", """{"all":true,"patch":[{"op":"jump","path":"/n"}]}""");

        Assert.StartsWith("/patch/0", refusal.IsProblem(400, "invalid-patch").Field("path"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Patch_sets_the_expiry_only_if_the_body_has_one()
    {
        (await Post("_patch", """{"where":{"n":2},"patch":{},"expires":"2099-01-01T00:00:00Z"}""")).Is(200);
        (await Post("_patch", """{"all":true,"patch":{"m":1}}""")).Is(200);

        Assert.Equal("-,2099-01-01T00:00:00.000Z,-,-", (await Node.Get(_books)).JoinItemField("expiresAt"));
    }

    [Fact]
    public async Task A_cursor_continues_only_the_change_with_the_same_filter()
    {
        var cursor = (await Post("_delete", """{"where":{"n":{"$lt":4}},"limit":1}""")).Is(200).Field("next");

        var other = await Post("_delete", $$$"""{"where":{"n":{"$lt":5}},"cursor":"{{{cursor}}}"}""");
        var same = await Post("_delete", $$$"""{"where":{"n":{"$lt":4}},"cursor":"{{{cursor}}}"}""");

        Assert.Equal("cursor", other.IsProblem(400, "invalid-request").Field("parameter"));
        Assert.Equal(("2", "d4"), (same.Is(200).Field("deleted"), await Ids()));
    }

    [Theory]
    [InlineData("_patch", """{"where":{"n":{"$lte":3}},"patch":{"m":1}}""")]
    [InlineData("_patch", """{"where":{"n":{"$lte":2}},"patch":{"m":2}}""")]
    [InlineData("_patch", """{"where":{"n":{"$lte":2}},"patch":{"m":1},"filters":"n=1"}""")]
    [InlineData("_patch", """{"where":{"n":{"$lte":2}},"patch":{"m":1},"expires":"1h"}""")]
    [InlineData("_delete", """{"where":{"n":{"$lte":2}}}""")]
    public async Task An_idempotency_key_replays_the_same_query_and_refuses_another(string otherRoute, string otherBody)
    {
        const string Body = """{"where":{"n":{"$lte":2}},"patch":{"m":1}}""";
        var key = ("Idempotency-Key", _books);
        var first = (await Post("_patch", Body, key)).Is(200);
        (await Node.Put($"{_books}/d1", """{"n":1}""")).Is(200);

        var again = (await Post("_patch", Body, key)).Is(200);
        (await Post(otherRoute, otherBody, key)).Is(422);

        Assert.Equal(first.Text, again.Text);
        Assert.Equal("""{"n":1},{"n":2,"m":1},{"n":3},{"n":4}""", await Documents());
    }

    [Fact]
    public async Task Find_Summary_and_Restore_select_documents_by_their_earlier_content()
    {
        var at = await DeleteAll();
        var query = $$$""" "at":"{{{at}}}","where":{"n":{"$in":[2,4]}} """;

        Assert.Equal("d2,d4", (await Post("_find", $"{{{query}}}")).JoinItemField("id"));
        Assert.Equal("2", (await Post("_summary", $"{{{query}}}")).JoinItemField("count"));
        Assert.Equal("d2,d4", (await Post("_restore", $$"""{{{query}},"preview":true}""")).JoinItemField("id"));
        Assert.Equal("", await Ids());
        var key = ("Idempotency-Key", _books);
        Assert.Equal("2", (await Post("_restore", $"{{{query}}}", key)).Is(200).Field("restored"));
        (await Post("_restore", $$$"""{"at":"{{{at}}}","where":{"n":1}}""", key)).Is(422);
        Assert.Equal("d2,d4", await Ids());
    }

    [Fact]
    public async Task Restore_with_until_undoes_a_patch()
    {
        var mistake = (await Post("_patch", """{"all":true,"patch":{"n":0}}""")).Is(200);
        var (at, until) = (mistake["Replica-At"], mistake["Replica-Until"]);

        (await Post("_restore", $$$"""{"at":"{{{at}}}","until":"{{{until}}}","where":{"n":3}}""")).Is(200);

        Assert.Equal("""{"n":0},{"n":0},{"n":3},{"n":0}""", await Documents());
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData("{}", "application/json")]
    [InlineData("{}", "text/plain")]
    [InlineData("null", "application/json")]
    [InlineData(" { } \n", "application/json")]
    [InlineData("""{"at":null,"where":null,"preview":false}""", "application/json")]
    public async Task Restore_reads_the_query_from_the_URL_if_the_body_has_none(string? body, string? type)
    {
        var at = await DeleteAll();

        (await Node.Send("POST", $"{_books}/_restore?.at={at}&n[gt]=2", body is null ? null : WebNode.Content(body, type))).Is(200);

        Assert.Equal("d3,d4", await Ids());
    }

    private Task<TestResponse> Post(string route, string body, params (string Name, string Value)[] headers) =>
        Node.Post($"{_books}/{route}", body, headers);

    /// <returns>The moment before the deletion.</returns>
    private async Task<string> DeleteAll() => (await Post("_delete", """{"all":true}""")).Is(200)["Replica-At"]!;

    private async Task<string> Ids() => (await Node.Get(_books)).JoinItemField("id");

    private async Task<string> Documents() => (await Node.Get(_books)).JoinItemField("document");

    public sealed class NodeWithHistory : WebNodeFixture
    {
        protected override (string Key, string Value)[] Settings => [HistoryRequests.LongReadTimeout];
    }
}
