using RestReplicas.Common;

namespace RestReplicas.Tests.Replication;

/// <summary>Nodes that are far behind, beside changes of the leader and a lack of space.</summary>
[Tier(Tier.Full)]
public sealed class NewNodeTests
{
    private static readonly (string, string) SmallWindow = ("Storage:LogWindowBytes", "65536");
    private static readonly (string, string) SmallLog = ("Storage:LogBytes", "65536");
    private static readonly string Body = $$"""{"text":"{{new string('x', 30_000)}}"}""";

    [Fact]
    public async Task A_transfer_outlasts_its_leader_and_many_times_LogBytes_and_its_snapshot_is_deleted_afterwards()
    {
        await using var cluster = await WebCluster.Start(2, [.. WebCluster.LongTimeouts, SmallWindow, SmallLog]);
        var first = await cluster.Leader();
        var second = await cluster.Follower();
        await Write(first, "before", count: 10);
        await first.Until(status => status.View.Base > 0);
        second.Data.Copies.FreeBytes = () => 0; // so it cannot make a snapshot of its own

        using var making = new HeldCopy(first.Data);
        var learner = await cluster.Start("n3", ("Node:PeerUrl", $"http://127.0.0.1:{Ports.Free()}"));
        using (var receiving = new HeldCopy(learner.Data, CopySteps.Receiving))
        {
            making.Dispose();
            await receiving.Reached;
            Assert.Contains("\"step\":\"receiving\"", (await first.Get("/cluster")).Text, StringComparison.Ordinal);
            await Write(first, "during", count: 20);
            await Eventually.Holds(async () => second.Status.Leads || (await first.Send("POST", "/cluster/transfer")).Status == 200);
            await learner.Until(status => status.View.Leader == second.Status.Name);
            await Write(second, "after", count: 20);
        }

        await learner.CatchesUpWith(second);
        Assert.All(["before9", "during19", "after19"], id => Assert.Equal(Body, learner.Body(id)));
        await Eventually.Holds(() => !Directory.EnumerateFiles(first.Data.Snapshots).Any());
    }

    [Fact]
    public async Task A_voter_that_was_away_during_a_change_of_leader_catches_up_from_the_log()
    {
        await using var cluster = await WebCluster.Start(3, [.. WebCluster.LongTimeouts, SmallWindow]);
        var first = await cluster.Leader();
        var away = await cluster.Follower();
        await away.CatchesUpWith(first);
        var name = away.Name;
        await cluster.Stop(name);
        await Write(first, "d", count: 20);
        await Eventually.Holds(async () => !first.Status.Leads || (await first.Send("POST", "/cluster/transfer")).Status == 200);

        var returned = await cluster.Start(name);

        await Eventually.Holds(() => returned.Body("d19") == Body);
        Assert.EndsWith("gen-1", returned.Data.Generation, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_without_room_for_a_snapshot_says_so_until_it_has_room()
    {
        await using var cluster = await WebCluster.Start(1, [.. WebCluster.LongTimeouts, SmallWindow, SmallLog]);
        var leader = await cluster.Leader();
        await Write(leader, "d", count: 10);
        await leader.Until(status => status.View.Base > 0);
        var freeBytes = leader.Data.Copies.FreeBytes;
        leader.Data.Copies.FreeBytes = () => 0;

        var learner = await cluster.Start("n2", ("Node:PeerUrl", $"http://127.0.0.1:{Ports.Free()}"));
        var warned = await leader.Until(status => status.Warnings.Any(text => text.Contains("cannot create", StringComparison.Ordinal)));
        Assert.StartsWith("Could not create a snapshot: it needs", warned.LastError, StringComparison.Ordinal);

        leader.Data.Copies.FreeBytes = freeBytes;
        await learner.CatchesUpWith(leader);
        Assert.DoesNotContain("snapshot", leader.Node.Warnings.WarnedTopics);
    }

    private static async Task Write(WebNode leader, string prefix, int count)
    {
        for (var i = 0; i < count; i++)
        {
            (await leader.Put($"/v1/things/{prefix}{i}?timeout=60000", Body)).Is(201);
        }
    }
}
