using RestReplicas.Api.Http.Bodies;
using RestReplicas.Configuration.Loading;
using RestReplicas.Model.Json;
using RestReplicas.Scheduling;
using RestReplicas.Tests.Api.Access;
using RestReplicas.Tests.Scheduling;

namespace RestReplicas.Tests.Api.Limits;

/// <summary>
/// Every route that can be costly, with a greedy key beside a modest one. The greedy key has a backlog in every queue, and sends more
/// requests than all clients together may have. So its requests must wait behind its own work or be refused, and the other's must pass.
/// </summary>
[Tier(Tier.Full)]
public sealed class GreedyClientTests(GreedyClientTests.SmallLimits fixture) : IClassFixture<GreedyClientTests.SmallLimits>
{
    private const int Limit = 8;
    private const string Greedy = "greedy";
    private const string Modest = "modest";
    private const string Where = """{"where":{"name":{"$like":"ida"}}}""";

    private static readonly string Large = $$"""{"description":"{{new string('x', WorkBudget.QuickBytes)}}"}""";
    private static readonly string Huge = $$"""{"description":"{{new string('x', 2 * ResponsePieces.Size)}}"}""";

    /// <summary>In paths and bodies, <c>OWN</c> is the name of the key, and <c>THEN</c> is a position after the setup.</summary>
    private static readonly Row[] Costly =
    [
        new("GET /v1", "/v1?.at=THEN"),
        new("GET /v1/_changes", "/v1/_changes?since=0") { IsStream = true },
        new("POST /v1/_batch", "/v1/_batch", Batch("OWN", Large)),
        new("POST /v1/_batch", "/v1/_batch", Batch("OWN-stays", """{"nights":[]}""")) { Case = "unique values" },
        new("GET /v1/{collection}", "/v1/OWN?name[like]=ida"),
        new("POST /v1/{collection}", "/v1/OWN", Large),
        new("PATCH /v1/{collection}", "/v1/OWN?name=Ida", """{"n":1}"""),
        new("DELETE /v1/{collection}", "/v1/OWN?name=Nobody"),
        new("GET /v1/{collection}/_changes", "/v1/OWN/_changes?since=0") { IsStream = true },
        new("GET /v1/{collection}/_summary", "/v1/OWN/_summary?group=name"),
        new("POST /v1/{collection}/_summary", "/v1/OWN/_summary", Where),
        new("POST /v1/{collection}/_find", "/v1/OWN/_find", Where),
        new("POST /v1/{collection}/_validate", "/v1/OWN/_validate", """{"schema":{"required":["name"]}}"""),
        new("POST /v1/{collection}/_delete", "/v1/OWN/_delete", """{"where":{"name":"Nobody"}}"""),
        new("POST /v1/{collection}/_patch", "/v1/OWN/_patch", """{"where":{"name":"Ida"},"patch":{"n":2}}"""),
        new("POST /v1/{collection}/_update", "/v1/OWN/_update", """{"where":{"name":"Ida"},"update":{"$set":{"n":2}}}"""),
        new("POST /v1/{collection}/_restore", "/v1/OWN/_restore?.at=THEN&name=Ida"),
        new("POST /v1/{collection}/_restore", "/v1/OWN/_restore?.at=THEN&name=Ida&preview=true") { Case = "preview" },
        new("POST /v1/{collection}/_erase", "/v1/OWN/_erase", """{"where":{"name":"Nobody"}}"""),
        new("GET /v1/{collection}/_schema", "/v1/OWN-described/_schema"),
        new("PUT /v1/{collection}/_schema", "/v1/OWN-new/_schema", """{"type":"object"}"""),
        new("PUT /v1/{collection}/_indexes/{name}", "/v1/OWN-new/_indexes/a", """{"path":"a"}""".PadRight(Large.Length)),
        new("GET /v1/{collection}/{id}", "/v1/OWN/huge"),
        new("PUT /v1/{collection}/{id}", "/v1/OWN/large", Large),
        new("PUT /v1/{collection}/{id}", "/v1/OWN-checked/1", $$"""{"text":"{{new string('ü', 3000)}}"}""") { Case = "schema" },
        new("PATCH /v1/{collection}/{id}", "/v1/OWN/huge", """{"n":1}"""),
        new("DELETE /v1/{collection}/{id}", "/v1/OWN-stays/1") { Case = "unique values" },
        new("GET /v1/{collection}/{id}/_versions", "/v1/OWN/ida/_versions"),
        new("GET /cluster/events", "/cluster/events") { IsStream = true },
        new("GET /cluster/backup", "/cluster/backup"),
    ];

    /// <summary>The routes whose cost no client decides, beside those that need no key and serve files or a node's health.</summary>
    private static readonly string[] Cheap =
    [
        // These routes read what is in memory, one row, or a small sample.
        "GET /metrics", "GET /cluster", "GET /cluster/history", "GET /cluster/rolled-back", "GET /v1/_positions/{position}",
        "GET /cluster/queries",
        "GET /v1/{collection}/_indexes", "GET /v1/{collection}/_indexes/{name}",

        // One request runs at a time, and the others are refused.
        "POST /cluster/compact/{name}",

        // These routes write one small entry, or none.
        "GET /cluster/revocations", "POST /cluster/revocations",
        "POST /cluster/transfer", "POST /cluster/level", "PUT /cluster/voters/{name}", "DELETE /cluster/voters/{name}",
        "DELETE /v1/{collection}/_schema", "DELETE /v1/{collection}/_indexes/{name}", "DELETE /v1/{collection}/{id}/_versions",
    ];

    public static TheoryData<string> Names => [.. Costly.Select(row => row.Name)];

    [Fact]
    public void Every_route_has_a_row_or_is_listed_as_cheap()
    {
        var open = KeyTableTests.Table.Where(row => row.Scopes.Length == 0).Select(row => row.Route);

        Assert.Empty(KeyTableTests.Routes(fixture.Node).Except([.. Costly.Select(row => row.Route), .. Cheap, .. open]));
    }

    [Fact]
    public async Task Steps_that_hold_locks_do_not_wait_behind_the_other_work_of_their_key()
    {
        var row = Costly.First(row => row.Route == "PATCH /v1/{collection}");
        var then = await fixture.Filled;
        var reads = fixture.Node.Services.GetRequiredService<Scheduler>().Reads.Turns;
        await using var lists = new Backlog(reads, ClientId.OfKey(Greedy));

        using var patched = await Send(row, Greedy, then);

        Assert.True(patched.IsSuccessStatusCode, await patched.Content.ReadAsStringAsync(Cancelled));
        Assert.InRange(reads.CountWaiting(ClientId.OfKey(Greedy)), 1, int.MaxValue);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_modest_key_is_served_while_a_greedy_key_is_held_back(string name)
    {
        var row = Costly.Single(row => row.Name == name);
        var then = await fixture.Filled;
        var scheduler = fixture.Node.Services.GetRequiredService<Scheduler>();
        FairLimiter[] queues =
            [scheduler.Reads.Turns, scheduler.Writes.Turns, scheduler.UniqueValues, scheduler.LogPages, scheduler.Pieces];
        ClientId[] names = [ClientId.OfKey(Greedy), ClientId.OfKey(Greedy).ForSteps()];
        var backlogs = queues.SelectMany(queue => names.Select(client => new Backlog(queue, client))).ToList();
        var greedy = Enumerable.Range(0, 2 * Limit).Select(_ => Send(row, Greedy, then)).ToList();
        try
        {
            await Eventually.Holds(IsHeldBack);

            using var modest = await Send(row, Modest, then);

            var said = row.IsStream ? $"{modest.StatusCode}" : await modest.Content.ReadAsStringAsync(Cancelled);
            Assert.True(modest.IsSuccessStatusCode, said);
            await Eventually.Holds(IsHeldBack);
        }
        finally
        {
            await Task.WhenAll(backlogs.Select(backlog => backlog.DisposeAsync().AsTask()));
            Array.ForEach(await Task.WhenAll(greedy), response => response.Dispose());
        }

        // A stream has been served when it has begun, so it is held back only by a refusal.
        bool IsHeldBack() => row.IsStream
            ? greedy.Exists(sent => sent.IsCompletedSuccessfully && sent.Result.StatusCode == HttpStatusCode.TooManyRequests)
            : backlogs.Exists(backlog => backlog.HoldsUpRequests);
    }

    private static string Batch(string collection, string document) =>
        $$"""
        {"operations":[{"op":"post","collection":"{{collection}}","document":{{document}}},
                       {"op":"post","collection":"{{collection}}","document":{} }]}
        """;

    private async Task<HttpResponseMessage> Send(Row row, string key, string then)
    {
        using var request = new HttpRequestMessage(new(row.Route.Split(' ')[0]), fixture.Node.Url + Fill(row.Path));
        request.Content = row.Body is null ? null : WebNode.Content(Fill(row.Body));
        request.Headers.Add("X-Api-Key", Keys.Of(key));
        request.Headers.Accept.ParseAdd(row.IsStream ? "text/event-stream" : "*/*");
        var until = row.IsStream ? HttpCompletionOption.ResponseHeadersRead : HttpCompletionOption.ResponseContentRead;
        return await fixture.Http.SendAsync(request, until, Cancelled);

        string Fill(string text) => text.Replace("OWN", key, StringComparison.Ordinal).Replace("THEN", then, StringComparison.Ordinal);
    }

    public sealed class SmallLimits : WebNodeFixture
    {
        private Task<string>? _filled;

        public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false, MaxResponseDrainSize = 0 });

        /// <summary>A position after the collections of both keys were filled.</summary>
        public Task<string> Filled => _filled ??= Fill();

        protected override (string Key, string Value)[] Settings =>
        [
            .. Keys.Setting(Greedy, "read,write,monitor,admin"),
            .. Keys.Setting(Modest, "read,write,monitor,admin"),
            ("Replication:WriteQueue", $"{Limit}"),
            ("Writes:WaitingPatches", $"{Limit}"),
            ("Reads:ListQueue", $"{Limit}"),
            ("Changes:Readers", $"{Limit}"),
            ("Writes:TimeLimit", "00:00:30"),
            ("Reads:TimeLimit", "00:00:30"),
        ];

        private async Task<string> Fill()
        {
            var words = string.Join('|', Enumerable.Range(0, 30).Select(i => $@"\\p{{L}}+é{i}"));
            foreach (var key in (string[])[Greedy, Modest])
            {
                await Put($"{key}/ida", """{"name":"Ida"}""");
                await Put($"{key}/huge", Huge);
                await Put($"{key}-described/_schema", Huge);
                await Put($"{key}-checked/_schema", $$"""{"properties":{"text":{"not":{"pattern":"{{words}}"} } } }""");
                await Put($"{key}-checked/1", "{}"); // compiles the schema
                await Put($"{key}-stays/_indexes/nights", """{"path":"nights[]","unique":true}""");
                await Put($"{key}-stays/1", """{"nights":[1]}""");
            }

            return (await Put("other/1", "{}"))["Replica-Position"]!;
        }

        private async Task<TestResponse> Put(string path, string json) =>
            (await Node.Put($"/v1/{path}", json, Keys.Header(Modest))).Is(201);
    }

    private sealed record Row(string Route, string Path, string? Body = null)
    {
        /// <summary>What is costly, if the route has several rows.</summary>
        public string? Case { get; init; }

        public bool IsStream { get; init; }

        public string Name => Case is null ? Route : $"{Route}, {Case}";
    }
}
