namespace RestReplicas.Tests.Api.Batches;

[Tier(Tier.Full)]
public sealed class BatchFilterTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const string Ticket = """{"owner":"ann"}""";

    private readonly string _c = $"tickets{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData(""" "op":"delete" """, 404, null)]
    [InlineData(""" "op":"check" """, 412, Ticket)]
    [InlineData(""" "op":"patch","patch":{"owner":"cy"} """, 404, """{"owner":"cy"}""")]
    [InlineData(""" "op":"patch","patch":[{"op":"remove","path":"/owner"}] """, 404, "{}")]
    public async Task A_filter_is_a_condition_of_the_whole_batch(string operation, int ifMissing, string? result)
    {
        (await Run($$"""{{operation}},"id":"t","where":{{Ticket}}""")).Is(ifMissing);
        (await Node.Put($"/v1/{_c}/t", Ticket)).Is(201);

        var refusal = await Run($$"""{{operation}},"id":"t","where":{"owner":"bo"}""");
        Assert.Equal("1", refusal.IsProblem(412, "precondition-failed").AssertDetailContains("'where'").Field("operation"));
        (await Run($$"""{{operation}},"id":"t","where":{{Ticket}},"ifMatch":"1.1" """)).Is(412);
        (await Run($$"""{{operation}},"where":{{Ticket}}""")).Is(400).AssertDetailContains("needs an 'id'");
        (await Run($$"""{{operation}},"id":"t","where":{".id":"u"}""")).Is(400).AssertDetailContains("differ");
        (await Node.Get($"/v1/{_c}/other")).Is(404);

        (await Run($$"""{{operation}},"where":{".id":"t","owner":"ann"}""")).Is(200);
        Assert.Equal(result, await Node.Get($"/v1/{_c}/t") is { Status: 200 } found ? found.Text : null);
    }

    private Task<TestResponse> Run(string fields)
    {
        var other = $$$"""{"op":"put","collection":"{{{_c}}}","id":"other","document":{}}""";
        var body = $$"""{"operations":[{{other}},{"collection":"{{_c}}",{{fields}}}]}""";
        return Node.Post("/v1/_batch", body, ("Prefer", "return=representation"));
    }
}
