using Microsoft.Playwright;

namespace RestReplicas.Clients.Tests;

/// <summary>A test with a page of a browser, and with clusters of its own if it starts any.</summary>
public abstract class BrowserTest : ClusterTest
{
    private protected Browser Browser { get; private set; } = null!;

    private protected IPage Page { get; private set; } = null!;

    /// <summary>Where pages of others are from.</summary>
    private protected EmptySite Site { get; } = new();

    /// <summary>The dashboard's worst finding.</summary>
    private protected ILocator Headline => Page.Locator("#verdict h2");

    public override async ValueTask InitializeAsync()
    {
        Browser = await Browser.Start();
        Page = await Browser.NewPage();
    }

    public override async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (Browser is not null) // else the test was skipped
        {
            await Browser.DisposeAsync();
        }

        await Site.DisposeAsync();
        await base.DisposeAsync();
    }

    private protected ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    /// <summary>A busy machine can add warnings of its own, so a finding may be the dashboard's headline or stand below it.</summary>
    private protected ILocator FindingWith(string problem) => Page.Locator("#verdict, #findings > li").Filter(new() { HasText = problem });

    private protected ILocator CardOf(string node) => Page.GetByLabel("Nodes").GetByRole(AriaRole.Listitem)
        .Filter(new() { Has = Page.GetByRole(AriaRole.Heading, new() { Name = node }) });

    /// <summary>Enters an API key in Swagger UI.</summary>
    private protected async Task Authorize(string key)
    {
        await Page.Locator(".auth-wrapper .authorize").ClickAsync();
        await Page.GetByLabel("Value:").First.FillAsync(key);
        await Page.Locator(".auth-btn-wrapper .authorize").First.ClickAsync();
        await Browser.SaveScreenshot(Page, "authorize");
        await Page.Locator(".auth-btn-wrapper .btn-done").First.ClickAsync();
    }

    /// <summary>An operation in Swagger UI, ready to be sent.</summary>
    private protected async Task<ILocator> TryOut(string operation)
    {
        var block = Page.Locator($"#operations-{operation}");
        await block.Locator(".opblock-summary-control").ClickAsync();
        return block;
    }

    /// <summary>What the page can read of an answer.</summary>
    private protected Task<string> Fetch(string method, string url, string? key = null) => Page.EvaluateAsync<string>(
        """
        async ([method, url, key]) => {
          const body = method === 'PUT' ? '{"from":"a page"}' : undefined;
          const headers = { ...(body && { 'Content-Type': 'application/json' }), ...(key && { 'X-Api-Key': key }) };
          try {
            const answer = await fetch(url, { method, body, headers });
            return `${answer.status} ${await answer.text()}`;
          } catch {
            return 'nothing';
          }
        }
        """,
        new[] { method, url, key });

    /// <summary>
    /// For tests that count complaints. A node has 800 ms for a page's write; the page repeats it after a 504, but the browser complains.
    /// With this, a slow node is silent instead, and the page repeats the write without a complaint.
    /// </summary>
    private protected Task ExtendRequestTimeouts() => Page.AddInitScriptAsync(
        """
        {
          const send = window.fetch.bind(window);
          window.fetch = (url, options) => send(String(url).replace(/(?<=[?&]timeout=)[0-9]+/, '60000'), options);
        }
        """);

    /// <summary>Lets nodes say something else of the cluster.</summary>
    private protected Task ChangeStatus(Action<JsonNode> change) => Page.RouteAsync("**/cluster", async route =>
    {
        var answer = await route.FetchAsync();
        var status = JsonNode.Parse(await answer.TextAsync())!;
        change(status);
        await route.FulfillAsync(new() { Response = answer, Body = status.ToJsonString() });
    });
}
