namespace RestReplicas.Cluster.Tests.Costs;

/// <summary>Clients whose documents cost much to check against the rules of their collection.</summary>
internal static class ConstraintClients
{
    private const int Requests = 12;
    private const int Collections = 100;
    private const string UniqueValues = """{"path":"values[]","unique":true}""";

    public static readonly IReadOnlyList<CostlyClient> All =
    [
        WithSchema(
            "schema-pattern",
            "12 strings of 1 MB under a pattern with 2,000 states",
            """{"properties":{"a":{"pattern":"[ab]*a[ab]{2000}c"}}}""",
            $$"""{"a":"{{string.Concat(Enumerable.Range(0, 1_000_000).Select(i => int.PopCount(i) % 2 == 0 ? 'a' : 'b'))}}"}"""),
        WithSchema(
            "schema-unique-items",
            "12 arrays of 100,000 elements under 100 times uniqueItems",
            $$"""{"properties":{"a":{"allOf":[{{string.Join(',', Enumerable.Repeat("""{"uniqueItems":true}""", 100))}}]} } }""",
            $$"""{"a":[{{string.Join(',', Enumerable.Range(0, 100_000).Select(i => $"[{i}]"))}}]}"""),
        WithSchema("schema-references", "12 small documents under 2^40 nested alternatives", NestedAlternatives(40), """{"a":1}"""),
        new("unique-values", "4 batches that change 10,000 values of a unique index", ChangeValues)
        {
            Prepare = async leader =>
                (await leader.Http.Put("/v1/ruled/_indexes/values", UniqueValues)).Succeeded(),
        },
        new("unique-batches", "64 batches of one client with 10,000 unique values; the others delete elsewhere", ChangeValuesAsOneClient)
        {
            Prepare = async leader =>
            {
                (await leader.Http.Put("/v1/ruled/_indexes/values", UniqueValues)).Succeeded();
                (await leader.Http.Put("/v1/stays/_indexes/values", UniqueValues)).Succeeded();
            },
            Others = i => [new("PUT", $"/v1/stays/{i}", $$"""{"values":[{{i}}]}"""), new("DELETE", $"/v1/stays/{i}")],
        },
        new("schema-collections", "costly checks of one client in 100 collections; the others write 20 KB", CheckAsOneClient)
        {
            Prepare = DefineWordSchemas,
            Others = _ => [new("POST", "/v1/orders", $$"""{"note":"{{new string('x', 20_000)}}"}""")],
        },
    ];

    private static CostlyClient WithSchema(string name, string text, string schema, string document)
    {
        var body = Encoding.UTF8.GetBytes(document);
        return new(name, text, (leader, end) => SendingClients.Repeat(Requests, leader, Content, "PUT", i => $"/v1/ruled/{i}", end))
        {
            Prepare = async leader =>
            {
                (await leader.Http.Put("/v1/ruled/_schema", schema)).Succeeded();
                Assert.Equal(HttpStatusCode.RequestEntityTooLarge, (await leader.Http.Put("/v1/ruled/first", document)).Status);
            },
        };

        HttpContent Content() => SendingClients.Json(body);
    }

    private static string NestedAlternatives(int depth)
    {
        var levels = Enumerable.Range(0, depth)
            .Select(i => $$"""  "d{{i}}":{"anyOf":[{"$ref":"#/$defs/d{{i + 1}}"},{"$ref":"#/$defs/d{{i + 1}}"}]}""");
        return $$"""{"$ref":"#/$defs/d0","$defs":{ {{string.Join(',', levels)}},"d{{depth}}":{"required":["b"]} } }""";
    }

    /// <summary>None of 300 words may occur in a text.</summary>
    private static async Task DefineWordSchemas(ReplicaProcess leader)
    {
        var words = string.Join('|', Enumerable.Range(0, 300).Select(i => $@"\\p{{L}}+é{i}"));
        var schema = $$"""{"properties":{"text":{"not":{"pattern":"{{words}}"} } } }""";
        for (var i = 0; i < Collections; i++)
        {
            (await leader.Http.Put($"/v1/ruled-{i}/_schema", schema)).Succeeded();
        }
    }

    private static Task CheckAsOneClient(ReplicaProcess leader, CancellationToken end)
    {
        var body = Encoding.UTF8.GetBytes($$"""{"text":"{{new string('ü', 7000)}}"}""");
        return SendingClients.Repeat(Collections, leader, Content, "PUT", i => $"/v1/ruled-{i}/1", end);

        HttpContent Content() => OfOneClient(SendingClients.Json(body));
    }

    private static HttpContent OfOneClient(HttpContent content)
    {
        content.Headers.Add("X-Forwarded-For", "192.0.2.1");
        return content;
    }

    private static Task ChangeValues(ReplicaProcess leader, CancellationToken end) => ChangeValues(4, content => content, leader, end);

    private static Task ChangeValuesAsOneClient(ReplicaProcess leader, CancellationToken end) => ChangeValues(64, OfOneClient, leader, end);

    private static Task ChangeValues(int batches, Func<HttpContent, HttpContent> complete, ReplicaProcess leader, CancellationToken end)
    {
        var next = 0;
        return SendingClients.Repeat(batches, leader, () => complete(Batch()), "POST", _ => "/v1/_batch", end);

        HttpContent Batch()
        {
            var first = Interlocked.Add(ref next, 10_000);
            var puts = Enumerable.Range(first, 10_000).Chunk(1000).Select((values, i) =>
                $$"""{"op":"put","collection":"ruled","id":"d{{i}}","document":{"values":[{{string.Join(',', values)}}]} }""");
            return SendingClients.Json(Encoding.UTF8.GetBytes($$"""{"operations":[{{string.Join(',', puts)}}]}"""));
        }
    }
}
