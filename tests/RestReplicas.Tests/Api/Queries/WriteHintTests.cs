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
}
