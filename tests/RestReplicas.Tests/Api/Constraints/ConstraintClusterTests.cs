using RestReplicas.Replication.Pending;
using RestReplicas.Tests.Api.History;
using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;

namespace RestReplicas.Tests.Api.Constraints;

/// <summary>Rules that are not committed yet, and rules that outlive their leader.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class ConstraintClusterTests
{
    private const string NeedsN = """{"required":["n"]}""";

    [Fact]
    public async Task A_batch_that_waits_for_a_dead_voter_does_not_block_other_writes_to_a_collection_with_a_unique_index()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading, ("Writes:LongestTimeLimit", "00:05:00"));
        var leader = await cluster.Leader();
        (await leader.DefineIndex("stays", UniqueElementsOfN)).Is(201);
        await cluster.Kill((await cluster.Follower()).Name);
        var puts = Enumerable.Range(0, 10).Select(i => PutOf("stays", $"d{i}", N($"[{i}]")));
        var waiting = leader.Post("/v1/_batch?acks=all&timeout=300000", BatchOf(puts));
        await Eventually.Holds(async () => (await leader.Get("/v1/stays/d0")).Status == 200);

        (await leader.Delete("/v1/stays/d0")).Is(204);
        Assert.False(waiting.IsCompleted);
    }

    /// <summary>Nothing commits while the only follower is away, so each document is checked before its rule is applied.</summary>
    [Fact]
    public async Task A_write_is_checked_against_a_constraint_that_precedes_it_in_the_log_but_is_not_yet_committed()
    {
        await using var cluster = await HistoryRequests.StartCluster(2);
        var leader = await cluster.Leader();
        var follower = (await cluster.Follower()).Name;
        (await leader.Put("/v1/dropped/_schema", NeedsN)).Is(201);
        (await leader.Put("/v1/replaced/_schema", "{}")).Is(201);
        (await leader.PutN("unique", "a", 1)).Is(201);
        await cluster.Kill(follower);

        var schema = Encoding.UTF8.GetBytes(NeedsN);
        ConstraintChange[] rules =
        [
            new ConstraintChange.PutSchema("added", null, schema),
            new ConstraintChange.DeleteSchema("dropped", null),
            new ConstraintChange.PutSchema("replaced", null, schema),
            new ConstraintChange.PutUniqueIndex("unique", "one", "n\n\n"),
        ];
        var queued = Array.ConvertAll(rules, Queue);
        Task<TestResponse>[] writes =
        [
            leader.Put("/v1/added/a?acks=leader", "{}"),
            leader.Put("/v1/dropped/a?acks=leader", "{}"),
            leader.Put("/v1/replaced/a", "{}", ("Idempotency-Key", "k")),
            leader.PutN("unique", "b?acks=leader", 1),
        ];
        await Eventually.Holds(() => leader.Node.PendingWriteCount == rules.Length + writes.Length || writes.Any(w => w.IsCompleted));
        await cluster.Start(follower);

        Assert.All(await Task.WhenAll(queued), result => Assert.IsType<WriteResult.Applied>(result));
        Assert.Equal([422, 202, 422, 409], (await Task.WhenAll(writes)).Select(answer => answer.Status));

        Task<WriteResult> Queue(ConstraintChange rule) =>
            leader.Node.Write(new Command(Key: null, [rule]), Acks.Majority, Eventually.Limit, Cancelled).AsTask();
    }

    [Fact]
    public async Task A_new_leader_finishes_checking_unique_indexes_and_enforces_all_constraints()
    {
        await using var cluster = await HistoryRequests.StartCluster(2);
        var (first, second) = (await cluster.Leader(), await cluster.Follower());
        await first.UniqueCheckService().StopAsync(Cancelled);
        await first.FillNumbered("good", 450);
        await first.FillWith("bad", 450, i => N(i % 449));
        (await first.Put("/v1/good/_schema", NeedsN)).Is(201);
        await first.DefineWithoutWaiting("good");
        await first.DefineWithoutWaiting("bad");

        await Eventually.Holds(async () => second.Status.Leads || (await first.Send("POST", "/cluster/transfer")).Status == 200);

        await second.Until(status => status.Leads);
        await Eventually.Holds(async () => (await first.Get("/v1/good/_indexes/one")).Field("state") == "ready");
        await Eventually.Holds(async () => (await first.Get("/v1/bad/_indexes/one")).Field("ids") == """["d0000","d0449"]""");
        (await second.PutN("good", "new", 449)).IsUniqueConflictWith("d0449");
        (await second.Put("/v1/good/new", "{}")).IsProblem(422, "schema-violation");
        Assert.Equal(NeedsN, (await first.Get("/v1/good/_schema")).Text);
    }
}
