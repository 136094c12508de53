using RestReplicas.Tests.Api.Constraints;

namespace RestReplicas.Tests.Api.Patches;

/// <summary>Updates in <c>PATCH</c> and <c>_patch</c>.</summary>
public sealed class UpdateBodyTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const string Stored = """{"n":1,"tags":["a","b"],"lines":[{"sku":"a"},{"sku":"b"}]}""";

    private readonly string _collection = $"/v1/c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    private string Url => $"{_collection}/a";

    [Theory]
    [InlineData("""{"$inc":{"n":1,"tags":1}}""", 409, "patch-conflict", "$inc cannot change 'tags'. The value is not a number: $set")]
    [InlineData("""{"$set":{"lines.sku":1}}""", 409, "patch-conflict", "without a position")]
    [InlineData("""{"$set":{"tags.999999999":1}}""", 422, "patch-unprocessable", "Documents:MaxBytes")]
    [InlineData("""{"$bit":{"tags":1}}""", 400, "invalid-patch", "$bit is not supported")]
    [InlineData("""{"$set":{"tags.$":1}}""", 400, "invalid-patch", "needs a filter")]
    public async Task A_refused_update_is_explained_and_changes_nothing(string update, int status, string type, string advice)
    {
        (await Node.Put(Url, Stored)).Is(201);
        (await Node.Send("PATCH", Url, WebNode.Content(update))).IsProblem(status, type).AssertDetailContains(advice);
        Assert.Equal(Stored, (await Node.Get(Url)).Text);
    }

    [Theory]
    [InlineData("tags[]=b&lines[].sku=b")]
    [InlineData("tags[contains]=b&lines[].sku[gt]=a")]
    public async Task Filters_in_the_URL_select_the_matched_element_of_each_array(string filters)
    {
        (await Node.Put(Url, Stored)).Is(201);
        (await Node.Send("PATCH", $"{_collection}?{filters}", WebNode.Content("""{"$set":{"tags.$":"c","lines.$.sku":"c"}}"""))).Is(200);
        Assert.Equal(Stored.Replace('b', 'c'), (await Node.Get(Url)).Text);
    }

    [Theory]
    [InlineData("/a")]
    [InlineData("?n[gte]=1")]
    public async Task A_key_repeats_an_update_but_not_a_merge_patch_with_its_text(string target)
    {
        (await Node.Put(Url, """{"n":1}""")).Is(201);

        (await Send("application/json")).Is(200);
        (await Send("application/json")).Is(200);
        (await Send("application/merge-patch+json")).Is(422);

        Assert.Equal("""{"n":2}""", (await Node.Get(Url)).Text);

        Task<TestResponse> Send(string type) =>
            Node.Send("PATCH", _collection + target, WebNode.Content("""{"$inc":{"n":1}}""", type), ("Idempotency-Key", _collection));
    }

    [Theory]
    [InlineData("""{"all":true}""", "no 'patch' or 'update'")]
    [InlineData("""{"all":true,"patch":{},"update":{"$set":{}}}""", "both")]
    [InlineData("""{"all":true,"update":[]}""", "an object of operators")]
    [InlineData("""{"all":true,"update":{"n":1}}""", "inside an operator")]
    public async Task A_bulk_change_takes_either_a_patch_or_an_update(string body, string advice) =>
        (await Node.Post($"{_collection}/_patch", body)).Is(400).AssertDetailContains(advice);
}
