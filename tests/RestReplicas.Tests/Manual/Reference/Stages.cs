using RestReplicas.Tests.Api.Access;

namespace RestReplicas.Tests.Manual.Reference;

internal enum Stage
{
    /// <summary>One node with <see cref="RouteExamples.Books"/>.</summary>
    Books,

    /// <summary>One node without documents.</summary>
    Empty,

    /// <summary>One node with the keys <c>admin</c> and <c>leaver</c>.</summary>
    Keys,

    /// <summary>One node whose upgrade is not finished.</summary>
    Upgraded,

    /// <summary>The leader n1 of three voters.</summary>
    Leader,

    /// <summary>The follower n2 of three voters.</summary>
    Follower,

    /// <summary>The leader n1 of three voters, with the learner n4.</summary>
    LeaderWithLearner,

    /// <summary>The former leader n1 of three voters, whose last write was rolled back.</summary>
    FormerLeader,
}

/// <summary>Starts the nodes that an example needs.</summary>
internal static class Stages
{
    /// <summary>A new leader finishes no upgrade for 30 seconds, because it may not know all learners yet.</summary>
    private static readonly TimeSpan WaitForLearners = TimeSpan.FromSeconds(31);

    public static WebCluster PrepareCluster(Stage stage) => stage switch
    {
        Stage.Upgraded => WebCluster.Empty(voters: 1, WebNode.ServesLevel(7)),
        Stage.Keys => WebCluster.Empty(voters: 1, RevocationRequests.BothKeys),
        Stage.FormerLeader => WebCluster.Empty(voters: 3, WebNode.KeepsLeading),
        _ => WebCluster.Empty(voters: stage >= Stage.Leader ? 3 : 1),
    };

    /// <summary>Returns the node that gets the request.</summary>
    public static async Task<WebNode> Start(WebCluster cluster, Stage stage)
    {
        if (stage == Stage.Upgraded)
        {
            await cluster.Start("n1", WebNode.StaysAtLevel(7));
            await cluster.Leader();
            await cluster.Stop("n1");
        }

        var leader = await StartVoters(cluster);
        await (stage switch
        {
            Stage.Books => PutBooks(leader),
            Stage.Upgraded => Task.Delay(WaitForLearners, Cancelled),
            Stage.LeaderWithLearner => cluster.Start("n4"),
            Stage.FormerLeader => RollBackWrite(cluster),
            _ => Task.CompletedTask,
        });
        await WaitUntilReady(cluster);
        return cluster[stage == Stage.Follower ? "n2" : "n1"];
    }

    /// <summary>Returns n1, which leads.</summary>
    private static async Task<WebNode> StartVoters(WebCluster cluster)
    {
        foreach (var name in cluster.Voters.Keys)
        {
            await cluster.Start(name);
        }

        var leader = cluster["n1"];
        await Eventually.Holds(async () => await cluster.Leader() is var other && (other == leader || await HandOver(other)));
        await Eventually.Holds(async () => (await leader.Get("/health/leader")).Status == 200);
        return leader;
    }

    private static async Task<bool> HandOver(WebNode leader) => (await leader.Send("POST", "/cluster/transfer?to=n1")).Status == 200;

    private static async Task PutBooks(WebNode leader)
    {
        foreach (var (id, json) in RouteExamples.Books)
        {
            (await leader.Put($"/v1/books/{id}", json)).Is(201);
        }
    }

    /// <summary>Only n1 has the write, and the others elect a leader without it.</summary>
    private static async Task RollBackWrite(WebCluster cluster)
    {
        var (id, json) = RouteExamples.Books[0];
        await WaitUntilReady(cluster);
        await cluster.Kill("n2");
        await cluster.Kill("n3");
        (await cluster["n1"].Put($"/v1/books/{id}?acks=leader", json)).Is(202);
        await cluster.Kill("n1");

        await cluster.Start("n2");
        await cluster.Start("n3");
        await cluster.Leader();
        await cluster.Start("n1");
    }

    private static async Task WaitUntilReady(WebCluster cluster)
    {
        var leader = await cluster.Leader();
        await Task.WhenAll(cluster.Nodes.Select(node => node.CatchesUpWith(leader)));
        await Task.WhenAll(cluster.Nodes.Select(node => Eventually.Holds(async () => (await node.Get("/health/ready")).Status == 200)));
    }
}
