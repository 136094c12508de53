namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>What readers are told of the age of what they get, and that it is true.</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class FreshnessTests(StableLeaderProxiedCluster shared) : IClassFixture<StableLeaderProxiedCluster>
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>For how long a slow follower lacks what the others have, at least.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(30);

    /// <summary>One is an hour ahead, the other an hour behind.</summary>
    [Fact, Tier(Tier.Release)]
    public async Task An_isolated_follower_reports_its_true_staleness_even_with_a_skewed_wall_clock()
    {
        var cluster = await shared.Reset();
        var leader = await cluster.Leader();
        foreach (var (follower, hours) in cluster.Nodes.Except([leader]).Zip([1, -1]))
        {
            await follower.Kill();
            WallClock.Set(follower, TimeSpan.FromHours(hours));
            follower.Start();
            await cluster.AllReady();
            await TellsHowStaleItIs(cluster, leader, follower);
        }
    }

    [Fact]
    public async Task Linearizable_and_minPosition_reads_on_a_lagging_follower_see_the_latest_write()
    {
        var cluster = await shared.Reset();
        var leader = await cluster.Leader();
        var follower = cluster.Nodes.First(n => n != leader);
        for (var i = 0; i < 50; i++)
        {
            cluster.Network.Cut(leader.Name, follower.Name);
            var position = await Put(leader, $"{i}");
            Assert.NotEqual($"\"{i}\"", (await Get(follower)).Body); // else this would show nothing
            var reading = Get(follower, i % 2 == 0 ? "?consistency=linearizable" : $"?minPosition={position}");
            await Eventually.HoldFaultFor(Delay);
            cluster.Network.Reconnect(leader.Name, follower.Name);
            var read = await reading;
            Assert.Equal((HttpStatusCode.OK, follower.Name, $"\"{i}\""), (read.Status, read.Node, read.Body));
        }
    }

    private static async Task TellsHowStaleItIs(TestCluster cluster, ReplicaProcess leader, ReplicaProcess follower)
    {
        const double StaleEnough = 3;
        await Put(leader, "seen");
        var fresh = 0L;
        await Eventually.Holds(
            async () =>
            {
                fresh = Stopwatch.GetTimestamp();
                return await Get(follower) is { Body: "\"seen\"", Staleness: < 1 };
            },
            () => $"{follower.Name} is fresh");
        Assert.Equal((await Get(leader)).LastModified, (await Get(follower)).LastModified);

        cluster.Isolate(follower);
        await Put(leader, "unseen");
        var acknowledged = Stopwatch.GetTimestamp();
        for (double last = 0; last < StaleEnough;)
        {
            // What the header promises: all that was acknowledged longer ago than that is in the answer. This was not.
            var notIn = Stopwatch.GetElapsedTime(acknowledged).TotalSeconds;
            var read = await Get(follower);
            Assert.Equal("\"seen\"", read.Body);
            Assert.True(read.Staleness >= notIn, $"a staleness of {read.Staleness} s is promised, and a write of {notIn} s ago is missing");
            Assert.InRange(read.Staleness, last, Stopwatch.GetElapsedTime(fresh).TotalSeconds + 1); // no zero, no hour
            Assert.InRange(read.Age, read.Staleness, read.Staleness + 1);
            last = read.Staleness;
            await Eventually.HoldFaultFor(Pause);
        }

        Assert.Equal(HttpStatusCode.OK, (await Get(follower, "?consistency=local")).Status);
        Assert.Equal(HttpStatusCode.OK, (await Get(follower, "?maxStaleness=60000")).Status);

        Assert.Equal(HttpStatusCode.GatewayTimeout, (await Get(follower, "?maxStaleness=1000&timeout=500")).Status);
        Assert.Equal(HttpStatusCode.GatewayTimeout, (await Get(follower, "?timeout=500", "max-age=1, only-if-cached")).Status);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await Get(follower, "?consistency=linearizable&timeout=1000")).Status);

        cluster.Network.Heal();
        await Eventually.Holds(async () => await Get(follower) is { Body: "\"unseen\"", Staleness: < 1 }, () => $"{follower.Name} is fresh again");
    }

    private static async Task<string> Put(ReplicaProcess node, string value) =>
        (await node.Http.Put("/v1/freshness/document", $$"""{"value":"{{value}}"}""")).Succeeded().Header("Replica-Position");

    private static async Task<Answer> Get(ReplicaProcess node, string query = "", string? cacheControl = null)
    {
        var (_, body, answer) = await node.Http.Ask("GET", "/v1/freshness/document" + query, null, ("Cache-Control", cacheControl));
        return new(
            answer.StatusCode,
            answer.Headers.GetValues("Replica-Node").Single(),
            answer.IsSuccessStatusCode ? body["""{"value":""".Length..^1] : body,
            double.TryParse(answer.Headers.GetValues("Replica-Staleness").Single(), CultureInfo.InvariantCulture, out var seconds) ? seconds : double.PositiveInfinity,
            answer.Headers.Age?.TotalSeconds ?? double.PositiveInfinity,
            answer.Content.Headers.LastModified);
    }

    private sealed record Answer(HttpStatusCode Status, string Node, string Body, double Staleness, double Age, DateTimeOffset? LastModified);
}
