namespace RestReplicas.Tests.Api.Queries;

/// <summary>A query is refused if a part of it would have no effect, or would be taken for a filter.</summary>
public sealed class MistakenQueryTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>, IAsyncLifetime
{
    private const string Order = """{"tenant":"x","total":1,"tags":["a"],"lines":[{"price":2}],"text":"t"}""";

    private readonly string _c = $"orders{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    public async ValueTask InitializeAsync() => await Node.StoreNumbered(_c, [Order, Order], "tenant");

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("", "_find")]
    [InlineData("/_summary", "_summary")]
    public async Task A_GET_with_a_filter_in_its_body_is_refused(string route, string advice)
    {
        var refusal = await Node.Send("GET", $"/v1/{_c}{route}", WebNode.Content("""{"where":{"tenant":"y"}}"""));

        refusal.IsProblem(400, "invalid-request").AssertDetailContains(advice);
        (await Node.Send("GET", $"/v1/{_c}{route}", WebNode.Content("{}"))).Is(200);
    }

    [Theory]
    [InlineData("?offset=1", ".offset=50")]
    [InlineData("?skip=1", ".offset=50")]
    [InlineData("?tenant=x&page=1", "page[eq]")]
    [InlineData("/_summary?avg=total", ".avg=price")]
    [InlineData("?sort=tags", "tags.0")]
    [InlineData("?sort=lines.price", "lines.0.price")]
    [InlineData("?sort=-Total", "'total'")]
    [InlineData("?sort=total:desc", "sort=-total")]
    [InlineData("?fields=-text", ".omit=text")]
    [InlineData("/_summary?group=tags", "tags[]")]
    [InlineData("/_summary?sum=lines.price", "lines[].price")]
    [InlineData("/_summary?sum=Total", "'total'")]
    public async Task The_refusal_says_what_to_write(string target, string advice) =>
        (await Node.Get($"/v1/{_c}{target}")).IsProblem(400, "invalid-request").AssertDetailContains(advice);

    [Theory]
    [InlineData("?page[eq]=1")]
    [InlineData("-empty?page=1")]
    [InlineData("?sort=-pinnedAt")]
    [InlineData("?sort=totals")]
    [InlineData("/_summary?sum=refund")]
    public async Task A_field_that_no_document_has_yet_is_accepted(string target) => (await Node.Get($"/v1/{_c}{target}")).Is(200);

    [Fact]
    public async Task One_document_with_the_field_is_enough_wherever_it_is()
    {
        await Node.StoreNumbered(_c, Enumerable.Repeat(Order, 1500).Append("""{"page":7,"Total":1,"tags":"a"}"""));

        Assert.Empty((await Node.GetQuery($"{_c}?tenant=x&page=1")).PageItems());
        (await Node.GetQuery($"{_c}?sort=Total")).Is(200);
        (await Node.GetQuery($"{_c}?sort=-tags")).Is(200);
    }
}
