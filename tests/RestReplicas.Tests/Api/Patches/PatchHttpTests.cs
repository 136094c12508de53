namespace RestReplicas.Tests.Api.Patches;

public class PatchHttpTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const string Merge = "application/merge-patch+json";
    private const string Operations = "application/json-patch+json";

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("""[{"op":"add","path":"/a/-","value":2},{"op":"test","path":"/a","value":2}]""", 409, "patch-conflict", "1", "/a")]
    [InlineData("""[{"op":"remove","path":"/c"}]""", 409, "patch-conflict", "0", "/c")]
    [InlineData("""[{"op":"add","path":"/b","value":1},{"op":"add","path":"/a/x/y","value":1}]""", 409, "patch-conflict", "1", "/a/x/y")]
    [InlineData("""[{"op":"replace","path":"","value":[1]}]""", 422, "patch-unprocessable", "0", "")]
    [InlineData("""[{"op":"remove","path":""}]""", 409, "patch-conflict", "0", "")]
    public async Task A_patch_that_cannot_be_applied_names_the_failed_operation_and_its_target(
        string patch, int status, string type, string operation, string target)
    {
        await Node.Put("/v1/misfits/x", """{"a":[]}""");
        var problem = (await Patch("/v1/misfits/x", patch, Operations)).IsProblem(status, type);
        Assert.Equal((operation, target), (problem.Field("operation"), problem.Field("target")));
        Assert.NotNull(problem.Field("current"));
        Assert.Equal("""{"a":[]}""", (await Node.Get("/v1/misfits/x")).Text);
    }

    [Fact]
    public async Task A_patch_whose_result_exceeds_the_size_or_depth_limit_gets_422()
    {
        await Node.Put("/v1/limits/x", $$"""{"a":"{{new string('x', 1024 * 600)}}","b":{{new string('[', 63)}}{{new string(']', 63)}}}""");
        (await Patch("/v1/limits/x", """[{"op":"copy","from":"/a","path":"/c"}]""", Operations)).IsProblem(422, "patch-unprocessable");
        (await Patch("/v1/limits/x", $$"""{"c":"{{new string('y', 1024 * 600)}}"}""")).IsProblem(422, "patch-unprocessable");
        (await Patch("/v1/limits/x", """[{"op":"copy","from":"/b","path":"/b/0"}]""", Operations)).IsProblem(422, "patch-unprocessable");
        (await Patch("/v1/limits/x", $$"""{"c":"{{new string('y', 1024 * 1024)}}"}""")).IsProblem(413, "too-large");
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_patch_that_cannot_be_computed_within_its_timeout_gets_429_and_changes_nothing()
    {
        var document = $$"""{"a":[{{string.Join(',', Enumerable.Repeat("1", 500_000))}}]}""";
        var patch = $"[{string.Join(',', Enumerable.Repeat("""{"op":"add","path":"/a/0","value":1}""", 1000))}]";
        await Node.Put("/v1/long/x", document);
        (await Patch("/v1/long/x?timeout=1", patch, Operations)).IsProblem(429, "overloaded").AssertDetailContains("timeout");
        Assert.Equal(document, (await Node.Get("/v1/long/x")).Text);

        (await Patch("/v1/long/x?timeout=60000", patch, Operations)).Is(200);
        Assert.Equal(document.Length + 2000, (await Node.Get("/v1/long/x")).Text.Length);
    }

    [Fact]
    public async Task Concurrent_patches_of_one_document_are_all_applied()
    {
        await Node.Put("/v1/hot/x", """{"list":[]}""");
        var patches = Enumerable.Range(0, 100).Select(i => i % 4 == 0
            ? Node.Put("/v1/hot/y", "{}")
            : Patch("/v1/hot/x", i % 2 == 0 ? $$"""[{"op":"add","path":"/list/-","value":{{i}}}]""" : $$"""{"m{{i}}":{{i}}}""", i % 2 == 0 ? Operations : Merge));
        Assert.All(await Task.WhenAll(patches), answer => Assert.True(answer.Status is 200 or 201, answer.Text));

        var document = (await Node.Get("/v1/hot/x")).Json;
        Assert.Equal(25, document.GetProperty("list").GetArrayLength());
        Assert.Equal(51, document.EnumerateObject().Count());
    }

    /// <summary>Done one after the other, in the order of their positions, the writes make the document that is there.</summary>
    [Fact]
    public async Task Concurrent_patches_and_puts_of_one_document_apply_in_log_order_without_lost_updates()
    {
        await Node.Put("/v1/mixed/x", """{"n":[]}""");
        var writes = await Task.WhenAll(Enumerable.Range(0, 120).Select(async i => (
            Number: i,
            Answer: i % 4 == 0
                ? await Node.Put("/v1/mixed/x", $$"""{"n":[{{i}}]}""")
                : await Patch("/v1/mixed/x", $$"""[{"op":"add","path":"/n/-","value":{{i}}}]""", Operations))));

        var numbers = new List<int>();
        foreach (var (number, answer) in writes.OrderBy(write => Position.TryParse(write.Answer.Is(200)["Replica-Position"], out var at) ? at.Index : 0))
        {
            if (number % 4 == 0)
            {
                numbers.Clear();
            }

            numbers.Add(number);
        }

        Assert.Equal($$"""{"n":[{{string.Join(',', numbers)}}]}""", (await Node.Get("/v1/mixed/x")).Text);
    }

    [Theory]
    [InlineData(Merge, "", "")]
    [InlineData(Merge, "[1]", "")]
    [InlineData(Merge, "null", "")]
    [InlineData(Merge, "{\"a\":tru}", "/a")]
    [InlineData(Merge, "{\"a\":1,\"a\":2}", "/a")]
    [InlineData(Merge, "{\"a\":\"\\ud800\"}", "/a")]
    [InlineData(Operations, "", "")]
    [InlineData(Operations, "{}", "")]
    [InlineData(Operations, "[1]", "/0")]
    [InlineData(Operations, "[{\"op\":\"add\",\"op\":\"remove\",\"path\":\"\"}]", "/0/op")]
    [InlineData(Operations, "[{\"op\":\"add\",\"path\":\"a\",\"value\":1}]", "/0/path")]
    [InlineData(Operations, "[{\"op\":\"test\",\"path\":\"\"}]", "/0")]
    public async Task A_malformed_patch_gets_400_invalid_patch_with_the_path_of_the_error(string type, string body, string path)
    {
        var problem = (await Patch("/v1/bad/x", body, type)).IsProblem(400, "invalid-patch");
        Assert.Equal(path, problem.Field("path"));
        Assert.NotNull(problem.Field("offset"));
        Assert.Null(problem.Field("position"));
    }

    [Theory]
    [InlineData("/v1/_bad/x", null, null, "collection")]
    [InlineData("/v1/bad/_x", null, null, "id")]
    [InlineData("/v1/bad/a%2Fb", null, null, "id")]
    [InlineData("/v1/bad/x?acks=leader", null, null, "acks")]
    [InlineData("/v1/bad/x?acks=", null, null, "acks")]
    [InlineData("/v1/bad/x?timeout=0", null, null, "timeout")]
    [InlineData("/v1/bad/x?path=/a", null, null, "path")]
    [InlineData("/v1/bad/x", "If-None-Match", "*", "If-None-Match")]
    [InlineData("/v1/bad/x", "If-Match", "1.1", "If-Match")]
    [InlineData("/v1/bad/x", "Idempotency-Key", "two words", "Idempotency-Key")]
    [InlineData("/v1/bad/x", "If-Unmodified-Since", "Sat, 21 Nov 2026 20:00:00 GMT", "If-Unmodified-Since")]
    public async Task A_patch_with_an_invalid_URL_or_header_gets_400_naming_the_invalid_parameter(
        string url, string? header, string? value, string parameter)
    {
        (string, string)[] headers = header is null ? [] : [(header, value!)];
        Assert.Equal(parameter, (await Patch(url, "{}", Merge, headers)).IsProblem(400, "invalid-request").Field("parameter"));
    }

    [Theory]
    [InlineData("application/x-www-form-urlencoded")]
    [InlineData("text/plain")]
    [InlineData("application/merge-patch+json; charset=utf-16")]
    public async Task A_patch_with_an_unsupported_content_type_gets_415_with_Accept_Patch(string type)
    {
        var problem = (await Patch("/v1/bad/x", "{}", type)).IsProblem(415, "unsupported-media-type");
        Assert.Equal("application/merge-patch+json, application/json-patch+json, application/json", problem["Accept-Patch"]);
    }

    [Fact]
    public async Task A_patch_sent_as_plain_JSON_is_a_merge_patch_if_it_is_an_object_and_a_JSON_Patch_if_an_array()
    {
        await Node.Put("/v1/called/x", """{"a":1,"b":2}""");

        (await Patch("/v1/called/x", """{"a":null}""", "application/json")).Is(200);
        (await Patch("/v1/called/x", """[{"op":"add","path":"/c","value":3}]""", "application/json; charset=utf-8")).Is(200);
        (await Patch("/v1/called/x", "[]", Operations)).Is(200);
        (await Patch("/v1/called/x", "5", "application/json")).IsProblem(400, "invalid-patch");

        Assert.Equal("""{"b":2,"c":3}""", (await Node.Get("/v1/called/x")).Text);
    }

    private Task<TestResponse> Patch(string path, string patch, string type = Merge, params (string Name, string Value)[] headers)
    {
        var content = new ByteArrayContent(Encoding.UTF8.GetBytes(patch));
        content.Headers.TryAddWithoutValidation("Content-Type", type);
        return Node.Send("PATCH", path, content, headers);
    }
}
