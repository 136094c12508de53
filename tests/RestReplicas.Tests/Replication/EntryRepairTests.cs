using RestReplicas.Replication.Pending;
using RestReplicas.Tests.Storage;

namespace RestReplicas.Tests.Replication;

/// <summary>PROTOCOL.md, Damage, <em>Damaged promises</em>: a committed entry that is corrupted on a disk is fetched again from a peer.</summary>
[Tier(Tier.Full)]
public sealed class EntryRepairTests
{
    [Fact]
    public async Task A_leader_fetches_a_corrupted_entry_from_a_peer_and_replicates_it_to_a_lagging_follower()
    {
        // What is sent to the follower that comes back is to be read from the file: neither from memory, nor repeated from before.
        await using var cluster = await WebCluster.Start(3, ("Replication:TailBytes", "65536"), ("Replication:BatchRetries", "0"));
        var leader = await cluster.Leader();
        var away = cluster.Nodes.First(node => node != leader).Name;
        await cluster.Stop(away);
        var spoilt = await Write(leader, "spoilt");
        var last = await Write(leader, "last", new string('x', 100_000)); // so that what came before is no longer in memory
        await cluster.Nodes.First(node => node != leader).Until(s => s.Applied.Index >= last.Index);
        Spoil(leader, spoilt.Index);

        var back = await cluster.Start(away);

        await back.Until(s => s.Applied.Index >= last.Index);
        Assert.Equal("{\"id\":\"spoilt\"}", back.Body("spoilt"));
        await Eventually.Holds(() => leader.Reader.AppliedEntry(spoilt) is not null);
    }

    [Fact]
    public async Task A_snapshot_blocked_by_corrupted_entries_succeeds_after_they_are_repaired()
    {
        await using var cluster = await WebCluster.Start(2);
        var leader = await cluster.Leader();
        var other = cluster.Nodes.First(node => node != leader);
        Position[] spoilt = [await Write(leader, "spoilt"), await Write(leader, "spoilt-too")];
        await other.Until(s => s.Applied.Index >= spoilt[^1].Index);
        Assert.All(spoilt, position => Spoil(other, position.Index));

        Assert.Null(await StoreWorld.CreateSnapshot(other.Snapshots));

        // Whoever needs a snapshot asks for it again, and with it for the entry, should no peer have answered in time.
        await Eventually.Holds(async () => await StoreWorld.CreateSnapshot(other.Snapshots) is not null);
        Assert.All(spoilt, position => Assert.NotNull(other.Reader.AppliedEntry(position)));
    }

    private static async Task<Position> Write(WebNode node, string id, string more = "")
    {
        var result = await node.Write(id, $"{{\"id\":\"{id}{more}\"}}");
        return Assert.IsType<WriteResult.Applied>(result).Position;
    }

    /// <summary>As a disk does it: the payload is another than was saved.</summary>
    private static void Spoil(WebNode node, long index) => Assert.Equal(1, StoreWorld.Execute(node.Data.Database, $"UPDATE log SET payload = x'00' WHERE idx = {index}"));
}
