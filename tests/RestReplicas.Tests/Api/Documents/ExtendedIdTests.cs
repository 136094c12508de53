namespace RestReplicas.Tests.Api.Documents;

/// <summary>The fixture's node has level 8, but not the setting.</summary>
public sealed class ExtendedIdTests(WebNodeFixture fixture) : FolderTest, IClassFixture<WebNodeFixture>
{
    private const string Ann = "/v1/users/ann@example.org";
    private const string Upsert = """ "where":{".id":"ann@example.org"},"update":{"$set":{"n":1}},"upsert":true """;

    private static readonly (string, string) Setting = ("Documents:ExtendedIds", "true");

    private WebNode Node => fixture.Node;

    [Fact]
    public async Task Without_the_setting_no_request_creates_such_an_id()
    {
        await AssertCreationsAreRefused(Node, "Documents:ExtendedIds", "clients", "tool", "after 1.0.2089");

        (await Node.Send("DELETE", Ann)).IsProblem(404, "not-found");
    }

    [Fact, Tier(Tier.Full)]
    public async Task Below_level_8_no_entry_names_such_an_id_even_with_the_setting()
    {
        await using var node = await WebNode.StartAlone(Folder, Setting, WebNode.StaysAtLevel(7));

        await AssertCreationsAreRefused(node, "level 8", "Documents:ExtendedIds");

        Assert.Equal("id", (await node.Send("DELETE", Ann)).Is(400).Field("parameter"));
        Assert.Equal("id", (await node.Send("DELETE", $"{Ann}/_versions")).Is(400).Field("parameter"));
        Assert.Equal("id", (await node.Merge(Ann, """{"n":1}""")).Is(400).Field("parameter"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_stored_id_stays_usable_after_the_setting_is_turned_off()
    {
        await using var cluster = WebCluster.Empty(1);
        await cluster.Start("n1", Setting);
        (await (await cluster.Leader()).Put(Ann, "{}")).Is(201);
        await cluster.Stop("n1");
        await cluster.Start("n1");
        var node = await cluster.Leader();

        (await node.Put(Ann, """{"n":1}""")).Is(200);
        (await node.Merge(Ann, """{"n":2}""")).Is(200);
        var deletion = (await node.Send("DELETE", "/v1/users?n=2")).Is(200);
        (await node.Put(Ann, "{}")).Is(400);
        (await node.Send("POST", $"/v1/users/_restore?.request={deletion["Replica-Request"]}")).Is(200);

        Assert.Equal("""{"n":2}""", (await node.Get(Ann)).Text);
    }

    [Theory]
    [InlineData("users", "[{}]", "POST /v1/_batch")]
    [InlineData("_batch", """{"operations":[{"op":"delete","collection":"users","id":7}]}""", "in quotes")]
    [InlineData("users/_find", """{"where":{".id":{"$gt":20}}}""", "100 is below 20")]
    public async Task A_mistaken_body_gets_advice(string route, string body, string advice) =>
        Assert.Contains(advice, (await Node.Post($"/v1/{route}", body)).Text, StringComparison.Ordinal);

    private static async Task AssertCreationsAreRefused(WebNode node, params string[] facts)
    {
        (await node.Put(Ann, "{}")).IsProblem(400, "invalid-request").AssertDetailContains(facts);
        (await node.Put($"{Ann}?acks=leader", "{}")).IsProblem(400, "invalid-request");
        (await node.Post("/v1/users/_update", $"{{{Upsert}}}")).IsProblem(400, "invalid-request").AssertDetailContains(facts);
        foreach (var operation in (string[])[""" "op":"put","id":"ann@example.org","document":{} """, $""" "op":"patch",{Upsert}"""])
        {
            var batch = $$"""{"operations":[{"op":"post","document":{},"collection":"users"},{"collection":"users",{{operation}}}]}""";
            var refusal = (await node.Post("/v1/_batch", batch)).IsProblem(400, "invalid-batch").AssertDetailContains(facts);
            Assert.Equal("/operations/1/id", refusal.Field("path"));
        }

        (await node.Get(Ann)).IsProblem(404, "not-found");
        Assert.Equal("[]", (await node.Get("/v1/users")).Field("items"));
    }
}
