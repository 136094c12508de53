namespace RestReplicas.Tests.Api.Hosting;

public sealed class ResponseCharsetTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Theory]
    [InlineData("/v1")]
    [InlineData("/v1/people")]
    [InlineData("/v1/people/a")]
    [InlineData("/v1/people/a/_versions")]
    [InlineData("/v1/people/_summary?group=name")]
    [InlineData("/v1/people/_indexes")]
    [InlineData("/v1/people/_changes")]
    [InlineData("/cluster")]
    [InlineData("/cluster/history")]
    [InlineData("/cluster/queries")]
    [InlineData("/cluster/rolled-back")]
    [InlineData("/health/ready")]
    [InlineData("/swagger/v1/swagger.json")]
    public async Task A_JSON_response_names_UTF_8(string path)
    {
        var written = await fixture.Node.Put("/v1/people/a", """{"name":"Müller"}""");

        var read = (await fixture.Node.Get(path)).Is(200);

        Assert.Equal("application/json; charset=utf-8", written["Content-Type"]);
        Assert.Equal("application/json; charset=utf-8", read["Content-Type"]);
    }

    [Fact]
    public async Task A_problem_names_UTF_8() =>
        Assert.Equal("application/problem+json; charset=utf-8", (await fixture.Node.Get("/v1/people/b")).Is(404)["Content-Type"]);
}
