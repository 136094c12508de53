using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.Consistency;

[Tier(Tier.Full)]
public sealed class CutOffExpiryTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_that_is_cut_off_hides_a_document_when_it_expires(bool wasLeader)
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var node = wasLeader ? leader : await cluster.Follower();
        (await leader.Put("/v1/sessions/long?acks=all&expires=1h", "{}")).Is(201);
        (await leader.Put("/v1/sessions/short?acks=all&expires=5s", "{}")).Is(201);
        await node.CatchesUpWith(leader);

        await Isolate(cluster, node);
        await Eventually.Holds(async () => (await node.Get("/v1/sessions/short")).Status == 404);

        (await node.Get("/v1/sessions/long")).Is(200);
        var list = await node.Get("/v1/sessions", ("Prefer", "count=exact"));
        Assert.Equal(("long", "1"), (list.JoinItemField("id"), list.Field("count")));
        Assert.Equal("1", (await node.Get("/v1/sessions/_summary")).JoinItemField("count"));
        Assert.Equal("""{"collections":[{"name":"sessions","count":1}]}""", (await node.Get("/v1")).Text);
    }

    [Fact]
    public async Task The_time_runs_on_from_the_last_heartbeat_although_the_last_write_is_an_hour_older()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        var written = (await leader.Put("/v1/sessions/s?acks=all&expires=3610s", "{}")).Is(201);
        await follower.CatchesUpWith(leader);
        foreach (var node in cluster.Nodes)
        {
            node.Clock.MillisecondsAhead += 3_600_000;
        }

        await leader.Until(status => status.View.Time.Milliseconds > leader.Reader.Time + 3_601_000);
        await Isolate(cluster, follower);

        await Eventually.Holds(async () => (await follower.Get("/v1/sessions/s")).Status == 404);
        Assert.Equal(written["Replica-Position"], $"{follower.Reader.Applied}");
    }

    [Fact]
    public async Task A_wall_clock_that_is_ahead_hides_nothing()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        (await leader.Put("/v1/sessions/s?acks=all&expires=1h", "{}")).Is(201);
        await follower.CatchesUpWith(leader);
        await Isolate(cluster, follower);

        follower.Clock.MillisecondsAhead += 7_200_000;

        Assert.Equal("unknown", (await follower.Get("/v1/sessions/s")).Is(200)["Replica-Staleness"]);
    }

    [Fact]
    public async Task A_restart_does_not_bring_an_expired_document_back()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        (await leader.Put("/v1/sessions/long?acks=all&expires=1h", "{}")).Is(201);
        (await leader.Put("/v1/sessions/short?acks=all&expires=5s", "{}")).Is(201);
        await follower.CatchesUpWith(leader);
        await Isolate(cluster, follower);
        await Eventually.Holds(async () => (await follower.Get("/v1/sessions/short")).Status == 404);

        await cluster.Stop(follower.Name);
        var restarted = await cluster.Start(follower.Name);

        Assert.Equal("long", (await restarted.Get("/v1/sessions")).JoinItemField("id"));
    }

    private static Task Isolate(WebCluster cluster, WebNode node) =>
        Task.WhenAll(cluster.Voters.Keys.Where(name => name != node.Name).Select(cluster.Kill));
}
