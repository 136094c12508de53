using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>What the dashboard says while nodes fail, and while leadership moves.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardOutageTests(ServedCluster served) : DashboardTest(served)
{
    private ILocator Events => Page.GetByLabel("Events");

    [Fact]
    public async Task Without_a_majority_the_headline_says_which_nodes_to_start()
    {
        var cluster = await StartCluster();
        var leader = await cluster.Leader();
        var others = cluster.Nodes.Where(node => node != leader).ToList();
        await Page.GotoAsync(leader.Url);
        await Expect(CardOf("n3")).ToBeVisibleAsync();

        await Task.WhenAll(others.Select(node => node.Kill()));

        await Expect(Page.Locator("#verdict").GetByText($"Start {others[0].Name} or {others[1].Name},")).ToBeVisibleAsync();
        await Expect(Events).ToContainTextAsync($"Writes wait: {leader.Name} hears no leader.");
        await Browser.SaveScreenshot(Page, "two-dead-nodes");
        others[0].Start();
        await Expect(Events).ToContainTextAsync("Writes continue.");
    }

    [Fact]
    public async Task One_failed_poll_is_no_outage_and_a_real_one_dims_the_page_and_its_buttons()
    {
        var cluster = await StartCluster(new() { Replicas = 1, RedisServers = 0 });
        var failures = 0;
        await Page.RouteAsync("**/cluster", route => Interlocked.Decrement(ref failures) >= 0 ? route.AbortAsync() : route.ContinueAsync());
        await Page.GotoAsync(cluster.Nodes[0].Url);
        await Expect(CardOf("n1")).ToBeVisibleAsync();
        await Headline.EvaluateAsync("""
            title => new MutationObserver(() => window.wasDown ||= title.textContent.includes('No node'))
              .observe(title, { childList: true })
            """);

        Volatile.Write(ref failures, 1);
        await Eventually.Holds(() => Volatile.Read(ref failures) < -1);
        Assert.False(await Page.EvaluateAsync<bool>("window.wasDown === true"));

        Volatile.Write(ref failures, int.MaxValue);
        await Expect(Headline).ToHaveTextAsync("No node answers.");
        await Expect(Page.Locator("#nodes")).ToHaveCSSAsync("opacity", "0.45");
        await Expect(Page.Locator("#cluster .actions button:enabled")).ToHaveCountAsync(0);

        Volatile.Write(ref failures, 0);
        await Expect(Page.Locator("#nodes")).ToHaveCSSAsync("opacity", "1");
    }

    [Fact]
    public async Task A_failed_handover_says_who_still_leads_until_the_next_one_which_reads_as_a_handover()
    {
        var cluster = await StartCluster();
        var leader = await cluster.Leader();
        var others = cluster.Nodes.Where(node => node != leader).ToList();
        await Page.GotoAsync(leader.Url);
        await Page.RouteAsync($"**/transfer?to={others[0].Name}", route =>
        {
            others[0].Process.Freeze();
            return route.ContinueAsync();
        });

        await Button($"Let {others[0].Name} lead").ClickAsync();
        var failed = Page.GetByText($"{others[0].Name} did not take over; {leader.Name} still leads.");
        await Expect(failed).ToHaveTextAsync(new Regex($"^{others[0].Name} did"));
        others[0].Process.Thaw();
        await Button($"Let {others[1].Name} lead").ClickAsync();

        await Expect(failed).ToBeHiddenAsync();
        await Expect(Events).ToContainTextAsync(new Regex($"(?s){others[1].Name} leads, in term.*over to {others[1].Name}"));
    }

    [Fact]
    public async Task The_silence_of_a_killed_leader_stands_before_the_election_that_it_has_caused()
    {
        var cluster = await StartCluster();
        var leader = await cluster.Leader();
        await Page.GotoAsync(cluster.Nodes.First(node => node != leader).Url);
        await Expect(Events).ToContainTextAsync($"{leader.Name} leads, in term");

        await leader.Kill();

        await Expect(Events).ToContainTextAsync(new Regex($"(?s)leads, in term.*{leader.Name} does not answer")); // the newest is first
        await Browser.SaveScreenshot(Page, "failover-events");
    }

    [Fact]
    public async Task Behind_a_load_balancer_the_costliest_queries_are_those_of_all_nodes_that_answer()
    {
        var cluster = await StartCluster(new() { Settings = { ["Writes__OnFollower"] = "Forward" } });
        await using var proxy = await HaproxyProcess.Start(cluster);
        ReplicaProcess? dead = null;
        var turn = 0;

        // Our configuration does not forward this route, so a balancer that does is imitated.
        await Page.RouteAsync("**/cluster/queries?*", async route =>
        {
            var node = cluster.Nodes[Interlocked.Increment(ref turn) % cluster.Nodes.Count];
            await (node == dead ? route.AbortAsync() : route.FulfillAsync(new() { Body = (await node.Http.Get("/cluster/queries")).Text }));
        });
        await Page.GotoAsync(proxy.Url);
        await Expect(CardOf("n3")).ToBeVisibleAsync();
        var source = Page.Locator("#queries-source");

        await Button("Find them").ClickAsync();
        await Expect(source).ToContainTextAsync("n1, n2, n3, since");

        dead = cluster.Nodes[0];
        await Button("Refresh").ClickAsync();
        await Expect(source).ToContainTextAsync($"No answer from {dead.Name}.");
    }

    [Theory]
    [InlineData("This machine is slow.", "The machine of n3 is slow.")]
    [InlineData("This node's disk is filling up.", "n3's disk is filling up.")]
    [InlineData("The last backup has failed.", "On n3: The last backup has failed.")]
    public async Task A_finding_of_one_node_is_a_sentence(string problem, string sentence)
    {
        await ChangeStatus(status => status["checks"] = JsonSerializer.SerializeToNode(new[]
        {
            new { name = "nodes", state = "warning", detail = problem, problem, nodes = (string[])["n3"] },
        }));

        await Page.GotoAsync((await Served.Cluster.Leader()).Url);

        await Expect(Headline).ToHaveTextAsync($"{sentence} Writes continue.");
    }
}
