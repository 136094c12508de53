namespace RestReplicas.Tests.Api.Batches;

public class BatchHttpTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const string Delete = """{"op":"delete","collection":"a","id":"b"}""";

    private WebNode Node => fixture.Node;

    [Fact]
    public async Task A_batch_applies_all_operations_at_one_log_position_and_returns_a_result_for_each()
    {
        var old = (await Node.Put("/v1/all/replaced", "{}")).Field("version")!;
        await Node.Put("/v1/all/gone", "{}");
        await Node.Put("/v1/all/merged", """{"n":1.10,"m":1}""");
        await Node.Put("/v1/all/patched", """{"list":[1]}""");

        var answer = (await Batch($$$"""
            {"operations": [
              {"op": "put", "collection": "all", "id": "created", "document": { "n" : 1e400 , "s":"\u00e9" }, "ifNoneMatch": "*"},
              {"op": "put", "collection": "all", "id": "replaced", "document": {"n": 2}, "ifMatch": "W/\"{{{old}}}-gzip\""},
              {"op": "post", "collection": "others", "document": {"n": 3}},
              {"op": "patch", "collection": "all", "id": "merged", "patch": {"m": null}},
              {"op": "patch", "collection": "all", "id": "patched", "patch": [{"op": "add", "path": "/list/-", "value": 2}], "ifMatch": "*"},
              {"op": "delete", "collection": "all", "id": "gone", "ifMatch": "*"},
              {"op": "check", "collection": "all", "id": "none", "ifNoneMatch": "*"}
            ]}
            """)).Is(200);

        var position = answer["Replica-Position"];
        Assert.Equal(position, answer.Field("position"));
        var results = answer.Json.GetProperty("results").EnumerateArray().ToList();
        Assert.Equal([201, 200, 201, 200, 200, 204, 200], results.Select(r => r.GetProperty("status").GetInt32()));
        Assert.Equal([position, position, position, position, position, null, null], results.Select(r => r.GetProperty("version").GetString()));
        Assert.Equal(["created", "replaced", "merged", "patched", "gone", "none"], results.Where((_, i) => i != 2).Select(r => r.GetProperty("id").GetString()));
        Assert.Equal(("others", 7), (results[2].GetProperty("collection").GetString(), Guid.Parse(results[2].GetProperty("id").GetString()!).Version));

        var created = await Node.Get("/v1/all/created");
        Assert.Equal(("""{ "n" : 1e400 , "s":"\u00e9" }""", $"\"{position}\""), (created.Text, created["ETag"]));
        Assert.Equal("""{"n": 3}""", (await Node.Get($"/v1/others/{results[2].GetProperty("id")}")).Text);
        Assert.Equal("""{"n":1.10}""", (await Node.Get("/v1/all/merged")).Text);
        Assert.Equal("""{"list":[1,2]}""", (await Node.Get("/v1/all/patched")).Text);
        (await Node.Get("/v1/all/gone")).Is(404);
    }

    [Theory]
    [InlineData("""{"op":"put","collection":"none","id":"x","document":{},"ifMatch":"*"}""", 412, "precondition-failed", "/operations/1", null)]
    [InlineData("""{"op":"put","collection":"none","id":"there","document":{},"ifNoneMatch":"*"}""", 412, "precondition-failed", "/operations/1", null)]
    [InlineData("""{"op":"Put","collection":"none","id":"there","document":{},"patch":null,"ifMatch":"1.1"}""", 412, "precondition-failed", "/operations/1", null)]
    [InlineData("""{"op":"put","collection":"none","id":"there","document":{},"ifMatch":"1.1"}""", 412, "precondition-failed", "/operations/1", null)]
    [InlineData("""{"op":"check","collection":"none","id":"there","ifMatch":"\"1.1\""}""", 412, "precondition-failed", "/operations/1", null)]
    [InlineData("""{"op":"delete","collection":"none","id":"x"}""", 404, "not-found", "/operations/1", null)]
    [InlineData("""{"op":"patch","collection":"none","id":"x","patch":{}}""", 404, "not-found", "/operations/1", null)]
    [InlineData("""{"op":"patch","collection":"none","id":"there","patch":{},"ifMatch":"1.1"}""", 412, "precondition-failed", "/operations/1", null)]
    [InlineData("""{"op":"patch","collection":"none","id":"there","patch":[{"op":"test","path":"/n","value":1},{"op":"test","path":"/n","value":2}]}""", 409, "patch-conflict", "/operations/1/patch/1", "/n")]
    [InlineData("""{"op":"patch","collection":"none","id":"there","patch":[{"op":"replace","path":"","value":[]}]}""", 422, "patch-unprocessable", "/operations/1/patch/0", "")]
    public async Task A_batch_with_a_failing_operation_changes_nothing_and_names_that_operation(
        string failing, int status, string type, string path, string? target)
    {
        await Node.Put("/v1/none/there", """{"n":1}""");

        var problem = (await Batch($$$"""
            {"operations":[{"op":"put","collection":"none","id":"first","document":{}},{{{failing}}},{"op":"delete","collection":"none","id":"never"}]}
            """)).IsProblem(status, type);

        Assert.Equal(("1", path, target), (problem.Field("operation"), problem.Field("path"), problem.Field("target")));
        var isTaken = problem.Field("detail")!.StartsWith("There is already a document", StringComparison.Ordinal);
        Assert.Equal(failing.Contains("ifNoneMatch", StringComparison.Ordinal), isTaken);
        Assert.NotNull(problem.Field("position"));
        (await Node.Get("/v1/none/first")).Is(404);
        Assert.Equal("""{"n":1}""", (await Node.Get("/v1/none/there")).Text);
    }

    [Fact]
    public async Task A_batch_treats_null_as_absent_in_an_operations_fields_but_as_a_value_inside_documents_and_patches()
    {
        await Node.Put("/v1/unset/merged?expires=12h", """{"n":1,"m":1}""");
        await Node.Put("/v1/unset/gone", "{}");

        var answer = await Batch("""
            {"operations":[
              {"op":"Put","collection":"unset","id":"new","document":{"n":null},"patch":null,"ifMatch":null,"ifNoneMatch":"*","expires":null},
              {"op":"Post","collection":"unset","id":null,"document":{},"patch":null,"ifMatch":null,"ifNoneMatch":null,"expires":null},
              {"op":"Patch","collection":"unset","id":"merged","document":null,"patch":{"m":null},"ifMatch":"*","ifNoneMatch":null,"expires":null},
              {"op":"Delete","collection":"unset","id":"gone","document":null,"patch":null,"ifMatch":null,"ifNoneMatch":null,"expires":null},
              {"op":"CHECK","collection":"unset","id":"none","document":null,"patch":null,"ifMatch":null,"ifNoneMatch":"*","expires":null}
            ]}
            """);

        var results = answer.Is(200).Json.GetProperty("results").EnumerateArray();
        Assert.Equal([201, 201, 200, 204, 200], results.Select(result => result.GetProperty("status").GetInt32()));
        var created = await Node.Get("/v1/unset/new");
        Assert.Equal(("""{"n":null}""", "never"), (created.Text, created["Replica-Expires"]));
        var merged = await Node.Get("/v1/unset/merged");
        Assert.Equal("""{"n":1}""", merged.Text);
        Assert.NotEqual("never", merged["Replica-Expires"]);
    }

    [Fact]
    public async Task Querying_a_batchs_outcome_by_log_position_returns_its_results_or_the_index_of_the_failed_operation()
    {
        var done = (await Batch("""{"operations":[{"op":"post","collection":"told","document":{}},{"op":"put","collection":"told","id":"x","document":{}}]}""")).Is(200);
        var outcome = (await Node.Get($"/v1/_positions/{done["Replica-Position"]}")).Is(200).Json.GetProperty("outcome");
        Assert.Equal(
            done.Json.GetProperty("results").EnumerateArray().Select(r => (r.GetProperty("status").GetInt32(), r.GetProperty("id").GetString())),
            outcome.GetProperty("results").EnumerateArray().Select(r => (r.GetProperty("status").GetInt32(), r.GetProperty("id").GetString())));

        var refused = (await Batch("""{"operations":[{"op":"put","collection":"told","id":"y","document":{}},{"op":"delete","collection":"told","id":"none"}]}""")).IsProblem(404, "not-found");
        outcome = (await Node.Get($"/v1/_positions/{refused.Field("position")}")).Is(200).Json.GetProperty("outcome");
        Assert.Equal((1, JsonValueKind.Null), (outcome.GetProperty("operation").GetInt32(), outcome.GetProperty("results").ValueKind));
    }

    [Fact]
    public async Task Concurrent_batches_that_patch_the_same_documents_in_opposite_order_all_succeed()
    {
        await Node.Put("/v1/crossed/a", """{"n":[]}""");
        await Node.Put("/v1/crossed/b", """{"n":[]}""");
        var batches = await Task.WhenAll(Enumerable.Range(0, 40).Select(i =>
        {
            var (one, other) = i % 2 == 0 ? ("a", "b") : ("b", "a");
            return Batch($$"""{"operations":[{{Append(one, i)}},{{Append(other, i)}}]}""");
        }));

        Assert.All(batches, answer => answer.Is(200));
        var (a, b) = ((await Node.Get("/v1/crossed/a")).Text, (await Node.Get("/v1/crossed/b")).Text);
        Assert.Equal(a, b);
        Assert.Equal(40, JsonElement.Parse(a).GetProperty("n").GetArrayLength());

        static string Append(string id, int value) => $$"""{"op":"patch","collection":"crossed","id":"{{id}}","patch":[{"op":"add","path":"/n/-","value":{{value}}}]}""";
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("[]", "")]
    [InlineData("{}", "")]
    [InlineData("""{"operations":{}}""", "")]
    [InlineData("""{"operations":[],"x":1}""", "/x")]
    [InlineData("""{"operations":[]}""", "/operations")]
    [InlineData("""{"operations":[1]}""", "/operations/0/op")]
    [InlineData("""{"operations":[{"op":"get","collection":"a","id":"b"}]}""", "/operations/0/op")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":"b"}]}""", "/operations/0/document")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":"b","document":[]}]}""", "/operations/0/document")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":"b","document":"{}"}]}""", "/operations/0/document")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":"b","document":{},"ifmatch":"1.1"}]}""", "/operations/0/ifmatch")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":"b","document":{},"if/match":"1.1"}]}""", "/operations/0/if~1match")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":"b","document":{"x":1,"x":2}}]}""", "/operations/0/document/x")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","document":{}}]}""", "/operations/0/id")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":7,"document":{}}]}""", "/operations/0/id")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":"../b","document":{}}]}""", "/operations/0/id")]
    [InlineData("""{"operations":[{"op":"put","id":"b","document":{}}]}""", "/operations/0/collection")]
    [InlineData("""{"operations":[{"op":"put","collection":"_a","id":"b","document":{}}]}""", "/operations/0/collection")]
    [InlineData("""{"operations":[{"op":"put","collection":"a'; DROP TABLE documents","id":"b","document":{}}]}""", "/operations/0/collection")]
    [InlineData("""{"operations":[{"op":"post","collection":"a","id":"b","document":{}}]}""", "/operations/0/id")]
    [InlineData("""{"operations":[{"op":"post","collection":"a","document":{},"ifMatch":"*"}]}""", "/operations/0/ifMatch")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":"b","document":{},"ifMatch":"latest"}]}""", "/operations/0/ifMatch")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":"b","document":{},"ifMatch":["1.1"]}]}""", "/operations/0/ifMatch")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":"b","document":{},"ifNoneMatch":"1.1"}]}""", "/operations/0/ifNoneMatch")]
    [InlineData("""{"operations":[{"op":"put","collection":"a","id":"b","document":{},"ifMatch":"*","ifNoneMatch":"*"}]}""", "/operations/0/ifNoneMatch")]
    [InlineData("""{"operations":[{"op":"delete","collection":"a","id":"b","document":{}}]}""", "/operations/0/document")]
    [InlineData("""{"operations":[{"op":"check","collection":"a","id":"b"}]}""", "/operations/0")]
    [InlineData("""{"operations":[{"op":"patch","collection":"a","id":"b"}]}""", "/operations/0/patch")]
    [InlineData("""{"operations":[{"op":"patch","collection":"a","id":"b","patch":"{}"}]}""", "/operations/0/patch")]
    [InlineData("""{"operations":[{"op":"patch","collection":"a","id":"b","patch":[{"op":"add","path":"x","value":1}]}]}""", "/operations/0/patch/0/path")]
    [InlineData("""{"operations":[{"op":"delete","collection":"a","id":"b"},{"op":"check","collection":"a","id":"b","ifMatch":"*"}]}""", "/operations/1/id")]
    [InlineData("""{"operations":[{"op":null,"collection":"a","id":"b"}]}""", "/operations/0/op")]
    [InlineData("""{"operations":[{"op":"Put","collection":"a","id":null,"document":{}}]}""", "/operations/0/id")]
    [InlineData("""{"operations":[{"op":"Put","collection":"a","id":"b","document":null}]}""", "/operations/0/document")]
    [InlineData("""{"operations":[{"op":"Put","collection":"a","id":"b","document":{},"ifmatch":null}]}""", "/operations/0/ifmatch")]
    [InlineData("""{"operations":[{"op":"Patch","collection":"a","id":"b","patch":null}]}""", "/operations/0/patch")]
    [InlineData("""{"operations":[{"op":"Check","collection":"a","id":"b","ifMatch":null,"ifNoneMatch":null}]}""", "/operations/0")]
    public async Task A_malformed_batch_gets_400_invalid_batch_with_the_path_of_the_error(string body, string path)
    {
        var problem = (await Batch(body)).IsProblem(400, "invalid-batch");
        Assert.Equal(path, problem.Field("path"));
        Assert.InRange(problem.Json.GetProperty("offset").GetInt32(), 0, body.Length);
        Assert.Null(problem.Field("position"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_batch_with_too_many_operations_or_too_many_bytes_or_too_deep_nesting_is_refused()
    {
        string Puts(int count, string document) => $$"""{"operations":[{{string.Join(',', Enumerable.Range(0, count).Select(i => $$"""{"op":"put","collection":"bounds","id":"d{{i}}","document":{{document}}}"""))}}]}""";
        (await Batch(Puts(1000, "{}"))).Is(200);
        (await Batch(Puts(1001, "{}"))).IsProblem(400, "invalid-batch");
        (await Batch(Puts(1, $$"""{"a":"{{new string('x', 1024 * 1024)}}"}"""))).IsProblem(400, "invalid-batch");
        (await Batch(Puts(4, $$"""{"a":"{{new string('x', 1000 * 1000)}}"}"""))).Is(200);
        (await Batch(Puts(5, $$"""{"a":"{{new string('x', 1000 * 1000)}}"}"""))).IsProblem(413, "too-large");
        (await Batch(Puts(1, Nested(64)))).Is(200);
        (await Batch(Puts(1, Nested(65)))).IsProblem(400, "invalid-batch");
        (await Batch(Puts(1, Nested(600)))).IsProblem(400, "invalid-batch");

        static string Nested(int levels) => $"{{\"a\":{new string('[', levels - 1)}{new string(']', levels - 1)}}}";
    }

    [Theory]
    [InlineData("?acks=most", Delete, "acks")]
    [InlineData("?dryRun=true", Delete, "dryRun")]
    [InlineData("", Delete, "If-Match", "*")]
    [InlineData("", Delete, "If-None-Match", "*")]
    [InlineData("", Delete, "Idempotency-Key", "")]
    [InlineData("?acks=leader", """{"op":"put","collection":"a","id":"b","document":{},"ifMatch":"*"}""", "acks")] // an early answer takes no condition or patch
    [InlineData("?acks=leader", """{"op":"check","collection":"a","id":"b","ifNoneMatch":"*"}""", "acks")]
    [InlineData("?acks=leader", """{"op":"patch","collection":"a","id":"b","patch":{}}""", "acks")]
    public async Task A_batch_with_an_invalid_parameter_or_header_gets_400_naming_it(
        string query, string operation, string parameter, string? headerValue = null)
    {
        var answer = await Node.Post($"/v1/_batch{query}", $$"""{"operations":[{{operation}}]}""", headerValue is null ? [] : [(parameter, headerValue)]);
        Assert.Equal(parameter, answer.IsProblem(400, "invalid-request").Field("parameter"));
    }

    [Fact]
    public async Task A_batch_that_is_not_sent_as_JSON_gets_415() =>
        (await Node.Send("POST", "/v1/_batch", new StringContent("{}"))).IsProblem(415, "unsupported-media-type");

    private Task<TestResponse> Batch(string body) => Node.Post("/v1/_batch", body);
}
