namespace RestReplicas.Clients.Tests;

/// <summary>Live lists of the client for JavaScript, in a browser.</summary>
public sealed class JavaScriptWatchTests : BrowserTest
{
    private const string Module = "watching.mjs";

    [Fact, Tier(Tier.Extended)]
    public async Task Twenty_live_lists_on_a_page_equal_fresh_queries_after_their_node_the_leader_is_killed()
    {
        var cluster = await StartCluster(new() { HasDefaultTimeouts = true });
        var nodes = string.Join(',', cluster.Nodes.Select(node => node.Url));
        var leader = await cluster.Leader();
        await JavaScript.InPage(Page, Site.UrlFor("127.0.0.1"), leader.Url, Module, "open", leader.Url);
        await JavaScript.InNode(Module, "write", nodes, 0);
        await Eventually.Holds(AreListsCurrent);

        var writing = JavaScript.InNode(Module, "write", nodes, 1);
        await leader.Kill();
        await writing;
        await Eventually.Holds(AreListsCurrent);

        await JavaScript.InNode(Module, "write", nodes, 2);
        await Eventually.Holds(AreListsCurrent);
    }

    private async Task<bool> AreListsCurrent() =>
        await Page.EvaluateAsync<int>("async module => (await (await import(module)).differing()).length", $"/{Module}") == 0;
}
