using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>During an upgrade, a load balancer can give the page a script of another release.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardStartTests(ServedCluster served) : BrowserTest
{
    private const string Script = "**/dashboard/cluster/sentences.js";

    [Theory]
    [InlineData(200, "do not fit together")]
    [InlineData(404, "could not be loaded")]
    public async Task The_page_says_why_it_reloads_and_starts_when_its_scripts_fit(int status, string reason)
    {
        await Page.RouteAsync(Script, route => SendOtherScript(route, status));
        await Page.GotoAsync(served.Cluster.Nodes[0].Url);
        await Expect(Page.GetByRole(AriaRole.Alert)).ToContainTextAsync(new Regex($"{reason}.*Trying again"));

        await Page.UnrouteAsync(Script);

        await Expect(CardOf("n1")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task After_five_retries_the_page_advises_the_address_of_one_node()
    {
        var loads = 0;
        Page.Request += (_, request) => loads += request.IsNavigationRequest ? 1 : 0;
        await Page.RouteAsync(Script, route => SendOtherScript(route, 200));

        await Page.GotoAsync(served.Cluster.Nodes[0].Url);

        await Expect(Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("Open the dashboard at one node's own address");
        Assert.Equal(6, loads);
    }

    private static Task SendOtherScript(IRoute route, int status) =>
        route.FulfillAsync(new() { Status = status, ContentType = "text/javascript", Body = "export const other = 1;" });
}
