using RestReplicas.Tests.Api.Consistency;
using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>A verdict depends on the filter and on the documents, but not on their number or order, the limit or the syntax.</summary>
[Collection(WebClusters.Name)]
public sealed class GuardVerdictProperties : FolderTest
{
    private const string Harmless = """{"n":7,"state":"done"}""";

    private static readonly string[] Telling =
        ["""{"n":7,"hold":true,"state":"open"}""", """{"n":7,"PRICE":7}""", """{"n":8,"price":9,"due":"2026-05-01T00:00:00Z"}"""];

    /// <summary>The same filter in a URL and in JSON, and a part of its refusal.</summary>
    private static readonly (string Url, string Where, string? Refusal)[] Filters =
    [
        ("n=7&hold[ne]=true", """{"n":7,"hold":{"$ne":true}}""", null),
        ("n=7&state[ne]=open", """{"n":7,"state":{"$ne":"open"}}""", null),
        ("n=7&state[ne]=Open", """{"n":7,"state":{"$ne":"Open"}}""", "another spelling"),
        ("n=7&hlod[ne]=true", """{"n":7,"hlod":{"$ne":true}}""", "No document has a field 'hlod'"),
        ("price[exists]=false", """{"price":{"$exists":false}}""", "'PRICE' in place of 'price'"),
        ("due[lt]=undefined", """{"due":{"$lt":"undefined"}}""", "has a time"),
    ];

    [Theory, Tier(Tier.Full)]
    [InlineData(1, 0)]
    [InlineData(2, 3000)]
    public Task A_verdict_is_the_same_in_any_order_with_any_limit_and_in_either_syntax(int seed, int harmless) => Check(seed, harmless);

    [Fact, Tier(Tier.Release)]
    public Task A_verdict_is_the_same_among_200_000_harmless_documents() => Check(seed: 3, harmless: 200_000);

    private async Task Check(int seed, int harmless)
    {
        var random = new Random(seed);
        var node = Own(await LongTimeoutNode.Start(Folder));
        var documents = Telling.Concat(Enumerable.Repeat(Harmless, harmless + 1)).ToArray();
        random.Shuffle(documents);
        foreach (var batch in documents.Index().Chunk(1000))
        {
            var puts = batch.Select(each => $$"""{"op":"put","collection":"c","id":"d{{each.Index:D6}}","document":{{each.Item}}}""");
            (await node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', puts)}}]}""")).Is(200);
        }

        foreach (var (url, where, refusal) in Filters)
        {
            var limit = random.Next(1, 50);
            AssertVerdict(await node.Merge($"/v1/c?{url}&limit={limit}", """{"seen":1}"""), refusal);
            AssertVerdict(await node.PostQuery("c/_patch", $$"""{"where":{{where}},"patch":{"seen":1},"limit":{{limit * 9}}}"""), refusal);
            if (refusal is not null || harmless < 10_000)
            {
                AssertVerdict(await node.Merge($"/v1/c?{url}", """{"seen":1}"""), refusal);
            }
        }
    }

    private static void AssertVerdict(TestResponse response, string? refusal)
    {
        response.Is(refusal is null ? 200 : 400);
        if (refusal is not null)
        {
            response.AssertDetailContains(refusal);
        }
    }
}
