using RestReplicas.Tests.Api.Constraints;
using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;
using static RestReplicas.Tests.Api.FirstMatches.UpdateRequests;

namespace RestReplicas.Tests.Api.FirstMatches;

[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class FirstMatchClusterTests
{
    private const int Clients = 64;
    private const int Jobs = 5000;
    private const int Counters = 100;

    [Fact]
    public async Task Each_job_is_claimed_once_and_counted_once_through_a_failover_without_an_error()
    {
        await using var cluster = await WebCluster.Start(3, ("Writes:OnFollower", "Forward"));
        var leader = await cluster.Leader();
        var follower = cluster.Nodes.First(node => node != leader);
        (await follower.DefineIndex("jobs", """{"paths":["state","priority"]}""")).Is(201);
        (await follower.DefineIndex("counters", UniqueName)).Is(201);
        foreach (var numbers in Enumerable.Range(0, Jobs).Chunk(1000))
        {
            (await follower.Batch(numbers.Select(i => PutOf("jobs", $"j{i}", Job(i))))).Is(200);
        }

        var done = new ConcurrentBag<(int Job, int Count)>();
        var working = Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => Work()));
        await Eventually.Holds(() => done.Count > Jobs / 5 || working.IsCompleted);
        await cluster.Kill(leader.Name);
        await working;

        Assert.Equal(Enumerable.Range(0, Jobs), done.Select(each => each.Job).Order());
        Assert.All(
            done.GroupBy(each => CounterOf(each.Job), each => each.Count),
            counts => Assert.Equal(Enumerable.Range(1, Jobs / Counters), counts.Order()));

        // New counters begin all the time, so also during the failover.
        static int CounterOf(int job) => job / (Jobs / Counters);

        async Task Work()
        {
            while (await follower.Update("jobs", Claim) is { Status: not 404 } claimed)
            {
                var job = claimed.Is(200).Number("priority");
                var counted = await follower.Update("counters", Count(CounterOf(job)));
                Assert.True(counted.Status is 200 or 201, counted.Text);
                done.Add((job, counted.Number("n")));
            }
        }
    }

    [Fact]
    public async Task A_leader_without_a_majority_does_not_say_that_nothing_matches()
    {
        await using var cluster = await WebCluster.Start(2, WebNode.KeepsLeading);
        var leader = await cluster.Leader();
        await cluster.Kill((await cluster.Follower()).Name);

        await Eventually.Holds(async () =>
        {
            var status = (await leader.Post("/v1/jobs/_update?timeout=500", Claim)).Status;
            Assert.NotEqual(404, status);
            return status == 503;
        });
    }

    [Fact]
    public async Task A_search_that_has_to_stop_is_no_404_but_a_repeated_key_still_gets_its_document()
    {
        await using var cluster = await WebCluster.Start(1, ("Documents:MaxScan", "100"));
        var node = await cluster.Leader();
        await node.Put("/v1/jobs/a", Job(1));
        var first = (await node.Update("jobs", Claim, "key")).Is(200);
        await node.FillNumbered("jobs", 300);

        (await node.Update("jobs", Claim)).IsProblem(422, "needs-index").AssertDetailContains("Documents:MaxScan");
        Assert.Equal(first.Text, (await node.Update("jobs", Claim, "key")).Text);
    }
}
