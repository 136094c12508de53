using RestReplicas.Model.Indexes;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>A path has one meaning in all requests, and keeps the one that it has in a stored definition.</summary>
public sealed class PathMeaningTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private readonly string _c = $"people{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("tags=vip", "0 2")]
    [InlineData("tags[ne]=vip", "1 3")]
    [InlineData("tags[][nin]=vip,new", "3")]
    [InlineData("lines.sku=tea", "0")]
    [InlineData("lines.sku[contains]=ea", "0")]
    [InlineData("lines[].sku[exists]=false", "2 3")]
    public async Task A_filter_in_a_URL_looks_into_arrays(string filter, string expected)
    {
        string[] documents =
        [
            """{"tags":["vip"],"lines":[{"sku":"tea"}]}""", """{"tags":["new"],"lines":[{"sku":"cup"}]}""", """{"tags":"vip"}""", "{}",
        ];
        await Node.StoreNumbered(_c, documents);

        Assert.Equal(expected, (await Node.GetQuery($"{_c}?{filter}")).IdNumbers());
        Assert.Equal($"{expected.Split(' ').Length}", (await Node.Send("DELETE", $"/v1/{_c}?{filter}")).Is(200).Field("deleted"));
    }

    [Fact]
    public async Task The_where_of_a_unique_index_does_not_look_into_arrays()
    {
        const string Document = """{"n":1,"tags":["vip"]}""";
        (await Node.Put($"/v1/{_c}/_indexes/n", """{"path":"n","unique":true,"where":"tags[ne]=vip"}""")).Is(201);

        (await Node.Put($"/v1/{_c}/a", Document)).Is(201);
        (await Node.Put($"/v1/{_c}/b", Document)).IsProblem(409, "not-unique");
    }

    [Theory]
    [InlineData("PATCH", "/a", """{"$set":{"roles.CORP\\bob":1}}""")]
    [InlineData("PATCH", "/a", """{"$rename":{"n":"CORP\\bob"}}""")]
    [InlineData("POST", "/_find", """{"where":{"CORP\\bob":1}}""")]
    [InlineData("POST", "/_find", """{"sort":"CORP\\bob"}""")]
    [InlineData("POST", "/_summary", """{"group":"CORP\\bob"}""")]
    [InlineData("PATCH", "?CORP%5Cbob=1", "{}")]
    [InlineData("PUT", "/_indexes/i", """{"path":"CORP\\bob"}""")]
    [InlineData("PUT", "/_indexes/i", """{"path":"n","unique":true,"where":"CORP\\bob=1"}""")]
    [InlineData("PUT", "/_indexes/i", """{"path":"n","unique":true,"filter":{"CORP\\bob":1}}""")]
    public async Task A_backslash_before_an_ordinary_character_is_refused(string method, string target, string body) =>
        (await Node.Send(method, $"/v1/{_c}{target}", WebNode.Content(body))).Is(400).AssertDetailContains("written twice");

    [Fact]
    public async Task Two_backslashes_are_one_in_a_name()
    {
        (await Node.Put($"/v1/{_c}/a", "{}")).Is(201);

        (await Node.Send("PATCH", $"/v1/{_c}/a", WebNode.Content("""{"$set":{"CORP\\\\bob":1,"\\$a\\-b":2}}"""))).Is(200);

        Assert.Equal("""{"CORP\\bob":1,"$a-b":2}""", (await Node.Get($"/v1/{_c}/a")).Text);
    }

    [Theory]
    [InlineData("n\n\nCORP\\bob=1")]
    [InlineData("n\nj\n{\"CORP\\\\bob\":1}")]
    public void A_stored_definition_drops_such_a_backslash(string stored) =>
        Assert.Single(UniqueDefinition.Parse(stored)!.KeysOf("""{"n":1,"CORPbob":1}"""u8)!);
}
