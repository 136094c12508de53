namespace RestReplicas.Tests.Api.Queries;

[Tier(Tier.Full)]
public sealed class StoppedQueryTests : FolderTest
{
    private const string MaxScan = "Documents:MaxScan";
    private const string GroupBytes = "Reads:GroupBytes";

    private static readonly (string, string)[] CountedParts = [QuerySteps.ExactCount, QuerySteps.InParts];

    [Fact]
    public async Task A_stopped_query_gets_422_that_says_how_to_get_the_answer()
    {
        var node = await StartWithShortScans();
        foreach (var target in (string[])["c?k=3", "c/_summary?sum=n", "c/_summary?group=k"])
        {
            (await node.GetQuery(target)).IsProblem(422, "needs-index").AssertDetailContains(MaxScan, "Prefer: partial");
        }

        Assert.Equal("3", (await node.GetQuery("c?k=3&limit=1")).IdNumbers());
        (await node.GetQuery("c?k=3&limit=1", QuerySteps.ExactCount)).IsProblem(422, "needs-index");
    }

    [Fact]
    public async Task A_stopped_query_returns_a_part_on_request_and_its_cursors_lead_to_the_rest()
    {
        var node = await StartWithShortScans();
        var page = await node.GetQuery("c?k=3", QuerySteps.InParts);
        Assert.Equal("3 13 23", page.IdNumbers());
        AssertHint(MaxScan, page);
        Assert.Equal("3 13 23 33 43 53 63 73 83 93", (await node.ReadToLastPage("c?k=3", page)).IdNumbers());

        var counted = await node.GetQuery("c?k=3&limit=1", CountedParts);
        Assert.False(counted.CountOfMatches().IsExact);
        Assert.InRange(counted.CountOfMatches().Count, 1, 3);
        AssertHint(MaxScan, counted);

        var totals = await node.GetQuery("c/_summary?sum=n", QuerySteps.InParts);
        Assert.Equal(300, totals.PageItems().SumOfTotals("n"));
        AssertHint(MaxScan, totals);
        Assert.Equal(4950, (await node.ReadToLastPage("c/_summary?sum=n", totals)).SumOfTotals("n"));
    }

    [Fact]
    public async Task A_stopped_sort_offset_or_search_for_top_groups_gets_422()
    {
        var node = await StartWithShortScans();
        foreach (var target in (string[])["c?sort=n", "c?k=3&.offset=5", "c/_summary?group=k&.sort=-count", "c/_summary?group=k&.limit=1"])
        {
            (await node.GetQuery(target, QuerySteps.InParts)).IsProblem(422, "needs-index").AssertDetailContains(MaxScan);
        }

        (await node.GetQuery("c?k=3&.offset=1")).IsProblem(422, "needs-index");
        Assert.Equal("13", (await node.GetQuery("c?k=3&.offset=1&limit=1")).IdNumbers());
    }

    [Fact]
    public async Task Top_groups_with_a_cursor_get_400()
    {
        var node = await StartWithShortScans();
        var cursor = (await node.GetQuery("c/_summary?group=k", QuerySteps.InParts)).Is(200).Field("next");
        Assert.NotNull(cursor);
        (await node.GetQuery($"c/_summary?group=k&cursor={cursor}&.sort=count")).IsProblem(400, "invalid-request");
        (await node.GetQuery($"c/_summary?group=k&cursor={cursor}&.limit=1")).IsProblem(400, "invalid-request");
    }

    /// <summary>A query first reads the clock after 4 MB, which here are more documents than any machine reads in a millisecond.</summary>
    [Fact]
    public async Task A_query_that_reaches_its_timeout_names_the_parameter()
    {
        const int Count = 35_000;
        var node = Own(await WebNode.StartAlone(Folder));
        await node.StoreNumbered("c", Numbers(Count));

        var page = await GetWithShortTimeout(node, "c?n=34999", QuerySteps.InParts);
        Assert.Empty(page.PageItems());
        AssertHint("timeout", page);
        Assert.Equal("34999", (await node.ReadToLastPage("c?n=34999", page)).IdNumbers());

        var counted = await GetWithShortTimeout(node, "c?k=3&limit=1", CountedParts);
        Assert.False(counted.CountOfMatches().IsExact);
        AssertHint("timeout", counted);

        var totals = await GetWithShortTimeout(node, "c/_summary?sum=k", QuerySteps.InParts);
        AssertHint("timeout", totals);
        Assert.Equal(Count / 10 * 45, (await node.ReadToLastPage("c/_summary?sum=k", totals)).SumOfTotals("k"));

        string[] targets = ["c?n=34999", "c/_summary?sum=k", "c?sort=-n", "c?k=3&.offset=3499", "c/_summary?group=k&.sort=-count"];
        foreach (var target in targets)
        {
            (await GetWithShortTimeout(node, target)).IsProblem(422, "needs-index").AssertDetailContains("timeout");
            (await node.GetQuery(target)).Is(200);
        }
    }

    [Fact]
    public async Task Groups_beyond_their_memory_come_in_pages_and_have_no_top()
    {
        var node = await StartWithManyGroups(groupBytes: "1");
        var first = await node.GetQuery("c/_summary?group=v[]", QuerySteps.InParts);
        Assert.NotNull(first.Field("next"));
        AssertHint(GroupBytes, first);
        Assert.Equal(30_000, (await node.ReadToLastPage("c/_summary?group=v[]", first)).Count);
        (await node.GetQuery("c/_summary?group=v[]&.sort=-count&.limit=1")).IsProblem(422, "needs-index").AssertDetailContains(GroupBytes);
    }

    [Fact]
    public async Task Many_groups_are_whole_with_the_default_memory()
    {
        var node = await StartWithManyGroups(groupBytes: "0");
        Assert.Equal(30_000, (await node.GetQuery("c/_summary?group=v[]")).PageItems().Count);
        Assert.Equal(
            """{"items":[{"by":{"v[]":29999},"count":1}],"next":null}""",
            (await node.GetQuery("c/_summary?group=v[]&.sort=-by.v[]&.limit=1")).Text);
    }

    private static IEnumerable<string> Numbers(int count) => Enumerable.Range(0, count).Select(n => $$"""{"n":{{n}},"k":{{n % 10}}}""");

    private static void AssertHint(string cause, TestResponse page) =>
        Assert.Contains(cause, page.Is(200).Field("hint"), StringComparison.Ordinal);

    /// <summary>Sends a query with the shortest timeout, and repeats it while that ends before the query begins.</summary>
    private static async Task<TestResponse> GetWithShortTimeout(WebNode node, string target, params (string Name, string Value)[] headers)
    {
        TestResponse? response = null;
        await Eventually.Holds(async () =>
        {
            response = await node.Get($"/v1/{target}&timeout=1", headers);
            return response.Status is not (429 or 503);
        });
        return response!;
    }

    private async Task<WebNode> StartWithShortScans()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        await node.StoreNumbered("c", Numbers(100));
        node.StopQueriesAfter(25);
        return node;
    }

    private async Task<WebNode> StartWithManyGroups(string groupBytes)
    {
        var node = Own(await WebNode.StartAlone(Folder, (GroupBytes, groupBytes)));
        await node.StoreNumbered("c", Enumerable.Range(0, 30_000).Chunk(100).Select(v => JsonSerializer.Serialize(new { v })));
        return node;
    }
}
