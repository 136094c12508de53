using Microsoft.Playwright;

namespace RestReplicas.Clients.Tests;

/// <summary>The example of docs/build/change-feed.md, as it stands there.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed partial class TabsTests(ServedCluster cluster)
{
    /// <summary>More than a browser has connections to a host over HTTP/1.1.</summary>
    private const int Tabs = 8;

    /// <summary>Changes until a tab that has seen none is loaded again.</summary>
    private const int Patience = 200;

    [Fact]
    public async Task The_SharedWorker_example_lets_many_browser_tabs_share_one_change_stream()
    {
        var node = cluster.Urls[0].GetLeftPart(UriPartial.Authority);
        var examples = Example().Matches(await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "docs/build/change-feed.md"), Cancelled)).Select(m => m.Groups[1].Value).ToList();
        var worker = examples.Single(e => e.Contains("onconnect", StringComparison.Ordinal)).Replace("http://127.0.0.1:8082", node, StringComparison.Ordinal);
        var page = examples.Single(e => e.Contains("new SharedWorker", StringComparison.Ordinal)).Replace("console.log(event.data)", "(window.seen ??= []).push(...event.data)", StringComparison.Ordinal);

        await using var site = new WebServer(async context =>
        {
            var isWorker = context.Request.Url!.AbsolutePath == "/books-feed.js";
            context.Response.ContentType = isWorker ? "text/javascript" : "text/html";
            await context.Response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes(isWorker ? worker : $"<!doctype html><script>{page}</script>"));
        });
        var address = site.Url + "/";
        await using var browser = await Browser.Start();
        var first = await browser.NewPage();
        await first.GotoAsync(address);
        var tabs = new List<IPage> { first };
        await Follows(first, address);
        while (tabs.Count < Tabs)
        {
            var tab = await first.RunAndWaitForPopupAsync(() => first.EvaluateAsync("url => { window.open(url); }", address));
            tabs.Add(tab);
            await Follows(tab, address);
        }

        await cluster.Put("/v1/books/all", "{}");
        bool[] seen = [];
        await Eventually.Holds(
            async () => (seen = await Task.WhenAll(tabs.Select(tab => Sees(tab, "all")))).All(s => s),
            () => $"every tab sees the change: {string.Join(' ', seen)}\n{string.Join('\n', browser.ConsoleErrors)}");

        // None of them is short of connections.
        Assert.Equal(200, await tabs[^1].EvaluateAsync<int>("url => fetch(url).then(answer => answer.status)", node + "/v1/books/all"));
    }

    /// <summary>
    /// Until it sees changes, which the worker's stream has from its own beginning on. On a busy machine Chromium loses the connection of one page in
    /// hundreds to its worker, and tells neither; another one, of the same page loaded again, is made at once.
    /// </summary>
    private async Task Follows(IPage tab, string address)
    {
        await tab.WaitForLoadStateAsync();
        var changes = 0;
        await Eventually.Holds(
            async () =>
            {
                await cluster.Put("/v1/books/one", "{}");
                if (++changes % Patience == 0)
                {
                    await tab.GotoAsync(address);
                }

                return await Sees(tab, "one");
            },
            () => $"a tab sees one of {changes} changes");
    }

    private static Task<bool> Sees(IPage tab, string id) => tab.EvaluateAsync<bool>("id => window.seen?.some(change => change.id === id) ?? false", id);

    [GeneratedRegex("```js\\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Example();
}
