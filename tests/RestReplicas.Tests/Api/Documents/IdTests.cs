namespace RestReplicas.Tests.Api.Documents;

public class IdTests(WebNodeFixture fixture) : FolderTest, IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("_V1StGXR8_Z5jdHi6B-myT")]
    [InlineData("_9")]
    [InlineData("__init__")]
    [InlineData("_users_01")]
    [InlineData("_changes.")]
    [InlineData("-_~")]
    public async Task A_generated_id_may_start_with_an_underscore_or_a_hyphen(string id)
    {
        (await Node.Put($"/v1/generated/{id}", """{"n":1}""")).Is(201);
        (await Node.Put($"/v1/generated/{id}", """{"n":2}""")).Is(200);
        Assert.Equal("""{"n":2}""", (await Node.Get($"/v1/generated/{id}")).Is(200).Text);

        // A cursor names the last id.
        await Node.Put("/v1/generated/~", """{"n":3}""");
        var next = (await Node.Get("/v1/generated?sort=n&limit=1")).Is(200)["Link"]!.Split('<', '>')[1];
        Assert.Contains("\"~\"", (await Node.Get(next)).Is(200).Text, StringComparison.Ordinal);
        (await Node.Send("DELETE", $"/v1/generated/{id}")).Is(204);
    }

    [Theory]
    [InlineData("_Restore")]
    [InlineData("_Find")]
    [InlineData("_Delete")]
    [InlineData("_PATCH")]
    [InlineData("_Summary")]
    [InlineData("_Schema")]
    public async Task An_id_that_differs_from_a_route_only_in_case_names_a_document(string id)
    {
        var url = $"/v1/cased/{id}";
        var put = $$$"""{"op":"put","collection":"cased","id":"{{{id}}}","document":{"n":1}}""";
        (await Node.Post("/v1/_batch", $$"""{"operations":[{{put}}]}""")).Is(200);

        Assert.Equal("""{"n":1}""", (await Node.Get(url)).Is(200).Text);
        (await Node.Send("HEAD", url)).Is(200);
        (await Node.Put(url, """{"n":2}""")).Is(200);
        (await Node.Merge(url, """{"m":3}""")).Is(200);
        Assert.Equal("""{"n":2,"m":3}""", (await Node.Get($"{url}/")).Is(200).Text);
        (await Node.Get($"{url}/_versions")).Is(200);
        (await Node.Send("DELETE", url)).Is(204);
        (await Node.Get(url)).IsProblem(404, "not-found");
    }

    [Theory]
    [InlineData("_Changes")]
    [InlineData("_INDEXES")]
    [InlineData("_later")]
    public async Task A_batch_refuses_ids_that_are_reserved_for_routes(string id) => (await Node.Post(
        "/v1/_batch", $$$"""{"operations":[{"op":"put","collection":"routed","id":"{{{id}}}","document":{}}]}""")).IsProblem(400, "invalid-batch");

    [Fact, Tier(Tier.Full)]
    public async Task POST_accepts_a_document_nested_up_to_MaxDepth_and_refuses_a_deeper_document()
    {
        await using var node = await WebNode.StartAlone(Folder, ("Documents:MaxDepth", "200"));

        var stored = (await node.Post("/v1/deep", Nested(levels: 200))).Is(201);

        Assert.Equal(Nested(levels: 200), (await node.Get(stored["Location"]!)).Is(200).Text);
        (await node.Post("/v1/deep", Nested(levels: 201))).Is(400).AssertDetailContains("more than 200 levels");

        // The object is the first level.
        static string Nested(int levels) => $$"""{"a":{{new string('[', levels - 1)}}{{new string(']', levels - 1)}},"id":"njala"}""";
    }
}
