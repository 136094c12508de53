namespace RestReplicas.Clients.Tests.Generated;

/// <summary>The OpenAPI documents, as the linters see them that API teams use.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class OpenApiLintTests(ServedCluster cluster)
{
    private static readonly string Rules = Path.Combine(Programs.Repository, "tests", "RestReplicas.Clients.Tests", "Generated");

    [Fact]
    public async Task Redocly_finds_no_errors_or_warnings_in_the_OpenAPI_documents()
    {
        var (code, output) = await NodeTool.Run(
            "redocly", cluster.Folder, "lint", await cluster.SaveOpenApiDocument(), await cluster.SaveOpenApiDocument("generators.json"),
            "--config", Path.Combine(Rules, "redocly.yaml"));

        Assert.True(code == 0, output);
        Assert.Contains("Your API descriptions are valid", output, StringComparison.Ordinal);
        Assert.False(output.Contains("Warning was generated", StringComparison.Ordinal), output);
    }

    [Fact, Tier(Tier.Extended)]
    public async Task Spectral_finds_no_problems_or_hints_in_the_OpenAPI_document()
    {
        var (code, output) = await NodeTool.Run(
            "spectral", cluster.Folder, "lint", await cluster.SaveOpenApiDocument(),
            "--ruleset", Path.Combine(Rules, "spectral.yaml"), "--fail-severity", "hint");

        Assert.True(code == 0, output);
        Assert.Contains("No results", output, StringComparison.Ordinal);
    }
}
