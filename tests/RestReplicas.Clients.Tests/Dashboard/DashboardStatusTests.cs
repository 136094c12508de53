using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>What the dashboard says of nodes that do not answer, and to those who may not ask.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardStatusTests(ServedCluster served) : BrowserTest
{
    [Fact]
    public async Task The_dashboard_names_the_secret_setting_when_a_node_has_the_wrong_cluster_secret()
    {
        var cluster = await StartCluster(
            new() { Settings = { ["Cluster__Secret"] = "the secret of this cluster" } });
        var leader = await cluster.Leader();
        var odd = cluster.Nodes.First(node => node != leader);
        await odd.Kill();
        odd.Settings["Cluster__Secret"] = "a secret of another cluster";
        odd.Start();
        await odd.WaitUntilLive();
        await Page.GotoAsync(leader.Url);

        await Expect(FindingWith($"refuses the Cluster:Secret of {leader.Name}.").Locator(".name")).ToHaveTextAsync([odd.Name]);
        await Expect(Page.GetByLabel("Nodes")).ToContainTextAsync("Refuses the secret");
        await Browser.SaveScreenshot(Page, "another-secret");
    }

    [Fact]
    public async Task The_card_of_a_stopped_follower_shows_the_retries_until_it_returns()
    {
        var cluster = await StartCluster(new() { HasStableLeader = true });
        var leader = await cluster.Leader();
        var stopped = cluster.Nodes.First(node => node != leader);
        await stopped.Kill();
        await cluster.Put("/v1/books/edda", "{}");
        await Page.GotoAsync(leader.Url);
        var card = CardOf(stopped.Name);

        await Expect(card).ToContainTextAsync(new Regex(@"The last push failed\. Retries: [1-9]\d*\. Circuit breaks: [1-9]"));
        await Browser.SaveScreenshot(Page, "retries");
        stopped.Start();
        await stopped.WaitUntilLive();
        await Expect(card).ToContainTextAsync("Earlier retries of pushes");
    }

    [Fact]
    public async Task The_dashboard_shows_why_a_save_is_waiting_when_the_cluster_has_no_majority()
    {
        var cluster = await StartCluster();
        var leader = await cluster.Leader();
        await Page.GotoAsync($"{leader.Url}/#/new?collection=books");
        await Expect(Button("Save")).ToBeVisibleAsync();
        await Task.WhenAll(cluster.Nodes.Where(node => node != leader).Select(node => node.Kill()));

        await Button("Save").ClickAsync();

        await Expect(Page.GetByText("Saving … The cluster has no leader with a majority, so it takes no writes.")).ToBeVisibleAsync();
        await Browser.SaveScreenshot(Page, "saving");
    }

    [Fact]
    public async Task The_button_that_finishes_an_upgrade_appears_only_when_the_cluster_feature_level_can_be_raised()
    {
        var (leader, _) = await served.Roles();
        await Page.GotoAsync(leader.Url);
        var button = Button("End the upgrade");
        await Expect(Page.GetByLabel("Nodes").GetByRole(AriaRole.Listitem).First).ToContainTextAsync(new Regex(@"Version\s*1\.0\.\d+\b(?!\+)"));
        await Expect(button).ToBeHiddenAsync(); // a new cluster has the newest level

        await ChangeStatus(status => (status["level"], status["nextLevel"]) = (1, 2));
        await Expect(button).ToBeVisibleAsync();
        await Browser.SaveScreenshot(Page, "upgrade");
        await button.ClickAsync();
        await Expect(Page.Locator("#upgrade")).ToContainTextAsync(new Regex("level [0-9]+"));
    }

    [Fact]
    public async Task The_last_backup_stands_once_even_if_a_node_knows_none()
    {
        var (leader, _) = await served.Roles();
        await ChangeStatus(status =>
        {
            status["nodes"]![0]!["backup"] = new JsonObject { ["name"] = "a.db", ["at"] = DateTime.UtcNow.AddHours(-47.5), ["checkedAt"] = DateTime.UtcNow.AddHours(-3.5), ["restorableUntil"] = DateTime.UtcNow.AddMinutes(-5.5) };
            status["nodes"]![1]!["backup"] = new JsonObject();
        });
        await Page.GotoAsync(leader.Url);

        await Expect(Page.GetByLabel("Facts of the cluster")).ToContainTextAsync(
            new Regex(@"Last backup\s*47 hours ago\s*Restorable up to\s*5 minutes ago\s*Last tried restore\s*3 hours ago"));
        await Expect(Page.GetByText("Last backup")).ToHaveCountAsync(1);
        await Browser.SaveScreenshot(Page, "last-backup");
        foreach (var (word, explanation) in ((string, string)[])[("leader", "A learner copies and answers too"), ("Applied up to", "a term is the time of one leader"), ("Lease", "The lease is a key in Redis.")])
        {
            await Button(word).First.PressAsync("Enter");
            await Expect(Page.GetByText(explanation)).ToBeVisibleAsync();
            await Browser.SaveScreenshot(Page, $"word-{word.Split(' ')[0]}");
            await Page.Keyboard.PressAsync("Escape");
        }
    }

    [Fact]
    public async Task The_dashboard_lists_other_clusters_on_the_data_and_cluster_pages_and_links_only_to_HTTP_URLs()
    {
        var (leader, _) = await served.Roles();
        await ChangeStatus(status => status["neighbours"] = JsonNode.Parse(
            """
            [{"name":"restreplicas-2","url":"http://127.0.0.1:8181","leader":"n2","leaderUrl":"http://127.0.0.1:8182"},
             {"name":"<b>odd</b>","url":"javascript:alert(1)","leader":null,"leaderUrl":null}]
            """));
        await Page.RouteAsync(new Regex(@"/cluster/history(\?|$)"), route => route.FulfillAsync(new()
        {
            ContentType = "application/json",
            Body = """{"node":"n1","items":[{"at":"2026-01-02T10:00:00.000Z","node":"n1","event":"transfer","to":"n2","why":"n1 leads 2 of the clusters."}]}""",
        }));
        await Page.GotoAsync($"{leader.Url}/#/data");

        var line = Page.GetByText("This is restreplicas.");
        await Expect(line).ToHaveTextAsync(new Regex("restreplicas-2 .*n2.*<b>odd</b>"));
        Assert.Equal(["http://127.0.0.1:8182/#/data"], await line.Locator("a[href]").EvaluateAllAsync<string[]>("links => links.map(link => link.href)"));
        await Browser.SaveScreenshot(Page, "neighbours-data");
        await Page.GetByRole(AriaRole.Link, new() { Name = "Cluster", Exact = true }).ClickAsync();
        await Expect(line).ToBeVisibleAsync();
        await Expect(Page.GetByRole(AriaRole.Log)).ToContainTextAsync("n1 hands leadership over to n2. n1 leads 2 of the clusters.");
        await Browser.SaveScreenshot(Page, "neighbours");
    }

    /// <summary>A leader knows all voters, but no learner that was gone before it led. In a planned hand-over nobody leads for a moment.</summary>
    [Fact]
    public async Task The_event_log_of_the_dashboard_shows_no_false_outage_or_recovery_during_a_leadership_transfer()
    {
        const string History =
            """
            {"node":"n1","items":[
              {"at":"2026-01-02T10:00:00.000Z","node":"n1","event":"status","leader":"n1","term":1,"voters":["n1","n2","n3"]},
              {"at":"2026-01-02T10:01:00.000Z","node":"n1","event":"followers","silent":["n3","n4"]},
              {"at":"2026-01-02T10:02:00.000Z","node":"n2","event":"status","leader":"n2","term":2,"voters":["n1","n2","n3"]},
              {"at":"2026-01-02T10:03:00.000Z","node":"n2","event":"followers","silent":[]},
              {"at":"2026-01-02T10:04:00.000Z","node":"n2","event":"followers","silent":["n5"]},
              {"at":"2026-01-02T10:05:00.000Z","node":"n2","event":"followers","silent":[]},
              {"at":"2026-01-02T10:06:00.000Z","node":"n2","event":"status","leader":null,"term":2},
              {"at":"2026-01-02T10:06:00.300Z","node":"n3","event":"status","leader":"n3","term":3},
              {"at":"2026-01-02T10:06:00.400Z","node":"n2","event":"status","leader":"n3","term":3},
              {"at":"2026-01-02T10:06:00.450Z","node":"n2","event":"transfer","to":"n3","why":"Why not."},
              {"at":"2026-01-02T10:07:00.000Z","node":"n2","event":"status","leader":null,"term":3},
              {"at":"2026-01-02T10:08:00.000Z","node":"n2","event":"status","leader":"n3","term":3}]}
            """;
        var (leader, _) = await served.Roles();
        await Page.RouteAsync(new Regex(@"/cluster/history(\?|$)"), route => route.FulfillAsync(new() { ContentType = "application/json", Body = History }));

        await Page.GotoAsync(leader.Url);

        var log = Page.GetByRole(AriaRole.Log);
        foreach (var sentence in (string[])["n3 does not answer.", "n4 does not answer.", "n3 answers again.", "n5 answers again."])
        {
            await Expect(log).ToContainTextAsync(sentence);
        }

        await Expect(log).Not.ToContainTextAsync("n4 answers again.");
        await Expect(log).ToContainTextAsync("n2 hears n3 again. Writes continue.10:07:00 Writes wait: n2 hears no leader.");
        await Expect(log).ToContainTextAsync("n3 leads, in term 3.10:06:00 n2 hands leadership over to n3.");
        await Expect(log.GetByText("hears no leader")).ToHaveCountAsync(1);
    }

    [Fact]
    public async Task The_dashboard_opens_on_the_data_page_for_a_read_only_key()
    {
        var (leader, _) = await served.Roles();
        await Page.RouteAsync(new Regex("^http://[^/]+/(v1|cluster)"), async route =>
        {
            var key = route.Request.Headers.GetValueOrDefault("x-api-key");
            if (key == "reader" && new Uri(route.Request.Url).AbsolutePath.StartsWith("/v1", StringComparison.Ordinal))
            {
                await route.ContinueAsync();
                return;
            }

            await route.FulfillAsync(key == "reader"
                ? new() { Status = 403, ContentType = "application/problem+json", Body = """{"type":"key-refused","title":"That key may not do this.","detail":"It may read."}""" }
                : new() { Status = 401, ContentType = "application/problem+json", Body = """{"type":"key-required","title":"No.","detail":"No key was sent."}""" });
        });
        await Page.GotoAsync(leader.Url);

        await Expect(Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("Paste the key that you got");
        await Expect(Page.GetByRole(AriaRole.Dialog)).Not.ToContainTextAsync("No key was sent.");
        await Page.GetByLabel("Key", new() { Exact = true }).FillAsync("raeder");
        await Page.Keyboard.PressAsync("Enter");
        await Expect(Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("That key is not valid");
        await Page.GetByLabel("Key", new() { Exact = true }).FillAsync("reader");
        await Page.Keyboard.PressAsync("Enter");

        await Expect(Page.GetByRole(AriaRole.Link, new() { Name = "New document" })).ToBeVisibleAsync();
        await Expect(Page.GetByText("That key may not do this.")).ToBeHiddenAsync();
        await Browser.SaveScreenshot(Page, "may-only-read");
        await Page.GetByRole(AriaRole.Link, new() { Name = "Cluster", Exact = true }).ClickAsync();
        await Expect(Page.GetByText("That key may not do this.")).ToBeVisibleAsync();
    }
}
