using System.Diagnostics.Metrics;
using RestReplicas.Tests.Api.Consistency;

namespace RestReplicas.Tests.Api.Changes;

/// <summary>The change feed as server-sent events, on nodes with limits of their own.</summary>
[Tier(Tier.Full)]
public sealed class ChangeStreamTests : FolderTest
{
    [Fact]
    public async Task Changes_are_framed_as_uncompressed_server_sent_events()
    {
        await using var node = await Start();
        var since = await Now(node);
        var first = (await node.Put("/v1/framed/a", "{\"a\":1,\r\n \"b\":2,\r\"c\":3,\n\"d\":4}")).Is(201)["Replica-Position"];
        var second = (await node.Put("/v1/framed/b", "{}")).Is(201)["Replica-Position"];

        using var response = await node.Open($"/v1/framed/_changes?since={since}&limit=2&include=document", ("Accept", "text/event-stream"), ("Accept-Encoding", "gzip, br"));

        Assert.Equal("text/event-stream; charset=utf-8", response.Content.Headers.ContentType?.ToString());
        Assert.Empty(response.Content.Headers.ContentEncoding);
        Assert.Equal(("no-store", "no", "n1"), (response.Headers.CacheControl?.ToString(), Header("X-Accel-Buffering"), Header("Replica-Node")));
        var text = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        var times = System.Text.RegularExpressions.Regex.Matches(text, "\"updatedAt\":\"([^\"]+)\"").Select(m => m.Groups[1].Value).ToList();
        Assert.Equal(
            "retry: 1000\n\n"
            + $$$"""id: {{{first}}}{{{'\n'}}}data: {"position":"{{{first}}}","changes":[{"collection":"framed","id":"a","kind":"created","version":"{{{first}}}","updatedAt":"{{{times[0]}}}","document":{"a":1,{{{'\n'}}}data:  "b":2,{{{'\n'}}}data: "c":3,{{{'\n'}}}data: "d":4}}]}{{{"\n\n"}}}"""
            + $$$"""id: {{{second}}}{{{'\n'}}}data: {"position":"{{{second}}}","changes":[{"collection":"framed","id":"b","kind":"created","version":"{{{second}}}","updatedAt":"{{{times[1]}}}","document":{}}]}{{{"\n\n"}}}""",
            text);

        string Header(string name) => response.Headers.GetValues(name).Single();
    }

    [Fact]
    public async Task An_event_stream_opened_without_a_position_first_sends_the_current_position()
    {
        await using var node = await Start();
        (await node.Put("/v1/books/before", "{}")).Is(201);
        var now = await Now(node);
        await using var stream = await Subscription.Open(node, "/v1/_changes");

        var bookmark = await stream.Next();
        var written = (await node.Put("/v1/books/after", "{}")).Is(201)["Replica-Position"];

        Assert.Equal(("bookmark", now), (bookmark.EventType, bookmark.EventId));
        Assert.Equal(written, (await stream.NextChange()).GetProperty("position").GetString());
    }

    [Fact]
    public async Task The_event_stream_of_an_idle_collection_sends_new_positions_as_other_collections_change()
    {
        await using var node = await Start(("Changes:Heartbeat", "00:00:00.050"));
        await using var stream = await Subscription.Open(node, "/v1/seldom/_changes");
        await stream.Next("bookmark");

        var other = Parse((await node.Put("/v1/often/x", "{}")).Is(201)["Replica-Position"]!);
        while (Parse((await stream.Next("bookmark")).GetProperty("position").GetString()!) < other)
        {
        }

        var since = Parse((await node.Put("/v1/seldom/x", "{}")).Is(201)["Replica-Position"]!);
        Assert.Equal(since, Parse((await stream.NextChange()).GetProperty("position").GetString()!));
    }

    [Fact]
    public async Task An_idle_stream_sends_heartbeat_comments()
    {
        await using var node = await Start(("Changes:Heartbeat", "00:00:00.050"));
        using var response = await node.Open("/v1/_changes", ("Accept", "text/event-stream"));
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(TestContext.Current.CancellationToken));

        for (var comments = 0; comments < 3;)
        {
            var line = await lines.ReadLineAsync(Cancelled);
            Assert.True(line is not null, $"The stream has ended after {comments} comments.");
            comments += line == ":" ? 1 : 0;
        }
    }

    [Fact]
    public async Task Reading_the_feed_from_a_trimmed_position_gets_410_or_a_reset_event_on_a_stream()
    {
        await using var node = await Start(("Storage:LogWindowBytes", "65536"), ("Storage:LogBytes", "65536"));
        var body = $$"""{"x":"{{new string('x', 10_000)}}"}""";
        (await node.Put("/v1/old/x", body)).Is(201);
        await Eventually.Holds(
            async () =>
            {
                (await node.Put("/v1/old/x", body)).Is(200);
                return (await node.Get("/v1/old/_changes?since=0")).Status == 410;
            });

        var oldest = "";
        TestResponse page = null!;
        await Eventually.Holds( // what the last write pushed out may go between the two questions
            async () =>
            {
                var gone = (await node.Get("/v1/old/_changes?since=0")).IsProblem(410, "history-gone");
                oldest = gone.Field("oldest")!;
                gone.AssertDetailContains(oldest, "GET /v1/_changes");
                return (page = await node.Get($"/v1/old/_changes?since={oldest}&limit=1")).Status == 200;
            });
        var next = Parse(page.Json.GetProperty("events")[0].GetProperty("position").GetString()!);
        Assert.Equal(Parse(oldest).Index + 1, next.Index);

        // An error would close a browser's EventSource for good, without a word to the page.
        await using var late = await Subscription.Open(node, "/v1/old/_changes?since=0", ("Last-Event-ID", "1.1"));
        var reset = await late.Next();
        await late.Ends();
        Assert.Equal(("reset", await Now(node)), (reset.EventType, reset.EventId));
        await using var again = await Subscription.Open(node, "/v1/old/_changes?since=0", ("Last-Event-ID", reset.EventId!));
        var written = (await node.Put("/v1/old/y", "{}")).Is(201)["Replica-Position"];
        Assert.Equal(written, (await again.NextChange()).GetProperty("position").GetString());
    }

    [Fact]
    public async Task Reading_the_feed_from_a_position_not_reached_in_time_gets_504_or_a_reset_event_on_a_stream()
    {
        await using var node = await Start(("Reads:TimeLimit", "00:00:00.300"), ("Changes:Heartbeat", "00:00:00.050"));

        (await node.Get("/v1/_changes?since=1.99999999")).IsProblem(504, "too-stale");

        // The stream must open, because a browser's EventSource never reconnects after an error.
        await using var stream = await Subscription.Open(node, "/v1/_changes?since=1.99999999");
        Assert.Equal("reset", (await stream.Next()).EventType);
    }

    [Fact]
    public async Task Feed_readers_over_the_limit_get_429_until_a_reader_disconnects()
    {
        await using var node = await Start(("Changes:Readers", "1"), ("Changes:Heartbeat", "00:00:00.050"));
        await using (var stream = await Subscription.Open(node, "/v1/_changes"))
        {
            (await node.Get("/v1/_changes")).IsProblem(429, "overloaded");
            (await node.Get("/v1/_changes", ("Accept", "text/event-stream"))).IsProblem(429, "overloaded");
        }

        await Eventually.Holds(async () => (await node.Get("/v1/_changes")).Status == 200);
    }

    [Fact]
    public async Task Shutdown_ends_open_streams_and_long_polls_gracefully()
    {
        await using var node = await Start();
        await using var stream = await Subscription.Open(node, "/v1/_changes");
        await stream.Next("bookmark");
        using var requests = new MeterListener();
        var begun = 0L;
        requests.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "http.server.active_requests" && instrument.Meter.Scope == node.Services.GetRequiredService<IMeterFactory>())
            {
                requests.EnableMeasurementEvents(instrument);
            }
        };
        requests.SetMeasurementEventCallback<long>((_, change, _, _) => Interlocked.Add(ref begun, change));
        requests.Start();
        var poll = node.Get("/v1/nothing/_changes?wait=60000");
        await Eventually.Holds(() => Interlocked.Read(ref begun) == 1);

        var stop = node.Shutdown();
        await stream.Ends();
        Assert.Empty((await poll).Is(200).Json.GetProperty("events").EnumerateArray());
        await stop;
    }

    [Theory]
    [InlineData("0")] // nothing is shared: every reader reads the file
    [InlineData("2000")]
    [InlineData("8388608")]
    public async Task All_readers_see_every_change_once_and_in_order_at_any_cache_size(string tailBytes)
    {
        const int Changes = 300;
        await using var node = await Start(("Changes:TailBytes", tailBytes), ("Changes:ReadBytes", "1024"));
        var since = await Now(node);
        var readers = Enumerable.Range(0, 20).Select(i => Task.Run(async () =>
        {
            var seen = new List<Position>();
            await using var stream = await Subscription.Open(node, $"/v1/{(i % 2 == 0 ? "shared/" : "")}_changes?since={since}&include=document");
            while (seen.Count < Changes)
            {
                var change = await stream.NextChange();
                Assert.Equal($"{{\"n\":{seen.Count}}}", change.GetProperty("changes")[0].GetProperty("document").GetRawText());
                seen.Add(Parse(change.GetProperty("position").GetString()!));
            }

            return seen;
        })).ToList();
        var written = new List<Position>();
        for (var n = 0; n < Changes; n++)
        {
            written.Add(Parse((await node.Put("/v1/shared/x", $"{{\"n\":{n}}}"))["Replica-Position"]!));
        }

        Assert.All(await Task.WhenAll(readers), seen => Assert.Equal(written, seen));
    }

    [Fact]
    public async Task An_event_stream_sends_earlier_acknowledged_changes_before_any_position_update()
    {
        await using var node = await Start();
        using var other = await node.Open("/v1/_changes", ("Accept", "text/event-stream")); // so the latest changes are cached, a little late
        for (var i = 0; i < 50; i++)
        {
            var since = (await node.Put($"/v1/books/{i}", "{}")).Is(201)["Replica-Position"];
            (await node.Put($"/v1/books/{i}", "{}")).Is(200);
            (await node.Put($"/v1/books/{i}", "{}")).Is(200);
            using var response = await node.Open($"/v1/books/_changes?since={since}&limit=2", ("Accept", "text/event-stream"));
            Assert.DoesNotContain("bookmark", await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
        }
    }

    private Task<WebNode> Start(params (string Key, string Value)[] settings) => LongTimeoutNode.Start(Folder, settings);

    private static async Task<string> Now(WebNode node) => (await node.Get("/v1/books/_changes")).Is(200).Field("next")!;

    private static Position Parse(string text) => Position.TryParse(text, out var position) ? position : throw new FormatException(text);
}
