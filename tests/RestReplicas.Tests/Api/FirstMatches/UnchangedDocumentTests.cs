using RestReplicas.Tests.Api.Constraints;
using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.FirstMatches;

/// <summary>A response says why documents were not changed.</summary>
[Tier(Tier.Full)]
public sealed class UnchangedDocumentTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    private string Url => $"/v1/{_c}/a";

    [Fact]
    public async Task A_bulk_patch_names_the_first_unfit_documents_with_their_reasons()
    {
        await Node.Put(Url, """{"n":9}""");
        await Node.Put($"/v1/{_c}/b", """{"n":8}""");
        await Node.Put($"/v1/{_c}/c", """{"n":1}""");
        await Node.Fill(_c, 300, """{"n":null}""");
        (await Node.DefineIndex(_c, """{"path":"n","unique":true}""")).Is(201);
        (await Node.Put($"/v1/{_c}/_schema", """{"properties":{"n":{"maximum":9}}}""")).Is(201);

        var response = await Node.Post($"/v1/{_c}/_patch", """{"all":true,"update":{"$inc":{"n":1}}}""");

        var reasons = response.Json.GetProperty("unfitDocuments").EnumerateArray()
            .ToDictionary(each => each.GetProperty("id").GetString()!, each => each.GetProperty("reason").GetString());
        Assert.Equal(("1", "302", 10), (response.Field("patched"), response.Field("unfit"), reasons.Count));
        Assert.True(reasons["a"].ContainsAll("schema", "#/n"), reasons["a"]);
        Assert.True(reasons["b"].ContainsAll("'a'", "unique index"), reasons["b"]);
        Assert.True(reasons["d0007"].ContainsAll("$inc", "not a number"), reasons["d0007"]);
    }

    [Fact]
    public async Task A_filter_without_matches_gets_the_hint_of_a_query()
    {
        const string Update = """{"where":{"stauts":"open"},"update":{"$set":{"n":1}}}""";
        await Node.Put(Url, """{"status":"open","paid":true}""");
        var hint = (await Node.Post($"/v1/{_c}/_find", """{"where":{"stauts":"open"}}""")).Field("hint");

        Assert.True(hint.ContainsAll("'status'"), hint);
        Assert.Equal(hint, (await Node.Update(_c, Update)).Is(404).Field("hint"));
        Assert.Equal(hint, (await Node.Post($"/v1/{_c}/_patch", Update)).Is(200).Field("hint"));
        Assert.True((await Node.Send("DELETE", $"/v1/{_c}?paid=True")).Field("hint").ContainsAll("small letters"));
    }

    [Fact]
    public async Task A_refusal_because_of_the_timeout_says_so_in_a_field()
    {
        const string Take = """{"where":{},"sort":"n","update":{"$inc":{"n":1}}}""";
        await Node.Fill(_c, 9000, """{"n":1}""");

        Assert.Equal("True", (await Node.Post($"/v1/{_c}/_update?timeout=1", Take)).Field("timedOut"));
        var tooLong = (await Node.Post($"/v1/{_c}/_update?timeout=60001", Take)).Is(400);
        Assert.Equal("timeout", tooLong.Field("parameter"));
        Assert.StartsWith("'timeout'", tooLong.Field("detail"), StringComparison.Ordinal);
    }
}
