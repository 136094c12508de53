using RestReplicas.Api.Queries;
using RestReplicas.Model.Lists;
using RestReplicas.Tests.Api.Constraints;

namespace RestReplicas.Tests.Api.Queries;

[Tier(Tier.Full)]
public sealed class QueryStatisticsTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const int Documents = 1200;

    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("""{"where":{"email":"secret"}}""", """["email"]""")]
    [InlineData("""{"where":{"email":{"$gt":"secret"}}}""", """["email"]""")]
    [InlineData("""{"where":{"tags":"secret"}}""", """["tags[]"]""")]
    [InlineData("""{"where":{"email":"secret"},"sort":"-n"}""", """["email","n"]""")]
    [InlineData("""{"where":{"n":{"$gt":5},"email":"secret"}}""", """["email","n"]""")]
    public async Task A_repeated_scan_is_one_shape_without_values_and_the_suggested_index_serves_it(string query, string paths)
    {
        foreach (var part in Enumerable.Range(0, Documents).Chunk(200))
        {
            var operations = part.Select(n =>
                $$$"""{"op":"put","collection":"{{{_c}}}","id":"{{{n}}}","document":{"email":"a{{{n}}}","tags":["x"],"n":{{{n}}}}}""");
            (await Node.Batch(string.Join(',', operations))).Is(200);
        }

        for (var i = 0; i < 3; i++)
        {
            (await Node.Post($"/v1/{_c}/_find", query.Replace("secret", $"secret{i}", StringComparison.Ordinal))).Is(200);
        }

        var scan = Assert.Single(await ReadShapes());
        Assert.Equal((3, 3 * Documents), (scan.GetProperty("count").GetInt32(), scan.GetProperty("documentsRead").GetInt32()));
        Assert.DoesNotContain("secret", scan.GetRawText(), StringComparison.Ordinal);
        Assert.Equal(paths, scan.GetProperty("suggestedIndexes")[0].GetProperty("paths").GetRawText());

        (await Node.DefineIndex(_c, $$"""{"paths":{{paths}}}""")).Is(201);
        await Eventually.Holds(async () =>
        {
            await Node.Post($"/v1/{_c}/_find", query);
            return (await ReadShapes()).Exists(shape => shape.GetProperty("documentsRead").GetInt32() == 0);
        });
        Assert.All(await ReadShapes(), shape => Assert.Equal(0, shape.GetProperty("suggestedIndexes").GetArrayLength()));
    }

    [Fact]
    public void A_flood_of_shapes_fills_no_memory_and_hides_no_repeated_query()
    {
        var statistics = new QueryStatistics();
        var query = new DocumentQuery("orders", [], new QueryOrder([]), null) { Limits = new(1, null, null) };
        var repeated = new QueryShape("orders", "email", "", "", Index: null, Key: "shop");

        for (var i = 0; i < 10_000; i++)
        {
            statistics.Add(repeated with { Filtered = $"field{i}" }, query, TimeSpan.FromMilliseconds(5), documents: 1);
            statistics.Add(repeated, query, TimeSpan.FromMilliseconds(1), documents: 1);
        }

        Assert.InRange(statistics.Read().Count, 1, QueryStatistics.MaxShapes);
        Assert.Equal((repeated, 10_000L), (statistics.Read()[0].Shape, statistics.Read()[0].Count));
    }

    private async Task<List<JsonElement>> ReadShapes()
    {
        var items = (await Node.Get("/cluster/queries")).Is(200).Json.GetProperty("items");
        return [.. items.EnumerateArray().Where(shape => shape.GetProperty("collection").GetString() == _c)];
    }
}
