namespace RestReplicas.Tests.Api.Queries;

public sealed class MisspeltParameterTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Theory]
    [InlineData("consistancy=linearizable", "no parameter 'consistancy'. Did you mean 'consistency'? To filter")]
    [InlineData("Limit=2", "no parameter 'Limit'. Did you mean 'limit'? To filter")]
    [InlineData("acks=all", "'acks' is not taken here. To filter")]
    public async Task A_refusal_blames_what_was_written(string query, string detail) =>
        (await fixture.Node.Get($"/v1/todos?{query}")).IsProblem(400, "invalid-request").AssertDetailContains(detail);

    [Theory]
    [InlineData("limt=2", "limit")]
    [InlineData("limitt=2", "limit")]
    [InlineData("srot=title", "sort")]
    [InlineData("feilds=title", "fields")]
    [InlineData("curser=x", "cursor")]
    [InlineData("cost=2", null)]
    [InlineData("limt[gt]=2", null)]
    public async Task The_hint_of_an_empty_list_suggests_a_parameter_that_is_one_slip_away(string query, string? meant)
    {
        await fixture.Node.Put("/v1/todos/a", """{"title":"a"}""");

        var hint = (await fixture.Node.Get($"/v1/todos?{query}")).Is(200).Field("hint");

        Assert.EndsWith(meant is null ? "'." : $"'. Did you mean the parameter '{meant}'?", hint, StringComparison.Ordinal);
    }
}
