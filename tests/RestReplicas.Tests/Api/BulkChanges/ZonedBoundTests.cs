using RestReplicas.Api.Queries.Hints;
using RestReplicas.Tests.Api.History;
using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>Java, Go and Ruby print times with an offset, in forms that filters compare as text.</summary>
public sealed class ZonedBoundTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>, IAsyncLifetime
{
    private const string InJava = "2026-12-22T07:00-05:00[America/New_York]";
    private const string Advised = "2026-12-22T07:00:00-05:00";

    private readonly string _c = $"events{Guid.NewGuid():N}";

    public static TheoryData<string> Bounds =>
    [
        InJava,
        "2026-12-22T07:00-05:00[GMT-05:00]",
        "2026-12-22 07:00:00 -0500 EST",
        "2026-12-22 07:00:00 -0500 ChST",
        "2026-12-22 07:00:00 -0500",
        "2026-12-22 07:00:00 -0500 America/New_York",
        "2026-12-22 07:00:00 -0500 UTC-5",
        "2026-12-22 07:00:00 UTC-5",
        "2026-12-22 07:00:00UTC - 05:00",
        "2026-12-22 07:00:00 AM -05:00",
        "2026-12-22 07:00:00 EST -05:00",
        "2026-12-22T07:00:00-05:00[America/New_York][u-ca=hebrew]",
    ];

    private WebNode Node => fixture.Node;

    public async ValueTask InitializeAsync() => await Node.Until(status => status.View.Level >= ClusterLevel.UniqueFilters);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [MemberData(nameof(Bounds))]
    public async Task A_bulk_change_is_refused_and_the_advised_form_selects_by_the_instant(string bound)
    {
        await Store("2026-12-22T09:00:00Z", "2026-12-22T13:00:00Z");

        IsRefused(await Node.Send("DELETE", After(bound)));
        IsRefused(await Node.Merge(After(bound), """{"x":1}"""));

        Assert.Equal("1", (await Node.Send("DELETE", After(Advised))).Is(200).Field("deleted"));
        Assert.Equal("early", (await Node.Get($"/v1/{_c}")).JoinItemField("id"));
    }

    [Theory]
    [InlineData("2026-12-22%2010:00:00%20+0900%20Asia/Tokyo", "+09:00")]
    [InlineData("2026-12-22%2010:00:00%20+0800%20UTC+8", "+08:00")]
    [InlineData("2026-12-22%2010:00:00%20UTC+8", "+08:00")]
    [InlineData("2026-12-22%2010:00:00%20JST%20+09:00", "+09:00")]
    public async Task The_plus_of_an_offset_needs_no_encoding(string bound, string offset)
    {
        await Store("2026-12-22T00:00:00Z", "2026-12-22T05:00:00Z");

        var deletion = await Node.Send("DELETE", $"/v1/{_c}?at[lt]={bound}");

        deletion.IsProblem(400, "invalid-request").AssertDetailContains($"2026-12-22T10:00:00{offset}.");
    }

    [Theory]
    [InlineData("2026-12-22 10:00:00 PM +09:00", "2026-12-22T22:00:00+09:00")]
    [InlineData("2026-12-22 12:30 a.m. GMT+9", "2026-12-22T00:30:00+09:00")]
    [InlineData("2026-12-22 24:00:00 +0900 JST", "2026-12-23T00:00:00+09:00")]
    [InlineData("2026-12-22 10:00:00,5UTC", "2026-12-22T10:00:00.5Z")]
    [InlineData("2026-12-22 10:00:00 Asia/Tokyo", null)]
    [InlineData("2026-02-30 10:00:00 +0900", null)]
    [InlineData("9999-12-31 24:00:00 +0900", null)]
    public void The_advice_has_the_time_that_was_meant(string bound, string? meant) => Assert.Equal(meant, OffsetTime.Read(bound)?.Rfc3339);

    [Fact]
    public async Task An_index_does_not_hide_the_other_offset()
    {
        (await Node.Put($"/v1/{_c}/_indexes/at", """{"path":"at"}""")).Is(201);
        await Store("2026-12-22T09:00:00Z", "2026-12-22T13:00:00Z");

        IsRefused(await Node.Send("DELETE", After(InJava)));
    }

    [Fact]
    public async Task A_bound_inside_an_array_is_refused_too()
    {
        const string Where = $$$$"""{"where":{"visits":{"$elemMatch":{"at":{"$gt":"{{{{InJava}}}}"} } } } }""";
        (await Node.Put($"/v1/{_c}/early", """{"visits":[{"at":"2026-12-22T09:00:00Z"}]}""")).Is(201);

        IsRefused(await Node.PostQuery($"{_c}/_delete", Where));
    }

    [Fact]
    public async Task A_confirmed_change_compares_text()
    {
        const string Confirmed = $$"""{"where":{"at":{"$gt":"{{InJava}}"} },"all":true}""";
        await Store("2026-12-22T09:00:00Z", "2026-12-22T13:00:00Z");

        Assert.Equal("2", (await Node.PostQuery($"{_c}/_delete", Confirmed)).Is(200).Field("deleted"));
    }

    [Theory]
    [InlineData("2026-12-22T06:00:00-05:00", "2026-12-22T08:00:00-05:00", InJava)]
    [InlineData("2026-12-22T06:00:00Z", "2026-12-22T08:00:00+00:00", "2026-12-22 07:00:00 UTC")]
    [InlineData("2026-12-22T06:00:00Z", "2026-12-22T08:00:00Z", "2026-12-22T07:00Z[UTC]")]
    [InlineData("2026-12-22T06:00:00", "2026-12-22T08:00:00", InJava)]
    [InlineData("2026-12-22T06:00:00+01:00", "2026-12-22T08:00:00Z", "2026-12-22T07:00")]
    public async Task A_bound_works_without_a_hint_unless_an_instant_has_another_offset(string early, string late, string bound)
    {
        await Store(early, late);

        var list = await Node.Get(After(bound));
        Assert.Equal(("late", null), (list.JoinItemField("id"), list.Field("hint")));
        Assert.Equal("1", (await Node.Send("DELETE", After(bound))).Is(200).Field("deleted"));
    }

    [Theory]
    [InlineData("lt", "2026-12-22T12:00Z[UTC]", true)]
    [InlineData("lte", "2026-12-22T12:00Z[UTC]", true)]
    [InlineData("gt", "2026-12-22 12:00:00 +0000 UTC", true)]
    [InlineData("gte", "2026-12-22 12:00:00 +0000 UTC", false)]
    public async Task With_the_same_offset_a_bound_is_refused_only_if_it_misjudges_a_time(string relation, string bound, bool isRefused)
    {
        await Store("2026-12-22T12:00:00Z", "2026-12-22T12:00:30Z");

        var deletion = await Node.Send("DELETE", $"/v1/{_c}?at[{relation}]={Uri.EscapeDataString(bound)}");

        Assert.Equal(isRefused ? (400, null) : (200, "2"), (deletion.Status, deletion.Field("deleted")));
    }

    [Theory]
    [InlineData("?at[gt]=")]
    [InlineData("?at[lt]=")]
    [InlineData("/_summary?at[gt]=")]
    [InlineData("/_summary?at[lt]=")]
    public async Task A_read_gets_a_hint_with_or_without_matches(string target)
    {
        await Store("2026-12-22T09:00:00Z", "2026-12-22T13:00:00Z");

        var hint = (await Node.Get($"/v1/{_c}{target}{Uri.EscapeDataString(InJava)}")).Is(200).Field("hint");

        Assert.True(hint.ContainsAll("compared as text", Advised), hint);
    }

    private static void IsRefused(TestResponse response) =>
        response.IsProblem(400, "invalid-request").AssertDetailContains("compared as text", Advised, "\"all\": true");

    private string After(string bound) => $"/v1/{_c}?at[gt]={Uri.EscapeDataString(bound)}";

    private async Task Store(string early, string late)
    {
        (await Node.Put($"/v1/{_c}/early", $$"""{"at":"{{early}}"}""")).Is(201);
        (await Node.Put($"/v1/{_c}/late", $$"""{"at":"{{late}}"}""")).Is(201);
    }
}
