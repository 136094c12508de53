using RestReplicas.Tests.Api.Consistency;

namespace RestReplicas.Tests.Api.Documents;

[Tier(Tier.Full)]
public sealed class ExpiryTests : FolderTest, IAsyncLifetime
{
    private WebNode _node = null!;

    public async ValueTask InitializeAsync() => _node = Own(await LongTimeoutNode.Start(Folder));

    [Fact]
    public async Task A_document_expires_and_is_deleted_without_further_writes()
    {
        var began = Stopwatch.StartNew();
        (await _node.Put("/v1/sessions/a?expires=1s", "{}")).Is(201);
        var status = (await _node.Get("/v1/sessions/a")).Status;
        Assert.True(status == 200 || (status == 404 && began.Elapsed > TimeSpan.FromSeconds(0.9)), $"{status} after {began.Elapsed}");
        await Eventually.Holds(async () => (await _node.Get("/v1/sessions/a")).Status == 404);
        await Eventually.Holds(async () => (await _node.Get("/v1/sessions/_changes?since=0.0")).Text.Contains("\"deleted\"", StringComparison.Ordinal));
        Assert.Equal(0, (await _node.Get("/v1")).Json.GetProperty("collections").GetArrayLength());
    }

    /// <summary>Proxies set <c>Expires</c>, so clients write by a header of our own; without one they know that it was left out.</summary>
    [Theory]
    [InlineData("?expires=2099-12-31T12:00:00.25Z", "2099-12-31T12:00:00.250Z")]
    [InlineData("", "never")]
    public async Task The_Replica_Expires_header_gives_the_expiry_time_in_milliseconds_or_says_never(string query, string expected)
    {
        (await _node.Put($"/v1/a/a{query}", $$"""{"text":"{{new string('x', 20_000)}}"}""", ("Idempotency-Key", "large"))).Is(201); // such a request is read on a thread of its own
        var read = (await _node.Get("/v1/a/a")).Is(200);
        Assert.Equal(expected, read["Replica-Expires"]);
        Assert.Equal(expected, (await _node.Get("/v1/a/a", ("If-None-Match", read["ETag"]!))).Is(304)["Replica-Expires"]);
    }

    [Theory]
    [InlineData("90s", 90)]
    [InlineData("15m", 900)]
    [InlineData("12h", 43_200)]
    [InlineData("30d", 2_592_000)]
    public async Task The_expires_parameter_accepts_seconds_minutes_hours_and_days(string life, int seconds)
    {
        var before = DateTimeOffset.UtcNow;
        (await _node.Put($"/v1/a/a?expires={life}", "{}")).Is(201);
        var expires = DateTimeOffset.Parse((await _node.Get("/v1/a/a"))["Expires"]!, CultureInfo.InvariantCulture);
        Assert.InRange(expires.AddSeconds(-seconds), before.AddSeconds(-1), DateTimeOffset.UtcNow.AddSeconds(1));
    }

    [Theory]
    [InlineData("3600", "3600s")]
    [InlineData("0s", "zero")]
    [InlineData("-5s", "12h")]
    [InlineData("1w", "s, m, h and d")]
    [InlineData("1.5h", "whole number")]
    [InlineData("99999999d", "hundred years")]
    [InlineData("tomorrow", "12h")]
    [InlineData("2026-12-31", "without a time")]
    [InlineData("2026-13-01T00:00:00Z", "valid time")]
    [InlineData("12 h", "a space")]
    public async Task An_invalid_expires_value_gets_400_with_the_reason(string text, string fault)
    {
        var refused = (await _node.Put($"/v1/a/a?expires={text}", "{}")).IsProblem(400, "invalid-request").AssertDetailContains(fault);
        Assert.Equal("expires", refused.Field("parameter"));
        (await _node.Post("/v1/_batch", $$"""{"operations":[{"op":"put","collection":"a","id":"a","document":{},"expires":"{{text}}"}]}""")).IsProblem(400, "invalid-batch");
        (await _node.Get("/v1/a/a")).Is(404);
    }
}
