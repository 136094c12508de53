using Microsoft.Playwright;

namespace RestReplicas.Clients.Tests;

/// <summary>Runs the programs in <c>javascript</c>: exported functions that take the JavaScript client as their first argument.</summary>
internal static class JavaScript
{
    public static readonly string Folder = Path.Combine(Programs.Repository, "tests", "RestReplicas.Clients.Tests", "javascript");

    private static readonly string Client = Path.Combine(Programs.Repository, "src", "RestReplicas.JavaScript", "restreplicas.js");
    private static readonly string NodeClient = Path.Combine(Path.GetDirectoryName(Client)!, "node.js");

    /// <returns>What it returned, as JSON.</returns>
    public static Task<string> InNode(string module, string name, params object[] arguments) => Run(Client, module, name, arguments);

    /// <summary>Starts a program that runs until it is killed, with <c>restreplicas/node</c>.</summary>
    public static ChildProcess StartOnNodeHttp(string module, string name, params object[] arguments) =>
        new("node", NodeArguments(NodeClient, module, name, arguments));

    /// <summary>The page is of another origin than the nodes, as most are.</summary>
    /// <param name="node">Serves the client.</param>
    public static async Task<string> InPage(IPage page, string site, string node, string module, string name, params object[] arguments)
    {
        await OpenSite(page, site);
        return await page.EvaluateAsync<string>(
            "async ([client, module, name, given]) => JSON.stringify(await (await import(module))[name](await import(client), ...JSON.parse(given)) ?? null)",
            new[] { $"{node}/restreplicas.js", site + module, name, JsonSerializer.Serialize(arguments) });
    }

    /// <summary>Opens the site in the page, and serves the modules of <see cref="Folder"/> from it.</summary>
    public static async Task OpenSite(IPage page, string site)
    {
        await page.RouteAsync($"{site}**/*.mjs", route =>
        {
            var path = Path.Join(Folder, new Uri(route.Request.Url).AbsolutePath);
            return route.FulfillAsync(File.Exists(path) ? new() { ContentType = "text/javascript", Path = path } : new() { Status = 404 });
        });
        await page.GotoAsync(site);
    }

    private static async Task<string> Run(string client, string module, string name, object[] arguments)
    {
        var (code, output) = await NodeTool.Node(Folder, NodeArguments(client, module, name, arguments));
        Assert.True(code == 0, output);
        return output;
    }

    private static string[] NodeArguments(string client, string module, string name, object[] arguments)
    {
        const string Main = "const [client, module, name, given] = process.argv.slice(1); console.log(JSON.stringify(await (await import(module))[name](await import(client), ...JSON.parse(given)) ?? null))";
        return ["--input-type=module", "--eval", Main, client, Path.Combine(Folder, module), name, JsonSerializer.Serialize(arguments)];
    }
}
