using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests;

/// <summary>What people use a cluster with, where it asks for a key.</summary>
[Tier(Tier.Full)]
public sealed class KeyedClientsTests(KeyedClientsTests.KeyedCluster keyed) : BrowserTest, IClassFixture<KeyedClientsTests.KeyedCluster>
{
    private static readonly string Key = ApiKeys.Of("ops");

    [Fact, Tier(Tier.Extended)]
    public async Task Swagger_UI_on_a_follower_also_sends_the_entered_API_key_to_the_leader()
    {
        var (leader, follower) = await keyed.Roles();
        var answers = new ConcurrentQueue<(int Status, string Url)>();
        Page.Response += (_, response) => answers.Enqueue((response.Status, response.Url));
        await Page.GotoAsync($"{follower.Url}/swagger");

        await Authorize(Key);
        await Expect(await Execute("Documents-createDocument")).ToContainTextAsync("201");
        await Expect(await Execute("Monitoring-getCluster")).ToContainTextAsync("200");

        await Browser.SaveScreenshot(Page, "authorized");
        Assert.Contains((307, $"{follower.Url}/v1/books?acks=majority"), answers);
        Assert.Contains((201, $"{leader.Url}/v1/books?acks=majority"), answers);
        Assert.Empty(Browser.ConsoleErrors);
    }

    [Fact]
    public async Task A_page_on_another_localhost_port_can_read_write_and_follow_changes_with_a_key()
    {
        await Page.GotoAsync(Site.UrlFor("localhost"));
        foreach (var node in keyed.Cluster.Nodes)
        {
            Assert.StartsWith("20", await Fetch("PUT", $"{node.Url}/v1/pages/{node.Name}", Key), StringComparison.Ordinal);
            Assert.Equal("200 {\"from\":\"a page\"}", await Fetch("GET", $"{node.Url}/v1/pages/{node.Name}?consistency=leader", Key));
            Assert.Contains("\"collection\":\"pages\"", await Fetch("GET", $"{node.Url}/v1/pages/_changes?since=0&limit=1&wait=60000", Key), StringComparison.Ordinal);
        }

        Assert.Empty(Browser.ConsoleErrors);
    }

    [Fact]
    public async Task Cross_origin_requests_without_a_key_are_refused()
    {
        var (leader, _) = await keyed.Roles();
        await Page.GotoAsync(Site.UrlFor(Browser.ForeignHost));

        foreach (var (method, path) in ((string, string)[])[("GET", "/v1"), ("PUT", "/v1/pages/x"), ("GET", "/cluster"), ("GET", "/metrics")])
        {
            Assert.StartsWith("401 {\"type\":\"key-required\"", await Fetch(method, leader.Url + path), StringComparison.Ordinal);
        }

        Assert.Equal("nothing", await Fetch("DELETE", leader.Url + "/cluster/voters/n1"));
        Assert.StartsWith("403 {\"type\":\"foreign-page\"", await Fetch("GET", leader.Url + "/cluster/backup"), StringComparison.Ordinal);
    }

    [Fact, Tier(Tier.Extended)]
    public Task The_example_http_files_work_with_an_API_key() => HttpFileTests.Succeed(keyed, Key, "documents.http", "cluster.http");

    private async Task<ILocator> Execute(string operation)
    {
        var block = await TryOut(operation);
        await block.Locator("button.execute").ClickAsync();
        return block.Locator(".live-responses-table .response .response-col_status").First;
    }

    public sealed class KeyedCluster()
        : ServedCluster(new() { HasStableLeader = true, Settings = ApiKeys.Settings("ops", "read,write,monitor,admin") });
}
