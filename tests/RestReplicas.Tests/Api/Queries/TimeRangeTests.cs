namespace RestReplicas.Tests.Api.Queries;

/// <summary>As the bound of a range, a time of day is an instant, and a date is the whole day.</summary>
public sealed class TimeRangeTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private static readonly string[] Times =
    [
        "2026-03-09T23:59:59Z", "2026-03-10", "2026-03-10T12:00:00Z", "2026-03-10 12:00", "2026-03-10T12:00:00.5+01:00",
        "2026-03-11T00:00:00Z", "2026-04-01T00:00:00Z",
    ];

    /// <summary>In Berlin, 25 October has 25 hours: from 22:00 on the 24th to 23:00 on the 25th, in UTC.</summary>
    private static readonly string[] AroundClockChange =
    [
        "2026-10-24T21:59:59Z", "2026-10-24T22:00:00Z", "2026-10-24 18:30:00 -0400 EDT", "2026-10-25T00:30:00", "2026-10-25T22:59:59.9Z",
        "2026-10-26T12:59:00+14:00", "2026-10-25T23:00:00Z", "2026-10-26",
    ];

    private readonly string _c = $"orders{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("lte", "2026-03-10", "0 1 2 3 4")]
    [InlineData("gt", "2026-03-10", "5 6")]
    [InlineData("lt", "2026-03-10", "0")]
    [InlineData("gte", "2026-03-10", "1 2 3 4 5 6")]
    [InlineData("gt", "2026-03", "6")]
    [InlineData("lte", "2026-03-10T12:00", "0 1 2 3")]
    [InlineData("gt", "2026-03-10T12:00", "4 5 6")]
    [InlineData("gte", "2026-03-10 12:00:00.000", "2 3 4 5 6")]
    [InlineData("lt", "2026-03-10T12:00:00.5", "0 1 2 3")]
    public async Task A_range_has_one_meaning_in_both_forms_with_and_without_an_index(string relation, string bound, string expected)
    {
        foreach (var name in await Store(Times))
        {
            var inUrl = await Node.GetQuery($"{name}?at[{relation}]={bound}", QuerySteps.ExactCount);
            var inJson = await Node.PostQuery($"{name}/_find", $$"""{"where":{"at":{"${{relation}}":"{{bound}}"} } }""");
            var deletion = await Node.Send("DELETE", $"/v1/{name}?at[{relation}]={bound}");

            var count = expected.Split(' ').Length;
            Assert.Equal((expected, expected), (inUrl.IdNumbers(), inJson.IdNumbers()));
            Assert.Equal((count, $"{count}"), (inUrl.CountOfMatches().Count, deletion.Is(200).Field("deleted")));
        }
    }

    [Theory]
    [InlineData("at[gte]=2026-10-25&at[lte]=2026-10-25", 5)]
    [InlineData("at[gte]=2026-10-25&at[lt]=2026-10-26", 5)]
    [InlineData("at[gt]=2026-10-25", 2)]
    [InlineData("at[lte]=2026-10-25T00:30", 4)]
    [InlineData("at[gte]=2026-10-25T23:00:00Z", 2)]
    public async Task With_a_zone_a_bound_without_an_offset_is_in_that_zone(string filters, int expected)
    {
        foreach (var name in await Store(AroundClockChange))
        {
            var groups = (await Node.GetQuery($"{name}/_summary?{filters}&.zone=Europe/Berlin&group=at[day]")).PageItems();
            var total = (await Node.GetQuery($"{name}/_summary?{filters}&.zone=Europe/Berlin")).PageItems();

            Assert.Equal((expected, expected), (groups.Sum(CountOf), total.Sum(CountOf)));
        }
    }

    [Theory]
    [InlineData("lte", "1000-01", "0 3")]
    [InlineData("gt", "1000-01", "1 2 4")]
    [InlineData("gte", "1000-01", "0 1 2 3 4")]
    [InlineData("lte", "1000-01-15", "0 3")]
    [InlineData("gt", "1000-01-15", "1 2 4")]
    public async Task A_string_that_only_begins_like_a_date_is_a_plain_string(string relation, string bound, string expected)
    {
        foreach (var name in await Store(["1000-01", "1000-01-A", "1000-02", "1000-01-15", "1000-01-15-hello"]))
        {
            var page = await Node.GetQuery($"{name}?at[{relation}]={bound}", QuerySteps.ExactCount);

            Assert.Equal((expected, expected.Split(' ').Length), (page.IdNumbers(), page.CountOfMatches().Count));
        }
    }

    [Fact]
    public async Task The_latest_time_is_a_bound_in_a_western_zone()
    {
        await Write();

        var totals = await Node.GetQuery($"{_c}/_summary?.updatedAt[lte]=9999-12-31T23:59:59.9999999&.zone=America/New_York");

        Assert.Equal(1, totals.PageItems().Sum(CountOf));
    }

    [Fact]
    public async Task A_zone_applies_to_the_time_of_a_write()
    {
        var written = await Write();
        var clock = written.ToOffset(TimeSpan.FromHours(5)).ToString("yyyy-MM-dd'T'HH:mm:ss.fff", CultureInfo.InvariantCulture);

        var totals = await Node.PostQuery($"{_c}/_summary", $$"""{"where":{".updatedAt":{"$gte":"{{clock}}"} },"zone":"+05:00"}""");

        Assert.Equal(1, totals.PageItems().Sum(CountOf));
    }

    [Theory]
    [InlineData("yyyy-MM-dd'T'HH:mm:ss'Z'", true)]
    [InlineData("yyyy-MM-dd'T'HH:mm", true)]
    [InlineData("yyyy-MM-dd", false)]
    public async Task A_write_is_after_the_beginning_of_its_second_but_not_after_its_day(string format, bool isAfter)
    {
        var bound = (await Write()).ToString(format, CultureInfo.InvariantCulture);

        var after = await Node.GetQuery($"{_c}?.updatedAt[gt]={bound}");
        var deletion = await Node.PostQuery($"{_c}/_delete", $$"""{"where":{".updatedAt":{"$lte":"{{bound}}"} } }""");

        Assert.Equal(isAfter ? (1, "0") : (0, "1"), (after.PageItems().Count, deletion.Is(200).Field("deleted")));
    }

    [Fact]
    public async Task Every_write_is_after_a_time_before_1970()
    {
        await Write();

        Assert.Single((await Node.GetQuery($"{_c}?.updatedAt[gt]=0001-01-01T00:00:00Z")).PageItems());
    }

    [Fact]
    public async Task The_filter_of_a_unique_index_compares_a_date_as_a_plain_string()
    {
        const string Index = """{"path":"n","unique":true,"filter":{"at":{"$gt":"2026-03-10"}}}""";
        const string Afternoon = """{"n":1,"at":"2026-03-10T15:00:00Z"}""";
        (await Node.Put($"/v1/{_c}/_indexes/n", Index)).Is(201);

        (await Node.Put($"/v1/{_c}/a", Afternoon)).Is(201);
        (await Node.Put($"/v1/{_c}/b", Afternoon)).IsProblem(409, "not-unique");
    }

    private static int CountOf(JsonElement group) => group.GetProperty("count").GetInt32();

    /// <summary>Writes a document, again if it falls on the beginning of a second. Returns the time.</summary>
    private async Task<DateTimeOffset> Write()
    {
        await Node.Put($"/v1/{_c}/a", "{}");
        var written = (await Node.GetQuery($"{_c}?.id=a")).PageItems()[0].GetProperty("updatedAt").GetDateTimeOffset();
        return written.Millisecond == 0 ? await Write() : written;
    }

    private async Task<string[]> Store(string[] times)
    {
        var documents = Array.ConvertAll(times, time => $$"""{"at":"{{time}}"}""");
        await Node.StoreNumbered(_c, documents);
        await Node.StoreNumbered($"{_c}-indexed", documents, "at");
        return [_c, $"{_c}-indexed"];
    }
}
