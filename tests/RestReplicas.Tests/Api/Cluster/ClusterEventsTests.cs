using System.Net.ServerSentEvents;
using RestReplicas.Telemetry;
using RestReplicas.Tests.Api.Changes;

namespace RestReplicas.Tests.Api.Cluster;

[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public class ClusterEventsTests
{
    [Fact]
    public async Task The_cluster_event_stream_reports_a_leader_change_and_ends_when_its_node_stops()
    {
        await using var cluster = await WebCluster.Start(3, ("Changes:Heartbeat", "00:00:00.200"));
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        await using var there = await Subscription.Open(leader, "/cluster/events");
        await using var here = await Subscription.Open(follower, "/cluster/events");

        Assert.Equal("since", (await leader.Get("/cluster/events?since=1.1")).IsProblem(400, "invalid-request").Field("parameter"));

        var first = await here.Next("message");
        Assert.Equal(0, first.GetProperty("changed").GetArrayLength());
        while (Text(first, "leaderUrl") is null) // heartbeats are overdue
        {
            first = await here.Next("message");
        }

        Assert.Equal((follower.Name, leader.Name, leader.Url), (Text(first, "node"), Text(first, "leader"), Text(first, "leaderUrl")));
        Assert.Equal(["n1", "n2", "n3"], first.GetProperty("voters").EnumerateArray().Select(v => v.GetString()!).Order(StringComparer.Ordinal));
        leader.Services.GetRequiredService<EventJournal>().Add(EventJournal.Access, new { key = "ops" });
        SseItem<string> named;
        while ((named = await there.Next()).EventType is "message" or EventJournal.Followers)
        {
        }

        Assert.Equal(("access", "ops"), (named.EventType, Text(JsonElement.Parse(named.Data), "key")));
        var old = leader.Name;
        await Task.WhenAll(cluster.Stop(old), there.Ends());

        var changed = new HashSet<string?>();
        JsonElement last;
        do
        {
            last = await here.Next("message");
            changed.UnionWith(last.GetProperty("changed").EnumerateArray().Select(c => c.GetString()));
        }
        while (last.GetProperty("term").GetInt64() <= first.GetProperty("term").GetInt64() || Text(last, "leader") is not { } next || next == old);
        Assert.Superset(new HashSet<string?> { "term", "leader", "leaderUrl" }, changed);
        Assert.NotEqual(leader.Url, Text(last, "leaderUrl"));
        Assert.Contains($"\"name\":\"{old}\",\"reachable\":false,\"voter\":true,", (await follower.Get("/cluster")).Text, StringComparison.Ordinal);
        await Eventually.Holds(async () => (await follower.Get("/cluster/history?event=status")).Json.GetProperty("items").EnumerateArray()
                .Any(e => Text(e, "leader") == Text(last, "leader") && e.GetProperty("term").GetInt64() == last.GetProperty("term").GetInt64()));
    }

    private static string? Text(JsonElement e, string name) => e.GetProperty(name).GetString();
}
