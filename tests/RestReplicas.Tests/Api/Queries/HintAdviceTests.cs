using RestReplicas.Model.Filters;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>The advice of a hint fits the mistake, and works on the route that gave it.</summary>
public sealed class HintAdviceTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>, IAsyncLifetime
{
    private const string Book =
        """{"title":"edda","text":"long","status":"open","total":20,"price":4,"at":"2026-12-22T23:30:00Z","tags":["red"],"on_top":1}""";

    private const string Found = "\"id\":\"edda\"";

    private readonly string _books = $"/v1/books{Guid.NewGuid():N}";

    public static TheoryData<string> Operators => [.. UrlFilter.Operators.Split(", ").Where(name => name is not ("ne" or "nin"))];

    private WebNode Node => fixture.Node;

    public async ValueTask InitializeAsync() => (await Node.Put($"{_books}/edda", Book)).Is(201);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [MemberData(nameof(Operators))]
    public async Task A_filter_with_a_valid_operator_gets_no_advice_on_syntax(string name)
    {
        foreach (var route in new[] { _books, $"{_books}/_summary" })
        {
            Assert.EndsWith("'titel'. They have 'title'.", await HintOf($"{route}?titel[{name}]=true"), StringComparison.Ordinal);
            Assert.EndsWith("a field 'count'.", await HintOf($"{route}?count[{name}]=true"), StringComparison.Ordinal);

            var refusal = (await Node.Get($"{route}?title[{name}]=")).IsProblem(400, "invalid-request");
            Assert.EndsWith($"title[{name}]=\"\".", refusal.Field("detail"), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("?sort=count")]
    [InlineData("?fields=count")]
    [InlineData("/_summary?sum=count")]
    public async Task A_path_is_not_taken_for_a_parameter_of_another_API(string query) =>
        Assert.EndsWith("a field 'count'.", await HintOf(_books + query), StringComparison.Ordinal);

    [Theory]
    [InlineData("pages=red", "tags")]
    [InlineData("on_not=1", "on_top")]
    public async Task Advice_on_another_API_does_not_hide_a_similar_field(string query, string field) =>
        Assert.Contains($"They have '{field}'.", await HintOf($"{_books}?{query}"), StringComparison.Ordinal);

    [Theory]
    [InlineData("filter[total][gte]=10", "a filter is total[gte]=10")]
    [InlineData("total[between]=10,20", "total[gte]=10&total[lte]=20")]
    public async Task A_refused_filter_of_another_API_gets_its_form_here(string mistake, string advice)
    {
        var refusal = (await Node.Get($"{_books}?{mistake}")).IsProblem(400, "invalid-request");
        Assert.Contains(advice, refusal.Field("detail"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_for_a_missing_field_gets_no_hint_about_values() => Assert.Null(await HintOf($"{_books}?tags[exists]=false"));

    [Theory]
    [InlineData("", "skip=50", ".offset=50", "\"items\":[]")]
    [InlineData("", "exclude=text", ".omit=text", "\"edda\",\"status\"")]
    [InlineData("", "fields=-text", ".omit=text", "\"edda\",\"status\"")]
    [InlineData("", "ids[]=edda", ".id[in]=edda,njala", Found)]
    [InlineData("", "maxTimeMS=30000", "timeout=30000", Found)]
    [InlineData("", "per_page=50", "limit=50", Found)]
    [InlineData("", "$orderby=total", "sort=-total", Found)]
    [InlineData("", "q=edda", "[title,author][like]=edda", Found)]
    [InlineData("", "start_key=edda", ".id[gte]=edda&.id[lte]=njala", Found)]
    [InlineData("", "status=in.(open,paid)", "status[in]=open,paid", Found)]
    [InlineData("/_summary", "top=10", ".sort=-count&.limit=10", "\"count\":1")]
    [InlineData("/_summary", "order_by=count", ".sort=-count&.limit=10", "\"count\":1")]
    [InlineData("/_summary", "offset=10", ".sort=-count&.limit=10", "\"count\":1")]
    [InlineData("/_summary", "select=price", ".avg=price", "\"avg\":{\"price\":4}")]
    [InlineData("/_summary", "interval=week", "group=at[week]", "2026-W52")]
    [InlineData("/_summary", "tz=CET", "group=at[day]&.zone=Europe/Berlin", "2026-12-23")]
    [InlineData("/_summary", "maxTimeMS=30000", "timeout=30000", "\"count\":1")]
    public async Task The_query_that_a_hint_advises_works(string route, string mistake, string advice, string result)
    {
        var response = await Node.Get($"{_books}{route}?{mistake}");
        Assert.Contains(advice, response.Field("hint") ?? response.Field("detail"), StringComparison.Ordinal);

        var followed = (await Node.Get($"{_books}{route}?{advice}")).Is(200);

        Assert.Contains(result, followed.Text, StringComparison.Ordinal);
        Assert.Null(followed.Field("hint"));
    }

    [Fact]
    public async Task A_POST_to_a_document_is_told_an_update_that_works()
    {
        const string Update = """{"$inc": {"stock": 1}}""";
        (await Node.Post($"{_books}/edda", "{}")).Is(405).AssertDetailContains(Update, $"{_books}/_update");

        (await Node.Send("PATCH", $"{_books}/edda", WebNode.Content(Update, "application/json"))).Is(200);
        (await Node.Post($"{_books}/_update", $$"""{"where":{"title":"edda"},"update":{{Update}}}""")).Is(200);

        Assert.Equal("2", (await Node.Get($"{_books}/edda")).Field("stock"));
    }

    private async Task<string?> HintOf(string url) => (await Node.Get(url)).Is(200).Field("hint");
}
