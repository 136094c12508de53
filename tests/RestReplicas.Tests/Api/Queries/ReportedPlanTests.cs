namespace RestReplicas.Tests.Api.Queries;

[Tier(Tier.Full)]
public class ReportedPlanTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Fact]
    public async Task Server_Timing_reports_the_page_and_its_count_separately()
    {
        await Node.StoreNumbered("timed", Orders(100), "n");
        Assert.Matches(
            "^list;dur=[0-9.]+;desc=\"20 documents read, index i0\", count;desc=\"0 documents read, index i0\"$",
            (await Node.GetQuery("timed?n[gte]=50&sort=n&limit=20", QuerySteps.ExactCount)).Is(200)["Server-Timing"]);

        var scan = await Node.GetQuery("timed?isOld=true&limit=20", QuerySteps.ExactCount);
        Assert.Equal((20, "without an index"), scan.TimingOf("list"));
        Assert.Equal((100, "without an index"), scan.TimingOf("count"));
        Assert.Equal((100, "without an index"), (await Node.GetQuery("timed/_summary?sum=n")).TimingOf("list"));
        Assert.Equal((5, "index i0"), (await Node.GetQuery("timed/_summary?sum=n&n[gte]=95")).TimingOf("list"));
        Assert.Equal((100, "without an index"), (await Node.Send("DELETE", "/v1/timed?isOld=false")).TimingOf("list"));
    }

    [Fact]
    public async Task Queries_for_one_end_of_a_collection_do_not_read_all_documents_before_it()
    {
        const int Count = 8000;
        await Node.StoreNumbered("growing", Orders(Count), "n", "isOld");
        (string Query, string Ids)[] examples =
        [
            ("n[gte]=7500", "7500 7501 7502"),
            ("n[gte]=7500&.offset=2", "7502 7503 7504"),
            ("n[lt]=500&sort=-.id", "499 498 497"),
            ("isOld[ne]=true", "7990 7991 7992"),
        ];
        foreach (var (query, ids) in examples)
        {
            var page = await Node.GetQuery($"growing?limit=3&{query}");
            Assert.Equal(ids, page.IdNumbers());
            AssertUsesIndex(query, page);
        }

        var patched = await Node.Merge("/v1/growing?n[gte]=7500&timeout=60000", """{"mark":true}""");
        Assert.Equal("""{"patched":500,"unfit":0,"next":null}""", patched.Text);
        AssertUsesIndex("PATCH", patched);

        var deleted = await Node.Send("DELETE", "/v1/growing?n[gte]=7500&timeout=60000");
        Assert.Equal("""{"deleted":500,"next":null}""", deleted.Text);
        AssertUsesIndex("DELETE", deleted);

        static void AssertUsesIndex(string request, TestResponse response) =>
            Assert.True(response.TimingOf("list").Documents < Count / 2, $"{request}: {response["Server-Timing"]}");
    }

    /// <summary>All orders but the last ten are old.</summary>
    private static IEnumerable<string> Orders(int count) =>
        Enumerable.Range(0, count).Select(n => JsonSerializer.Serialize(new { n, isOld = n < count - 10 }));
}
