using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>What the cluster's page says of a given status and history.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardWordingTests(ServedCluster served) : BrowserTest
{
    private const string Current = "1.0.2425";
    private const string Full = "Disks are full: only deletes are accepted.";

    private const string Silent =
        """{"name":"nodes","state":"warning","topic":"node","nodes":["n3"],"detail":"","problem":"The node does not answer."}""";

    private const string ClosedPort =
        """{"name":"public-ports","state":"warning","topic":"leader-port","nodes":[],"detail":"","problem":"A port is closed."}""";

    private const string Fork =
        """{"name":"backups","state":"warning","topic":"fork","critical":true,"nodes":[],"detail":"","problem":"Data is lost."}""";

    private const string ThreeFindings = $$"""
        {"name":"storage","state":"warning","topic":"storage-full","critical":true,"nodes":[],"detail":"","problem":"{{Full}}"},
        {"name":"nodes","state":"warning","topic":"digest","nodes":["n1","n2"],"detail":"","problem":"The states differ."},
        {"name":"redis","state":"note","topic":"failsafe","nodes":["n1"],"detail":"","problem":"No lease."}
        """;

    [Theory]
    [InlineData(true, true, Silent, "n3 does not answer. Writes continue.")]
    [InlineData(false, true, Silent, "n3 does not answer.")]
    [InlineData(true, false, Silent, "n3 does not answer.")]
    [InlineData(true, true, $"{Silent},{Fork}", "Data is lost.")]
    [InlineData(true, true, ClosedPort, "A port is closed.")]
    [InlineData(true, true, "", "All is well.")]
    public async Task Writes_are_said_to_continue_only_with_a_serving_leader_a_majority_and_nothing_critical(
        bool isServing, bool hasQuorum, string checks, string headline)
    {
        var status = Status(Current, checks);
        status["nodes"]![0]!["serving"] = isServing;
        status["quorum"] = hasQuorum;

        await Show(status);

        await Expect(Headline).ToHaveTextAsync(headline);
    }

    [Theory]
    [InlineData(Current, "", "All is well.", "")]
    [InlineData(Current, ThreeFindings, Full, "Warning Note")]
    public async Task The_page_shows_the_checks_of_the_node_and_derives_none(
        string release, string? checks, string headline, string others)
    {
        var status = Status(release, checks);
        status["nodes"]![0]!["lease"] = "failsafe";
        status["nodes"]![1]!["storageLow"] = true;
        status["nodes"]![1]!["digest"]!["sum"] = "bb";

        await Show(status);

        await Expect(Headline).ToHaveTextAsync(headline);
        await Expect(Page.Locator("#findings strong")).ToHaveTextAsync(others.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        await Expect(Page.Locator("#summary")).ToHaveTextAsync(headline == Full ? Full : "n1 leads.");
        await Expect(CardOf("n1")).ToContainTextAsync(new Regex(@"Lease\s*leads without it"));
    }

    [Theory]
    [InlineData(Current, "\"no-status\"")]
    public async Task Checks_that_are_unknown_only_because_a_node_is_silent_are_left_out(string release, string topic)
    {
        await Show(Status(release, $$"""
            {"name":"storage","state":"unknown","topic":{{topic}},"nodes":["n3"],"detail":""},
            {"name":"speed","state":"unknown","nodes":["n2"],"detail":""}
            """));

        await Expect(Page.GetByLabel("Checks without a finding")).ToHaveTextAsync("Could not tell: speed");
    }

    [Fact]
    public async Task A_learner_that_only_the_leader_reaches_has_a_card_and_an_unknown_lag_is_not_shown()
    {
        var status = Status(Current, "");
        status["remoteLearners"] = JsonNode.Parse("""[{"name":"r1","heardByLeader":true,"lagEntries":1,"silentMs":3100}]""");

        await Show(status);

        await Expect(CardOf("r1")).ToContainTextAsync(
            new Regex(@"learner\s*Answers only the leader\s*Lacks\s*1 entry\s*Last heard\s*3 seconds ago"));
        await Expect(CardOf("n3")).ToContainTextAsync("No answer");
        await Expect(CardOf("n3").GetByText("Lacks")).ToBeHiddenAsync();
    }

    [Fact]
    public async Task The_events_stand_above_the_charts_say_who_took_the_lease_and_can_get_the_focus_on_a_phone()
    {
        const string History = """
            {"node":"n1","items":[
              {"at":"2026-01-02T10:00:00.000Z","node":"n2","event":"status","leader":"n1","term":1,"lease":"none"},
              {"at":"2026-01-02T10:00:00.100Z","node":"n1","event":"status","leader":"n1","term":1,"lease":"held"},
              {"at":"2026-01-02T10:01:00.000Z","node":"n1","event":"status","leader":"n1","term":1,"lease":"failsafe"},
              {"at":"2026-01-02T10:01:00.500Z","node":"n1","event":"status","leader":"n1","term":1,"lease":"held"},
              {"at":"2026-01-02T10:02:00.000Z","node":"n2","event":"status","leader":"n2","term":2,"lease":"failsafe"},
              {"at":"2026-01-02T10:03:00.000Z","node":"n2","event":"status","leader":"n2","term":2,"lease":"held"}]}
            """;
        await Page.RouteAsync(new Regex(@"/cluster/history(\?|$)"), route => route.FulfillAsync(new() { Body = History }));
        await Page.SetViewportSizeAsync(400, 800);

        await Show(Status(Current, ""));

        var events = Page.GetByRole(AriaRole.List, new() { Name = "Events" });
        await Expect(events.Locator("li:has(time)")).ToHaveTextAsync(
        [
            "10:03:00 n2 took the lease.", "10:02:00 n2 leads without the lease.", "10:02:00 n2 leads, in term 2.",
            "10:00:00 n1 leads, in term 1. It took the lease.",
        ]);
        Assert.True((await events.BoundingBoxAsync())!.Y < (await Page.Locator("figure").First.BoundingBoxAsync())!.Y);
        await Button("Find them").PressAsync("Shift+Tab");
        await Expect(events).ToBeFocusedAsync();
    }

    /// <summary>Returns the status of a cluster in which n1 leads, and n3 is silent.</summary>
    /// <param name="checks">The elements of the array; null for a release that has no checks.</param>
    private static JsonNode Status(string release, string? checks) => JsonNode.Parse($$"""
        {"cluster":"c","node":"n1","leader":"n1","term":1,"voters":3,"quorum":true,"tolerates":0,
         "checks":{{(checks is null ? "null" : $"[{checks}]")}},
         "nodes":[
          {"name":"n1","reachable":true,"voter":true,"digest":{"index":1,"version":1,"sum":"aa"},"version":"{{release}}","serving":true},
          {"name":"n2","reachable":true,"voter":true,"digest":{"index":1,"version":1,"sum":"aa"},"version":"{{release}}"},
          {"name":"n3","reachable":false,"voter":true}]}
        """)!;

    private async Task Show(JsonNode status)
    {
        await Page.RouteAsync("**/cluster", route => route.FulfillAsync(new() { Body = status.ToJsonString() }));
        await Page.GotoAsync(served.Cluster.Nodes[0].Url);
    }
}
