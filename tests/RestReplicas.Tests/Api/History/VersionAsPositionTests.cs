using RestReplicas.Tests.Api.Constraints;

namespace RestReplicas.Tests.Api.History;

[Tier(Tier.Full)]
public sealed class VersionAsPositionTests(ConstraintNode fixture) : IClassFixture<ConstraintNode>
{
    [Fact]
    public async Task A_read_at_a_version_of_the_document_returns_the_state_before_it_with_a_hint()
    {
        var created = await Write("edda", 1);
        var ofOther = await Write("saga", 1);
        var replaced = await Write("edda", 2);

        var missing = await fixture.Node.Get($"/v1/books/edda?.at={created}");
        var unrelated = await fixture.Node.Get($"/v1/books/edda?.at={ofOther}");
        var earlier = await fixture.Node.Get($"/v1/books/edda?.at={replaced}");

        missing.IsProblem(404, "not-found").AssertDetailContains("before that write", "_versions");
        Assert.Null((await fixture.Node.Get($"/v1/books/never?.at={created}")).Is(404)["Replica-Hint"]);
        Assert.Null(unrelated.Is(200)["Replica-Hint"]);
        Assert.Equal("""{"n":1}""", earlier.Is(200).Text);
        Assert.Contains("before that write", earlier["Replica-Hint"], StringComparison.Ordinal);
    }

    /// <summary>Writes in a batch, because the state before a batch is stored at any rate of writes.</summary>
    private async Task<string?> Write(string id, int n) =>
        (await fixture.Node.Batch(ConstraintRequests.PutOf("books", id, ConstraintRequests.N(n)))).Is(200).Field("position");
}
