namespace RestReplicas.Tests.Api.Changes;

/// <summary>The change feed as JSON.</summary>
public class ChangePageTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("{\r\n\t\"z\" : 1e400 ,\"a\":[ 1.10, -0 ]\n}  \n")]
    [InlineData("""{"u":"\u00e9\ud83d\ude00\u0000\/","é":"😀"}""")]
    public async Task The_feed_includes_documents_byte_for_byte_as_they_were_written(string json)
    {
        var since = await Now();
        (await Node.Put("/v1/feedbytes/x", json)).Is(201);
        (await Node.Send("DELETE", "/v1/feedbytes/x")).Is(204);

        var page = (await Node.Get($"/v1/feedbytes/_changes?since={since}&include=document")).Is(200);

        Assert.Contains($"\"document\":{json}}}", page.Text, StringComparison.Ordinal);
        Assert.Equal([true, false], Events(page).Select(e => e.GetProperty("changes")[0].TryGetProperty("document", out _)));
    }

    /// <summary>Their rows are removed later, and only then the documents are named.</summary>
    [Fact]
    public async Task The_feed_reports_an_emptied_collection_at_the_position_where_it_was_emptied()
    {
        foreach (var id in (string[])["a", "b"])
        {
            (await Node.Put($"/v1/emptied/{id}", "{}")).Is(201);
        }

        (await Node.Send("DELETE", "/v1/neverthere?all=true")).Is(200);
        var since = await Now();
        var written = (await Node.Put("/v1/emptied/b", "{}")).Is(200)["Replica-Position"];
        var emptied = (await Node.Send("DELETE", "/v1/emptied?all=true")).Is(200)["Replica-Position"];
        (await Node.Put("/v1/emptied/b", "{}")).Is(201);

        var before = (await Node.Get($"/v1/emptied/_changes?since={since}")).Is(200);
        Assert.Equal((written, written, "True", "[]"), (Events(before).Single().GetProperty("position").GetString(), before.Field("next"), before.Field("more"), before.Field("emptied")));
        var after = (await Node.Get($"/v1/emptied/_changes?since={written}&limit=1")).Is(200);
        Assert.Equal("""["emptied"]""", after.Field("emptied"));
        Assert.Single(Events(after));
        Assert.Equal("[]", (await Node.Get($"/v1/kinds/_changes?since={written}")).Is(200).Field("emptied"));
        using var stream = await Node.Open($"/v1/emptied/_changes?since={written}&limit=1", ("Accept", "text/event-stream"));
        Assert.EndsWith($"id: {emptied}\nevent: emptied\ndata: {{\"position\":\"{emptied}\",\"collection\":\"emptied\"}}\n\n", await stream.Content.ReadAsStringAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);

        await Eventually.Holds(async () => (await Node.Get("/v1/emptied/_changes")).Field("emptied") == "[]");
        var gone = Events((await Node.Get($"/v1/emptied/_changes?since={emptied}")).Is(200)).SelectMany(e => e.GetProperty("changes").EnumerateArray()).Where(c => c.GetProperty("kind").GetString() == "deleted");
        Assert.Contains("a", gone.Select(c => c.GetProperty("id").GetString()));
    }

    [Fact]
    public async Task A_long_poll_returns_at_the_next_change_in_its_collection()
    {
        var since = await Now();
        var poll = Node.Get($"/v1/polled/_changes?since={since}&wait=60000");
        (await Node.Put("/v1/notpolled/x", "{}")).Is(201);
        Assert.False(poll.IsCompleted);

        var position = (await Node.Put("/v1/polled/x", "{}")).Is(201)["Replica-Position"];

        var page = (await poll).Is(200);
        Assert.Equal(position, Assert.Single(Events(page)).GetProperty("position").GetString());
        Assert.Equal(position, page["Replica-Position"]);

        poll = Node.Get($"/v1/polled/_changes?since={position}&wait=60000");
        (await Node.Put("/v1/notpolled/x", "{}")).Is(200);
        (await Node.Send("DELETE", "/v1/polled?all=true")).Is(200);
        Assert.Equal("""["polled"]""", (await poll).Is(200).Field("emptied"));
    }

    [Fact]
    public async Task A_long_poll_that_times_out_returns_no_events_and_a_next_position()
    {
        var page = (await Node.Get("/v1/nothing/_changes?wait=200")).Is(200);

        Assert.Empty(Events(page));
        Assert.True(Position.TryParse(page.Field("next"), out var next) && next.Index > 0);
    }

    [Fact]
    public async Task Last_Event_ID_takes_precedence_over_since()
    {
        var first = (await Node.Put("/v1/lastids/x", "{}")).Is(201)["Replica-Position"]!;
        var second = (await Node.Put("/v1/lastids/y", "{}")).Is(201)["Replica-Position"];

        foreach (var page in new[]
        {
            await Node.Get("/v1/lastids/_changes?since=0", ("Last-Event-ID", first)),
            await Node.Get($"/v1/lastids/_changes?since=0&lastEventId={first}"), // event-source-polyfill
            await Node.Get($"/v1/lastids/_changes?&lastEventId={second}", ("Last-Event-ID", first)),
        })
        {
            Assert.Equal(second, Assert.Single(Events(page.Is(200))).GetProperty("position").GetString());
        }
    }

    [Fact]
    public async Task HEAD_on_the_feed_returns_the_headers_without_waiting()
    {
        foreach (var accept in new[] { "application/json; charset=utf-8", "text/event-stream; charset=utf-8" })
        {
            var answer = (await Node.Send("HEAD", "/v1/_changes", ("Accept", accept))).Is(200);
            Assert.Equal((accept, "no-store", 0), (answer["Content-Type"], answer["Cache-Control"], answer.Bytes.Length));
        }

        (await Node.Send("HEAD", "/v1/_changes?wait=60000")).Is(200);
    }

    [Theory]
    [InlineData("999.1")]
    [InlineData("999.999999999")] // as of a cluster that was restored once more, from an older backup
    public async Task Reading_the_feed_from_a_position_that_the_cluster_never_committed_gets_409_write_lost(string position)
    {
        var problem = (await Node.Get($"/v1/_changes?since={position}")).IsProblem(409, "write-lost")
            .AssertDetailContains("GET /v1/_changes"); // and not only the documents
        Assert.Equal(position, problem.Field("position"));
    }

    [Theory]
    [InlineData("/v1/9bad/_changes", "collection")]
    [InlineData("/v1/b%2Fd/_changes", "collection")]
    [InlineData("/v1/a'%3BDROP%20TABLE%20log%3B--/_changes", "collection")]
    [InlineData("/v1/_changes?since=", "since")]
    [InlineData("/v1/_changes?since=latest", "since")]
    [InlineData("/v1/_changes?since=NOW", "since")]
    [InlineData("/v1/_changes?since=-1", "since")]
    [InlineData("/v1/_changes?since=7", "since")]
    [InlineData("/v1/_changes?lastEventId=7", "lastEventId")]
    [InlineData("/v1/_changes?since=0.5", "since")]
    [InlineData("/v1/_changes?since=5.0", "since")]
    [InlineData("/v1/_changes?since=01.5", "since")]
    [InlineData("/v1/_changes?since=1.5%00", "since")]
    [InlineData("/v1/_changes?since=1.5%20", "since")]
    [InlineData("/v1/_changes?since=1.99999999999999999999", "since")]
    [InlineData("/v1/_changes?since=1.1%20OR%201=1", "since")]
    [InlineData("/v1/_changes?since=0&since=now", "since")]
    [InlineData("/v1/_changes?limit=0", "limit")]
    [InlineData("/v1/_changes?limit=1001", "limit")]
    [InlineData("/v1/_changes?limit=1.5", "limit")]
    [InlineData("/v1/_changes?limit=%2B1", "limit")]
    [InlineData("/v1/_changes?limit=1%00", "limit")]
    [InlineData("/v1/_changes?include=documents", "include")]
    [InlineData("/v1/_changes?include=document&include=document", "include")]
    [InlineData("/v1/_changes?wait=-1", "wait")]
    [InlineData("/v1/_changes?wait=60001", "wait")]
    [InlineData("/v1/_changes?wait=soon", "wait")]
    [InlineData("/v1/_changes?cursor=x", "cursor")]
    [InlineData("/v1/_changes?consistency=leader", "consistency")]
    public async Task An_invalid_feed_parameter_gets_400_naming_the_parameter(string url, string parameter)
    {
        Assert.Equal(parameter, (await Node.Get(url)).IsProblem(400, "invalid-request").Field("parameter"));
    }

    [Fact]
    public async Task The_feed_answers_400_to_a_wait_parameter_on_an_event_stream_and_to_a_malformed_Last_Event_ID()
    {
        (await Node.Get("/v1/_changes?since=first")).AssertDetailContains("0: from the beginning");
        Assert.Equal("wait", (await Node.Get("/v1/_changes?wait=1", ("Accept", "text/event-stream"))).IsProblem(400, "invalid-request").Field("parameter"));
        foreach (var id in new[] { "", "now", "1.0", "x", "1.1, 1.2", new string('1', 4000) })
        {
            var problem = (await Node.Get("/v1/_changes", ("Last-Event-ID", id))).IsProblem(400, "invalid-request");
            Assert.Equal("Last-Event-ID", problem.Field("parameter"));
        }
    }

    [Theory]
    [InlineData("", "application/json; charset=utf-8")]
    [InlineData("*/*", "application/json; charset=utf-8")]
    [InlineData("application/*;q=0.1", "application/json; charset=utf-8")]
    [InlineData("text/html, application/json;q=0.9", "application/json; charset=utf-8")]
    [InlineData("text/event-stream", "text/event-stream; charset=utf-8")]
    [InlineData("TEXT/Event-Stream;charset=utf-8", "text/event-stream; charset=utf-8")]
    [InlineData("text/*", "text/event-stream; charset=utf-8")]
    [InlineData("application/json;q=0.5, text/event-stream", "text/event-stream; charset=utf-8")]
    [InlineData("application/json, text/event-stream;q=0", "application/json; charset=utf-8")]
    [InlineData("text/html", null)]
    [InlineData("application/json;q=0", null)]
    [InlineData("nonsense", null)]
    public async Task The_Accept_header_selects_JSON_or_an_event_stream_or_gets_406(string accept, string? type)
    {
        var answer = await Node.Send("HEAD", "/v1/_changes", ("Accept", accept));

        Assert.Equal(type is null ? 406 : 200, answer.Status);
        Assert.Equal(type ?? "application/problem+json; charset=utf-8", answer["Content-Type"]);
        if (type is null)
        {
            Assert.Equal("Accept", (await Node.Get("/v1/_changes", ("Accept", accept))).IsProblem(406, "not-acceptable").Field("parameter"));
        }
    }

    private static List<JsonElement> Events(TestResponse page) => [.. page.Json.GetProperty("events").EnumerateArray()];

    /// <summary>Waits first, so that no entry of an earlier emptying comes between the caller's own writes.</summary>
    private async Task<string> Now()
    {
        await Node.LogEndWhenIdle();
        return (await Node.Get("/v1/_changes")).Is(200).Field("next")!;
    }
}
