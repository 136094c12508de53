namespace RestReplicas.Tests.Api.Queries;

/// <summary>Times with a zone, stored days, the case of letters, and arrays on the way of an index's path.</summary>
public sealed class CollationTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    /// <summary>At 5, 0 and 2 o'clock UTC.</summary>
    internal static readonly string[] Meetings =
        ["2027-03-01T00:00:00-05:00[America/New_York]", "2027-03-01T09:00+09:00[Asia/Tokyo]", "2027-03-01T03:00:00+01:00[Europe/Berlin]"];

    private readonly string _c = $"things{Guid.NewGuid():N}";

    public static MatrixTheoryData<(string Filter, string Ids), bool> RangesOfDays => new(
        [
            ("v[gte]=2026-05-01T00:00:00.000Z&v[lt]=2026-06-01T00:00:00.000Z", "1 2 4"),
            ("v[gte]=2026-05-01T00:00:00+02:00&v[lt]=2026-06-01T00:00:00+02:00", "1 2 4"),
            ("v[gte]=2026-05-01T00:00-07:00[America/Phoenix]&v[lt]=2026-06-01T00:00-07:00", "1 2 4"),
            ("v[gte]=2026-05-01T00:00&v[lt]=2026-06-01 00:00:00", "1 2 4"),
            ("v[gt]=2026-05-01T00:00:00Z&v[lte]=2026-06-01T00:00:00Z", "2 3"),
            ("v[gte]=2026-05-01T00:00:01+02:00", "2 3"),
            ("v[lt]=2026-04-30T23:00:00-05:00", "0"),
        ],
        [false, true]);

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_time_with_a_zone_is_an_instant(bool isIndexed)
    {
        await Store(isIndexed, Meetings);

        Assert.Equal("1 2 0", (await Node.GetQuery($"{_c}?sort=v")).IdNumbers());
        Assert.Equal("2", (await Node.GetQuery($"{_c}?v=2027-03-01T02:00:00Z")).IdNumbers());
        Assert.Equal("0", (await Node.GetQuery($"{_c}?v[gt]=2027-03-01T11:00:00+09:00[Asia/Tokyo]")).IdNumbers());
        var groups = (await Node.GetQuery($"{_c}/_summary?group=v[hour]&.zone=UTC")).PageItems();
        var hours = groups.Select(group => group.GetProperty("by").GetProperty("v").GetString());
        Assert.Equal(["2027-03-01T00", "2027-03-01T02", "2027-03-01T05"], hours);

        (await Node.Send("DELETE", $"/v1/{_c}?v[lt]=2027-03-01T01:00:00Z")).Is(200);

        Assert.Equal("0 2", (await Node.GetQuery($"{_c}?limit=9")).IdNumbers());
    }

    [Theory]
    [InlineData("$min", 1)]
    [InlineData("$max", 0)]
    public async Task An_update_keeps_the_earlier_or_the_later_instant(string name, int kept)
    {
        await Store(isIndexed: false, Meetings[0]);

        (await Node.Send("PATCH", $"/v1/{_c}/00000", WebNode.Content($$"""{"{{name}}":{"v":"{{Meetings[1]}}"} }"""))).Is(200);

        Assert.Equal(Meetings[kept], (await Node.Get($"/v1/{_c}/00000")).Field("v"));
    }

    [Theory, MemberData(nameof(RangesOfDays))]
    public async Task Beside_a_time_a_stored_day_is_its_midnight_in_that_offset((string Filter, string Ids) range, bool isIndexed)
    {
        await Store(isIndexed, "2026-04-30", "2026-05-01", "2026-05-31", "2026-06-01", "2026-05");

        var page = await Node.GetQuery($"{_c}?{range.Filter}&limit=1", QuerySteps.ExactCount);

        Assert.Equal(range.Ids, (await Node.GetQuery($"{_c}?{range.Filter}")).IdNumbers());
        Assert.Equal((range.Ids.Split(' ').Length, true), page.CountOfMatches());
    }

    [Theory]
    [InlineData("Émile", "éMILE", true)]
    [InlineData("ΟΔΟΣ", "οδος", true)]
    [InlineData("\u023A", "\u2C65", true)] // two bytes, and three
    [InlineData("\U00010400", "\U00010428", true)]
    [InlineData("STRAẞE", "straße", true)]
    [InlineData("STRASSE", "straße", false)]
    [InlineData("Émile", "Emile", false)]
    [InlineData("\u212Aate", "kate", false)]
    [InlineData("\u017Fam", "sam", false)]
    [InlineData("\u0130da", "ida", false)]
    [InlineData("\u0131da", "IDA", false)]
    public async Task A_unique_index_and_ieq_ignore_the_case_of_all_letters(string stored, string other, bool areEqual)
    {
        (await Node.Put($"/v1/{_c}/_indexes/v", """{"path":"v","unique":true,"ignoreCase":true}""")).Is(201);
        await Store(isIndexed: false, stored);

        var found = await Node.PostQuery($"{_c}/_find", $$"""{"where":{"v":{"$ieq":"{{other}}"} } }""");

        Assert.Equal(areEqual ? "0" : "", found.IdNumbers());
        (await Node.Put($"/v1/{_c}/other", $$"""{"v":"{{other}}"}""")).Is(areEqual ? 409 : 201);
    }

    [Theory]
    [InlineData("refund.code")]
    [InlineData("refund.code[]")]
    [InlineData("refund.code,n")]
    public async Task A_look_up_reads_its_matches_and_the_documents_that_have_an_array_on_the_way_now(string paths)
    {
        await Node.StoreNumbered(_c, [.. Enumerable.Repeat("{}", 600), """{"refund":{"code":"r"}}"""], paths);

        (await Node.Put($"/v1/{_c}/00001", """{"refund":[{"code":"r"}]}""")).Is(200);
        Assert.Equal(("1 600", 2), await LookUp());

        (await Node.Put($"/v1/{_c}/00001", "{}")).Is(200);
        Assert.Equal(("600", 1), await LookUp());

        async Task<(string Ids, int Read)> LookUp()
        {
            var page = await Node.GetQuery($"{_c}?refund.code=r");
            return (page.IdNumbers(), page.TimingOf("list").Documents);
        }
    }

    private Task Store(bool isIndexed, params string[] values) =>
        Node.StoreNumbered(_c, values.Select(value => $$"""{"v":"{{value}}"}"""), isIndexed ? ["v"] : []);
}
