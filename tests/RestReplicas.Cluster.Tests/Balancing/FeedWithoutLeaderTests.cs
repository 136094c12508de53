using Microsoft.Playwright;
using static RestReplicas.Cluster.Tests.Balancing.PlainClient;

namespace RestReplicas.Cluster.Tests.Balancing;

[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class FeedWithoutLeaderTests : BalancedTest
{
    private const string Feed = "/v1/books/_changes";

    /// <summary>Opens one stream after the other, so that each node gets one.</summary>
    private const string OpenStreams = $$"""
        async () => {
          window.seen = ['', '', ''];
          window.dropped = 0;
          for (const i of [0, 1, 2]) {
            const feed = new EventSource('{{Feed}}');
            feed.onmessage = event => window.seen[i] += JSON.parse(event.data).changes[0].id;
            feed.addEventListener('dropped', () => window.dropped++);
            await new Promise(done => feed.addEventListener('bookmark', done));
          }
        }
        """;

    [Fact, Tier(Tier.Extended)]
    public async Task Browsers_leave_a_node_that_is_cut_off_and_outlast_a_cluster_without_a_leader()
    {
        var cluster = await StartCluster(Shape with { HasProxies = true });
        var balancers = await StartBalancers(cluster);
        await using var browser = await Browser.Start();
        var pages = await Task.WhenAll(balancers.Select(url => Follow(browser, url)));
        await Write("a", expected: "a");

        var follower = (await cluster.Followers())[0];
        var poll = follower.Http.Get("/v1/silent/_changes?wait=60000");
        cluster.Isolate(follower);
        await Write("b", expected: "ab");
        Assert.Equal(0, (await poll.WaitAsync(TimeSpan.FromSeconds(20), Cancelled)).Json.GetProperty("events").GetArrayLength());
        foreach (var url in balancers.SelectMany(url => Enumerable.Repeat(url, 6)))
        {
            Assert.NotEqual(follower.Name, (await Send("GET", url + Feed)).Succeeded().Header("Replica-Node"));
        }

        cluster.Isolate(await cluster.Leader());
        await Task.WhenAll(pages.Select(page => Eventually.Holds(() => page.EvaluateAsync<bool>("window.dropped >= 4"))));
        var watch = Stopwatch.StartNew();
        var late = await Task.WhenAll(balancers.Select(url => Send("GET", url + Feed, null, ("Accept", "text/event-stream"))));
        Assert.All(late, stream => Assert.Contains("event: dropped", stream.Succeeded().Text, StringComparison.Ordinal));
        Assert.True(watch.Elapsed > TimeSpan.FromSeconds(9), $"readers reconnect after {watch.Elapsed}");

        cluster.Network.Heal();
        await Write("c", expected: "abc");

        async Task Write(string id, string expected)
        {
            await cluster.Put($"/v1/books/{id}", "{}");
            foreach (var page in pages)
            {
                await Eventually.Holds(() => page.EvaluateAsync<bool>("ids => window.seen.every(seen => seen === ids)", expected));
            }
        }
    }

    private static async Task<IPage> Follow(Browser browser, string url)
    {
        var page = await browser.NewPage();
        await page.GotoAsync(url + "/health/live");
        await page.EvaluateAsync(OpenStreams);
        return page;
    }
}
