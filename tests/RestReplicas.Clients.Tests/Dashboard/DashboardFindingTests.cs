using System.Security.Cryptography;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The headline and the findings of the cluster's page, in five states of real clusters.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Extended)]
public sealed class DashboardFindingTests : BrowserTest
{
    /// <summary>Nodes wait for up to half a minute before they report some findings.</summary>
    private static readonly LocatorAssertionsToBeVisibleOptions Patiently = new() { Timeout = 90_000 };

    [Fact]
    public async Task A_healthy_cluster_then_a_follower_down_then_no_majority()
    {
        var cluster = await StartCluster(new() { HasStableLeader = true });
        var leader = await cluster.Leader();
        var followers = cluster.Nodes.Where(node => node != leader).ToList();
        await Page.GotoAsync(leader.Url);
        await Expect(Page.GetByLabel("Facts of the cluster")).ToContainTextAsync(new Regex(@"3 of 3\s*Voters that may fail\s*1"));
        await Expect(Page.GetByLabel("Nodes").GetByText(new Regex(@"^[\d.]+ [MGT]B of [\d.]+ [MGT]B$"))).ToHaveCountAsync(3);
        await Browser.SaveScreenshot(Page, "healthy");

        await followers[0].Kill();
        var silent = await WaitForOne("does not answer.");
        await Expect(silent.Locator(".name")).ToHaveTextAsync([followers[0].Name]);
        await Browser.SaveScreenshot(Page, "follower-down");

        await followers[1].Kill();
        await Expect(Headline).ToHaveTextAsync("The cluster has no leader with a majority, so it takes no writes.");
        await Expect(silent.Locator(".name")).ToHaveTextAsync(followers.Select(node => node.Name));
        var lost = await WaitForOne("No leader can be elected");
        await lost.GetByText("What to do").ClickAsync();
        await Expect(lost).ToContainTextAsync("Only if those disks are lost for good");
        await Expect(Page.GetByRole(AriaRole.Button, new() { Name = "Copy restreplicas recover" })).ToHaveCountAsync(0);
        await Browser.SaveScreenshot(Page, "no-majority");
    }

    [Fact]
    public async Task A_cluster_that_began_empty_has_that_as_its_headline()
    {
        var backups = Directory.CreateDirectory(Path.Combine(Folder, "backups")).FullName;
        var shape = new ClusterShape
        {
            Settings = { ["Backups__To"] = backups, ["Backups__LogEvery"] = "00:00:01", ["Backups__GuardBootstrap"] = "false" },
        };
        var lost = await StartCluster(shape);
        await lost.Put("/v1/books/edda", "{}");
        var written = DateTime.UtcNow;
        await Page.GotoAsync((await lost.Leader()).Url);
        await Eventually.Holds(async () => await RestorableUntil() > written);
        await Task.WhenAll(lost.Nodes.Select(node => node.Kill()));

        var empty = await StartCluster(shape);
        await Page.GotoAsync((await empty.Leader()).Url);

        var finding = await WaitForOne("This cluster began empty");
        await Expect(finding).ToHaveIdAsync("verdict");
        await Expect(finding).ToHaveAttributeAsync("data-state", "critical");
        await Browser.SaveScreenshot(Page, "begun-empty");
    }

    [Fact]
    public async Task A_node_that_lacks_a_new_key_is_named_until_it_has_the_key()
    {
        var cluster = await StartCluster(new() { HasStableLeader = true });
        var leader = await cluster.Leader();
        var odd = cluster.Nodes.First(node => node != leader);
        var (usual, outdated) = (Path.Combine(Folder, "usual.json"), Path.Combine(Folder, "outdated.json"));
        await File.WriteAllTextAsync(usual, KeysOf("watcher", "shop"), Cancelled);
        await File.WriteAllTextAsync(outdated, KeysOf("watcher"), Cancelled);
        await Task.WhenAll(cluster.Nodes.Select(node => node.Kill()));
        foreach (var node in cluster.Nodes)
        {
            node.Settings["Access__KeysFile"] = node == odd ? outdated : usual;
            node.Settings["Cluster__Secret"] = "the secret of this cluster";
            node.Start();
        }

        await leader.WaitUntilLive();
        await Page.GotoAsync(leader.Url);
        await Page.GetByLabel("Key", new() { Exact = true }).FillAsync(KeyOf("watcher"));
        await Page.Keyboard.PressAsync("Enter");

        var finding = await WaitForOne("This node accepts other API keys");
        await Expect(finding.Locator(".name")).ToHaveTextAsync([odd.Name]);
        await Browser.SaveScreenshot(Page, "differing-keys");
        await File.WriteAllTextAsync(outdated, KeysOf("shop", "watcher"), Cancelled);
        await Expect(finding).ToHaveCountAsync(0);
    }

    private static string KeyOf(string name) => $"rr_{name}_{new string('a', 43)}";

    private static string KeysOf(params string[] names) => JsonSerializer.Serialize(names.ToDictionary(
        name => name,
        name => new { Hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(KeyOf(name)))), Scopes = "monitor" }));

    private async Task<DateTime?> RestorableUntil()
    {
        var status = JsonNode.Parse((await Fetch("GET", "/cluster"))["200 ".Length..])!;
        return status["nodes"]!.AsArray().Max(node => node!["backup"]?["restorableUntil"]?.GetValue<DateTime>());
    }

    /// <summary>Fails if the page has the problem twice.</summary>
    private async Task<ILocator> WaitForOne(string problem)
    {
        var finding = FindingWith(problem);
        await Expect(finding).ToBeVisibleAsync(Patiently);
        return finding;
    }
}
