using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>A collection of generated documents on a node of any release, used only through HTTP.</summary>
internal sealed class SampleCollection(string nodeUrl, string name) : IDisposable
{
    private const int MaxPages = 5000;
    private const string LongTimeout = "timeout=60000";

    private readonly HttpClient _http = new(new ConnectErrorHandler(new() { UseProxy = false })) { Timeout = Eventually.Limit };

    /// <summary>The number of pages for which the node has read an index.</summary>
    public int IndexedPages { get; private set; }

    /// <summary>Null if queries run until their responses are whole.</summary>
    public RandomStops? Stops { get; init; }

    /// <summary>Returns the ids of a list, or the first refusal in their place.</summary>
    public static List<string> IdsIn(List<TestResponse> pages) => pages[^1].Status == 200
        ? [.. ItemsIn(pages).Select(item => item.GetProperty("id").GetString()!)]
        : [$"{pages[^1].Status} {pages[^1].Field("type")}"];

    public static IEnumerable<JsonElement> ItemsIn(List<TestResponse> pages) =>
        pages.SelectMany(page => page.Is(200).Json.GetProperty("items").EnumerateArray());

    public static int Total(List<TestResponse> pages, string field) => pages.Sum(page => page.Is(200).Json.GetProperty(field).GetInt32());

    /// <summary>Writes and deletes documents in one batch.</summary>
    public async Task<TestResponse> Write(IEnumerable<SampleDocument> documents, params IEnumerable<SampleDocument> deleted)
    {
        var puts = documents.Select(one => $$"""{"op":"put","collection":"{{name}}","id":"{{one.Id}}","document":{{one.Json}}}""");
        var deletes = deleted.Select(one => $$"""{"op":"delete","collection":"{{name}}","id":"{{one.Id}}"}""");
        return (await Send("POST", "_batch", $$"""{"operations":{{Dice.ArrayOf([.. puts, .. deletes])}}}""")).Is(200);
    }

    /// <summary>Writes documents that expire when a year begins, which may be in the past.</summary>
    public async Task WriteExpiring(IEnumerable<SampleDocument> documents, int year)
    {
        var puts = documents.Select(one =>
            $$"""{"op":"put","collection":"{{name}}","id":"{{one.Id}}","document":{{one.Json}},"expires":"{{year}}-01-01T00:00:00Z"}""");
        (await Send("POST", "_batch", $$"""{"operations":{{Dice.ArrayOf(puts)}}}""")).Is(200);
    }

    public async Task Empty() => (await Send("DELETE", $"{name}?all=true&keep=indexes")).Is(200);

    /// <summary>Creates indexes, and waits until lists can use them.</summary>
    public async Task Define(IEnumerable<string> definitions)
    {
        foreach (var (number, definition) in definitions.Index())
        {
            var response = await Send("PUT", $"{name}/_indexes/i{number}", definition);
            Assert.True(response.Status is 201 or 202, $"{response.Status} to {definition}: {response.Text}");
        }

        await Eventually.Holds(async () => (await Send("GET", $"{name}/_indexes")).Json.GetProperty("indexes").EnumerateArray()
            .All(index => index.GetProperty("state").ValueEquals("ready")));
    }

    /// <summary>Sends a query in JSON, and follows its cursors up to the last page or a refusal.</summary>
    public Task<List<TestResponse>> Post(string route, params (string Name, string? Json)[] fields) =>
        Follow(cursor => PostOnce(route, fields, cursor));

    /// <summary>The same for a query in the URL.</summary>
    /// <param name="target">What follows the collection's name.</param>
    public Task<List<TestResponse>> Ask(string method, string target) =>
        Follow(cursor => Query(() => Send(method, $"{name}{target}&{LongTimeout}" + (cursor is null ? "" : $"&cursor={cursor}"))));

    /// <summary>Requests one page of a query in JSON.</summary>
    public Task<TestResponse> PostOnce(string route, (string Name, string? Json)[] fields, string? cursor, bool isCounted = false)
    {
        var body = Dice.ObjectOf([.. fields, ("cursor", cursor is null ? null : Dice.Quote(cursor))]);
        var mayBeRefused = Array.Exists(fields, one => one switch
        {
            (_, null) => false,
            ("sort", var sort) => sort is not ("\".id\"" or "\"-.id\""),
            ("offset", var offset) => cursor is null && offset != "0",
            ("limit", _) => route == "_summary",
            _ => false,
        });
        return Query(() => Send("POST", $"{name}/{route}?{LongTimeout}", body, isCounted), mayBeRefused);
    }

    public async Task<List<string>> Find(string filter) =>
        IdsIn(await Post("_find", ("where", filter), ("fields", "\"serial\""), ("limit", "1000")));

    public void Dispose() => _http.Dispose();

    private static async Task<List<TestResponse>> Follow(Func<string?, Task<TestResponse>> send)
    {
        List<TestResponse> pages = [await send(null)];
        while (pages[^1].Status == 200 && pages[^1].Field("next") is { } cursor)
        {
            Assert.True(pages.Count < MaxPages, $"The pages do not end: {pages[^1].Text}");
            pages.Add(await send(cursor));
        }

        return pages;
    }

    private async Task<TestResponse> Query(Func<Task<TestResponse>> send, bool mayBeRefused = false)
    {
        var page = await (Stops is null ? send() : Stops.Send(send, mayBeRefused));
        if (page["Server-Timing"]?.Contains(", index", StringComparison.Ordinal) == true)
        {
            IndexedPages++;
        }

        return page;
    }

    private async Task<TestResponse> Send(string method, string path, string? json = null, bool isCounted = false)
    {
        using var request = new HttpRequestMessage(new(method), $"{nodeUrl}/v1/{path}");
        if (isCounted)
        {
            request.Headers.Add("Prefer", "count=exact");
        }

        if (Stops is not null)
        {
            request.Headers.Add("Prefer", "partial");
        }

        request.Content = json is null ? null : WebNode.Content(json);
        using var response = await _http.SendAsync(request, Cancelled);
        var whole = new TestResponse(response, await response.Content.ReadAsByteArrayAsync(Cancelled));
        Assert.True(whole.Status < 500, $"{whole.Status} to {method} {path} {json}: {whole.Text}");
        return whole;
    }
}
