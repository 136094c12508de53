namespace RestReplicas.Clients.Tests;

/// <summary>The JavaScript programs of the documentation, on real nodes.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class JavaScriptCallTests(ServedCluster served)
{
    private string Nodes => string.Join(',', served.Urls);

    [Fact]
    public async Task The_hotel_example_in_the_docs_prints_its_documented_output_on_repeated_runs()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "docs/build/recipes.md"), Cancelled);
        var parts = page[page.IndexOf("## A hotel", StringComparison.Ordinal)..].Split("```");
        const string NodesOfPage = "'http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083'";
        var program = parts[1]["js".Length..].Replace(NodesOfPage, $"'{Nodes}', {{ timeout: 300_000 }}", StringComparison.Ordinal);
        Assert.Contains(Nodes, program, StringComparison.Ordinal);

        // In its own folder, a package can be imported by its name.
        var package = Path.Combine(Programs.Repository, "src", "RestReplicas.JavaScript");
        for (var run = 0; run < 2; run++)
        {
            var (code, output) = await NodeTool.Node(package, "--input-type=module", "--eval", program);
            Assert.Equal((0, parts[3]["text".Length..].Trim()), (code, output.Trim()));
        }
    }
}
