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
    [InlineData("""{"$max":9,"unit":"kg"}""")]
    [InlineData("""{"$type":"book"}""")]
    public async Task Fields_that_only_resemble_instructions_are_merged(string patch)
    {
        (await Node.Put(Url, Stored)).Is(201);

        (await PatchAsJson(Url, patch)).Is(200);

        await AssertMerged(patch);
    }

    [Fact]
    public async Task Operators_are_refused_in_the_field_patch_and_merged_as_a_merge_patch()
    {
        const string Update = """{"$inc":{"n":1}}""";
        (await Node.Put(Url, Stored)).Is(201);

        (await Node.Post($"/v1/{_collection}/_patch", $$"""{"all":true,"patch":{{Update}}}"""))
            .IsProblem(400, "invalid-patch").AssertDetailContains("store $inc", "in 'update'");
        (await Node.Batch($$"""{"op":"patch","collection":"{{_collection}}","id":"a","patch":{{Update}}}"""))
            .IsProblem(400, "invalid-batch").AssertDetailContains("store $inc", "in 'update'");

        (await Node.Merge(Url, Update)).Is(200);
        await AssertMerged(Update);
    }

    [Fact]
    public async Task An_operation_is_recognized_with_the_nulls_of_a_serializer() =>
        (await PatchAsJson(Url, """{"op":"increment","path":"/n","value":1,"from":null}""")).IsProblem(400, "invalid-patch");

    [Fact]
    public async Task A_stored_operator_is_removed_with_null()
    {
        (await Node.Put(Url, """{"n":1,"$inc":{"n":1},"$set":{"n":2}}""")).Is(201);

        (await PatchAsJson(Url, """{"$inc":null}""")).Is(200);
        (await Node.Post($"/v1/{_collection}/_patch", """{"where":{"n":1},"patch":{"$set":null}}""")).Is(200);

        Assert.Equal(Stored, (await Node.Get(Url)).Text);
    }

    [Theory]
    [InlineData("""{"$inc":{"n":1},"upsert":true}""", "the collection's _update")]
    [InlineData("""{"$inc":{"n":1},"$sett":{"a":1},"b":1}""", "spelling")]
    public async Task No_corrected_body_stores_an_option_or_a_misspelt_operator(string json, string advice) =>
        (await PatchAsJson(Url, json)).IsProblem(400, "invalid-patch").AssertDetailContains(advice);

    [Fact]
    public async Task An_operator_beside_plain_fields_is_refused_with_a_body_that_does_both()
    {
        const string Corrected = """{"$inc":{"n":-1},"$set":{"note":"sold","to.city":"Oslo"},"$unset":{"draft":""}}""";
        (await Node.Put(Url, """{"n":1,"to":{"zip":1},"draft":true}""")).Is(201);

        (await PatchAsJson(Url, """{"$inc":{"n":-1},"note":"sold","to":{"city":"Oslo"},"draft":null}"""))
            .IsProblem(400, "invalid-patch").AssertDetailContains(Corrected);
        Assert.Null((await PatchAsJson(Url, Corrected)).Is(200).Field("hint"));

        Assert.Equal("""{"n":0,"to":{"zip":1,"city":"Oslo"},"note":"sold"}""", (await Node.Get(Url)).Text);
    }

    [Theory]
    [InlineData("""{"points": {"$inc" : 5}}""", "$inc")]
    [InlineData("""{ "$sett":{"a":1}}""", "$sett")]
    [InlineData("""{"$type":"book","a":"$inc","b":"\"$set\":1","c":{"$ref":{}}}""", null)]
    public async Task Each_write_that_stores_an_operator_says_so(string json, string? name)
    {
        string?[] hints =
        [
            (await Node.Put(Url, json)).Is(201).Field("hint"),
            (await Node.Put(Url, json, ("Prefer", "return=representation")))["Replica-Hint"],
            (await Node.Post($"/v1/{_collection}", json)).Field("hint"),
            (await PatchAsJson(Url, json)).Is(200).Field("hint"),
            (await PatchAsJson(Url, $$$"""{"$set":{"inner":{{{json}}}}}""")).Is(200).Field("hint"),
            (await Node.Merge($"/v1/{_collection}?.id=a", json)).Field("hint"),
            (await Node.Batch($$"""{"op":"put","collection":"{{_collection}}","id":"a","document":{{json}}}""")).Field("hint"),
            (await Node.Batch($$"""{"op":"patch","collection":"{{_collection}}","id":"a","patch":{{json}}}""")).Field("hint"),
        ];

        Assert.All(hints, hint => Assert.True(name is null ? hint is null : hint.ContainsAll($"{name} was stored"), hint));
    }

    [Fact]
    public async Task An_update_of_a_missing_document_names_the_upsert_and_a_PUT_of_it_gets_a_hint()
    {
        const string Update = """{"$set":{"n":1}}""";
        (await PatchAsJson(Url, Update)).IsProblem(404, "not-found").AssertDetailContains("\"upsert\": true", $"{_collection}/_update");
        (await PatchAsJson(Url, Stored)).AssertDetailContains("PUT");
        Assert.StartsWith("$set was stored", (await Node.Put(Url, Update)).Is(201).Field("hint"), StringComparison.Ordinal);
    }

    private Task<TestResponse> PatchAsJson(string url, string patch) => Node.Send("PATCH", url, WebNode.Content(patch, "application/json"));

    private async Task AssertMerged(string patch) => Assert.Equal($"{Stored[..^1]},{patch[1..]}", (await Node.Get(Url)).Text);
}
