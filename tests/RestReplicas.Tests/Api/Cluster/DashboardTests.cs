namespace RestReplicas.Tests.Api.Cluster;

public sealed partial class DashboardTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    [Fact]
    public async Task Every_file_that_the_dashboard_references_is_served_and_revalidated_by_ETag()
    {
        var paths = new List<string> { "/" };
        for (var i = 0; i < paths.Count; i++)
        {
            var file = (await fixture.Node.Get(paths[i])).Is(200);
            var here = new Uri(new("http://node"), paths[i]);
            paths.AddRange(Named().Matches(file.Text).Select(match => new Uri(here, match.Groups[1].Value).AbsolutePath).Except(["/swagger", "/cluster", .. paths]));

            Assert.Equal("no-cache", file["Cache-Control"]);
            Assert.Equal("", (await fixture.Node.Get(paths[i], ("If-None-Match", file["ETag"]!))).Is(304).Text);
            var head = (await fixture.Node.Send("HEAD", paths[i])).Is(200);
            Assert.Equal((file["Content-Type"], file["Content-Length"], ""), (head["Content-Type"], head["Content-Length"], head.Text));
        }

        var files = typeof(Program).Assembly.GetManifestResourceNames()
            .Count(name => name is "wwwroot/index.html" or "wwwroot/restreplicas.js" || name.StartsWith("wwwroot/dashboard/", StringComparison.Ordinal));
        Assert.Equal(files, paths.Count);
    }

    [Theory]
    [InlineData("/")]
    [InlineData("/dashboard/main.js")]
    [InlineData("/swagger/index.html")]
    [InlineData("/swagger/page.js")]
    public async Task The_Content_Security_Policy_of_web_pages_forbids_foreign_scripts_and_framing(string path)
    {
        var file = (await fixture.Node.Get(path)).Is(200);

        Assert.StartsWith("default-src 'none'; script-src 'self'; ", file["Content-Security-Policy"], StringComparison.Ordinal);
        Assert.EndsWith("; base-uri 'self'; form-action 'none'; frame-ancestors 'none'", file["Content-Security-Policy"], StringComparison.Ordinal);
        Assert.Equal("nosniff", file["X-Content-Type-Options"]);
    }

    /// <summary>In HTML, and where a script imports another one.</summary>
    [GeneratedRegex("(?:href=\"|src=\"|from '|import\\(')([\\w./-]+)[\"']")]
    private static partial Regex Named();
}
