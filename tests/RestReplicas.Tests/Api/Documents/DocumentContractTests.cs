namespace RestReplicas.Tests.Api.Documents;

/// <summary>Requests and responses on which programs rely. A response may gain fields, and must lose none.</summary>
public class DocumentContractTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private static readonly (string Id, string Document)[] Documents =
    [
        ("a", """{"title":"Edda","pages":300,"price":9.50,"tags":["old","verse"],"limit":5}"""),
        ("b", """{"title":"Egla","pages":400.0,"tags":[],"status":"a, b","c,d":3,"a.b":1,"_type":"book"}"""),
        ("c", """{"title":"Njála","pages":400,"price":20,"status":"open"}"""),
        ("d", "{}"),
    ];

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("", "a b c d")]
    [InlineData("limit=2", "a b")]
    [InlineData("sort=pages", "d a b c")]
    [InlineData("sort=-pages", "c b a d")]
    [InlineData("sort=title,-pages", "d a b c")]
    [InlineData("sort=-updatedAt", "d c b a")]
    [InlineData("pages=400", "b c")]
    [InlineData("pages[ne]=400", "a d")]
    [InlineData("pages[in]=300,20", "a")]
    [InlineData("title[prefix]=E", "a b")]
    [InlineData("title[exists]=false", "d")]
    [InlineData("tags.0=old", "a")]
    [InlineData("tags=old", "a")]
    [InlineData("status=a,%20b", "b")]
    [InlineData("status[in]=%22a, b%22,open", "b c")]
    [InlineData("c,d=3", "b")]
    [InlineData(@"a\.b=1", "b")]
    [InlineData("_type=book", "b")]
    [InlineData("limit[eq]=5", "a")]
    [InlineData("price=%229.5%22", "")]
    [InlineData("page[eq]=2", "")]
    public async Task List_queries_keep_their_documents_and_fields(string query, string ids)
    {
        await Store();

        var page = (await Node.Get($"/v1/contract?{query}")).Is(200);

        var items = page.Json.GetProperty("items").EnumerateArray().ToList();
        Assert.Equal(ids, string.Join(' ', items.Select(item => item.GetProperty("id").GetString())));
        Assert.All(items, item => Assert.Equal(["id", "version", "updatedAt", "document"], item.EnumerateObject().Select(member => member.Name)));
        Assert.Equal(["items", "next"], page.Json.EnumerateObject().Select(member => member.Name).Take(2));
        Assert.Equal(("application/json; charset=utf-8", "no-cache"), (page["Content-Type"], page["Cache-Control"]));
    }

    [Theory]
    [InlineData("GET", "/v1/contract?limit=0", 400, "invalid-request", "limit")]
    [InlineData("GET", "/v1/contract?sort=", 400, "invalid-request", "sort")]
    [InlineData("GET", "/v1/contract?title[matches]=x", 400, "invalid-request", "title[matches]")]
    [InlineData("GET", "/v1/contract?pretty", 400, "invalid-request", "pretty")]
    [InlineData("GET", "/v1/contract?consistency=strong", 400, "invalid-request", "consistency")]
    [InlineData("GET", "/v1/contract/a?x=1", 400, "invalid-request", "x")]
    [InlineData("GET", "/v1/contract/_x", 400, "invalid-request", "id")]
    [InlineData("GET", "/v1/contract/none", 404, "not-found", null)]
    [InlineData("DELETE", "/v1/contract/none", 404, "not-found", null)]
    public async Task Errors_keep_their_status_type_and_parameter(
        string method, string url, int status, string type, string? parameter)
    {
        var problem = (await Node.Send(method, url)).IsProblem(status, type);

        Assert.Equal((parameter, "no-store"), (problem.Field("parameter"), problem["Cache-Control"]));
    }

    [Fact]
    public async Task A_missing_document_gets_404_regardless_of_conditional_headers()
    {
        foreach (var condition in new[] { ("If-Match", "*"), ("If-Match", "\"1.1\", \"1.2\""), ("If-Unmodified-Since", "Thu, 01 Jan 2026 00:00:00 GMT"), ("If-None-Match", "*") })
        {
            (await Node.Get("/v1/contract/none", condition)).IsProblem(404, "not-found");
            (await Node.Send("HEAD", "/v1/contract/none", condition)).Is(404);
        }
    }

    [Fact]
    public async Task A_POST_response_keeps_its_fields()
    {
        var posted = (await Node.Post("/v1/written", """{"n":1}""")).Is(201);
        Assert.Equal(["id", "version"], JsonNode.Parse(posted.Text)!.AsObject().Select(member => member.Key));
        var own = (await Node.Post("/v1/written", """{"id":"njala"}""")).Is(201);
        Assert.Equal(["id", "version"], JsonNode.Parse(own.Text)!.AsObject().Select(member => member.Key).Take(2));
        Assert.NotEqual("njala", own.Field("id"));
        Assert.Equal("""{"id":"njala"}""", (await Node.Get(own["Location"]!)).Text);
    }

    private async Task Store()
    {
        foreach (var (id, document) in Documents)
        {
            await Node.Put($"/v1/contract/{id}", document);
        }
    }
}
