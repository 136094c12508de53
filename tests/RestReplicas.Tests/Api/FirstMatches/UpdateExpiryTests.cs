using RestReplicas.Tests.Api.Constraints;
using static RestReplicas.Tests.Api.FirstMatches.UpdateRequests;

namespace RestReplicas.Tests.Api.FirstMatches;

/// <summary>Writes that remove an expiry, or give one only to a new document.</summary>
[Tier(Tier.Full)]
public sealed class UpdateExpiryTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    private string Url => $"/v1/{_c}/a";

    [Fact]
    public async Task Never_removes_the_expiry_in_each_kind_of_write()
    {
        const string Sell = """{"where":{".id":"a"},"update":{"$set":{"state":"sold"}},"expires":"never"}""";
        Func<Task<TestResponse>>[] writes =
        [
            () => Node.Update(_c, Sell),
            () => Node.Post($"/v1/{_c}/_patch", Sell),
            () => Node.Batch(OperationOf(_c, Sell)),
            () => Node.Batch($$"""{"op":"put","collection":"{{_c}}","id":"a","document":{},"expires":"never"}"""),
            () => Node.Merge($"{Url}?expires=never", "{}"),
            () => Node.Put($"{Url}?expires=never", "{}"),
        ];
        foreach (var write in writes)
        {
            await Node.Put($"{Url}?expires=10m", """{"state":"held"}""");
            (await write()).Is(200);
            Assert.Equal("never", (await Node.Get(Url)).Is(200)["Replica-Expires"]);
        }
    }

    [Theory]
    [InlineData(".id")]
    [InlineData("name")]
    public async Task An_expiry_on_insert_is_not_prolonged(string path)
    {
        (await Node.DefineIndex(_c, UniqueName)).Is(201);

        (await Node.Batch(OperationOf(_c, CountUntil(2098)))).Is(200);
        var second = await Node.Update(_c, CountUntil(2099));

        Assert.Equal((2, "2098-01-01T00:00:00.000Z"), (second.Number("n"), second.Field("expiresAt")));
        (await Node.Update(_c, CountUntil(2099).Replace("true", "false", StringComparison.Ordinal))).Is(400).AssertDetailContains("upsert");

        string CountUntil(int year) =>
            $$$"""{"where":{"{{{path}}}":"a"},"update":{"$inc":{"n":1}},"upsert":true,"expiresOnInsert":"{{{year}}}-01-01T00:00:00Z"}""";
    }
}
