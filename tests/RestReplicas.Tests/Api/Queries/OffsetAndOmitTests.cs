namespace RestReplicas.Tests.Api.Queries;

public class OffsetAndOmitTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    private static IEnumerable<string> TenNumbers => Enumerable.Range(0, 10).Select(n => $$"""{"n":{{n}},"offset":{{n % 2}}}""");

    [Theory]
    [InlineData(".offset=0", "0 1 2", 10)]
    [InlineData(".offset=3", "3 4 5", 10)]
    [InlineData(".offset=8", "8 9", 10)]
    [InlineData(".offset=10", "", 10)]
    [InlineData(".offset=10000", "", 10)]
    [InlineData(".offset=2&sort=-n", "7 6 5", 10)]
    [InlineData(".offset=2&n[gte]=6", "8 9", 4)]
    [InlineData(".offset=5&n[gte]=6", "", 4)]
    [InlineData(".offset=1&offset=1", "3 5 7", 5)]
    public async Task An_offset_skips_matches_but_the_count_includes_them(string query, string ids, int count)
    {
        await Node.StoreNumbered("numbers", TenNumbers);
        var page = await Node.GetQuery($"numbers?limit=3&{query}", QuerySteps.ExactCount);
        Assert.Equal(ids, page.IdNumbers());
        Assert.Equal((count, true), page.CountOfMatches());
    }

    [Theory]
    [InlineData("")]
    [InlineData("&.offset=3")]
    [InlineData("&.offset=1")]
    public async Task A_cursor_already_includes_the_offset(string offset)
    {
        await Node.StoreNumbered("numbers", TenNumbers);
        var cursor = (await Node.GetQuery("numbers?n[gt]=0&limit=2&.offset=3")).Is(200).Field("next");
        var page = await Node.GetQuery($"numbers?n[gt]=0&limit=2&cursor={cursor}{offset}", QuerySteps.ExactCount);
        Assert.Equal("6 7", page.IdNumbers());
        Assert.Equal((9, true), page.CountOfMatches());
    }

    [Fact]
    public async Task A_numbered_page_that_is_too_large_gets_422_and_a_list_ends_early()
    {
        const string Query = "large?fields=n&limit=5";
        await using var cluster = await WebCluster.Start(1, ("Storage:MaxPageBytes", "4096"));
        var node = await cluster.Leader();
        await node.StoreNumbered("large", Enumerable.Range(0, 10).Select(n => $$"""{"n":{{n}},"text":"{{new string('x', 1300)}}"}"""));

        var refusal = await node.GetQuery($"{Query}&.offset=0");
        var page = await node.GetQuery(Query);

        refusal.IsProblem(422, "needs-index").AssertDetailContains("Only 3 of the page's 5 documents", "lower 'limit'");
        Assert.Equal("0 1 2", page.IdNumbers());
        Assert.Equal("0 1 2 3 4 5 6 7 8 9", (await node.ReadToLastPage(Query, page)).IdNumbers());
        foreach (var other in new[] { Query, $"{Query}&.offset=8", "large?limit=3&.offset=3" })
        {
            Assert.Null((await node.GetQuery(other)).Is(200).Field("hint"));
        }
    }

    [Theory]
    [InlineData("""{"a":1,"b":2.50,"c":"M\u00fcller","d":1e1}""", "a", """{"b":2.50,"c":"M\u00fcller","d":1e1}""")]
    [InlineData("""{"a":1,"b":2}""", "b,a", "{}")]
    [InlineData("""{"a":1}""", "a.b,c", """{"a":1}""")]
    [InlineData("""{"\u0061":1,"b":2}""", "a", """{"b":2}""")]
    [InlineData("""{"a":{"b":1,"c":2},"b":3}""", "a.b", """{"a":{"c":2},"b":3}""")]
    [InlineData("""{"a":{"b":1,"c":2},"b":3}""", "a.b,a", """{"b":3}""")]
    [InlineData("""{"a":[{"b":1,"c":2},3,{"b":4}]}""", "a.b", """{"a":[{"c":2},3,{}]}""")]
    [InlineData("""{"a":[{"b":1,"c":2}]}""", "a[].b", """{"a":[{"c":2}]}""")]
    [InlineData("""{"a":[5,6,7,8]}""", "a.0,a.2", """{"a":[6,8]}""")]
    [InlineData("""{"a":[{"b":1,"c":2},{"b":3,"c":4}]}""", "a.0.b,a.c", """{"a":[{},{"b":3}]}""")]
    public async Task Omit_removes_the_named_fields_and_keeps_the_bytes_of_other_values(string document, string paths, string expected)
    {
        await Node.StoreNumbered("omitted", [document]);
        var byUrl = await Node.GetQuery($"omitted?.omit={paths}");
        var byBody = await Node.PostQuery("omitted/_find", JsonSerializer.Serialize(new { omit = paths.Split(',') }));
        Assert.Equal(expected, Assert.Single(byUrl.PageItems()).GetProperty("document").GetRawText());
        Assert.Equal(expected, Assert.Single(byBody.PageItems()).GetProperty("document").GetRawText());
    }

    [Theory]
    [InlineData(32, 200)]
    [InlineData(33, 400)]
    public async Task Omit_takes_up_to_32_paths(int paths, int status) =>
        (await Node.GetQuery($"numbers?.omit={string.Join(',', Enumerable.Range(0, paths).Select(n => $"f{n}"))}")).Is(status);

    [Theory]
    [InlineData(".offset=-1", "offset")]
    [InlineData(".offset=10001", "offset")]
    [InlineData(".offset=1.5", "offset")]
    [InlineData(".omit=a&fields=b", "omit")]
    [InlineData(".omit=.id", "omit")]
    [InlineData(".omit=a,.updatedAt", "omit")]
    public async Task An_invalid_offset_or_omit_gets_400(string query, string name) =>
        Assert.Contains(name, (await Node.GetQuery($"numbers?{query}")).IsProblem(400, "invalid-request").Text, StringComparison.Ordinal);

    [Theory]
    [InlineData(".offset=1", "\"offset\":1")]
    [InlineData(".omit=n", "\"omit\":[\"n\"]")]
    public async Task Aggregations_and_bulk_changes_refuse_offset_and_omit(string inUrl, string inBody)
    {
        await Node.StoreNumbered("kept", TenNumbers);
        TestResponse[] responses =
        [
            await Node.GetQuery($"kept/_summary?{inUrl}"),
            await Node.Send("DELETE", $"/v1/kept?n[gte]=0&{inUrl}"),
            await Node.Merge($"/v1/kept?n[gte]=0&{inUrl}", """{"n":0}"""),
            await Node.PostQuery("kept/_summary", $$"""{"sum":"n",{{inBody}}}"""),
            await Node.PostQuery("kept/_delete", $$"""{"all":true,{{inBody}}}"""),
            await Node.PostQuery("kept/_patch", $$"""{"all":true,"patch":{"n":0},{{inBody}}}"""),
        ];
        Assert.All(responses, response => response.IsProblem(400, "invalid-request"));
        Assert.Equal(45, (await Node.GetQuery("kept/_summary?sum=n")).PageItems().SumOfTotals("n"));
    }
}
