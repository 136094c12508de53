using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client;
using static RestReplicas.Clients.Tests.DotNet.ScriptedNodes;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>What each call sends, and what it makes of the answer.</summary>
public sealed class CallTests
{
    private static readonly Counter One = new("one", 1);
    private static readonly DateTimeOffset Noon = new(2026, 12, 22, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Each_write_method_sends_one_request_with_the_expected_URL_headers_and_body()
    {
        var nodes = new ScriptedNodes(got => got.Method == "DELETE" ? Refusal(HttpStatusCode.NotFound, "not-found") : Written());
        var counters = nodes.Counters();

        Assert.Equal(new("a", One, "1.2"), await counters.PutAsync("a", One, "1.1", "k1", Cancelled));
        await counters.PutAsync("a", One, TimeSpan.FromSeconds(1.5), Cancelled);
        await counters.AddAsync("a", One, TimeSpan.FromSeconds(2), Cancelled);
        await counters.AddAsync("a", One, "k2", Cancelled);
        Assert.Equal("1.2", await counters.PatchAsync("a", "{}", "*", "k3", Cancelled));
        await counters.PatchAsync("a", " []", cancellationToken: Cancelled);
        Assert.False(await counters.DeleteAsync("a", "1.1", "k4", Cancelled));
        await counters.PutIndexAsync("_byCount", "count", Cancelled);

        Assert.Equal(
            """
            PUT /v1/counters/a If-Match: "1.1" Content-Type: application/json {"owner":"one","count":1}
            PUT /v1/counters/a?expires=2s Content-Type: application/json {"owner":"one","count":1}
            PUT /v1/counters/a?expires=2s If-None-Match: * Content-Type: application/json {"owner":"one","count":1}
            PUT /v1/counters/a If-None-Match: * Content-Type: application/json {"owner":"one","count":1}
            PATCH /v1/counters/a If-Match: * Content-Type: application/merge-patch+json {}
            PATCH /v1/counters/a Content-Type: application/json-patch+json  []
            DELETE /v1/counters/a If-Match: "1.1" 
            PUT /v1/counters/_indexes/_byCount Content-Type: application/json {"path":"count"}
            """,
            string.Join('\n', nodes.Received.Select(got => $"{got.Method} {got.Target} {got.Headers} {got.Body}")));
        Assert.Equal(["k1", "k2", "k3", "k4"], nodes.Received.Select(got => got.Key).Where(key => key is { Length: 2 }));
    }

    [Fact]
    public async Task SummarizeAsync_merges_the_groups_of_several_pages()
    {
        const string Both = """{"by":{"n":2},"count":2,"sum":{"p":0.5},"min":{"p":MIN},"max":{"p":MIN},"skipped":{"p":1}}""";
        var nodes = new ScriptedNodes(got => Answer(HttpStatusCode.OK, got.Target.Contains("cursor", StringComparison.Ordinal)
            ? $$"""{"items":[{{Both.Replace("MIN", "3", StringComparison.Ordinal)}},{"by":{"n":10},"count":1}],"next":null}"""
            : $$"""{"items":[{"by":{"n":null},"count":1},{{Both.Replace("MIN", "7", StringComparison.Ordinal)}}],"next":"x"}"""));

        var groups = await nodes.Counters().SummarizeAsync($"group=n", cancellationToken: Cancelled);

        Assert.Equal(["null 1", "2 4", "10 1"], groups.Select(group => $"{group.By["n"].GetRawText()} {group.Count}"));
        Assert.Equal((1m, 3m, 7m, 2L), (groups[1].Sum["p"], groups[1].Min["p"], groups[1].Max["p"], groups[1].Skipped["p"]));
    }

    [Fact]
    public async Task A_batch_sends_the_precondition_of_each_operation()
    {
        var nodes = new ScriptedNodes(_ => Answer(HttpStatusCode.OK, """{"position":"1.5","results":[]}""", position: "1.9"));
        var store = nodes.Store();
        var counters = store.Collection<Counter>("counters");

        var position = await store.CreateBatch().Put(counters, "a", One, "1.1").Add(counters, "b", One).Patch(counters, "c", "{}", "1.2").Delete(counters, "d", "1.3")
            .Check(counters, "e", "1.4").Check(counters, "f", null).ExecuteAsync("mine", Cancelled);

        Assert.Equal(("1.5", "mine"), (position, nodes.Received.Single().Key)); // of the first attempt, if it was learnt of by repeating
        Assert.Equal(
            """
            {"op":"put","id":"a","ifMatch":"1.1","document":{"owner":"one","count":1}}
            {"op":"put","id":"b","ifNoneMatch":"*","document":{"owner":"one","count":1}}
            {"op":"patch","id":"c","ifMatch":"1.2","patch":{}}
            {"op":"delete","id":"d","ifMatch":"1.3"}
            {"op":"check","id":"e","ifMatch":"1.4"}
            {"op":"check","id":"f","ifNoneMatch":"*"}
            """,
            string.Join('\n', JsonElement.Parse(nodes.Received.Single().Body.Replace("\"collection\":\"counters\",", "", StringComparison.Ordinal)).GetProperty("operations").EnumerateArray()));
    }

    [Fact]
    public async Task UpdateAsync_reads_again_and_retries_after_412()
    {
        var count = 1;
        var nodes = new ScriptedNodes(got => got.Method == "GET" ? Answer(HttpStatusCode.OK, $$"""{"owner":"one","count":{{count}},"é":{{count}}}""", version: $"1.{count}")
            : got.Node == "n1" ? Redirect("http://n9/v1/counters/a")
            : ++count < 3 ? Refusal(HttpStatusCode.PreconditionFailed, "precondition-failed", "none", "1.5")
            : Written());

        var counters = nodes.Counters();
        await Assert.ThrowsAsync<InvalidOperationException>(() => counters.UpdateAsync("a", _ => throw new InvalidOperationException(), Cancelled)); // and lets the next one go on
        var updated = await counters.UpdateAsync("a", counter => counter with { Count = counter.Count + 10 }, Cancelled)
            .WaitAsync(Eventually.Limit, Cancelled);

        Assert.Equal(new("a", new("one", 12), "1.2"), updated);
        Assert.Equal(
            [
                "n1 /v1/counters/a ", "n1 /v1/counters/a?consistency=linearizable ",
                "n1 /v1/counters/a ", """n1 /v1/counters/a {"owner":"one","count":11,"é":1}""", """n9 /v1/counters/a {"owner":"one","count":11,"é":1}""",
                "n9 /v1/counters/a?minPosition=1.2 ", """n9 /v1/counters/a {"owner":"one","count":12,"é":2}""",
            ],
            nodes.Received.Select(got => $"{got.Node} {got.Target} {got.Body}"));
        Assert.Equal(2, nodes.Received.Select(got => got.Key).OfType<string>().Distinct().Count());
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, ",\"Name\":\"one\"")] // to such a program, it is another member
    public async Task UpdateAsync_keeps_fields_that_the_document_type_does_not_declare(bool ignoresCase, string other)
    {
        var deep = new string('[', 100) + new string(']', 100);
        var stored = $$"""{"$type":"circle","Name":"one","radius":3,"since":{{deep}},"old":1}""";
        var nodes = new ScriptedNodes(got => got.Method == "GET" ? Answer(HttpStatusCode.OK, stored) : Written());
        (nodes.Options.SerializerOptions.PropertyNameCaseInsensitive, nodes.Options.SerializerOptions.MaxDepth) = (ignoresCase, 128);
        var store = nodes.Store();

        await Update<Circle>(circle => circle with { Radius = 4 });
        Assert.Equal(!ignoresCase, stored.Contains("Name", StringComparison.Ordinal));
        await Update<Rest>(rest => rest.Others!.Remove("old") ? rest : null!);
        await Update<Shape>(shape => (Circle)shape with { Name = "three" });
        await Update<Dictionary<string, JsonElement>>(members => members.Remove("radius") ? members : null!);

        Assert.Equal($$"""{"$type":"circle","name":"three"{{other}},"since":{{deep}}}""", stored);

        async Task Update<T>(Func<T, T> change)
            where T : notnull
        {
            await store.Collection<T>("shapes").UpdateAsync("a", change, Cancelled);
            stored = nodes.Received[^1].Body;
        }
    }

    [Fact]
    public async Task Raw_documents_are_written_back_byte_for_byte()
    {
        var text = $$"""{ "type": "not-found", "a": 1.0, "b": "\u00e9", "deep": {{new string('[', 100)}}{{new string(']', 100)}} }""";
        var nodes = new ScriptedNodes(got => got.Method == "GET" ? Answer(HttpStatusCode.OK, text) : Written());
        nodes.Options.SerializerOptions.TypeInfoResolver = JsonTypeInfoResolver.Combine(); // as in a native program
        var store = nodes.Store();

        await Copy<JsonElement>();
        await Copy<byte[]>();
        await Copy<ReadOnlyMemory<byte>>();
        ListQuery query = $"at={Noon}&n={1.5}&is={true}";
        Assert.Equal("at=2026-12-22T12%3A00%3A00%2B00%3A00&n=1.5&is=true", query.Write(store.Collection<byte[]>("raw").Format.Values).ToString());

        async Task Copy<T>()
            where T : notnull
        {
            var raw = store.Collection<T>("raw");
            var document = await raw.UpdateAsync("a", document => document, Cancelled);
            Assert.Equal(text, nodes.Received[^1].Body);
            await store.CreateBatch().Put(raw, "a", document.Value).ExecuteAsync(cancellationToken: Cancelled);
            Assert.Contains($"\"document\":{text}", nodes.Received[^1].Body, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Interpolated_list_query_values_are_escaped_and_sent_with_every_page()
    {
        var item = """{"id":"a","version":"1.7","updatedAt":"2026-12-22T12:00:00Z","expiresAt":"2026-12-22T12:00:00Z","document":{"owner":"one","count":1} }""";
        var nodes = new ScriptedNodes(got => Answer(HttpStatusCode.OK, $$"""{"items":[{{item}}],"next":{{(got.Number % 2 == 0 ? "null" : "\"x=1\"")}} }"""));
        ListQuery query = $"?owner={"a&b=c #+"}&{DayOfWeek.Monday}[gte]={1.5}&at={Noon}&is={true}&none={null as string}&day={DayOfWeek.Friday}&sort={DayOfWeek.Friday}";
        const string Sent = "owner=a%26b%3Dc%20%23%2B&Monday[gte]=1.5&at=2026-12-22T12%3A00%3A00%2B00%3A00&is=true&none=null&day=5&sort=Friday";
        Assert.Equal($"?{Sent}", $"{query}");

        var type = new ReplicaStoreOptions().SerializerOptions.GetTypeInfo<Counter>();
        var listed = await nodes.Store().Collection("counters", type).ListAsync(query, ReadConsistency.Local, Cancelled).ToListAsync(Cancelled);
        await nodes.Counters().ListAsync(cancellationToken: Cancelled).ToListAsync(Cancelled);

        Assert.Equal(Enumerable.Repeat(new Document<Counter>("a", One, "1.7") { ExpiresAt = Noon, UpdatedAt = Noon }, 2), listed);
        Assert.Equal(
            [$"?consistency=local&{Sent}", $"?consistency=local&cursor=x%3D1&limit=1000&{Sent}", "", "?cursor=x%3D1&limit=1000"],
            nodes.Received.Select(got => got.Target["/v1/counters".Length..]));
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_resume_position_of_the_change_feed_advances_only_at_the_last_change_of_a_batch()
    {
        static string Change(string id, string kind, string document) =>
            $$"""{"collection":"counters","id":"{{id}}","kind":"{{kind}}","version":"1.5","updatedAt":"2026-12-22T12:00:00Z"{{document}}}""";
        const string Document = ""","document":{"owner":"one","count":1}""";
        var changes = $"{Change("a", "created", Document)},{Change("b", "deleted", "")},{Change("c", "replaced", Document)}";
        var nodes = new ScriptedNodes(async got =>
        {
            await Task.Delay(100, Cancelled); // longer than a node may be silent that has not to wait for changes
            return got.Number == 1 ? throw new HttpRequestException("reset") : Answer(HttpStatusCode.OK, $$"""{"events":[{"position":"1.5","changes":[{{changes}}]} ],"next":"1.7"}""");
        });
        var store = nodes.Store(timeout: TimeSpan.FromMilliseconds(1), nodeTimeout: TimeSpan.FromMilliseconds(1));

        var seen = await store.Collection<Counter>("counters").ChangesAsync("1.2", Cancelled).Take(4).ToListAsync(Cancelled);

        var first = new Change<Counter>("counters", "a", ChangeKind.Created, One, "1.5", Noon, "1.2");
        Assert.Equal([first, first with { Id = "b", Kind = ChangeKind.Deleted, Value = null }, first with { Id = "c", Kind = ChangeKind.Replaced, Position = "1.5" }, first with { Position = "1.7" }], seen);
        Assert.Equal(["1.2", "1.2", "1.7"], nodes.Received.Select(
            got => Regex.Match(got.Target, "^/v1/counters/_changes\\?since=(.*)&include=document&limit=1000&wait=5000$").Groups[1].Value));
    }

    [Theory]
    [InlineData("")]
    [InlineData("..")]
    [InlineData("_changes")]
    public async Task An_empty_or_reserved_id_throws_ArgumentException(string id) =>
        await Assert.ThrowsAnyAsync<ArgumentException>(() => new ScriptedNodes(_ => Written()).Counters().AddAsync(id, One, null, Cancelled));

    [JsonDerivedType(typeof(Circle), "circle")]
    private record Shape(string Name);

    private sealed record Circle(string Name, int Radius) : Shape(Name);

    private sealed record Rest(string Name)
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Others { get; init; }
    }
}
