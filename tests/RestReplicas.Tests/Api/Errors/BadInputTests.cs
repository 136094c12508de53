namespace RestReplicas.Tests.Api.Errors;

public class BadInputTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("", "0", "")]
    [InlineData("[1]", "0", "")]
    [InlineData("{\"a\":tru}", "8", "/a")]
    [InlineData("{\"a\":1,\"a\":2}", "7", "/a")]
    [InlineData("{\"a\":[0,{\"b\":\"\\ud800\"}]}", "13", "/a/1/b")]
    [InlineData("{\"a\":\"\u00C3(\"}", "6", "/a")] // bytes that are not UTF-8
    public async Task A_malformed_document_gets_400_with_the_offset_and_path_of_the_error(string body, string offset, string path)
    {
        foreach (var (method, url) in new[] { ("PUT", "/v1/bad/x"), ("POST", "/v1/bad") })
        {
            var problem = (await Node.Send(method, url, WebNode.Json(Encoding.Latin1.GetBytes(body)))).IsProblem(400, "invalid-document");
            Assert.Equal((offset, path), (problem.Field("offset"), problem.Field("path")));
        }
    }

    [Theory]
    [InlineData("/v1/_bad/x", "collection")]
    [InlineData("/v1/9bad/x", "collection")]
    [InlineData("/v1/b.ad/x", "collection")]
    [InlineData("/v1/b%20ad/x", "collection")]
    [InlineData("/v1/b%C3%A9/x", "collection")]
    [InlineData("/v1/bad/_x", "id")]
    [InlineData("/v1/bad/_", "id")]
    [InlineData("/v1/bad/a%20b", "id")]
    [InlineData("/v1/bad/a%2Fb", "id")]
    [InlineData("/v1/bad/x?ack=all", "ack")]
    [InlineData("/v1/bad/x?timeout=abc", "timeout")]
    [InlineData("/v1/bad/x?timeout=5000&timeout=5000", "timeout")]
    [InlineData("/v1/bad/x?timeout=1e3", "timeout")]
    [InlineData("/v1/bad/x?acks=most", "acks")]
    [InlineData("/v1/bad/x?acks=2", "acks")]
    [InlineData("/v1/bad/x?consistency=local", "consistency")]
    public async Task A_write_with_an_invalid_name_or_parameter_gets_400_naming_the_parameter(string url, string parameter)
    {
        Assert.Equal(parameter, (await Node.Put(url, "{}")).IsProblem(400, "invalid-request").Field("parameter"));
    }

    [Theory]
    [InlineData("/v1/bad?limit=0", "limit")]
    [InlineData("/v1/bad?limit=1001", "limit")]
    [InlineData("/v1/bad?cursor=%00", "cursor")]
    [InlineData("/v1/bad?cursor=MS9vdGhlci94", "cursor")]
    [InlineData("/v1/bad?sort=a..b", "sort")]
    [InlineData("/v1/bad?sort=a,-a", "sort")]
    [InlineData("/v1/bad?sort=a,", "sort")]
    [InlineData("/v1/bad?sort=a&sort=b", "sort")]
    [InlineData("/v1/bad?sort=a,b,c,d,e", "sort")]
    [InlineData("/v1/bad?sort=", "sort")]
    [InlineData("/v1/bad?sort=a%00b", "sort")]
    [InlineData("/v1/bad?sort=a%5C", "sort")]
    [InlineData("/v1/bad?fields=a%5Bb", "fields")]
    [InlineData("/v1/bad?fields=,", "fields")]
    [InlineData("/v1/bad?total%5Bgte%5D=", "total[gte]")]
    [InlineData("/v1/bad?limit=1&limit=2", "limit")]
    [InlineData("/v1/bad?total[=1", "total[")]
    [InlineData("/v1/bad?total]=1", "total]")]
    [InlineData("/v1/bad?total[GTE]=1", "total[GTE]")]
    [InlineData("/v1/bad?total[gte][lt]=1", "total[gte][lt]")]
    [InlineData("/v1/bad?total[near]=1%25", "total[near]")]
    [InlineData("/v1/bad?[eq]=1", "[eq]")]
    [InlineData("/v1/bad?=1", "")]
    [InlineData("/v1/bad?.a=1", ".a")]
    [InlineData("/v1/bad?a%0Ab=1", "a\nb")]
    [InlineData("/v1/bad?a=%22open", "a")]
    [InlineData("/v1/bad?a=%22%5Cud800%22", "a")]
    [InlineData("/v1/bad?a[in]=1,,2", "a[in]")]
    [InlineData("/v1/bad?a[in]=%22x%22y", "a[in]")]
    [InlineData("/v1/bad?a[exists]=yes", "a[exists]")]
    [InlineData("/v1/bad?Limit=5", "Limit")]
    [InlineData("/v1/bad?acks=all", "acks")]
    [InlineData("/v1/bad?consistancy=linearizable", "consistancy")]
    [InlineData("/v1/bad/x?consistency=strong", "consistency")]
    [InlineData("/v1/bad/x?maxStaleness=soon", "maxStaleness")]
    [InlineData("/v1/bad/x?minPosition=latest", "minPosition")]
    [InlineData("/v1/bad/x?minPosition=0.5", "minPosition")]
    [InlineData("/v1/bad/x?minPosition=5.0", "minPosition")]
    [InlineData("/v1/bad?s=%FF", "query")]
    [InlineData("/v1/bad?s=%C3", "query")]
    [InlineData("/v1/bad/x?acks=all", "acks")]
    [InlineData("/v1?limit=1", "limit")]
    [InlineData("/v1/_positions/x", "position")]
    [InlineData("/v1/_positions/1.0", "position")]
    [InlineData("/v1/_positions/1.1?wait=1", "wait")]
    [InlineData("/cluster?verbose=1", "verbose")]
    [InlineData("/cluster/rolled-back?limit=x", "limit")]
    [InlineData("/health/live?x=1", "x")]
    [InlineData("/health/leader?x=1", "x")]
    [InlineData("/health/follower?maxStaleness=x", "maxStaleness")]
    public async Task A_read_with_an_invalid_parameter_gets_400_naming_the_parameter(string url, string parameter)
    {
        Assert.Equal(parameter, (await Node.Get(url)).IsProblem(400, "invalid-request").Field("parameter"));
    }

    [Theory]
    [InlineData("If-Match", "1.1")]
    [InlineData("If-Match", "\"1.1")]
    [InlineData("If-Match", "*, \"1.1\"")]
    [InlineData("If-None-Match", "\"1.1\"")]
    [InlineData("If-Unmodified-Since", "Sat, 21 Nov 2026 20:00:00 GMT")]
    [InlineData("Idempotency-Key", "two words")]
    [InlineData("Content-Range", "bytes 0-1/20")] // a part of a document is not taken for the whole
    public async Task A_write_with_a_malformed_or_unsupported_header_gets_400_naming_the_header(string name, string value)
    {
        Assert.Equal(name, (await Node.Put("/v1/bad/x", "{}", (name, value))).IsProblem(400, "invalid-request").Field("parameter"));
    }

    [Theory]
    [InlineData("If-Match", "*")]
    [InlineData("If-None-Match", "*")]
    [InlineData("Idempotency-Key", "k")]
    public async Task A_write_asking_for_only_the_leaders_acknowledgement_gets_400_if_it_has_a_precondition_or_an_idempotency_key(
        string name, string value)
    {
        Assert.Equal("acks", (await Node.Put("/v1/bad/x?acks=leader", "{}", (name, value))).IsProblem(400, "invalid-request").Field("parameter"));
    }

    [Fact]
    public async Task If_Match_or_If_None_Match_on_a_POST_or_an_index_definition_gets_400()
    {
        foreach (var header in new[] { "If-Match", "If-None-Match" })
        {
            Assert.Equal(header, (await Node.Post("/v1/bad", "{}", (header, "*"))).IsProblem(400, "invalid-request").Field("parameter"));
            Assert.Equal(header, (await Node.Put("/v1/bad/_indexes/i", """{"path":"a"}""", (header, "*"))).IsProblem(400, "invalid-request").Field("parameter"));
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData("text/plain")]
    [InlineData("application/x-www-form-urlencoded")]
    [InlineData("application/merge-patch+json")]
    [InlineData("application/json; charset=iso-8859-1")]
    public async Task A_PUT_with_a_content_type_other_than_UTF_8_JSON_gets_415(string? type)
    {
        (await Node.Send("PUT", "/v1/bad/x", WebNode.Content("{}", type))).IsProblem(415, "unsupported-media-type");
    }

    [Fact]
    public async Task A_JSON_content_type_with_charset_UTF_8_is_accepted()
    {
        (await Node.Send("PUT", "/v1/charset/x", WebNode.Content("{}", "Application/JSON; charset=\"UTF-8\""))).Is(201);
    }

    [Theory]
    [InlineData("GET", "/nowhere", null)]
    [InlineData("GET", "/v2", null)]
    [InlineData("GET", "/v1/a/b/c", null)]
    [InlineData("GET", "/peer/status", null)]
    [InlineData("POST", "/peer/append", null)]
    [InlineData("PUT", "/v1/bad", "POST")]
    [InlineData("DELETE", "/v1", "GET")]
    [InlineData("POST", "/v1", "GET")]
    [InlineData("PUT", "/v1/_positions/1.1", "GET")]
    [InlineData("POST", "/cluster", "GET")]
    [InlineData("POST", "/", "GET")]
    [InlineData("DELETE", "/health/live", "GET")]
    public async Task An_unknown_route_gets_a_404_problem_and_a_wrong_method_a_405_problem(string method, string url, string? allowed)
    {
        var answer = (await Node.Send(method, url)).IsProblem(allowed is null ? 404 : 405, allowed is null ? "not-found" : "method-not-allowed");

        Assert.Equal(allowed, answer["Allow"]?.Split(", ").First(one => one == allowed));
    }

    [Theory]
    [InlineData("DELETE", "/v1/_batch", "POST")]
    [InlineData("GET", "/v1/_batch", "POST")]
    [InlineData("POST", "/v1/_changes", "GET, HEAD")]
    [InlineData("PUT", "/v1/bad/_changes", "GET, HEAD")]
    [InlineData("DELETE", "/v1/_positions/1.1", "GET, HEAD")]
    [InlineData("POST", "/v1/bad/_indexes", "GET, HEAD")]
    [InlineData("PATCH", "/v1/bad/_indexes", "GET, HEAD")]
    public async Task A_wrong_method_on_a_reserved_route_gets_405_with_the_methods_of_that_route(string method, string url, string allowed)
    {
        Assert.Equal(allowed, (await Node.Send(method, url)).IsProblem(405, "method-not-allowed")["Allow"]);
        Assert.Equal($"{allowed}, OPTIONS", (await Node.Send("OPTIONS", url)).Is(204)["Allow"]);
    }

    [Theory]
    [InlineData("POST", "/cluster/transfer")]
    [InlineData("PUT", "/cluster/voters/n1")]
    public async Task A_body_on_a_route_that_takes_none_gets_400(string method, string url)
    {
        (await Node.Send(method, url, new StringContent("""{"to":"n2"}"""))).IsProblem(400, "invalid-request");
    }

    [Fact]
    public async Task An_impossible_membership_change_or_leadership_transfer_gets_409()
    {
        (await Node.Send("DELETE", "/cluster/voters/n1")).IsProblem(409, "refused");
        (await Node.Send("PUT", "/cluster/voters/n9")).IsProblem(409, "refused");
        (await Node.Send("POST", "/cluster/transfer?to=n9")).IsProblem(409, "refused");
    }

    /// <summary>One spelling for one position, so that equal ones look equal.</summary>
    [Theory]
    [InlineData("1")]
    [InlineData("1.")]
    [InlineData(".1")]
    [InlineData("1.1.1")]
    [InlineData("-1.1")]
    [InlineData("+1.1")]
    [InlineData("01.1")]
    [InlineData("1.01")]
    [InlineData("1.1%20")]
    [InlineData("%091.1")]
    [InlineData("1.1%00")]
    [InlineData("1%2E1e0")]
    [InlineData("0x1.1")]
    [InlineData("%D9%A1.%D9%A1")]
    [InlineData("99999999999999999999.1")]
    [InlineData("1.99999999999999999999")]
    [InlineData("1.1&minPosition=1.1")]
    [InlineData("")]
    public async Task A_malformed_or_non_canonical_position_gets_400(string position)
    {
        Assert.Equal("minPosition", (await Node.Get($"/v1/bad/x?minPosition={position}")).IsProblem(400, "invalid-request").Field("parameter"));
        if (position is not ("" or "1.1&minPosition=1.1" or "1.1%00"))
        {
            Assert.Equal("position", (await Node.Get($"/v1/_positions/{position}")).IsProblem(400, "invalid-request").Field("parameter"));
        }
    }

    [Fact]
    public async Task Every_error_under_v1_has_headers_that_name_the_node_its_role_and_the_leader()
    {
        foreach (var answer in new[]
        {
            await Node.Get("/v1/none/none"), await Node.Get("/v1/a/b/c"), await Node.Put("/v1/bad/x", "["), await Node.Send("PATCH", "/v1/bad/x"),
            await Node.Get("/v1/bad?x[is]=1"),
        })
        {
            Assert.Equal(("n1", "leader", Node.Url), (answer["Replica-Node"], answer["Replica-Role"], answer["Replica-Leader"]));
            Assert.NotNull(answer["Replica-Staleness"]);
            Assert.Equal(Node.Url, answer.Field("leader"));
        }

        // What was refused has no position, and must not seem to have one.
        Assert.Null((await Node.Put("/v1/bad/x", "["))["Replica-Position"]);
        Assert.NotNull((await Node.Get("/v1/none/none"))["Replica-Position"]);
    }

    [Fact]
    public async Task OPTIONS_lists_the_methods_of_a_route_in_Allow()
    {
        foreach (var (url, methods) in new[] { ("/v1/books/x", "PUT"), ("/v1/books", "POST"), ("/v1", "GET"), ("/cluster/transfer", "POST") })
        {
            var answer = (await Node.Send("OPTIONS", url)).Is(204);
            Assert.Contains(methods, answer["Allow"]!.Split(", "));
            Assert.Contains("OPTIONS", answer["Allow"]!.Split(", "));
            Assert.Empty(answer.Bytes);
        }

        (await Node.Send("OPTIONS", "/nowhere")).IsProblem(404, "not-found");
    }

    /// <summary>There is nothing else to choose from, and RFC 9110 §12.4.1 leaves it to the server.</summary>
    [Fact]
    public async Task Responses_are_JSON_regardless_of_the_Accept_header()
    {
        Assert.StartsWith("application/json;", (await Node.Get("/v1/accepts", ("Accept", "text/html"))).Is(200)["Content-Type"]);
        (await Node.Get("/v1/accepts/x", ("Accept", "text/html, */*;q=0"))).IsProblem(404, "not-found");
    }
}
