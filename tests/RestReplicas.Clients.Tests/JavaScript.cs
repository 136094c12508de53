using Microsoft.Playwright;

namespace RestReplicas.Clients.Tests;

/// <summary>Runs what the modules in <c>javascript</c> export, with the client for JavaScript as their first argument.</summary>
internal static class JavaScript
{
    private static readonly string Programs = Path.Combine(Harness.Programs.Repository, "tests", "RestReplicas.Clients.Tests", "javascript");
    private static readonly string Client = Path.Combine(Harness.Programs.Repository, "src", "RestReplicas.JavaScript", "restreplicas.js");

    /// <returns>What it returned, as JSON.</returns>
    public static async Task<string> InNode(string module, string name, params object[] arguments)
    {
        const string Main = "const [client, module, name, given] = process.argv.slice(1); console.log(JSON.stringify(await (await import(module))[name](await import(client), ...JSON.parse(given)) ?? null))";
        var (code, output) = await NodeTool.Node(Programs, "--input-type=module", "--eval", Main, Client, Path.Combine(Programs, module), name, JsonSerializer.Serialize(arguments));
        Assert.True(code == 0, output);
        return output;
    }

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
}
