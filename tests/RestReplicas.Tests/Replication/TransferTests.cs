using RestReplicas.Replication;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication;

[Tier(Tier.Full)]
public sealed class TransferTests : FolderTest
{
    [Fact]
    public async Task A_leader_transfers_leadership_to_the_named_voter_and_a_follower_refuses_to_transfer()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var term = leader.Status.View.Term;
        var successor = cluster.Nodes.Last(node => node != leader);
        Assert.IsType<TransferResult.Refused>(await successor.Node.Transfer(null, Cancelled));

        var result = await leader.Node.Transfer(successor.Status.Name, Cancelled);

        Assert.Equal(new TransferResult.Done(successor.Status.Name), result);
        var status = await successor.Until(s => s.Leads);
        Assert.Equal(term.Next, status.View.Term);
    }

    [Fact]
    public async Task Writes_in_flight_during_a_leadership_transfer_are_applied_or_refused_without_effect()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var writes = Enumerable.Range(0, 200)
            .Select(i => leader.Write($"d{i}").AsTask()).ToList();

        var result = await leader.Node.Transfer(null, Cancelled);

        Assert.IsType<TransferResult.Done>(result);
        var ends = await Task.WhenAll(writes);
        Assert.All(ends, end => Assert.True(end is WriteResult.Applied or WriteResult.NotLeader, $"{end}"));
        var next = await cluster.Leader();
        for (var i = 0; i < ends.Length; i++)
        {
            Assert.Equal(ends[i] is WriteResult.Applied, next.Body($"d{i}") is not null);
        }
    }

    [Fact]
    public async Task A_single_node_refuses_a_leadership_transfer_and_stays_leader()
    {
        await using var node = await WebNode.StartAlone(Folder);

        Assert.IsType<TransferResult.Refused>(await node.Node.Transfer(null, Cancelled));
        Assert.IsType<TransferResult.Refused>(await node.Node.Transfer(new NodeName("n9"), Cancelled));

        Assert.IsType<WriteResult.Applied>(await node.Write("a"));
    }
}
