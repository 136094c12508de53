using RestReplicas.Tests.Api.FirstMatches;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>The rules for hints that hold for every write with a filter.</summary>
public sealed class WriteHintTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private readonly string _c = $"jobs{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("_delete", """{"where":{"state":"waiting"}}""")]
    [InlineData("_patch", """{"where":{"state":"waiting"},"update":{"$inc":{"n":1}}}""")]
    public async Task A_retried_bulk_change_gets_no_hint_about_later_documents(string route, string body)
    {
        (await Node.Put($"/v1/{_c}/a", """{"state":"done"}""")).Is(201);
        var first = (await Node.Post($"/v1/{_c}/{route}", body, ("Idempotency-Key", _c))).Is(200);
        (await Node.Put($"/v1/{_c}/a", """{"other":1}""")).Is(200);

        var retry = (await Node.Post($"/v1/{_c}/{route}", body, ("Idempotency-Key", _c))).Is(200);

        Assert.Equal(("true", first.Text), (retry["Idempotency-Replayed"], retry.Text));
    }

    [Theory]
    [InlineData("_update", 404)]
    [InlineData("_patch", 200)]
    public async Task A_hint_about_an_id_does_not_hide_a_misspelt_field(string route, int status)
    {
        const string Mistaken = """{"where":{".id":{"$in":["a","x/y"]},"staet":"waiting"},"update":{"$inc":{"n":1}}}""";
        (await Node.Put($"/v1/{_c}/a", """{"state":"waiting"}""")).Is(201);

        var hint = (await Node.Post($"/v1/{_c}/{route}", Mistaken)).Is(status).Field("hint");

        Assert.True(hint.ContainsAll("'x/y'", "'staet'", "'state'"), hint);
    }

    [Theory]
    [InlineData("""{"$push":{"items":{"n":{"$inc":1}}}}""", "$inc was stored as the name of a field")]
    [InlineData("""{"$addToSet":{"items":{"$each":[1,{"n":{"$inc":1}}]}}}""", "$inc was stored as the name of a field")]
    [InlineData("""{"$push":{"items":{"$each":[{"n":1}],"$slice":5}}}""", null)]
    [InlineData("""{"$push":{"seen":{"$date":{"$numberLong":"1"}}}}""", null)]
    [InlineData("""{"$set":{"seen":{"$date":{"$numberLong":"1"}}}}""", null)]
    public async Task A_new_value_gets_a_hint_if_it_contains_an_operator(string update, string? expected)
    {
        (await Node.Put($"/v1/{_c}/a", "{}")).Is(201);

        var hint = (await Node.Update(_c, $$"""{"where":{},"update":{{update}}}""")).Is(200).Field("hint");

        Assert.Equal(expected, hint?.Split(',')[0]);
    }

    [Theory]
    [InlineData("""{"":{"n":1}}""", true)]
    [InlineData("""{"a":1, "" : {"n":1}}""", true)]
    [InlineData("""{"":null}""", false)]
    [InlineData("""{"a":"","b":["",""],"c":"{\"\":1}"}""", false)]
    public async Task A_patch_whose_operator_the_shell_has_removed_gets_a_hint_about_quoting(string patch, bool hasHint)
    {
        (await Node.Put($"/v1/{_c}/a", """{"n":1}""")).Is(201);

        foreach (var url in new[] { $"/v1/{_c}/a", $"/v1/{_c}?n=1" })
        {
            var response = (await Node.Send("PATCH", url, WebNode.Content(patch))).Is(200);
            Assert.Equal(hasHint, response.Field("hint").ContainsAll("single quotes"));
        }
    }
}
