using RestReplicas.Documents;
using RestReplicas.Tests.Api.Constraints;

namespace RestReplicas.Tests.Api.Batches;

public sealed class GeneratedIdTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Fact]
    public async Task A_list_has_the_posts_and_upserts_of_a_batch_in_their_order()
    {
        var node = fixture.Node;
        (await node.DefineIndex("lines", """{"path":"n","unique":true}""")).Is(201);
        var numbers = Enumerable.Range(0, 30).ToList();
        var operations = numbers.Select(n => n % 3 == 0
            ? $$$"""{"op":"patch","collection":"lines","where":{"n":{{{n}}} },"update":{"$set":{"x":1}},"upsert":true}"""
            : $$"""{"op":"post","collection":"lines","document":{"n":{{n}} } }""");

        (await node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', operations)}}]}""")).Is(200);

        var items = (await node.Get("/v1/lines")).Is(200).Json.GetProperty("items").EnumerateArray();
        Assert.Equal(numbers, items.Select(item => item.GetProperty("document").GetProperty("n").GetInt32()));
    }

    [Fact]
    public void A_sequence_has_ascending_UUIDs_of_version_7_that_begin_with_the_time()
    {
        var before = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var sequence = new IdSequence();

        var ids = Enumerable.Range(0, 20_000).Select(_ => sequence.Next()).ToList();

        Assert.Equal(ids.Distinct().Order(StringComparer.Ordinal), ids);
        Assert.All(ids.Select(id => Guid.Parse(id)), id => Assert.Equal((7, 0b10), (id.Version, id.Variant >> 2)));
        var time = Convert.ToInt64(Guid.Parse(ids[0]).ToString("N")[..12], 16);
        Assert.InRange(time, before, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
    }
}
