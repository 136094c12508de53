using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>What the page, <c>cluster status</c> and <c>GET /cluster</c> say of real clusters with faults.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardReplicationTests : BrowserTest
{
    private ILocator Log => Page.GetByRole(AriaRole.Log);

    [Fact]
    public async Task The_page_and_the_tool_say_what_a_frozen_follower_lacks_and_since_when()
    {
        var cluster = await StartCluster(new() { HasStableLeader = true });
        var leader = await cluster.Leader();
        var frozen = cluster.Nodes.First(node => node != leader);
        await cluster.Put("/v1/books/first?acks=all", "{}");
        await Page.GotoAsync(leader.Url);

        frozen.Process.Freeze();
        for (var i = 0; i < 20; i++)
        {
            await cluster.Put($"/v1/books/b{i}", "{}", except: frozen);
        }

        // The leader may add entries of its own.
        var card = CardOf(frozen.Name);
        await Expect(card).ToContainTextAsync(new Regex(@"No answer\s*Lacks\s*2\d entries\s*Last heard\s*[1-9]\d* \w+ ago"));
        await Expect(FindingWith("does not answer.").Locator(".name")).ToHaveTextAsync([frozen.Name]);
        await Expect(Headline).ToContainTextAsync("Writes continue.");
        await Expect(Page.GetByLabel("Checks without a finding")).Not.ToContainTextAsync("storage");
        await Expect(Log).ToContainTextAsync(new Regex($@"{leader.Name} (leads, in term \d+\. It )?took the lease\."));
        await Browser.SaveScreenshot(Page, "frozen-follower");

        var status = await ClusterStatus(leader);
        Assert.Matches($@"(?m)^{frozen.Name} .*unreachable +2\d, silent for [1-9]\d* s", status);
        Assert.Matches("Not configured:.* backups", status);
        Assert.DoesNotContain("No node reports a backup", status, StringComparison.Ordinal);
        Assert.DoesNotContain("gives no status", status, StringComparison.Ordinal);

        frozen.Process.Thaw();
        await Expect(card.GetByText("Lacks")).ToBeHiddenAsync();
        await Expect(card.GetByText("0 entries", new() { Exact = true })).ToBeVisibleAsync();
    }

    [Fact]
    public async Task The_page_the_tool_and_the_JSON_agree_that_full_disks_have_stopped_writes()
    {
        const string Full = "Disks are full: only deletes are accepted.";
        var cluster = await StartCluster(new()
        {
            HasStableLeader = true,
            Settings =
            {
                ["Storage__MaxDatabaseBytes"] = $"{8 << 20}",
                ["Storage__Reserve"] = $"{2 << 20}",
                ["Writes__OnFollower"] = "Forward", // the leader that is full first hands over
            },
        });
        var node = cluster.Nodes[0];
        var large = $$"""{"x":"{{new string('x', 100_000)}}"}""";
        await Eventually.Holds(async () => (await node.Http.Ask("POST", "/v1/books", large)).Status == HttpStatusCode.InsufficientStorage);

        await Page.GotoAsync(node.Url);

        await Expect(Headline).ToHaveTextAsync(Full);
        await Expect(FindingWith(Full)).ToHaveAttributeAsync("data-state", "critical");
        await Expect(Page.Locator("#summary")).ToHaveTextAsync(Full);
        Assert.Contains($"- {Full}", await ClusterStatus(node), StringComparison.Ordinal);
        foreach (var json in (string[])[(await node.Http.Get("/cluster")).Text, await ClusterStatus(node, "--json")])
        {
            var critical = Assert.Single(JsonNode.Parse(json)!["checks"]!.AsArray(), check => (bool?)check!["critical"] == true)!;
            Assert.Equal(("storage-full", Full), ((string?)critical["topic"], (string?)critical["problem"]));
        }
    }

    [Fact]
    public async Task Through_HAProxy_alone_the_page_has_the_events_of_the_nodes_that_answer_and_names_the_others()
    {
        var cluster = await StartCluster(new() { HasStableLeader = true, Settings = { ["Writes__OnFollower"] = "Forward" } });
        var killed = (await cluster.Followers())[0];
        await killed.Kill();
        await using var proxy = await HaproxyProcess.Start(cluster);
        foreach (var node in cluster.Nodes)
        {
            await Page.RouteAsync($"{node.Url}/**", route => route.AbortAsync());
        }

        await Page.GotoAsync(proxy.Url);

        foreach (var node in cluster.Nodes.Except([killed]))
        {
            await Expect(Log).ToContainTextAsync($"{node.Name} started.");
        }

        await Expect(Page.Locator("#untold")).ToHaveTextAsync(
            $"Events of {killed.Name} are missing. This page gets no answer from that node.");
        await Browser.SaveScreenshot(Page, "haproxy-alone");
    }

    /// <summary>Fails unless the command exits with 1, as it does after a warning.</summary>
    private static Task<string> ClusterStatus(ReplicaProcess node, params string[] options) =>
        Cli.Output([.. Cli.Local, "cluster", "status", "--nodes", node.Url, .. options], code: 1);
}
