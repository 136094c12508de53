namespace RestReplicas.Tests.Api.Queries;

/// <summary>What people write who know other APIs, or spell a word in another way.</summary>
public class HintTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private static readonly string[] Documents =
    [
        """{"title":"Edda","Price":20,"active":true,"at":"2026-01-31T10:00:00Z","city":"Malmö","tags":["red","x1"],"phone":"+4712345","status":"open","lines":[{"price":5}],"paid":"9.50"}""",
        """{"title":"Njála","Price":9.5,"city":"Zu\u0308rich","tags":["blue"],"phone":"004712345","status":"paid","first_name":"Ann","address":{"zip":"0123"}}""",
    ];

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("_page=2&_limit=10", "'_page'.*cursor=")]
    [InlineData("per_page=20", "limit=50")]
    [InlineData("%24top=20", "limit=50")]
    [InlineData("order=desc", "sort=-total")]
    [InlineData("orderBy=title", "sort=-total")]
    [InlineData("q=edda", @"title\[like\]=edda")]
    [InlineData("search=edda", "like")]
    [InlineData("select=title", "fields=")]
    [InlineData("startkey=a", @"\.id\[gte\]")]
    [InlineData("id=d0", @"\.id=")]
    [InlineData("_id=d0", @"\.id=")]
    [InlineData("updatedAt[gte]=2026-01-01", @"\.updatedAt")]
    [InlineData("total_gte=5", @"total\[gte\]")]
    [InlineData("total__lt=5", @"total\[lt\]")]
    [InlineData("title_like=Ed", @"title\[like\]")]
    [InlineData("Price%3E=5", @"Price\[gte\]")]
    [InlineData("status!=open", @"status\[ne\]")]
    public async Task A_query_parameter_from_another_API_matches_nothing_and_gets_a_hint(string query, string hint) =>
        Assert.Matches(" 2 documents .*" + hint, await HintOf(query));

    [Theory]
    [InlineData("price=20", "'Price'")]
    [InlineData("firstName=Ann", "'first_name'")]
    [InlineData("First%20Name=Ann", "'first_name'")]
    [InlineData("address.ZIP=0123", @"'address\.zip'")]
    [InlineData("titel=Edda", "'title'")]
    [InlineData("city=malm%C3%B6", "'Malmö'")]
    [InlineData("city=Malmo%CC%88", "'Malmö'")]
    [InlineData("city=Z%C3%BCrich", "'Zu\u0308rich'")]
    [InlineData("title[prefix]=ED", "'Edda'")]
    [InlineData("title[contains]=DD", @"'Edda'.*title\[like\]=DD")]
    [InlineData("city=malmo", @"have 'Malmö' in 'city'\.$")]
    [InlineData("title=EDDA", @"'Edda'.*""\$ieq"": ""EDDA""")]
    [InlineData("titel[like]=edd", @"They have 'title'\.$")]
    [InlineData("status[in]=Open,PAID", "'open'")]
    [InlineData("title=Edda%20", "'Edda'")]
    public async Task A_misspelt_field_or_value_gets_a_hint_with_the_stored_spelling(string query, string hint) =>
        Assert.Matches(hint, await HintOf(query));

    [Theory]
    [InlineData("phone=+4712345", "%2B")]
    [InlineData("status=eq.open", @"status\[eq\]=open")]
    [InlineData("status=open,paid", @"status\[in\]=open,paid")]
    [InlineData("paid[gt]=5", "strings.*'paid'")]
    [InlineData("active=True", " true")]
    [InlineData("active=1", " true")]
    [InlineData("active=yes", " true")]
    [InlineData("Price=9,5", " 20")]
    public async Task A_filter_value_that_cannot_match_gets_a_hint_with_the_correct_syntax(string query, string hint) =>
        Assert.Matches(hint, await HintOf(query));

    [Theory]
    [InlineData("sort=-updatedAt", @"'updatedAt'.*sort=-\.updatedAt")]
    [InlineData("sort=title,-createdAt", @"'createdAt'.*\.updatedAt")]
    [InlineData("fields=titel", "'title'")]
    [InlineData("fields=title,id", "'id'")]
    public async Task A_sort_or_fields_path_that_no_document_has_gets_a_hint(string query, string hint)
    {
        await Store();

        var page = (await Node.Get($"/v1/hinted?{query}")).Is(200);

        Assert.Equal(2, page.Json.GetProperty("items").GetArrayLength());
        Assert.Matches(" 2 documents .*" + hint, page.Field("hint"));
    }

    [Theory]
    [InlineData("pretty", "jq")]
    [InlineData("page[size]=10", "'next'")]
    [InlineData("filter[title]=Edda", @"total\[gte\]")]
    [InlineData("sort[Price]=-1", "sort=-total")]
    [InlineData("sort=price", "'Price'")]
    [InlineData("sort=+Price", "'Price'")]
    [InlineData("sort=Price%20desc", "sort=-total")]
    [InlineData("sort=desc(Price)", "sort=-total")]
    [InlineData("sort=Price,desc", "'desc'.*sort=-total")]
    [InlineData("limit=100000", "'next'")]
    [InlineData("title=", "title=\"\"")]
    [InlineData("title[ilike]=Ed", @"title\[like\]")]
    [InlineData("title[like]=%CC%88", "part of a string")]
    [InlineData("title[startswith]=Ed", @"title\[prefix\]")]
    [InlineData("title[neq]=Edda", @"title\[ne\]")]
    [InlineData("Price[$gte]=5", @"Price\[gte\]")]
    [InlineData("Price[GTE]=5", @"Price\[gte\]")]
    [InlineData("Price%3E5", @"Price\[gt\]=5")]
    [InlineData("address[zip]=0123", @"address\.zip")]
    [InlineData("tags[0]=red", @"tags\.0")]
    public async Task Query_syntax_from_another_API_gets_400_with_the_correct_syntax(string query, string hint)
    {
        await Store();

        Assert.Matches(hint, (await Node.Get($"/v1/hinted?{query}")).IsProblem(400, "invalid-request").Field("detail"));
    }

    [Theory]
    [InlineData("_=1718000000000")]
    [InlineData("_dc=1718000000000")]
    [InlineData("title=Edda&_ts=1718000000000")]
    public async Task A_cache_busting_timestamp_parameter_is_ignored(string query)
    {
        await Store();

        Assert.NotEqual(0, (await Node.Get($"/v1/hinted?{query}")).Is(200).Json.GetProperty("items").GetArrayLength());
        (await Node.Get("/v1/hinted/d0?_=1718000000000")).Is(200);
        (await Node.Get("/v1?_=1718000000000")).Is(200);
    }

    [Theory]
    [InlineData("")]
    [InlineData("?sort=-Price&fields=title")]
    [InlineData("?status=open")]
    [InlineData("?status=open&title=Nj%C3%A1la")]
    [InlineData("?_ts=5&_ts=1718000000")]
    [InlineData("?title=none")]
    public async Task A_list_query_without_misspellings_gets_no_hint(string query)
    {
        await Store();

        var page = (await Node.Get($"/v1/hinted{query}")).Is(200);

        Assert.True(page.Field("hint") is null || query.Contains("_ts", StringComparison.Ordinal), page.Text);
    }

    [Theory]
    [InlineData("/v1/Hinted", "'hinted'")]
    [InlineData("/v1/hintd?title=Edda", "'hinted'")]
    [InlineData("/v1/elsewhere", null)]
    public async Task A_misspelt_collection_name_gets_a_hint_with_the_existing_name(string url, string? hint)
    {
        await Store();

        var page = (await Node.Get(url)).Is(200);

        Assert.True(hint is null ? page.Field("hint") is null : page.Field("hint")!.Contains(hint, StringComparison.Ordinal), page.Text);
    }

    [Theory]
    [InlineData("GET", "/hinted/d0", 404, "/v1/{collection}/{id}")]
    [InlineData("GET", "/healthz", 404, "/cluster, and the health check at /health/ready")]
    [InlineData("GET", "/openapi.json", 404, "/swagger/v1/swagger.json")]
    [InlineData("DELETE", "/v1/hinted", 400, "all=true")]
    [InlineData("PUT", "/v1/hinted", 405, "/v1/hinted/{id}")]
    [InlineData("GET", "/v1/hinted/_count", 400, "GET /v1/{collection}")]
    [InlineData("GET", "/v1/hinted/d*", 400, ".id[prefix]")]
    [InlineData("GET", "/v1/hinted/d0?fields=title", 400, ".id=edda&fields=title")]
    [InlineData("PUT", "/v1/hinted/d0?rev=1-abc", 400, "If-Match")]
    public async Task A_route_from_another_API_is_refused_with_a_hint_to_the_correct_request(
        string method, string url, int status, string said)
    {
        var answer = method == "GET" ? await Node.Get(url) : await Node.Send(method, url, WebNode.Json("{}"u8.ToArray()));

        answer.Is(status).AssertDetailContains(said);
    }

    [Fact]
    public async Task A_sort_by_a_field_that_only_some_documents_have_gets_no_hint()
    {
        await Node.Put("/v1/sparse/a", "{}");
        await Node.Put("/v1/sparse/b", """{"n":1}""");

        Assert.Null((await Node.Get("/v1/sparse?sort=n&limit=1")).Is(200).Field("hint"));
    }

    [Fact]
    public async Task A_field_named_like_a_parameter_of_another_API_can_be_queried_without_a_hint()
    {
        await Node.Put("/v1/paged/a", """{"page":2,"_type":"book","_":5,"order":{"id":7}}""");

        foreach (var query in new[] { "page=2", "_type=book", "_=5", "order.id=7", "sort=page", "fields=_type" })
        {
            var page = (await Node.Get($"/v1/paged?{query}")).Is(200);
            Assert.Equal((1, null), (page.Json.GetProperty("items").GetArrayLength(), page.Field("hint")));
        }
    }

    [Fact]
    public async Task A_client_can_decline_the_hint()
    {
        await Store();

        var page = await Node.Get("/v1/hinted?titel=Edda", ("Prefer", "return=minimal"));

        Assert.Null(page.Is(200).Field("hint"));
    }

    private async Task<string> HintOf(string query)
    {
        await Store();
        var page = (await Node.Get($"/v1/hinted?{query}")).Is(200);
        Assert.Equal("[]", page.Json.GetProperty("items").GetRawText());
        return page.Field("hint") ?? "";
    }

    private async Task Store()
    {
        for (var i = 0; i < Documents.Length; i++)
        {
            await Node.Put($"/v1/hinted/d{i}", Documents[i]);
        }
    }
}
