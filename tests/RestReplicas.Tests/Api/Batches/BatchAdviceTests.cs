using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;

namespace RestReplicas.Tests.Api.Batches;

public sealed class BatchAdviceTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Theory]
    [InlineData("gone", """ "op":"delete" """, 404, "without this operation")]
    [InlineData("gone", """ "op":"delete","ifMatch":"1.1" """, 412, "without this operation")]
    [InlineData("gone", """ "op":"patch","patch":{} """, 404, "with a 'put'")]
    [InlineData("gone", """ "op":"check","ifMatch":"*" """, 412, "check requires")]
    [InlineData("gone", """ "op":"put","document":{},"ifMatch":"1.1" """, 412, "leave 'ifMatch' out")]
    [InlineData("edda", """ "op":"put","document":{},"ifMatch":"1.1" """, 412, "that version as 'ifMatch'")]
    [InlineData("edda", """ "op":"put","document":{},"ifNoneMatch":"*" """, 412, "already a document")]
    public async Task A_refusal_names_the_document_and_has_advice_for_its_operation(string id, string fields, int status, string advice)
    {
        await fixture.Node.Put("/v1/books/edda", "{}");

        var refusal = await fixture.Node.Batch(PutOf("loans", "a", "{}"), $$"""{"collection":"books","id":"{{id}}",{{fields}}}""");

        refusal.Is(status).AssertDetailContains($"document books/{id}", advice);
        Assert.DoesNotContain("PUT", refusal.Field("detail"), StringComparison.Ordinal);
    }
}
