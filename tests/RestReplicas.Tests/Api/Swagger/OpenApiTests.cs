using RestReplicas.Api.Http.Headers;

namespace RestReplicas.Tests.Api.Swagger;

public class OpenApiTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private static readonly string[] Routes =
    [
        "POST /v1/_batch",
        "GET /v1", "HEAD /v1", "GET /v1/_positions/{position}", "HEAD /v1/_positions/{position}", "GET /v1/{collection}", "HEAD /v1/{collection}",
        "GET /v1/_changes", "HEAD /v1/_changes", "GET /v1/{collection}/_changes", "HEAD /v1/{collection}/_changes",
        "GET /v1/{collection}/_indexes", "HEAD /v1/{collection}/_indexes", "GET /v1/{collection}/_indexes/{name}", "HEAD /v1/{collection}/_indexes/{name}",
        "PUT /v1/{collection}/_indexes/{name}", "DELETE /v1/{collection}/_indexes/{name}", "GET /v1/{collection}/_summary", "HEAD /v1/{collection}/_summary",
        "POST /v1/{collection}", "PATCH /v1/{collection}", "DELETE /v1/{collection}", "GET /v1/{collection}/{id}", "HEAD /v1/{collection}/{id}", "PUT /v1/{collection}/{id}", "DELETE /v1/{collection}/{id}",
        "PATCH /v1/{collection}/{id}", "GET /v1/{collection}/{id}/_versions", "HEAD /v1/{collection}/{id}/_versions", "DELETE /v1/{collection}/{id}/_versions", "POST /v1/{collection}/_restore",
        "POST /v1/{collection}/_find", "POST /v1/{collection}/_summary", "POST /v1/{collection}/_delete", "POST /v1/{collection}/_patch",
        "POST /v1/{collection}/_validate", "POST /v1/{collection}/_erase", "POST /v1/{collection}/_update",
        "GET /v1/{collection}/_schema", "HEAD /v1/{collection}/_schema", "PUT /v1/{collection}/_schema", "DELETE /v1/{collection}/_schema",
        "GET /cluster/revocations", "HEAD /cluster/revocations", "POST /cluster/revocations", "POST /cluster/compact/{name}",
        "GET /cluster", "HEAD /cluster", "GET /cluster/events", "HEAD /cluster/events", "GET /cluster/history", "HEAD /cluster/history", "POST /cluster/transfer", "POST /cluster/level", "PUT /cluster/voters/{name}", "DELETE /cluster/voters/{name}", "GET /cluster/backup", "GET /cluster/rolled-back", "HEAD /cluster/rolled-back",
        "GET /cluster/queries", "HEAD /cluster/queries",
        "GET /metrics", "HEAD /metrics",
        .. new[] { "live", "ready", "joined", "leader", "follower" }.SelectMany(check => new[] { $"GET /health/{check}", $"HEAD /health/{check}", $"OPTIONS /health/{check}" }),
    ];

    private static readonly string[] Everywhere =
        [ReplicaHeaders.NodeName, ReplicaHeaders.Role, ReplicaHeaders.Staleness, ReplicaHeaders.Leader, "Cache-Control"];

    /// <summary>The statuses with which Kestrel refuses a request before its route is known.</summary>
    private static readonly string[] Unread = ["408", "414", "431", "505"];

    [Fact]
    public async Task The_OpenAPI_document_has_exactly_the_expected_routes_with_unique_operation_ids()
    {
        var operations = await Operations();

        Assert.Equal(Routes.Order(StringComparer.Ordinal), operations.Keys.Order(StringComparer.Ordinal));
        var ids = operations.Values.Select(o => o.GetProperty("operationId").GetString()).ToList();
        Assert.Equal(ids.Count, ids.Distinct().Count());
        Assert.All(ids, id => Assert.Matches("^[a-z]+[A-Z][A-Za-z]+$", id)); // a verb and a noun: a client's method is named so
    }

    [Theory]
    [InlineData("PUT /v1/{collection}/{id}", "collection,id,acks,timeout,Idempotency-Key,Prefer,expires,If-Match,If-None-Match,Content-Encoding,Replica-Actor")]
    [InlineData("PATCH /v1/{collection}/{id}", "collection,id,acks,timeout,Idempotency-Key,Prefer,expires,If-Match,Content-Encoding,Replica-Actor")]
    [InlineData("DELETE /v1/{collection}/{id}", "collection,id,acks,timeout,Idempotency-Key,If-Match,Replica-Actor")]
    [InlineData("GET /v1/{collection}/{id}", "collection,id,consistency,maxStaleness,minPosition,timeout,Cache-Control,If-Match,If-None-Match,Accept-Encoding,.at")]
    [InlineData("GET /v1/{collection}", "collection,limit,cursor,sort,fields,filters,Prefer,consistency,maxStaleness,minPosition,timeout,Cache-Control,Accept-Encoding,.at,.offset,.omit")]
    [InlineData(
        "GET /v1/{collection}/_changes", "collection,since,Last-Event-ID,lastEventId,limit,include,wait,Accept,.id,.id[prefix],.where,filters")]
    [InlineData("DELETE /v1/{collection}", "collection,acks,timeout,Idempotency-Key,limit,cursor,all,keep,Replica-Actor,filters,Prefer")]
    [InlineData("PATCH /v1/{collection}", "collection,acks,timeout,Idempotency-Key,limit,cursor,Content-Encoding,all,Replica-Actor,filters,Prefer")]
    [InlineData(
        "POST /v1/{collection}/_restore",
        "collection,acks,timeout,Idempotency-Key,limit,cursor,.at,.until,preview,all,Replica-Actor,filters,.request,Prefer")]
    [InlineData("POST /v1/{collection}/_delete", "collection,acks,timeout,Idempotency-Key,Content-Encoding,Replica-Actor,Prefer")]
    [InlineData("POST /v1/{collection}/_summary", "collection,consistency,maxStaleness,minPosition,timeout,Cache-Control,Content-Encoding,Prefer")]
    [InlineData("GET /health/follower", "maxStaleness")]
    public async Task OpenAPI_operations_list_exactly_their_expected_parameters(string route, string parameters)
    {
        var operation = (await Operations())[route];

        Assert.Equal(parameters.Split(','), operation.GetProperty("parameters").EnumerateArray().Select(p => p.GetProperty("name").GetString()));
    }

    /// <summary>Postman sends an example or a default, or else any of the values that are listed.</summary>
    [Fact]
    public async Task OpenAPI_parameters_suggest_neither_targeting_all_documents_nor_less_than_majority_acknowledgement()
    {
        foreach (var parameter in (await Operations()).Values.SelectMany(Description.Parameters))
        {
            var (name, schema) = (parameter.GetProperty("name").GetString(), parameter.GetProperty("schema"));
            Assert.False(name == "all" && (parameter.TryGetProperty("example", out _) || schema.TryGetProperty("enum", out _)));
            Assert.True(name != "acks" || schema.GetProperty("default").GetString() == "majority");
        }
    }

    [Theory]
    [InlineData("DELETE /v1/{collection}")]
    [InlineData("PATCH /v1/{collection}")]
    public async Task The_example_filters_for_bulk_writes_in_the_OpenAPI_document_match_no_stored_document(string route)
    {
        await fixture.Node.Put("/v1/prefilled/edda", "{}");
        var filters = FiltersOf((await Description.Of(fixture.Node, "page.json")).Operations[route]);
        var query = string.Join('&', filters.GetProperty("example").EnumerateObject().Select(filter => $"{filter.Name}={filter.Value}"));

        var page = (await fixture.Node.Get($"/v1/prefilled?{query}")).Is(200);

        Assert.Empty(page.Json.GetProperty("items").EnumerateArray());
    }

    [Theory]
    [InlineData("_find", "items", "edda")]
    [InlineData("_summary", "items", "Snorri")]
    [InlineData("_delete", "deleted", "0")]
    [InlineData("_patch", "patched", "0")]
    [InlineData("_restore", "restored", "0")]
    public async Task The_OpenAPI_example_of_a_query_in_JSON_works_and_changes_nothing(string route, string field, string expected)
    {
        var written = await fixture.Node.Put("/v1/examples/edda", """{"title":"Edda","author":"Snorri","pages":300}""");
        var body = (await Operations())[$"POST /v1/{{collection}}/{route}"].GetProperty("requestBody");
        var example = Description.Contents(body).Single().Value.GetProperty("example").GetRawText();

        var answer = (await fixture.Node.Post($"/v1/examples/{route}", example)).Is(200);

        Assert.Contains(expected, answer.Field(field), StringComparison.Ordinal);
        Assert.Equal(written["ETag"], (await fixture.Node.Get("/v1/examples/edda")).Is(200)["ETag"]);
    }

    /// <summary>Bruno would send the example as <c>filters=[object Object]</c>.</summary>
    [Fact]
    public async Task The_filters_have_no_example_in_the_document_that_REST_clients_import()
    {
        var operations = await Operations();
        var filters = operations.Values.SelectMany(Description.Parameters).Where(IsFilters).ToList();

        Assert.Equal("object", FiltersOf(operations["GET /v1/{collection}"]).GetProperty("schema").GetProperty("type").GetString());
        Assert.DoesNotContain(filters, each => each.TryGetProperty("example", out _));
        Assert.DoesNotContain(filters, each => each.GetProperty("schema").TryGetProperty("example", out _));
    }

    /// <summary>Swagger UI would invent filters, and a restore refuses them beside its body.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task The_filters_in_the_URL_of_a_restore_have_an_empty_example()
    {
        var filters = FiltersOf((await Description.Of(fixture.Node, "page.json")).Operations["POST /v1/{collection}/_restore"]);

        Assert.False(filters.TryGetProperty("example", out _));
        Assert.Empty(filters.GetProperty("schema").GetProperty("example").EnumerateObject());
    }

    /// <summary>A write that is refused before it is in a log has no position.</summary>
    [Fact]
    public async Task Every_OpenAPI_response_under_v1_declares_the_Replica_headers()
    {
        var description = await Description.Of(fixture.Node);
        foreach (var (route, operation) in description.Operations.Where(o => o.Key.Contains("/v1", StringComparison.Ordinal)))
        {
            var isRead = route.StartsWith("GET ", StringComparison.Ordinal) || route.StartsWith("HEAD ", StringComparison.Ordinal);
            foreach (var (status, answer) in description.Responses(operation).Where(a => !Unread.Contains(a.Status)))
            {
                var expected = isRead || status[0] == '2' ? Everywhere.Append(ReplicaHeaders.Position) : Everywhere;
                Assert.Empty(expected.Except(description.Headers(answer).Keys).Select(missing => $"{route} {status} {missing}"));
            }
        }
    }

    [Fact]
    public async Task OpenAPI_operations_list_each_problem_type_under_its_status_code()
    {
        var operations = await Operations();
        Assert.Equal(
            ["400 invalid-document", "400 invalid-request", "403 foreign-host", "403 foreign-page", "408 invalid-request", "409 not-unique", "412 precondition-failed", "413 too-large", "415 unsupported-media-type", "422 idempotency-mismatch", "422 schema-violation", "422 too-many-values", "429 overloaded", "500 internal-error", "502 outcome-unknown", "503 no-leader", "504 acks-incomplete", "504 outcome-unknown", "507 storage-full"],
            Problems(operations["PUT /v1/{collection}/{id}"]));
        Assert.Equal(
            ["400 invalid-request", "403 foreign-host", "403 foreign-page", "404 not-found", "406 not-acceptable", "409 write-lost", "410 history-gone", "412 precondition-failed", "422 no-restore-point", "429 overloaded", "500 internal-error", "503 damaged-state", "503 no-leader", "503 no-quorum", "504 too-stale"],
            Problems(operations["GET /v1/{collection}/{id}"]));

        static IEnumerable<string> Problems(JsonElement operation) => operation.GetProperty("responses").EnumerateObject()
            .Where(r => r.Value.TryGetProperty("content", out var types) && types.TryGetProperty("application/problem+json", out _))
            .SelectMany(r => r.Value.GetProperty("content").GetProperty("application/problem+json").GetProperty("examples").EnumerateObject().Select(e =>
            {
                Assert.Equal((r.Name, e.Name), (e.Value.GetProperty("value").GetProperty("status").ToString(), e.Value.GetProperty("value").GetProperty("type").GetString()));
                return $"{r.Name} {e.Name}";
            }))
            .Order(StringComparer.Ordinal);
    }

    [Fact]
    public async Task The_OpenAPI_document_makes_credentials_optional_and_describes_every_tag()
    {
        var document = await Document();

        Assert.Equal(["", "ApiKey", "Bearer"], document.GetProperty("security").EnumerateArray().Select(s => string.Concat(s.EnumerateObject().Select(scheme => scheme.Name))));
        var tags = document.GetProperty("tags").EnumerateArray().ToDictionary(t => t.GetProperty("name").GetString()!, t => t.GetProperty("description").GetString());
        Assert.DoesNotContain(tags.Values, string.IsNullOrEmpty);
        Assert.All((await Operations()).Values, o => Assert.All(o.GetProperty("tags").EnumerateArray(), t => Assert.Contains(t.GetString()!, tags.Keys)));
    }

    [Fact]
    public async Task The_OpenAPI_document_lists_the_nodes_as_servers_and_Swagger_UI_is_served()
    {
        var servers = (await Document()).GetProperty("servers");
        Assert.Equal(["/", fixture.Node.Url], servers.EnumerateArray().Select(s => s.GetProperty("url").GetString()));
        Assert.Equal(servers.GetRawText(), (await fixture.Node.Get("/swagger/v1/servers.json")).Is(200).Json.GetProperty("servers").GetRawText());

        var page = (await fixture.Node.Get("/swagger/index.html")).Is(200);
        Assert.Contains("swagger-ui", page.Text, StringComparison.Ordinal);
        (await fixture.Node.Get("/swagger")).Is(301);
    }

    /// <summary>A browser that is redirected asks the leader for permission, and every node gives the same.</summary>
    [Fact]
    public async Task CORS_allows_pages_on_loopback_by_default_and_exposes_the_response_headers()
    {
        var preflight = await fixture.Node.Send(
            "OPTIONS", "/v1/books/x", ("Origin", "http://localhost:3000"), ("Access-Control-Request-Method", "PUT"), ("Access-Control-Request-Headers", "content-type,if-match"));
        Assert.Equal(204, preflight.Status);
        Assert.Equal(("http://localhost:3000", "PUT", "content-type,if-match"), (preflight["Access-Control-Allow-Origin"], preflight["Access-Control-Allow-Methods"], preflight["Access-Control-Allow-Headers"]));

        foreach (var answer in new[] { await Ask("/v1/none/none"), await Ask("/health/live"), await Ask("/nowhere"), await Ask("/swagger/v1/swagger.json") })
        {
            Assert.Equal("http://localhost:3000", answer["Access-Control-Allow-Origin"]);
            Assert.All(
                (string[])["Replica-Position", "Replica-Staleness", "Replica-Cluster", "ETag", "Location", "Link", "Retry-After"],
                name => Assert.Contains(name, answer["Access-Control-Expose-Headers"]!.Split(',')));
        }

        Task<TestResponse> Ask(string path) => fixture.Node.Get(path, ("Origin", "http://localhost:3000"));
    }

    private static bool IsFilters(JsonElement parameter) => parameter.GetProperty("name").GetString() == "filters";

    private static JsonElement FiltersOf(JsonElement operation) => Description.Parameters(operation).Single(IsFilters);

    private async Task<IReadOnlyDictionary<string, JsonElement>> Operations() => (await Description.Of(fixture.Node)).Operations;

    private async Task<JsonElement> Document() => (await fixture.Node.Get("/swagger/v1/swagger.json")).Is(200).Json;
}
