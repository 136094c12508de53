using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>Queries follow the cluster's level, and a unique index keeps the collation of the level that created it.</summary>
public sealed class CollationUpgradeTests : FolderTest
{
    private const string Caseless = """{"path":"name","unique":true,"ignoreCase":true}""";
    private const string Emile = """{"$ieq":"émile"}""";

    private readonly IReadOnlyDictionary<string, string> _voters = WebNode.Voters(1);

    [Fact]
    public async Task Queries_and_updates_change_with_the_level_and_a_cursor_at_a_time_is_refused()
    {
        const string Earliest = """{"$min":{"at":"2027-03-01T09:00+09:00[Asia/Tokyo]"}}""";
        var node = await StartBelowUnicode();
        await node.StoreNumbered("c", CollationTests.Meetings.Select(time => $$"""{"at":"{{time}}","name":"Émile"}"""), "at");
        (await node.Put("/v1/d/a", """{"at":"2027-03-01T05:00:00Z"}""")).Is(201);
        var byTime = (await node.GetQuery("c?sort=at&limit=1")).Field("next");
        var byName = (await node.GetQuery("c?sort=name&limit=1")).Field("next");
        Assert.Equal(("0 2 1", "", "2027-03-01T05:00:00Z"), await Ask());
        (await node.GetQuery("d?at[lt]=2027-03-01T09:00+09:00[Asia/Tokyo]")).Is(400);

        node = await Raise(node);

        Assert.Equal(("1 2 0", "0 1 2", CollationTests.Meetings[1]), await Ask());
        (await node.GetQuery($"c?sort=at&limit=1&cursor={byTime}")).Is(400).AssertDetailContains("Start again");
        Assert.Equal("1", (await node.GetQuery($"c?sort=name&limit=1&cursor={byName}")).IdNumbers());

        async Task<(string Sorted, string Named, string? Earliest)> Ask()
        {
            var sorted = await node.GetQuery("c?sort=at");
            var named = await node.PostQuery("c/_find", $$"""{"where":{"name":{{Emile}} } }""");
            (await node.Send("PATCH", "/v1/d/a", WebNode.Content(Earliest))).Is(200);
            return (sorted.IdNumbers(), named.IdNumbers(), (await node.Get("/v1/d/a")).Field("at"));
        }
    }

    [Fact]
    public async Task A_stored_unique_index_keeps_its_meaning_until_it_is_replaced()
    {
        var node = await StartBelowUnicode();
        (await node.Put("/v1/c/_indexes/old", Caseless)).Is(201);
        (await node.Put("/v1/c/a", """{"name":"Émile"}""")).Is(201);
        node = await Raise(node);

        (await node.Put("/v1/c/_indexes/old", Caseless)).Is(200);
        Assert.Contains("A to Z", (await node.Get("/v1/c/_indexes/old")).Field("hint"), StringComparison.Ordinal);
        (await Upsert(node, "name", Emile)).Is(400).AssertDetailContains("'old'", "under another name");
        (await Upsert(node, "name", """{"$ieq":"Ann 李"}""")).Is(201);
        (await node.Put("/v1/c/b", """{"name":"émile"}""")).Is(201);
        (await node.Send("DELETE", "/v1/c/b")).Is(204);

        (await node.Put("/v1/c/_indexes/new", Caseless)).Is(201);

        (await Upsert(node, "name", Emile)).Is(200);
        (await node.Put("/v1/c/b", """{"name":"émile"}""")).Is(409);
    }

    [Fact]
    public async Task An_upsert_under_a_stored_unique_index_creates_no_second_spelling_of_an_instant()
    {
        var node = await StartBelowUnicode();
        (await node.Put("/v1/c/_indexes/old", """{"path":"at","unique":true}""")).Is(201);
        (await node.Put("/v1/c/a", $$"""{"at":"{{CollationTests.Meetings[1]}}"}""")).Is(201);
        node = await Raise(node);

        (await Upsert(node, "at", "\"2027-03-01T00:00:00Z\"")).Is(400).AssertDetailContains("'a'", "under another name");
        (await Upsert(node, "at", $"\"{CollationTests.Meetings[0]}\"")).Is(400).AssertDetailContains("'old'");
        (await Upsert(node, "at", "\"2027-03-01T01:00:00Z\"")).Is(201);
        (await Upsert(node, "at", "\"2027-03-01T02:00:00+01:00\"")).Is(200);
    }

    private static Task<TestResponse> Upsert(WebNode node, string field, string condition) =>
        node.Post("/v1/c/_update", $$"""{"where":{"{{field}}":{{condition}} },"update":{"$inc":{"n":1} },"upsert":true}""");

    private Task<WebNode> StartBelowUnicode() => Start(WebNode.StaysAtLevel(ClusterLevel.UnicodeCollation - 1));

    private async Task<WebNode> Raise(WebNode old)
    {
        await old.Shutdown();
        await old.DisposeAsync();
        var node = await Start();
        await Eventually.Holds(async () => (await node.Send("POST", "/cluster/level")).Status == 200);
        await Eventually.Holds(() => node.Reader.Collation == Collation.Unicode);
        return node;
    }

    private async Task<WebNode> Start(params (string Key, string Value)[] settings)
    {
        var node = Own(await WebNode.Start("n1", Folder, _voters, settings));
        await node.Until(status => status.Leads);
        return node;
    }
}
