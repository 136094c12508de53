using RestReplicas.Model.Aggregations;
using RestReplicas.Model.Filters;
using RestReplicas.Model.Lists;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Tests.Api.Queries;

[Tier(Tier.Full)]
public sealed class IndexedCountTests : FolderTest
{
    private static IEnumerable<string> Orders => Enumerable.Range(0, 100)
        .Select(n => $$"""{"n":{{n}},"status":{{n % 4}},"shop":{{n % 2}},"total":{{n}},"tags":[{{n % 5}},{{n % 10}}]}""");

    [Fact]
    public async Task A_count_that_an_index_decides_reads_no_documents()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        await node.StoreNumbered("orders", Orders, "status", "n", "shop,total", "tags[]");
        (string Where, int Count, string Index)[] examples =
        [
            ("""{"status":1}""", 25, "i0"),
            ("""{"status":{"$in":[1,2,2]}}""", 50, "i0"),
            ("""{"status":{"$ne":1}}""", 75, "i0"),
            ("""{"status":{"$nin":[1,2]}}""", 50, "i0"),
            ("""{"n":{"$gte":10,"$lt":40}}""", 30, "i1"),
            ("""{"n":{"$not":{"$gt":9}}}""", 10, "i1"),
            ("""{"$or":[{"n":{"$lt":10}},{"n":{"$lt":20}},{"n":99}]}""", 21, "i1"),
            ("""{"shop":1,"total":{"$gte":60}}""", 20, "i2"),
            ("""{"tags":3}""", 20, "i3"),
        ];
        foreach (var (filter, count, index) in examples)
        {
            var page = await node.PostQuery("orders/_find", $$"""{"where":{{filter}},"limit":2}""", QuerySteps.ExactCount);
            Assert.Equal($"{filter} ({count}, True) (0, index {index})", $"{filter} {page.CountOfMatches()} {page.TimingOf("count")}");

            var summary = await node.PostQuery("orders/_summary", $$"""{"where":{{filter}}}""");
            var total = Assert.Single(summary.PageItems()).GetProperty("count");
            Assert.Equal($"{filter} {count} (0, index {index})", $"{filter} {total} {summary.TimingOf("list")}");
        }

        Assert.Empty((await node.GetQuery("orders/_summary?status=9")).PageItems());
    }

    [Fact]
    public async Task A_stopped_count_of_one_key_continues_in_the_index_or_with_a_scan()
    {
        const int Documents = 60_000; // more than a plan reads before it can be stopped
        var node = Own(await WebNode.StartAlone(Folder));
        await node.StoreNumbered("orders", Enumerable.Repeat("""{"status":"paid"}""", Documents), "status");
        var reader = node.Services.GetRequiredService<DocumentReader>();
        var isPaid = new Filter.Field(FieldPath.Of("status"), new ValueTest.InRanges([KeyRange.Of(ValueKey.OfString("paid"u8))]));

        var first = Count(after: null, QueryStop.Time);
        Assert.Equal((0, $"{first.Matches - 1:D5}"), (first.Read, first.Next?.Id));

        var rest = Documents - first.Matches;
        Assert.Equal((rest, 0, null), Count(first.Next, stop: null));
        await node.Send("DELETE", "/v1/orders/_indexes/i0?timeout=60000");
        Assert.Equal((rest, rest, null), Count(first.Next, stop: null));

        (long Matches, long Read, QueryPosition? Next) Count(QueryPosition? after, QueryStop? stop)
        {
            var limits = new QueryLimits(Documents: 1, Rows: null, Bytes: null) { Pause = _ => stop };
            var query = new DocumentQuery("orders", [isPaid], new([]), after) { Limits = limits };
            var page = reader.Aggregate(query, () => new Aggregation([], []), Cancelled).Result;
            return (page.Aggregation.Groups.Single().Count, page.Cost.Rows, page.Next);
        }
    }

    [Fact]
    public async Task A_count_reads_only_the_documents_whose_index_entries_leave_a_doubt()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        var text = new string('x', 300);
        string[] doubtful =
        [
            "[1,2]", "[2]", $"\"{text}a\"", $"\"{text}a\"", $"\"{text}b\"",
            "\"2026-12-22T00:30:00+01:00\"", "\"2026-12-21T23:30:00-05:00\"", "\"2026-12-22 09:30:00\"", "\"2026-12-22T23:30:00-05:00\"",
        ];
        await node.StoreNumbered("mixed", doubtful.Concat(Enumerable.Repeat("1", 100)).Select(value => $$"""{"v":{{value}}}"""), "v");
        (string Test, int Count)[] examples =
        [
            ("1", 101),
            ("""{"$ne":1}""", 8),
            ($"\"{text}a\"", 2),
            ($$"""{"$nin":[3,"{{text}}a"]}""", 107),
            ("""{"$gte":"2026-12-22","$lt":"2026-12-23"}""", 3),
            ("""{"$gte":"2026-12-22T09:00:00","$lt":"2026-12-23"}""", 2),
        ];
        foreach (var (test, count) in examples)
        {
            var page = await node.PostQuery("mixed/_find", $$"""{"where":{"v":{{test}}},"limit":1}""", QuerySteps.ExactCount);
            Assert.Equal($"{test} ({count}, True)", $"{test} {page.CountOfMatches()}");
            Assert.InRange(page.TimingOf("count").Documents, 0, doubtful.Length);
        }
    }

    [Fact]
    public async Task A_count_excludes_expired_and_emptied_documents_whose_rows_still_exist()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        await node.KeepHiddenRows();
        await node.StoreNumbered("orders", Orders, "status");
        await Expire("00001", status: 1, year: 2001);
        await Expire("00002", status: 2, year: 2001);
        await Expire("00005", status: 1, year: 2099);
        Assert.Equal((24, true), (await Count()).CountOfMatches());
        Assert.InRange((await Count()).TimingOf("count").Documents, 0, 2);

        await Expire("00097", status: 1, year: 2001);
        (await node.Send("DELETE", "/v1/orders?all=true&keep=indexes")).Is(200);
        Assert.Equal((0, true), (await Count()).CountOfMatches());

        await node.StoreNumbered("orders", Orders.Take(40));
        await Expire("00009", status: 1, year: 2001);
        Assert.Equal((9, true), (await Count()).CountOfMatches());

        Task<TestResponse> Count() => node.GetQuery("orders?status=1&limit=1", QuerySteps.ExactCount);

        async Task Expire(string id, int status, int year) =>
            (await node.Put($"/v1/orders/{id}?expires={year}-01-01T00:00:00Z", $$"""{"status":{{status}}}""")).Is(200);
    }
}
