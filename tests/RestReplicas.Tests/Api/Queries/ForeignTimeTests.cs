using RestReplicas.Tests.Api.Constraints;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>A range whose time would be compared as text with stored RFC 3339 times is refused.</summary>
public sealed class ForeignTimeTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const string InGo = "2026-12-22 07:00:00 -0500 EST";

    private readonly string _c = $"events{Guid.NewGuid():N}";

    public static MatrixTheoryData<string, bool> Bounds => new(
        [
            InGo, "2026-12-22[America/New_York]", "2026-12-22 07:00:00 -0500", "2026-12-22 07:00:00 UTC-5", "2026-12-22 07:00:00 EST",
            "2026-3-1", "2026-3", "2026-12-22 7:00", "6/1/2026", "22.12.2026", "Tue Dec 22 2026 07:00:00 GMT-0500", "2026-02-30T00:00:00Z",
            "March 10, 2026", "2026-W11",
        ],
        [false, true]);

    private WebNode Node => fixture.Node;

    [Theory, MemberData(nameof(Bounds))]
    public async Task Every_route_refuses_the_bound(string bound, bool isIndexed)
    {
        await Store(isIndexed, "2026-12-22T09:00:00Z", "2026-12-22T13:00:00Z");
        var filter = $"at[gt]={Uri.EscapeDataString(bound)}";
        var where = $$$""" "where":{"at":{"$gt":"{{{bound}}}"}} """;

        TestResponse[] responses =
        [
            await Node.GetQuery($"{_c}?{filter}", QuerySteps.ExactCount),
            await Node.GetQuery($"{_c}/_summary?{filter}"),
            await Node.Send("DELETE", $"/v1/{_c}?{filter}"),
            await Node.PostQuery($"{_c}/_find", $"{{{where}}}"),
            await Node.PostQuery($"{_c}/_delete", $"{{{where},\"all\":true}}"),
            await Node.PostQuery($"{_c}/_update", $$"""{{{where}},"update":{"$set":{"x":1} } }"""),
            await Node.Batch($$"""{"op":"delete","collection":"{{_c}}","id":"00000",{{where}}}"""),
            await Node.Batch($$"""{"op":"check","collection":"{{_c}}","id":"00000",{{where}}}"""),
        ];

        Assert.All(responses, response => response.Is(400).AssertDetailContains("'at'", "compared as text"));
        Assert.Equal("0 1", (await Node.GetQuery($"{_c}?x[exists]=false")).IdNumbers());
    }

    [Fact]
    public async Task The_advised_form_selects_by_the_instant()
    {
        const string Advised = "2026-12-22T12:00:00.000Z";
        await Store(isIndexed: false, "2026-12-22T09:00:00Z", "2026-12-22T13:00:00Z");

        (await After(InGo)).IsProblem(400, "invalid-request").AssertDetailContains(Advised);

        Assert.Equal("1", (await After(Advised)).IdNumbers());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deletion_is_refused_before_its_first_step_if_only_a_late_time_is_in_RFC_3339(bool isIndexed)
    {
        await Store(isIndexed, [.. Enumerable.Repeat("2026-3-5", 1500), "2027-03-05T10:00:00Z"]);

        (await Node.Send("DELETE", $"/v1/{_c}?at[gte]=2026-3-1&all=true")).IsProblem(400, "invalid-request");

        (await Node.Get($"/v1/{_c}/00000")).Is(200);
    }

    [Fact]
    public async Task A_bound_for_the_elements_of_an_array_is_refused()
    {
        (await Node.Put($"/v1/{_c}/a", """{"visits":[{"at":"2026-12-22T09:00:00Z"}]}""")).Is(201);

        (await Node.PostQuery($"{_c}/_find", """{"where":{"visits":{"$elemMatch":{"at":{"$gt":"2026-3-1"}}}}}""")).Is(400);
        (await Node.Send("PATCH", $"/v1/{_c}/a", WebNode.Content("""{"$pull":{"visits":{"at":{"$lt":"2026-3-1"}}}}"""))).Is(400);
    }

    [Theory]
    [InlineData("2026-12-22 06:00:00 -0500", "2026-12-22 08:00:00 -0500", "2026-12-22 07:00:00 -0500")]
    [InlineData("2026-12-22T07:00:00Z#1", "2026-12-22T07:00:00Z#2", "2026-12-22T07:00:00Z#1")]
    [InlineData("2026-03-10", "2026-03-10-world", "2026-03-10-hello")]
    [InlineData("1.2.3", "1.2.5", "1.2.4")]
    [InlineData("2026-12-22T06:00:00Z", "2027-01-01T08:00:00Z", "2026-13")]
    [InlineData("2026-12-22T06:00:00Z", "2026-12-22T08:00:00Z", "2026-12-22T07")]
    public async Task Other_strings_are_compared_as_text(string early, string late, string bound)
    {
        await Store(isIndexed: true, early, late);

        Assert.Equal("1", (await After(bound)).IdNumbers());
    }

    private Task<TestResponse> After(string bound) => Node.GetQuery($"{_c}?at[gt]={Uri.EscapeDataString(bound)}");

    private Task Store(bool isIndexed, params string[] times) =>
        Node.StoreNumbered(_c, times.Select(time => $$"""{"at":"{{time}}"}"""), isIndexed ? ["at"] : []);
}
