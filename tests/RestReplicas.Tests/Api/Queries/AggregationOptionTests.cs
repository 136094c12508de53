using RestReplicas.Model.Aggregations;
using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>Time zones, averages and hints of sums.</summary>
public class AggregationOptionTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("2026-12-31T23:00:00.000Z", "Europe/Berlin", "2027-01-01")]
    [InlineData("2026-12-31T22:59:59.9999Z", "Europe/Berlin", "2026-12-31")]
    [InlineData("2027-01-01T00:00:00+01:00", "UTC", "2026-12-31")]
    [InlineData("2026-03-28T22:30Z", "Europe/Berlin", "2026-03-28")]
    [InlineData("2026-03-29T22:30Z", "Europe/Berlin", "2026-03-30")]
    [InlineData("2026-10-24T22:30Z", "Europe/Berlin", "2026-10-25")]
    [InlineData("2026-10-25T22:30Z", "Europe/Berlin", "2026-10-25")]
    [InlineData("2050-07-01T22:30Z", "Europe/Berlin", "2050-07-02")]
    [InlineData("2026-12-22T18:15:00Z", "Asia/Kathmandu", "2026-12-23")]
    [InlineData("2026-12-22 02:30:00+01", "America/Argentina/Buenos_Aires", "2026-12-21")]
    [InlineData("2026-12-22T00:30:00.000+0100", "UTC", "2026-12-21")]
    [InlineData("2026-12-22T00:30:00+01:00[Europe/Berlin]", "UTC", "2026-12-21")]
    [InlineData("2026-12-22 23:30:00 UTC", "Europe/Berlin", "2026-12-23")]
    [InlineData("2026-12-22 23:30:00.000", "Europe/Berlin", "2026-12-22")]
    [InlineData("2026-12-22 22:00-23:00", "Europe/Berlin", "2026-12-22")]
    [InlineData("2026-12-22", "America/New_York", "2026-12-22")]
    [InlineData("9999-12-31T23:59:59Z", "Europe/Berlin", "9999-12-31")]
    [InlineData("0001-01-01T00:00:00Z", "America/New_York", "0001-01-01")]
    [InlineData("2026-12-22T18:30Z", "Asia/Calcutta", "2026-12-23")]
    [InlineData("2026-12-22T18:29Z", "Asia/Calcutta", "2026-12-22")]
    [InlineData("2026-12-22T22:00Z", "Europe/Kiev", "2026-12-23")]
    [InlineData("2026-12-22T18:30Z", "+05:30", "2026-12-23")]
    [InlineData("2026-12-22T02:59Z", "-03:00", "2026-12-21")]
    [InlineData("2026-12-22T23:59Z", "Etc/Unknown", "2026-12-22")]
    [InlineData("2026-12-22T23:00Z", "W. Europe Standard Time", "2026-12-23")]
    [InlineData("2026-09-05T03:30Z", "America/Santiago", "2026-09-04")]
    [InlineData("2026-09-06T03:30Z", "America/Santiago", "2026-09-05")]
    [InlineData("2026-04-04T03:30Z", "America/Santiago", "2026-04-04")]
    [InlineData("2026-10-28T21:30Z", "Africa/Cairo", "2026-10-29")]
    [InlineData("2026-03-26T21:30Z", "Asia/Jerusalem", "2026-03-26")]
    [InlineData("in the course of tomorrow", "UTC", "")]
    public void Grouping_by_day_uses_the_date_in_the_requested_time_zone(string time, string zone, string day)
    {
        var document = new ListedDocument("x", default, 0, Encoding.UTF8.GetBytes($$"""{"at":"{{time}}"}"""));
        Assert.Equal(day, Encoding.UTF8.GetString(ValueKey.TextOf(ByDay(FieldPath.Of("at"), zone).GroupOf(document.KeyAt(FieldPath.Of("at"))))));
    }

    [Fact]
    public void Grouping_updatedAt_by_day_uses_the_requested_time_zone()
    {
        var document = new ListedDocument("x", default, updatedAt: 1_798_758_000_000, "{}"u8);
        Assert.Equal("2027-01-01"u8, ValueKey.TextOf(ByDay(FieldPath.UpdatedAt, "Europe/Berlin").GroupOf(document.KeyAt(FieldPath.UpdatedAt))));
    }

    [Theory]
    [InlineData("0.1 0.2", "0.15")]
    [InlineData("100 100.00", "100")]
    [InlineData("1 -1", "0")]
    [InlineData("1 0 0", "0.3333333333333333")]
    [InlineData("-1 -1 0", "-0.6666666666666667")]
    [InlineData("9999999999999999999999999999 9999999999999999999999999998", "9999999999999999999999999998.5")]
    public void An_average_is_exact_for_a_terminating_decimal_and_rounded_for_a_repeating_decimal(string numbers, string average)
    {
        var totals = new NumberTotals();
        Array.ForEach(numbers.Split(' '), number => totals.Add(Encoding.UTF8.GetBytes(number)));
        Assert.Equal(average, totals.Average);
    }

    [Fact]
    public async Task An_aggregation_adds_long_decimals_and_the_results_of_increment()
    {
        await Node.Put("/v1/nets/a", """{"net":100}""");
        await Node.Put("/v1/nets/b", """{"net":84.03361344537815126050420168}""");
        await Node.Put("/v1/nets/c", """{"net":42.00000000000000005551115123125783}""");
        await Node.Put("/v1/nets/d", """{"net":1e999}""");

        Assert.Equal(
            """{"items":[{"by":{},"count":4,"sum":{"net":226.03361344537815131601535291125783},"skipped":{"net":1}}],"next":null}""",
            (await Node.Get("/v1/nets/_summary?sum=net")).Is(200).Text);
    }

    [Fact]
    public async Task An_aggregation_returns_averages_grouped_by_year_in_a_time_zone()
    {
        await Node.Put("/v1/years/a", """{"at":"2026-12-31T23:00:00.000Z","price":100}""");
        await Node.Put("/v1/years/b", """{"at":"2027-01-01T00:00:00+01:00","price":50.5}""");
        await Node.Put("/v1/years/c", """{"at":"2027-06-01"}""");
        await Node.Put("/v1/years/d", """{"at":"2026-12-31T23:00:00"}""");

        Assert.Equal(
            """{"items":[{"by":{"at":"2026"},"count":1,"sum":{"price":0},"skipped":{"price":1}},"""
            + """{"by":{"at":"2027"},"count":3,"sum":{"price":150.5},"avg":{"price":75.25},"skipped":{"price":1}}],"next":null}""",
            (await Node.Get("/v1/years/_summary?group=at[year]&.zone=Europe/Berlin&.avg=price")).Is(200).Text);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_multi_page_aggregation_omits_averages_and_its_cursor_requires_the_same_time_zone()
    {
        var directory = TemporaryFolders.CreateFolder();
        await using (var node = await WebNode.StartAlone(directory.FullName, ("Documents:MaxScan", "1000")))
        {
            foreach (var part in Enumerable.Range(0, 1001).Chunk(1000))
            {
                var puts = part.Select(n => $$$"""{"op":"put","collection":"c","id":"{{{n:D4}}}","document":{"n":2}}""");
                (await node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', puts)}}]}""")).Is(200);
            }

            const string Url = "/v1/c/_summary?group=.updatedAt[year]&.avg=n";
            var first = (await node.Get($"{Url}&.zone=UTC", QuerySteps.InParts)).Is(200);
            List<TestResponse> pages = [first];
            while (pages[^1].Field("next") is { } next)
            {
                pages.Add((await node.Get($"{Url}&.zone=UTC&cursor={next}")).Is(200));
            }

            var items = pages.SelectMany(page => page.Json.GetProperty("items").EnumerateArray()).ToList();
            Assert.Equal(2002, items.Sum(item => item.GetProperty("sum").GetProperty("n").GetInt32()));
            Assert.DoesNotContain(items, item => item.TryGetProperty("avg", out _));
            Assert.All(pages, page => Assert.Contains("several pages", page.Field("hint"), StringComparison.Ordinal));
            Assert.Equal("cursor", (await node.Get($"{Url}&cursor={first.Field("next")}")).IsProblem(400, "invalid-request")
                .Field("parameter"));
        }

        directory.Delete(recursive: true);
    }

    [Theory]
    [InlineData("group=at[day]&.zone=Europe/Atlantis", ".zone", "no time zone")]
    [InlineData("group=at[day]&.zone=Europe", ".zone", "no time zone")]
    [InlineData("group=at[day]&.zone=Europe/BERLIN", ".zone", "no time zone")]
    [InlineData("group=at[day]&.zone=Europe/../UTC", ".zone", "no time zone")]
    [InlineData("group=at[day]&.zone=UTC%2B23", ".zone", "no time zone")]
    [InlineData("group=at[day]&.zone=%2B23:00", ".zone", "no time zone")]
    [InlineData("group=at&.zone=UTC", ".zone", "at[day]")]
    [InlineData(".avg=.id", ".avg", "paths to numbers")]
    [InlineData("group=at[day]&.tz=UTC", ".tz", ".zone=")]
    [InlineData(".sum=price", ".sum", "sum=price")]
    public async Task An_invalid_aggregation_option_gets_400_with_advice(string query, string parameter, string advice) =>
        Assert.Equal(parameter, (await Node.Get($"/v1/c/_summary?{query}")).IsProblem(400, "invalid-request").AssertDetailContains(advice)
            .Field("parameter"));

    [Theory]
    [InlineData("sales/_summary?group=at[day]&tz=Europe/Berlin", ".zone=")]
    [InlineData("sales/_summary?groupBy=k&sum=price", "group=status")]
    [InlineData("sales/_summary?count=true", "Every group has 'count'")]
    [InlineData("sales/_summary?zone=North", "'north'")]
    [InlineData("sales/_summary?prise=1", "They have 'price'")]
    [InlineData("sales/_summary?.avg=text", "strings are skipped")]
    [InlineData("sales/_summary?group=price[month]", "has a time")]
    [InlineData("sale/_summary", "'sales'")]
    [InlineData("sales?groupBy=k", "_summary")]
    [InlineData("sales/_summary?zone=north&group=at[day]&sum=price", null)]
    [InlineData("sales/_summary?group=.updatedBy", null)]
    public async Task An_aggregation_that_finds_no_groups_or_numbers_gets_a_hint(string request, string? hint)
    {
        await Node.Put("/v1/sales/a", """{"at":"2026-12-22","price":1,"text":"19.90","zone":"north","tags":["a"]}""");
        var found = (await Node.Get($"/v1/{request}")).Is(200).Field("hint");
        Assert.True(hint is null ? found is null : found?.Contains(hint, StringComparison.Ordinal) == true, found);
    }

    private static GroupPath ByDay(FieldPath path, string name)
    {
        var zone = ZonedTime.FindZone(name);
        Assert.NotNull(zone);
        return new(path, TimeUnit.Day) { Zone = zone };
    }
}
