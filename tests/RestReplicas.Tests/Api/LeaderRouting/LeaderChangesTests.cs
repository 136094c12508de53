using RestReplicas.Api.LeaderRouting;

namespace RestReplicas.Tests.Api.LeaderRouting;

[Tier(Tier.Full)]
public sealed class LeaderChangesTests
{
    /// <summary>What was sent to it before it was cut off may be lost, or arrive after seconds.</summary>
    [Fact]
    public async Task A_follower_detects_a_leader_change_even_if_the_same_node_is_reelected_after_a_restart()
    {
        await using var cluster = await WebCluster.Start(1);
        var learner = await cluster.Start("n2");
        var leader = (await learner.Until(s => s.LeaderElsewhere is not null)).LeaderElsewhere!;
        var replaced = new LeaderChanges(learner.Node).Replaced(leader);
        Assert.False(replaced.IsCancellationRequested);

        await cluster.Stop("n1");
        await cluster.Start("n1");
        await Eventually.Holds(() => replaced.IsCancellationRequested);
        await learner.Until(s => s.LeaderElsewhere == leader);
    }
}
