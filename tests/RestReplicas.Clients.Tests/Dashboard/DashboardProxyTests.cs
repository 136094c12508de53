using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>Something stands between the browser and the node.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardProxyTests(ServedCluster served) : BrowserTest
{
    [Fact]
    public async Task Through_a_forwarded_port_the_page_asks_no_other_address()
    {
        var follower = (await served.Cluster.Followers())[0];
        var port = Ports.Free();
        using var relay = new PortRelay(port, new Uri(follower.Url).Port);
        var asked = new ConcurrentQueue<Uri>();
        Page.Request += (_, request) => asked.Enqueue(new Uri(request.Url));

        await Page.GotoAsync($"http://127.0.0.1:{port}");
        await Eventually.Holds(() => asked.Count(url => url.AbsolutePath == "/cluster") >= 3);

        await Expect(CardOf("n3")).ToBeVisibleAsync();
        await Expect(Page.Locator("a[href^='http']:not(#api)")).ToHaveCountAsync(0);
        Assert.Equal([port], asked.Select(url => url.Port).Distinct());
    }

    [Fact]
    public async Task Under_a_prefix_the_page_loads_with_and_without_the_last_slash()
    {
        var cluster = await StartCluster(new() { Replicas = 1, RedisServers = 0, Settings = { ["Access__Proxies__0"] = "127.0.0.1" } });
        await using var proxy = new WebServer(context => StripPrefix(context, cluster.Nodes[0].Http));

        foreach (var path in (string[])["/db", "/db/"])
        {
            await Page.GotoAsync(proxy.Url + path);

            await Expect(CardOf("n1")).ToBeVisibleAsync();
            await Expect(Page).ToHaveURLAsync($"{proxy.Url}/db/");
        }
    }

    /// <summary>Does what Traefik's <c>stripPrefix</c> does for <c>/db</c>.</summary>
    private static async Task StripPrefix(HttpListenerContext context, HttpClient node)
    {
        var target = context.Request.Url!.PathAndQuery;
        if (!target.StartsWith("/db", StringComparison.Ordinal))
        {
            context.Response.StatusCode = 404;
            return;
        }

        using var request = new HttpRequestMessage(HttpMethod.Get, $"/{target["/db".Length..].TrimStart('/')}");
        request.Headers.Add("X-Forwarded-For", "127.0.0.1");
        request.Headers.Add("X-Forwarded-Prefix", "/db");
        using var response = await node.SendAsync(request);
        context.Response.StatusCode = (int)response.StatusCode;
        context.Response.ContentType = response.Content.Headers.ContentType?.ToString();
        if (response.Headers.TryGetValues("Content-Security-Policy", out var policy))
        {
            context.Response.Headers["Content-Security-Policy"] = policy.Single();
        }

        await response.Content.CopyToAsync(context.Response.OutputStream);
    }
}
