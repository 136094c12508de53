using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The page at <c>/</c>, in a browser.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardTests(ServedCluster served) : DashboardTest(served)
{
    [Fact]
    public async Task The_dashboard_shows_the_leader_and_a_button_transfers_leadership()
    {
        var (leader, follower) = await Served.Roles();
        await Page.GotoAsync(follower.Url);
        await Expect(Leader()).ToHaveTextAsync(leader.Name);

        var asked = 0;
        Page.Request += (_, request) => asked += request is { Method: "POST", RedirectedFrom: null } && request.Url.Contains("/cluster/transfer", StringComparison.Ordinal) ? 1 : 0;
        await Button($"Let {follower.Name} lead").DblClickAsync();

        await Expect(Leader()).ToHaveTextAsync(follower.Name);
        await Expect(Page.GetByRole(AriaRole.Log)).ToContainTextAsync($"{follower.Name} leads, in term");
        Assert.Equal(1, asked);
        await Expect(Page.GetByText("You cannot change the leader or the voters")).ToBeHiddenAsync();
        await Browser.SaveScreenshot(Page, "dashboard");
        Assert.Empty(Browser.ConsoleErrors);
    }

    [Fact]
    public async Task The_dashboard_keeps_working_after_the_node_that_served_it_is_killed()
    {
        var cluster = await StartCluster();
        var leader = await cluster.Leader();
        await Page.GotoAsync(leader.Url);
        await Expect(Leader()).ToHaveTextAsync(leader.Name);

        await leader.Kill();

        var others = string.Join('|', cluster.Nodes.Except([leader]).Select(node => node.Name));
        await Expect(Leader()).ToHaveTextAsync(new Regex($"^({others})$"));
        await Expect(FindingWith("does not answer.").Locator(".name")).ToHaveTextAsync([leader.Name]);
        await Expect(Page.GetByRole(AriaRole.Log)).ToContainTextAsync(new Regex($"({others}) leads, in term"));
        await Expect(Page.GetByText($"Events of {leader.Name} are missing")).ToBeVisibleAsync();
        await Browser.SaveScreenshot(Page, "dashboard-after-a-failover");
        Assert.All(
            Browser.ConsoleErrors,
            complaint => Assert.StartsWith("Failed to load resource: net::ERR_", complaint, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Behind_a_load_balancer_the_dashboard_hides_admin_buttons_and_links_to_the_nodes()
    {
        var cluster = await StartCluster(new() { Settings = { ["Writes__OnFollower"] = "Forward" } });
        await using var proxy = await HaproxyProcess.Start(cluster);

        await Page.GotoAsync(proxy.Url);

        var homes = Page.GetByText("Use a node's own address:");
        await Expect(homes.GetByRole(AriaRole.Link)).ToHaveTextAsync(cluster.Nodes.Select(node => node.Url));
        await Expect(Page.Locator(".actions button:visible")).ToHaveCountAsync(0);
        await Expect(Page.GetByText("Status 403")).ToHaveCountAsync(0);
        await Browser.SaveScreenshot(Page, "dashboard-behind-haproxy");

        await homes.GetByRole(AriaRole.Link).First.ClickAsync();
        await Expect(Button("Hand leadership over")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task HTML_in_the_status_of_a_node_is_shown_as_plain_text()
    {
        const string Markup = "<img src=/ onerror=alert(1)>";
        var (leader, _) = await Served.Roles();
        await ChangeStatus(status => status["nodes"]![0]!["lastError"] = Markup);

        await Page.GotoAsync(leader.Url);

        await Expect(Page.GetByText($"Last error: {Markup}")).ToBeVisibleAsync();
        Assert.Empty(Browser.ConsoleErrors);
    }

    [Fact]
    public async Task Documents_can_be_found_edited_and_deleted_by_keyboard_and_their_long_numbers_stay_exact()
    {
        const string Document = """{"title":"<b>Edda</b>","isbn":12345678901234567890.10,"pages":300}""";
        var (_, follower) = await Served.Roles();
        const string Edda = "/v1/dashboard/edda";
        await Served.Put(Edda, Document);
        await Served.Put("/v1/dashboard/other", """{"title":"Other","pages":7}""");
        await Served.Cluster.WaitForDocumentOnAllNodes("/v1/dashboard/other");
        await ExtendRequestTimeouts();
        await Page.GotoAsync($"{follower.Url}/#/data/dashboard");
        await Expect(Page.GetByRole(AriaRole.Row)).ToHaveCountAsync(3);

        await Button("Filter").PressAsync("Enter");
        await Filter("pages", "gte", "100");
        await Expect(Page.GetByRole(AriaRole.Row)).ToHaveCountAsync(2);
        await Expect(Page.GetByRole(AriaRole.Cell, new() { Name = "12345678901234567890.10" })).ToBeVisibleAsync();
        await Expect(Page.GetByRole(AriaRole.Cell, new() { Name = "<b>Edda</b>" })).ToBeVisibleAsync();
        await Expect(Page.GetByText($"Read from {follower.Name}, at most")).ToBeVisibleAsync();
        await Browser.SaveScreenshot(Page, "documents");

        await Link("edda").PressAsync("Enter");
        await Button("Edit").PressAsync("Enter");
        var text = Page.GetByRole(AriaRole.Textbox, new() { Name = "Document" });
        await text.FillAsync((await text.InputValueAsync()).Replace("300", "301", StringComparison.Ordinal));
        await Served.Put($"{Edda}?expires=2099-12-31T12:00:00Z", Document.Replace("Edda", "Saga", StringComparison.Ordinal));
        await Page.Keyboard.PressAsync("Control+s");
        await Expect(Button("Edit")).ToBeVisibleAsync();
        Assert.Equal("""{"title":"<b>Saga</b>","isbn":12345678901234567890.10,"pages":301}""", await Read("dashboard/edda"));
        await Expect(Page.GetByText(new Regex("Expires on .*(2099|2100)"))).ToBeVisibleAsync(); // as the other writer wanted it

        await Button("Delete …").PressAsync("Enter");
        await Button("Delete").PressAsync("Enter");
        await Expect(Page.GetByRole(AriaRole.Row)).ToHaveCountAsync(2);
        Assert.Equal(["Failed to load resource: the server responded with a status of 412 (Precondition Failed)"], ConsoleErrors);
    }

    [Fact]
    public async Task The_dashboard_prompts_for_an_API_key_after_401_and_then_shows_live_changes()
    {
        var (leader, _) = await Served.Roles();
        await Served.Put("/v1/live/first", """{"n":1}""");
        await Page.RouteAsync(new Regex("^http://[^/]+/(v1|cluster)"), async route =>
        {
            if (route.Request.Headers.GetValueOrDefault("x-api-key") == "right")
            {
                await route.ContinueAsync();
                return;
            }

            await route.FulfillAsync(new() { Status = 401, ContentType = "application/problem+json", Body = """{"title":"No.","detail":"Send a key."}""" });
        });
        await Page.GotoAsync($"{leader.Url}/#/data/live");

        await Expect(Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("Please enter your key");
        foreach (var key in (string[])["wrong", "right"])
        {
            await Page.GetByLabel("Key", new() { Exact = true }).FillAsync(key);
            await Page.Keyboard.PressAsync("Enter");
        }

        await Expect(Page.GetByRole(AriaRole.Row)).ToHaveCountAsync(2);
        await Served.Put("/v1/live/second", """{"n":2}""");
        await Expect(Page.GetByRole(AriaRole.Row)).ToHaveCountAsync(3);
    }

    private ILocator Leader() => Page.GetByLabel("Facts of the cluster").GetByRole(AriaRole.Definition).First;
}
