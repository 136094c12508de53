using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.Indexes;

public class IndexHttpTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Fact]
    public async Task An_index_can_be_created_listed_used_redefined_and_deleted()
    {
        for (var i = 0; i < 20; i++)
        {
            await Node.Put($"/v1/indexed/d{i:D2}", $$"""{"customer":{"country":"{{(i % 10 == 0 ? "IS" : "NO")}}"},"n":{{20 - i}}}""");
        }

        var made = (await Node.Put("/v1/indexed/_indexes/by-country", """{"path":"customer.country"}""")).Is(201);
        Assert.Equal(("/v1/indexed/_indexes/by-country", "by-country"), (made["Location"], made.Field("id")));
        await Ready(Node, "indexed/_indexes/by-country");

        var index = (await Node.Get("/v1/indexed/_indexes")).Is(200).Json.GetProperty("indexes")[0];
        Assert.Equal($$"""{"name":"by-country","path":"customer.country","version":"{{made.Field("version")}}","state":"ready","progress":1,"paths":["customer.country"],"unique":false}""", index.GetRawText());
        var list = (await Node.Get("/v1/indexed?customer.country=IS")).Is(200);
        Assert.Equal(["d00", "d10"], list.Json.GetProperty("items").EnumerateArray().Select(item => item.GetProperty("id").GetString()));
        Assert.Matches("desc=\"2 documents read, index by-country\"$", list["Server-Timing"]);

        (await Node.Put("/v1/indexed/_indexes/by-country", """{ "path" : "n" }""")).Is(200);
        await Ready(Node, "indexed/_indexes/by-country");
        Assert.Matches("desc=\"20 documents read, without an index\"$", (await Node.Get("/v1/indexed?customer.country=IS"))["Server-Timing"]);
        Assert.Matches("desc=\"3 documents read, index by-country\"$", (await Node.Get("/v1/indexed?sort=n&limit=3"))["Server-Timing"]);

        (await Node.Send("DELETE", "/v1/indexed/_indexes/by-country")).Is(204);
        (await Node.Send("DELETE", "/v1/indexed/_indexes/by-country")).IsProblem(404, "not-found").AssertDetailContains("index");
        (await Node.Get("/v1/indexed/_indexes/by-country")).IsProblem(404, "not-found");
        Assert.Empty((await Node.Get("/v1/indexed/_indexes")).Json.GetProperty("indexes").EnumerateArray());
    }

    [Theory]
    [InlineData(".updatedAt", "sort=-.updatedAt&limit=1", "b")]
    [InlineData(".version", "sort=-.version&limit=1", "b")]
    [InlineData("tags[]", "tags[contains]=red", "a")]
    [InlineData("tags[]", "tags[]=blue&tags[]=green", "b")]
    public async Task An_index_on_updatedAt_version_or_array_elements_serves_list_queries(string path, string query, string id)
    {
        var collection = $"aged{query.Length}{path.Length}";
        await Node.Put($"/v1/{collection}/a", """{"tags":["red","x1"]}""");
        await Node.Put($"/v1/{collection}/c", """{"tags":["x1"]}""");
        (await Node.Put($"/v1/{collection}/_indexes/i", $$"""{"path":"{{path}}"}""")).Is(201);
        await Ready(Node, $"{collection}/_indexes/i");
        await Eventually.Holds(
            async () => (await Node.Put($"/v1/{collection}/b", """{"tags":["blue"]}""")).Status == 200
                && string.CompareOrdinal(await WrittenAt("b"), await WrittenAt("c")) > 0); // not in the same millisecond

        var page = (await Node.Get($"/v1/{collection}?{query}")).Is(200);

        Assert.Equal(id, Assert.Single(page.Json.GetProperty("items").EnumerateArray()).GetProperty("id").GetString());
        Assert.Matches("desc=\"[12] documents read, index i\"$", page["Server-Timing"]);

        async Task<string?> WrittenAt(string document) =>
            (await Node.Get($"/v1/{collection}?.id={document}")).Json.GetProperty("items")[0].GetProperty("updatedAt").GetString();
    }

    [Fact]
    public async Task An_index_definition_retried_with_its_idempotency_key_is_replayed()
    {
        var first = (await Node.Put("/v1/keyed/_indexes/i", """{"path":"a"}""", ("Idempotency-Key", "index-1"))).Is(201);
        var again = (await Node.Put("/v1/keyed/_indexes/i", """{"path":"a"}""", ("Idempotency-Key", "index-1"))).Is(201);

        Assert.Equal((first.Field("version"), "true"), (again.Field("version"), again["Idempotency-Replayed"]));
        (await Node.Put("/v1/keyed/_indexes/i", """{"path":"b"}""", ("Idempotency-Key", "index-1"))).IsProblem(422, "idempotency-mismatch");
    }

    [Fact]
    public async Task A_collection_has_at_most_sixteen_indexes()
    {
        for (var i = 0; i < 16; i++)
        {
            (await Node.Put($"/v1/many/_indexes/i{i}", """{"path":"a"}""")).Is(201);
        }

        (await Node.Put("/v1/many/_indexes/i16", """{"path":"a"}""")).IsProblem(409, "refused");
    }

    [Theory]
    [InlineData("_indexes/_x", """{"path":"a"}""", 400, "invalid-request")]
    [InlineData("_indexes/1x", """{"path":"a"}""", 400, "invalid-request")]
    [InlineData("_indexes/x%27%3B%20DROP%20TABLE%20documents", """{"path":"a"}""", 400, "invalid-request")]
    [InlineData("_indexes/x?unique=true", """{"path":"a"}""", 400, "invalid-request")]
    [InlineData("_indexes/x", "{}", 400, "invalid-document")]
    [InlineData("_indexes/x", """{"path":1}""", 400, "invalid-document")]
    [InlineData("_indexes/x", """{"path":"a","sparse":true}""", 400, "invalid-document")]
    [InlineData("_indexes/x", """{"path":""}""", 400, "invalid-document")]
    [InlineData("_indexes/x", """{"path":"a..b"}""", 400, "invalid-document")]
    [InlineData("_indexes/x", """{"path":"a[0]"}""", 400, "invalid-document")]
    [InlineData("_indexes/x", """{"path":"a\u0000b"}""", 400, "invalid-document")]
    [InlineData("_indexes/x", "[", 400, "invalid-document")]
    public async Task An_invalid_index_name_or_definition_gets_400_and_creates_no_index(string route, string body, int status, string type)
    {
        (await Node.Put($"/v1/bad/{route}", body)).IsProblem(status, type);
        Assert.Empty((await Node.Get("/v1/bad/_indexes")).Json.GetProperty("indexes").EnumerateArray());
    }

    [Fact]
    public async Task An_index_path_that_contains_SQL_is_treated_as_a_field_name()
    {
        const string path = "a') FROM documents; DROP TABLE documents; --";
        await Node.Put("/v1/sly/x", $$"""{"{{path}}":1}""");
        (await Node.Put("/v1/sly/_indexes/i", $$"""{"path":"{{path}}"}""")).Is(201);
        (await Node.Put("/v1/sly/_indexes/j", $$"""{"path":"{{new string('p', 257)}}"}""")).IsProblem(400, "invalid-document");
        (await Node.Put("/v1/sly/_indexes/j", """{"path":"a"}""", ("If-Match", "*"))).IsProblem(400, "invalid-request");
        await Ready(Node, "sly/_indexes/i");

        var list = (await Node.Get($"/v1/sly?sort={Uri.EscapeDataString(path)}")).Is(200);
        Assert.Matches("desc=\"1 documents read, index i\"$", list["Server-Timing"]);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_sort_over_MaxScan_gets_422_until_an_index_is_built_and_then_works_on_every_node()
    {
        await using var cluster = await WebCluster.Start(3, ("Documents:MaxScan", "100"));
        var leader = await cluster.Leader();
        for (var i = 0; i < 120; i++)
        {
            (await leader.Put($"/v1/big/d{i:D3}", $$"""{"n":{{i}}}""")).Is(201);
        }

        var refused = (await leader.Get("/v1/big?sort=-n")).IsProblem(422, "needs-index")
            .AssertDetailContains("PUT /v1/big/_indexes/by-n", "Content-Type: application/json", """{"path":"n"}""");
        Assert.Equal("sort", refused.Field("parameter"));
        var filtered = (await leader.Get("/v1/big?n[gte]=110", QuerySteps.InParts)).Is(200);
        Assert.Empty(filtered.Json.GetProperty("items").EnumerateArray());
        Assert.Equal(10, (await leader.Get(filtered["Link"]!.Split('<', '>')[1])).Json.GetProperty("items").GetArrayLength());

        (await leader.Put("/v1/big/_indexes/by-n", """{"path":"n"}""")).Is(201);
        foreach (var node in cluster.Nodes)
        {
            await Ready(node, "big/_indexes/by-n");
            var list = (await node.Get("/v1/big?sort=-n&limit=1")).Is(200);
            Assert.Equal("d119", list.Json.GetProperty("items")[0].GetProperty("id").GetString());
            Assert.Matches("index by-n\"$", list["Server-Timing"]);
        }

        // A cursor is any node's.
        var next = (await leader.Get("/v1/big?sort=n&limit=60"))["Link"]!.Split('<', '>')[1];
        Assert.Equal("d060", (await (await cluster.Follower()).Get(next)).Json.GetProperty("items")[0].GetProperty("id").GetString());
    }

    [Fact, Tier(Tier.Full)]
    public async Task Writes_succeed_and_are_indexed_while_an_index_is_being_built()
    {
        var seen = new List<string>();
        for (var documents = 0; documents < 640_000;)
        {
            // A fast machine may have filled it before anybody has looked: then with twice as many.
            var more = Math.Max(20_000, documents);
            await PutMany("filled", documents, more);
            documents += more;
            var index = $"/v1/filled/_indexes/over{documents}";
            (await Node.Put(index, """{"path":"n"}""")).Is(201);
            var before = await Begun(index);
            Assert.InRange((await Node.Put("/v1/filled/a", $$"""{"n":-{{documents}}}""")).Status, 200, 201); // what is filled already
            Assert.InRange((await Node.Put("/v1/filled/z", """{"n":-1}""")).Status, 200, 201); // what is still to come
            var after = await Node.Get(index);

            await Ready(Node, index["/v1/".Length..]);
            var list = (await Node.Get("/v1/filled?n[lt]=0&sort=n")).Is(200);
            Assert.Matches("desc=\"2 documents read, index over", list["Server-Timing"]);
            Assert.Equal(["a", "z"], list.Json.GetProperty("items").EnumerateArray().Select(item => item.GetProperty("id").GetString()));
            if (before.Field("state") == "building" && after.Field("state") == "building")
            {
                var (from, to) = (before.Json.GetProperty("progress").GetDouble(), after.Json.GetProperty("progress").GetDouble());
                Assert.True(from is > 0 and < 1 && to >= from && to < 1, $"{before.Text}, then {after.Text}");
                return;
            }

            seen.Add($"{documents} documents: {before.Text}, then {after.Text}");
        }

        Assert.Fail($"no index was seen while it was filled: {string.Join('\n', seen)}");
    }

    /// <summary>As soon as some of it is filled.</summary>
    private async Task<TestResponse> Begun(string index)
    {
        TestResponse answer = null!;
        await Eventually.Holds(async () => (answer = (await Node.Get(index)).Is(200)).Json.GetProperty("progress").GetDouble() > 0);
        return answer;
    }

    private async Task PutMany(string collection, int from, int count)
    {
        foreach (var numbers in Enumerable.Range(from, count).Chunk(1000))
        {
            var puts = numbers.Select(n => $$$"""{"op":"put","collection":"{{{collection}}}","id":"d{{{n:D6}}}","document":{"n":{{{n}}}}}""");
            (await Node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', puts)}}]}""")).Is(200);
        }
    }

    private static Task Ready(WebNode node, string index) => Eventually.Holds(
        async () => await node.Get($"/v1/{index}") is { Status: 200 } answer && answer.Field("state") == "ready");
}
