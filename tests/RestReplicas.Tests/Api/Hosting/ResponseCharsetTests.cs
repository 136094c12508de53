namespace RestReplicas.Tests.Api.Hosting;

public sealed class ResponseCharsetTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Theory]
    [InlineData("application/json; charset=utf-8", "; charset=utf-8")]
    [InlineData("text/html, */*;charset=\"UTF-8\";q=0.5", "; charset=utf-8")]
    [InlineData("application/json", "")]
    [InlineData("application/json; charset=iso-8859-1", "")]
    [InlineData("application/json; note=utf-8", "")]
    public async Task A_JSON_response_names_its_charset_only_if_Accept_does(string accept, string parameter)
    {
        const string Document = """{"name":"Müller"}""";
        await fixture.Node.Put("/v1/people/a", Document);

        var found = (await fixture.Node.Get("/v1/people/a", ("Accept", accept))).Is(200);
        var list = (await fixture.Node.Get("/v1/people", ("Accept", accept))).Is(200);
        var missing = (await fixture.Node.Get("/v1/people/b", ("Accept", accept))).Is(404);

        Assert.Equal(($"application/json{parameter}", Document), (found["Content-Type"], found.Text));
        Assert.Equal($"application/json{parameter}", list["Content-Type"]);
        Assert.Equal($"application/problem+json{parameter}", missing["Content-Type"]);
    }
}
