using Microsoft.Playwright;

namespace RestReplicas.Clients.Tests;

/// <summary>Runs what the modules in <c>javascript</c> export, with the client for JavaScript as their first argument.</summary>
internal static class JavaScript
{
    private static readonly string Programs = Path.Combine(Harness.Programs.Repository, "tests", "RestReplicas.Clients.Tests", "javascript");
    private static readonly string Client = Path.Combine(Harness.Programs.Repository, "src", "RestReplicas.JavaScript", "restreplicas.js");
    private static readonly string NodeClient = Path.Combine(Path.GetDirectoryName(Client)!, "node.js");

    /// <returns>What it returned, as JSON.</returns>
    public static Task<string> InNode(string module, string name, params object[] arguments) => Run(Client, module, name, arguments);

    /// <summary>Like <see cref="InNode"/>, with <c>restreplicas/node</c>.</summary>
    public static Task<string> OnNodeHttp(string module, string name, params object[] arguments) =>
        Run(NodeClient, module, name, arguments);

    /// <summary>Starts a program that runs until it is killed, with <c>restreplicas/node</c>.</summary>
    public static ChildProcess StartOnNodeHttp(string module, string name, params object[] arguments) =>
        new("node", NodeArguments(NodeClient, module, name, arguments));

    /// <summary>The page is of another origin than the nodes, as most are.</summary>
    /// <param name="node">Serves the client.</param>
    public static async Task<string> InPage(IPage page, string site, string node, string module, string name, params object[] arguments)
    {
        await page.RouteAsync($"{site}*.mjs", route => route.FulfillAsync(new() { ContentType = "text/javascript", Path = Path.Combine(Programs, Path.GetFileName(route.Request.Url)) }));
        await page.GotoAsync(site);
        return await page.EvaluateAsync<string>(
            "async ([client, module, name, given]) => JSON.stringify(await (await import(module))[name](await import(client), ...JSON.parse(given)) ?? null)",
            new[] { $"{node}/restreplicas.js", site + module, name, JsonSerializer.Serialize(arguments) });
    }

    private static async Task<string> Run(string client, string module, string name, object[] arguments)
    {
        var (code, output) = await NodeTool.Node(Programs, NodeArguments(client, module, name, arguments));
        Assert.True(code == 0, output);
        return output;
    }

    private static string[] NodeArguments(string client, string module, string name, object[] arguments)
    {
        const string Main = "const [client, module, name, given] = process.argv.slice(1); console.log(JSON.stringify(await (await import(module))[name](await import(client), ...JSON.parse(given)) ?? null))";
        return ["--input-type=module", "--eval", Main, client, Path.Combine(Programs, module), name, JsonSerializer.Serialize(arguments)];
    }
}
