namespace RestReplicas.Tests.Api.Changes;

/// <summary>The change feed of several nodes.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public class ChangeClusterTests
{
    private static readonly (string, string) Stream = ("Accept", "text/event-stream");

    [Fact]
    public async Task A_change_feed_can_be_resumed_on_any_node_with_a_redirect_to_the_leader_if_a_follower_lacks_the_position()
    {
        await using var cluster = await WebCluster.Start(
            3, ("Storage:LogWindowBytes", "65536"), ("Storage:LogBytes", "65536"), ("Changes:Heartbeat", "00:00:00.100"));
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        await GoesOnAnywhere(cluster, leader);
        await IsSentOnToWhatMayCome(leader, follower);
        await IsSentOnToWhatIsGone(leader, follower);
    }

    private static async Task GoesOnAnywhere(WebCluster cluster, WebNode leader)
    {
        var position = (await leader.Get("/v1/_changes")).Is(200).Field("next")!;
        Assert.True(Position.TryParse(position, out var last));
        var written = new List<string>();
        var seen = new List<string>();
        for (var turn = 0; turn < 3; turn++)
        {
            foreach (var node in cluster.Nodes)
            {
                written.Add((await leader.Put($"/v1/anywhere/{node.Name}", "{}"))["Replica-Position"]!);
                await node.Until(status => status.Applied >= last); // one that is far behind sends its readers on
                await using var stream = await Subscription.Open(node, "/v1/_changes?since=0&limit=1", ("Last-Event-ID", position));
                position = (await stream.NextChange()).GetProperty("position").GetString()!;
                Assert.True(Position.TryParse(position, out last));
                seen.Add(position);
                await stream.Ends();
            }
        }

        Assert.Equal(written, seen);
    }

    private static async Task IsSentOnToWhatMayCome(WebNode leader, WebNode follower)
    {
        var applied = leader.Node.Status.Applied;
        var future = applied with { Index = applied.Index + 1_000_000 };
        foreach (var accept in new[] { Stream, ("Accept", "application/json") })
        {
            var answer = (await follower.Get($"/v1/_changes?since={future}", accept)).Is(307);
            Assert.Equal($"{leader.Url}/v1/_changes?since={future}", answer["Location"]);
        }

        // A redirect would lose the credentials, and a stream has no end that a follower could wait for. So it waits here.
        await using var stream = await Subscription.Open(follower, $"/v1/_changes?since={future}", ("Authorization", "Bearer x"));
        Assert.Equal("reset", (await stream.Next()).EventType);
    }

    /// <summary>As a browser's EventSource that reconnects while the leader is replaced: any error would end it for good.</summary>
    [Fact]
    public async Task An_event_stream_opened_without_a_leader_stays_open_until_a_leader_is_elected()
    {
        await using var cluster = await WebCluster.Start(3, ("Reads:TimeLimit", "00:00:00.300"), ("Changes:Heartbeat", "00:00:00.100"));
        var (leader, left) = (await cluster.Leader(), await cluster.Follower());
        var seen = (await leader.Put("/v1/books/x?acks=all&timeout=50000", "{}")).Is(201)["Replica-Position"]!;
        var others = cluster.Nodes.Where(node => node != left).Select(node => node.Name).ToArray();
        foreach (var other in others)
        {
            await cluster.Kill(other);
        }

        await left.Until(status => status.LeaderElsewhere is null);
        Assert.True(Position.TryParse(seen, out var last));
        var elsewhere = last with { Index = last.Index + 1 }; // the next leader's first entry is there, of a later term
        await using var stream = await Subscription.Open(left, "/v1/_changes", ("Last-Event-ID", elsewhere.ToString()));
        await Task.WhenAll(others.Select(name => cluster.Start(name)));
        Assert.Equal("reset", (await stream.Next()).EventType);
    }

    private static async Task IsSentOnToWhatIsGone(WebNode leader, WebNode follower)
    {
        var body = $$"""{"x":"{{new string('x', 20_000)}}"}""";
        await Eventually.Holds(
            async () =>
            {
                Assert.InRange((await leader.Put("/v1/old/x?acks=all", body)).Status, 200, 201);
                return (await follower.Get("/v1/_changes?since=0")).Status == 307 && (await leader.Get("/v1/_changes?since=0")).Status == 410;
            });
        Assert.True(Position.TryParse((await leader.Get("/v1/_changes?since=0")).Field("oldest"), out var oldest) && oldest.Index > 0);
        Assert.Equal($"{leader.Url}/v1/_changes?since=0", (await follower.Get("/v1/_changes?since=0", Stream))["Location"]);
        await using var stream = await Subscription.Open(follower, "/v1/_changes?since=0", ("Authorization", "Bearer x"));
        Assert.Equal("reset", (await stream.Next()).EventType);
        (await follower.Get("/v1/_changes?since=0", ("Authorization", "Bearer x"))).IsProblem(410, "history-gone"); // the leader's, forwarded
    }
}
