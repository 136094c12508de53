namespace RestReplicas.Tests.Api.Errors;

/// <summary>What writes and reads are told while too few nodes are there.</summary>
[Tier(Tier.Full)]
public sealed class MajorityLossTests
{
    [Fact]
    public async Task Without_a_leader_a_write_waits_for_its_timeout_and_gets_503_no_leader()
    {
        await using var cluster = WebCluster.Empty(3, ("Writes:TimeLimit", "00:10:00"), ("Writes:LongestTimeLimit", "00:10:00"));
        var node = await cluster.Start("n1");

        var watch = TimeProvider.System.GetTimestamp();
        var problem = (await node.Put("/v1/books/x?timeout=300", "{}")).IsProblem(503, "no-leader");
        Assert.True(TimeProvider.System.GetElapsedTime(watch).TotalMilliseconds >= 290, "the write did not wait");
        Assert.Null(problem["Replica-Position"]);
        Assert.Null(problem["Replica-Leader"]);
        Assert.Equal(("n1", "unknown"), (problem["Replica-Node"], problem["Replica-Staleness"]));

        (await node.Send("DELETE", "/v1/books/x?timeout=50")).IsProblem(503, "no-leader");
        (await node.Get("/v1/books/x?timeout=50&consistency=leader")).IsProblem(503, "no-leader");
        (await node.Get("/v1/books/x?timeout=50&consistency=linearizable")).IsProblem(503, "no-leader");
        (await node.Get("/v1/books/x?timeout=50&maxStaleness=1000")).IsProblem(503, "no-leader");
        (await node.Get("/v1/books/x?timeout=50&minPosition=1.5")).IsProblem(503, "no-leader");
        (await node.Get("/v1/books/x?timeout=50")).IsProblem(503, "no-leader");
        (await node.Get("/v1/_positions/1.5?timeout=50")).IsProblem(503, "no-leader");
        (await node.Get("/health/live")).Is(200);
        (await node.Get("/health/ready")).IsProblem(503, "not-ready");
        (await node.Get("/health/leader")).Is(503);
        (await node.Get("/health/follower")).Is(503);
        var picture = (await node.Get("/cluster")).Is(200).Json;
        Assert.Equal((false, 0), (picture.GetProperty("quorum").GetBoolean(), picture.GetProperty("tolerates").GetInt32()));
        Assert.Equal([true, false, false], picture.GetProperty("nodes").EnumerateArray().Select(n => n.GetProperty("reachable").GetBoolean()));
    }

    [Fact]
    public async Task A_write_that_comes_during_an_election_waits_for_the_leader()
    {
        await using var cluster = WebCluster.Empty(3);
        var node = await cluster.Start("n1");
        var write = node.Put("/v1/books/x?timeout=50000", "{}");
        var read = node.Get("/v1/books/x?timeout=50000&consistency=linearizable");
        Assert.False(write.IsCompleted);

        await Task.WhenAll(cluster.Start("n2"), cluster.Start("n3"));
        var leader = await cluster.Leader();

        (await write).Is(leader == node ? 201 : 307);
        Assert.Contains((await read).Status, (int[])[200, 307, 404]);
    }

    [Fact]
    public async Task A_write_without_a_majority_gets_504_outcome_unknown_with_a_position_to_look_up()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading);
        var leader = await cluster.Leader();
        var others = cluster.Nodes.Where(node => node != leader).Select(node => node.Name).ToArray();
        await Task.WhenAll(others.Select(cluster.Kill));

        var write = Eventually.NotNull( // 429: its time was over before it was in the log, and nothing happened
            async () => await leader.Put("/v1/books/x?timeout=400", "{}") is { Status: not 429 } answer ? answer : null,
            () => "the write enters the log");
        var read = leader.Get("/v1/books/x?timeout=400&consistency=linearizable");

        var unknown = (await write).IsProblem(504, "outcome-unknown", "unknown");
        Assert.Equal(unknown.Field("position"), unknown["Replica-Position"]);
        unknown.AssertDetailContains($"/v1/_positions/{unknown.Field("position")}");
        (await read).IsProblem(503, "no-quorum");
        (await leader.Get("/v1/books/x?maxStaleness=10&timeout=300")).IsProblem(504, "too-stale");
        Assert.Equal("pending", (await leader.Get($"/v1/_positions/{unknown.Field("position")}")).Field("state"));

        foreach (var name in others)
        {
            await cluster.Start(name);
        }

        await cluster.Leader();
        await Eventually.Holds(
            async () => (await leader.Get($"/v1/_positions/{unknown.Field("position")}")).Field("state") is "committed" or "lost");
    }

    [Fact]
    public async Task A_write_that_requires_acknowledgement_by_all_voters_is_committed_but_gets_504_if_one_voter_is_down()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading);
        var leader = await cluster.Leader();
        await cluster.Stop(cluster.Nodes.First(node => node != leader).Name);

        Task<TestResponse> Put(int limit) => leader.Put($"/v1/books/x?acks=all&timeout={limit}", "{\"n\":1}", ("Idempotency-Key", "once"));
        var incomplete = (await Ask(Put)).IsProblem(504, "acks-incomplete", "committed");

        Assert.Equal("2/3", incomplete["Replica-Acks"]);
        Assert.Equal(incomplete.Field("position"), incomplete["Replica-Position"]);
        Assert.Equal("{\"n\":1}", (await leader.Get("/v1/books/x")).Text);
        Assert.Equal("committed", (await leader.Get($"/v1/_positions/{incomplete.Field("position")}")).Field("state"));

        // However it is written, and also if it is repeated.
        Assert.Equal("true", (await Ask(Put)).IsProblem(504, "acks-incomplete", "committed")["Idempotency-Replayed"]);
        (await leader.Put("/v1/books/z", "{}")).Is(201); // a patch of x would wait for the other one
        Assert.All(
            await Task.WhenAll(
                Ask(limit => leader.Merge($"/v1/books/x?acks=all&timeout={limit}", "{}")),
                Ask(Delete),
                Ask(limit => leader.Post($"/v1/books?acks=all&timeout={limit}", "{}")),
                Ask(limit => leader.Post($"/v1/_batch?acks=all&timeout={limit}", """{"operations":[{"op":"patch","collection":"books","id":"z","patch":{}}]}"""))),
            answer => answer.IsProblem(504, "acks-incomplete", "committed"));

        // A refusal is what it is, however many have it.
        (await Ask(limit => leader.Put($"/v1/books/x?acks=all&timeout={limit}", "{}", ("If-None-Match", "*")))).IsProblem(412, "precondition-failed");

        // Each attempt has a document of its own: one whose outcome is unknown deletes it all the same.
        async Task<TestResponse> Delete(int limit)
        {
            (await leader.Put($"/v1/books/y{limit}", "{}")).Is(201);
            return await leader.Send("DELETE", $"/v1/books/y{limit}?acks=all&timeout={limit}");
        }

        // On a busy machine, a majority may have nothing on disk in half a second, or the write is not even in the log by then.
        static async Task<TestResponse> Ask(Func<int, Task<TestResponse>> write)
        {
            for (var limit = 500; ; limit *= 2)
            {
                var answer = await write(limit);
                if (limit > 10_000 || answer.Field("type") is not ("outcome-unknown" or "overloaded"))
                {
                    return answer;
                }
            }
        }
    }

    [Fact]
    public async Task Writes_over_the_queue_limit_get_429_and_are_not_applied()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading, ("Replication:WriteQueue", "1"));
        var leader = await cluster.Leader();
        var others = cluster.Nodes.Where(node => node != leader).Select(node => node.Name).ToArray();
        await Task.WhenAll(others.Select(cluster.Kill));

        var writes = Enumerable.Range(0, 5).Select(i => leader.Put($"/v1/books/{i}?timeout=50000", "{}")).ToList();
        while (writes.Count > 1)
        {
            var refused = await Task.WhenAny(writes);
            writes.Remove(refused);
            Assert.Null((await refused).IsProblem(429, "overloaded")["Replica-Position"]);
        }

        await cluster.Start(others[0]); // two could elect each other before they hear the leader
        (await writes[0]).Is(201);
        Assert.Single((await leader.Get("/v1/books")).Json.GetProperty("items").EnumerateArray());
    }
}
