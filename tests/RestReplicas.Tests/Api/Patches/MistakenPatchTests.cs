using RestReplicas.Tests.Api.Constraints;

namespace RestReplicas.Tests.Api.Patches;

/// <summary>Objects that were meant as instructions are not merged into documents.</summary>
public sealed class MistakenPatchTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const string Stored = """{"n":1}""";

    private readonly string _collection = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    private string Url => $"/v1/{_collection}/a";

    [Theory]
    [InlineData("""{"op":"increment","path":"/n","value":1}""", "is an array")]
    [InlineData("""{"path":"/n","op":"remove"}""", "is an array")]
    [InlineData("""{"op":"move","from":"/n","path":"/m"}""", "is an array")]
    public async Task Instructions_are_refused_as_plain_JSON_and_merged_as_a_merge_patch(string patch, string advice)
    {
        (await Node.Put(Url, Stored)).Is(201);

        (await PatchAsJson(Url, patch)).IsProblem(400, "invalid-patch").AssertDetailContains(advice, "merge-patch+json");
        (await PatchAsJson($"/v1/{_collection}?n=1", patch)).IsProblem(400, "invalid-patch").AssertDetailContains(advice);
        (await Node.Batch($$"""{"op":"patch","collection":"{{_collection}}","id":"a","patch":{{patch}}}"""))
            .IsProblem(400, "invalid-batch").AssertDetailContains(advice);
        Assert.Equal(Stored, (await Node.Get(Url)).Text);

        (await Node.Merge(Url, patch)).Is(200);
        await AssertMerged(patch);
    }

    [Theory]
    [InlineData("""{"op":"upload","path":"/tmp/a","value":1}""")]
    [InlineData("""{"op":"remove","path":"/tmp/a","by":"ann"}""")]
    [InlineData("""{"op":"add","path":"/tmp/a","size":1}""")]
    [InlineData("""{"op":"add","path":"tmp","value":1}""")]
    [InlineData("""{"op":1,"path":"/a","value":1}""")]
    [InlineData("""{"$defs":{"a":1},"b":"$inc","c":"\"$set\":1","d":{"$ref":{"$oid":""}}}""")]
    [InlineData("""{"$type":"book"}""")]
    public async Task Fields_that_only_resemble_instructions_are_merged(string patch)
    {
        (await Node.Put(Url, Stored)).Is(201);

        (await PatchAsJson(Url, patch)).Is(200);

        await AssertMerged(patch);
    }

    [Theory]
    [InlineData("""{"m":{"$inc":5}}""", "store $inc")]
    [InlineData("""{"m":[{"\u0024inc":5}]}""", "store $inc")]
    [InlineData("""{"$inc":{"n":1},"note":"sold"}""", "store $inc")]
    [InlineData("""{"a":1,"$incr":{"n":5}}""", "store $incr")]
    [InlineData("""{"":{"n":5}}""", "single quotes")]
    [InlineData("""{"m":{"$incr":5}}""", "store $incr")]
    public async Task A_misplaced_operator_is_refused_by_every_route_and_stored_by_a_merge_patch(string patch, string advice)
    {
        (await Node.Put(Url, Stored)).Is(201);

        (await PatchAsJson(Url, patch)).IsProblem(400, "invalid-patch").AssertDetailContains(advice, "merge-patch+json");
        (await PatchAsJson($"/v1/{_collection}?n=1", patch)).IsProblem(400, "invalid-patch").AssertDetailContains(advice);
        (await Node.Post($"/v1/{_collection}/_patch", $$"""{"all":true,"patch":{{patch}}}"""))
            .IsProblem(400, "invalid-patch").AssertDetailContains(advice, "JSON Patch");
        (await Node.Batch($$"""{"op":"patch","collection":"{{_collection}}","id":"a","patch":{{patch}}}"""))
            .IsProblem(400, "invalid-batch").AssertDetailContains(advice, "JSON Patch");
        Assert.Equal(Stored, (await Node.Get(Url)).Text);

        (await Node.Merge(Url, patch)).Is(200);
        await AssertMerged(patch);
    }

    [Fact]
    public async Task A_nested_field_without_a_name_is_data_where_clients_have_no_literal_form()
    {
        const string Patch = """{"m":{"":5}}""";
        (await Node.Put(Url, Stored)).Is(201);

        (await PatchAsJson(Url, Patch)).IsProblem(400, "invalid-patch").AssertDetailContains("single quotes");
        (await Node.Post($"/v1/{_collection}/_patch", $$"""{"all":true,"patch":{{Patch}}}""")).Is(200);

        await AssertMerged(Patch);
    }

    [Fact]
    public async Task An_update_is_refused_in_the_field_patch() =>
        (await Node.Post($"/v1/{_collection}/_patch", """{"all":true,"patch":{"$inc":{"n":1}}}"""))
            .IsProblem(400, "invalid-patch").AssertDetailContains("store $inc", "the field 'update'");

    [Theory]
    [InlineData("""{"$set":{"n":{"$inc":5}}}""")]
    [InlineData("""[{"op":"add","path":"/n","value":{"$inc":5}}]""")]
    public async Task The_value_of_an_instruction_is_data(string patch)
    {
        (await Node.Put(Url, Stored)).Is(201);

        (await PatchAsJson(Url, patch)).Is(200);

        Assert.Equal("""{"n":{"$inc":5}}""", (await Node.Get(Url)).Text);
    }

    [Theory]
    [InlineData("""{"$set":{"n":2}}""")]
    [InlineData("""{"a":1,"\u0024unset":"n"}""")]
    public async Task A_document_with_an_operator_at_the_top_is_stored_only_by_a_batch(string json)
    {
        (await Node.Put(Url, Stored)).Is(201);

        (await Node.Put(Url, json)).IsProblem(400, "invalid-document").AssertDetailContains("PATCH", "batch");
        (await Node.Post($"/v1/{_collection}", json)).IsProblem(400, "invalid-document");
        Assert.Equal(Stored, (await Node.Get(Url)).Text);

        await PutInBatch(json);
        Assert.Equal(json, (await Node.Get(Url)).Text);
    }

    [Theory]
    [InlineData("""{"rule":{"$set":{"n":2}},"":[{"$inc":1}]}""")]
    [InlineData("""{"$schema":"a","$ref":"b","$type":"c","$other":{},"id":"own"}""")]
    public async Task Other_names_in_a_document_are_data(string json)
    {
        var put = (await Node.Put(Url, json)).Is(201);
        var post = (await Node.Post($"/v1/{_collection}", json)).Is(201);

        Assert.Equal((json, json), ((await Node.Get(Url)).Text, (await Node.Get(post["Location"]!)).Text));
        Assert.Equal((null, null), (put.Field("hint"), post.Field("hint")));
    }

    [Fact]
    public async Task An_operation_is_recognized_with_the_nulls_of_a_serializer() =>
        (await PatchAsJson(Url, """{"op":"increment","path":"/n","value":1,"from":null}""")).IsProblem(400, "invalid-patch");

    [Fact]
    public async Task A_stored_operator_is_removed_with_null()
    {
        await PutInBatch("""{"n":1,"$inc":{"n":1},"$set":{"n":2}}""");

        (await PatchAsJson(Url, """{"$inc":null}""")).Is(200);
        (await Node.Post($"/v1/{_collection}/_patch", """{"where":{"n":1},"patch":{"$set":null}}""")).Is(200);

        Assert.Equal(Stored, (await Node.Get(Url)).Text);
    }

    [Fact]
    public async Task An_update_of_a_missing_document_names_the_upsert()
    {
        const string Update = """{"$set":{"n":1}}""";
        (await PatchAsJson(Url, Update)).IsProblem(404, "not-found").AssertDetailContains("\"upsert\": true", $"{_collection}/_update");
        (await PatchAsJson(Url, Stored)).AssertDetailContains("PUT");
    }

    private async Task PutInBatch(string json) =>
        (await Node.Batch($$"""{"op":"put","collection":"{{_collection}}","id":"a","document":{{json}}}""")).Is(200);

    private Task<TestResponse> PatchAsJson(string url, string patch) => Node.Send("PATCH", url, WebNode.Content(patch, "application/json"));

    private async Task AssertMerged(string patch) => Assert.Equal($"{Stored[..^1]},{patch[1..]}", (await Node.Get(Url)).Text);
}
