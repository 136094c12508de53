namespace RestReplicas.Tests.Replication;

/// <summary>A node that runs out of space, reserve and all: what its clients are told, and what it logs.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class FullNodeTests
{
    /// <summary>A limit under which the large document fits into the log, but cannot be applied.</summary>
    private const int CannotApply = 1_200_000;

    /// <summary>A limit under which the large document does not even fit into the log.</summary>
    private const int CannotSave = 500_000;

    private static readonly string _large = $$"""{"x":"{{new string('x', 800_000)}}"}""";

    [Theory]
    [InlineData(CannotApply, 0)]
    [InlineData(CannotSave, 1)]
    public async Task A_leader_whose_disk_fills_up_fails_the_pending_write_with_504_and_logs_no_exceptions(int limit, int restarts)
    {
        await using var cluster = await StartWithSmallNode(limit);
        var full = await LetLead(cluster, "n1");
        var log = full.CaptureLog();

        var answer = await full.Put("/v1/things/large", _large);

        answer.IsProblem(504, "outcome-unknown", "unknown").AssertDetailContains("disk became full");
        await Eventually.Holds(() => cluster.Nodes.Any(node => node != full && node.Status.Leads));
        var leader = await cluster.AnyLeader();
        var happened = leader.Body("large") is not null;
        Assert.True(happened || limit == CannotSave);
        var lookup = await leader.Get($"/v1/_positions/{answer.Field("position")}");
        Assert.Equal(happened ? "committed" : "lost", lookup.Field("state"));
        (await leader.Put("/v1/things/more", _large)).Is(201);
        await StaysQuiet(full, log, restarts);
    }

    [Theory]
    [InlineData(CannotApply)]
    [InlineData(CannotSave)]
    public async Task A_follower_with_a_full_disk_logs_no_exceptions_and_catches_up_once_it_has_disk_space(int limit)
    {
        await using var cluster = await StartWithSmallNode(limit);
        var leader = await LetLead(cluster, "n2");
        var log = cluster["n1"].CaptureLog();

        (await leader.Put("/v1/things/large", _large)).Is(201);

        await StaysQuiet(cluster["n1"], log, restarts: 0);
        await leader.Until(status => status.View.Followers.Any(follower => follower.Low));
        await cluster.Stop("n1");
        var roomy = await cluster.Start("n1");
        await Eventually.Holds(() => roomy.Body("large") == _large);
    }

    [Fact]
    public async Task A_single_node_refuses_a_write_too_large_for_its_disk_with_507_and_accepts_the_next_write()
    {
        await using var cluster = WebCluster.Empty(1, WebCluster.LongTimeouts);
        await cluster.Start("n1", Small(CannotSave));
        var node = await cluster.Leader();

        (await node.Put("/v1/things/large", _large)).IsProblem(507, "storage-full");

        (await node.Put("/v1/things/small", "{}")).Is(201);
        Assert.Null(node.Body("large"));
    }

    [Fact]
    public async Task A_single_node_without_disk_space_to_apply_a_write_refuses_further_writes_and_says_why()
    {
        await using var cluster = WebCluster.Empty(1, WebCluster.LongTimeouts);
        await cluster.Start("n1", Small(CannotApply));
        var node = await cluster.Leader();
        var log = node.CaptureLog();

        (await node.Put("/v1/things/large", _large)).IsProblem(504, "outcome-unknown", "unknown").AssertDetailContains("disk became full");

        (await node.Put("/v1/things/small?timeout=100", "{}")).IsProblem(503, "no-leader").AssertDetailContains("until its disk has space");
        await StaysQuiet(node, log, restarts: 0);
    }

    private static (string Key, string Value)[] Small(int limit) =>
    [
        ("Storage:MaxDatabaseBytes", $"{limit}"), ("Storage:Reserve", "0"),
        ("Logging:LogLevel:RestReplicas", "Warning"), ("Logging:Console:LogLevel:Default", "None"),
    ];

    private static async Task<WebCluster> StartWithSmallNode(int limit)
    {
        var cluster = WebCluster.Empty(3, ("Writes:TimeLimit", "00:00:50"));
        await cluster.Start("n1", Small(limit));
        await cluster.Start("n2");
        await cluster.Start("n3");
        return cluster;
    }

    private static async Task<WebNode> LetLead(WebCluster cluster, string name)
    {
        await Eventually.Holds(async () =>
        {
            await (await cluster.Leader()).Send("POST", $"/cluster/transfer?to={name}");
            return cluster[name].Status.Leads;
        });
        return await cluster.Leader();
    }

    /// <summary>The node tries again every second, so this sees at least one attempt on all but the slowest machines.</summary>
    private static async Task StaysQuiet(WebNode node, RecordingLogger log, int restarts)
    {
        await Eventually.Holds(
            () => node.Status.View.OutOfSpace && node.Status.Warnings.Any(warning => warning.ContainsAll("no space left")));
        await Eventually.HoldFaultFor(TimeSpan.FromSeconds(2.5));

        Assert.True(node.Status.View.OutOfSpace);
        Assert.DoesNotContain("Exception", log.Text, StringComparison.Ordinal);
        Assert.Equal(restarts, log.Text.Split('\n').Count(line => line.StartsWith("Restarted", StringComparison.Ordinal)));
    }
}
