using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardQueryTests(ServedCluster served) : DashboardTest(served)
{
    [Fact]
    public async Task The_costliest_queries_of_all_nodes_are_added_up_with_the_index_that_would_help()
    {
        var cluster = await StartCluster();
        var leader = await cluster.Leader();
        var operations = Enumerable.Repeat("""{"op":"post","collection":"orders","document":{"<b>email":"a"}}""", 500);
        for (var i = 0; i < 3; i++)
        {
            await Curl(leader, "POST", "_batch", $$"""{"operations":[{{string.Join(',', operations)}}]}""");
        }

        await Task.WhenAll(cluster.Nodes.Select(node => Curl(node, "GET", "orders?%3Cb%3Eemail=b&consistency=linearizable")));
        await Page.GotoAsync(leader.Url);
        await Expect(Page.Locator("#nodes > li")).ToHaveCountAsync(3);

        await Button("Find them").ClickAsync();

        await Expect(Page.Locator("#queries td").First).ToHaveTextAsync("orders filtered by <b>email");
        await Expect(Page.Locator("#queries td").Nth(3)).ToHaveTextAsync("3");
        await Browser.SaveScreenshot(Page, "queries");
        await Link("An index on <b>email would help").ClickAsync();
        await Expect(Page).ToHaveURLAsync(new Regex("orders.*indexes"));
    }
}
