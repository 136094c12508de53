using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.Indexes;

[Tier(Tier.Full)]
public sealed class CompoundIndexHttpTests
{
    [Fact]
    public async Task The_index_suggested_by_a_422_needs_index_serves_the_refused_query()
    {
        await using var cluster = await HistoryRequests.StartCluster(1, ("Documents:MaxScan", "100"));
        var node = await cluster.Leader();
        await node.Fill("orders", 150, """{"status":"open","tags":["a"],"total":1,"at":2}""");

        foreach (var (query, name, definition) in new[]
        {
            ("sort=-total,at", "by-total-at", """{"paths":["total","at"]}"""),
            ("status=open&sort=-at", "by-status-at", """{"paths":["status","at"]}"""),
            ("tags[]=a&sort=at,-.id", "by-tags-at", """{"paths":["tags[]","at"]}"""),
            ("at[gt]=1&sort=at", "by-at", """{"path":"at"}"""),
        })
        {
            var url = $"/v1/orders/_indexes/{name}";
            (await node.Get($"/v1/orders?{query}&limit=5")).IsProblem(422, "needs-index").AssertDetailContains($"PUT {url} ", definition);
            (await node.Put(url, definition)).Is(201);
            await Eventually.Holds(async () => (await node.Get(url)).Field("state") == "ready");

            Assert.Contains($"5 documents read, index {name}", (await node.Get($"/v1/orders?{query}&limit=5")).Is(200)["Server-Timing"]);
        }

        var index = (await node.Get("/v1/orders/_indexes/by-status-at")).Is(200);
        Assert.Equal(("status", """["status","at"]"""), (index.Field("path"), index.Field("paths")));
    }

    [Fact]
    public async Task An_invalid_index_definition_gets_400()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();

        foreach (var (definition, path, detail) in new[]
        {
            ("""{"paths":[]}""", "/paths", "1 to 4 paths"),
            ("""{"paths":["a","b","c","d","e"]}""", "/paths", "1 to 4 paths"),
            ("""{"paths":["a","a"]}""", "/paths", "each path once"),
            ("""{"paths":["a[]","b[]"]}""", "/paths", "one array at most"),
            ("""{"paths":["a",1]}""", "/paths/1", "a string"),
            ("""{"paths":["a..b"]}""", "/paths/0", "separated by dots"),
            ("""{"paths":"a,b"}""", "", "\"paths\": ["),
            ("""{"path":"a","paths":["a","b"]}""", "", "nothing else"),
            ($$"""{"path":"{{new string('-', 129)}}"}""", "/path", "count as two"),
            ("""{"path":"a[],b"}""", "/path", "Several paths are written"),
        })
        {
            var refusal = (await node.Put("/v1/things/_indexes/i", definition)).Is(400).AssertDetailContains(detail);
            Assert.Equal(path, refusal.Field("path"));
        }

        (await node.Put("/v1/things/_indexes/i", """{"path":null,"paths":["a\\,b"]}""")).Is(201);
        Assert.Equal("""["a\\,b"]""", (await node.Get("/v1/things/_indexes/i")).Field("paths"));
    }

    [Fact]
    public async Task A_restore_recreates_a_compound_index_with_all_its_paths()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/things/_indexes/i", """{"paths":["a\\,b","c[]"]}""")).Is(201);
        await node.Fill("things", 1);

        (await node.Undo("things", (await node.Send("DELETE", "/v1/things?all=true")).Is(200))).Is(200);

        Assert.Equal("""["a\\,b","c[]"]""", (await node.Get("/v1/things/_indexes/i")).Is(200).Field("paths"));
    }

    [Fact]
    public async Task PostgreSQL_style_timestamps_are_compared_as_instants_in_deletes_filters_and_sorts()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        await node.Put("/v1/events/before", """{"at":"2026-12-22 00:30:00+01"}""");
        await node.Put("/v1/events/later", """{"at":"2026-12-22 10:30:00+01"}""");
        await node.Put("/v1/events/west", """{"at":"2026-12-21T20:00:00.5-0500"}""");

        Assert.Equal("1", (await node.Send("DELETE", "/v1/events?at[lt]=2026-12-22T00:00:00Z")).Is(200).Field("deleted"));

        Assert.Equal("west,later", (await node.Get("/v1/events?sort=at")).JoinItemField("id"));
        Assert.Equal("later", (await node.Get("/v1/events?at=2026-12-22+11:30:00+02")).JoinItemField("id"));
    }
}
