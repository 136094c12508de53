namespace RestReplicas.Tests.Api.Documents;

public sealed class ExtendedIdTests(WebNodeFixture fixture) : FolderTest, IClassFixture<WebNodeFixture>
{
    private const string Ann = "/v1/users/ann@example.org";

    private WebNode Node => fixture.Node;

    [Fact]
    public async Task A_plain_node_stores_such_an_id()
    {
        (await Node.Put(Ann, """{"n":1}""")).Is(201);

        Assert.Equal("""{"n":1}""", (await Node.Get(Ann)).Text);
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("true")]
    [InlineData("false")]
    public async Task The_setting_of_a_stored_folder_is_accepted_and_has_no_effect(string value)
    {
        await using var node = await WebNode.StartAlone(Folder, ("Documents:ExtendedIds", value));

        (await node.Put(Ann, "{}")).Is(201);
    }

    [Theory]
    [InlineData("users", "[{}]", "POST /v1/_batch")]
    [InlineData("_batch", """{"operations":[{"op":"delete","collection":"users","id":7}]}""", "in quotes")]
    [InlineData("users/_find", """{"where":{".id":{"$gt":20}}}""", "100 is below 20")]
    public async Task A_mistaken_body_gets_advice(string route, string body, string advice) =>
        Assert.Contains(advice, (await Node.Post($"/v1/{route}", body)).Text, StringComparison.Ordinal);
}
