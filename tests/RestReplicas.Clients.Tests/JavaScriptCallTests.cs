namespace RestReplicas.Clients.Tests;

/// <summary>What the client for JavaScript checks and offers: with fetch, on node:http, and in a browser.</summary>
[Collection(OutsideClients.Name)]
public sealed class JavaScriptCallTests(ServedCluster served) : BrowserTest
{
    private string Nodes => string.Join(',', served.Urls);

    [Theory]
    [InlineData("mistakes.mjs")]
    [InlineData("answers.mjs")]
    public async Task Mistakes_and_rare_answers_have_the_results_that_are_promised(string module)
    {
        await JavaScript.InNode(module, "all");
        await InPage(module, "all");
    }

    [Fact]
    public async Task Any_value_in_any_argument_arrives_unchanged_or_is_refused()
    {
        var seed = int.Parse(Environment.GetEnvironmentVariable("SEED") ?? "1", CultureInfo.InvariantCulture);
        await JavaScript.InNode("properties.mjs", "all", seed, 100);
    }

    [Fact]
    public async Task Pages_sums_feeds_and_leases_work_on_real_nodes()
    {
        await JavaScript.OnNodeHttp("calls.mjs", "all", Nodes, "http-calls");
        await InPage("calls.mjs", "all", Nodes, "browser-calls");
    }

    [Fact]
    public async Task The_client_on_node_http_does_what_the_one_on_fetch_does()
    {
        await JavaScript.OnNodeHttp("transport.mjs", "all");
        await JavaScript.OnNodeHttp("programs.mjs", "use", Nodes, "http-use");
    }

    [Fact]
    public async Task The_calls_of_level_5_work()
    {
        await JavaScript.OnNodeHttp("level5.mjs", "all", Nodes, "http-level5");
        await InPage("level5.mjs", "all", Nodes, "browser-level5");
    }

    [Fact]
    public async Task The_hotel_of_the_recipes_prints_what_its_page_says_each_time()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "docs", "recipes.md"), Cancelled);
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

    private Task<string> InPage(string module, string name, params object[] arguments) =>
        JavaScript.InPage(Page, Site.As("127.0.0.1"), served.Cluster.Nodes[0].Url, module, name, arguments);
}
