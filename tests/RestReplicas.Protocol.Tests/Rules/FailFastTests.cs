namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>What can only be damage or a bug stops the node: it must not go on, and must not guess (PROTOCOL.md, Replicating, Damage and Invariants).</summary>
public sealed class FailFastTests : ReplicaTestBase
{
    [Fact]
    public void A_follower_fails_fast_when_an_append_would_remove_a_committed_entry()
    {
        Driver = new(terms: [1, 1, 1], term: 2, applied: 3);
        AssertFailsFast(() => Driver.Receive(Peers.Append(2, 2, Peers.At(1, 1), [2])));
    }

    [Fact]
    public void A_follower_fails_fast_when_the_leaders_log_differs_at_a_committed_index()
    {
        Driver = new(terms: [1, 1, 1], term: 2, applied: 2);
        AssertFailsFast(() => Driver.Receive(Peers.Append(2, 3, Peers.At(2, 2), [3])));
    }

    [Fact]
    public void A_leader_fails_fast_when_it_hears_another_leader_of_the_same_term()
    {
        Driver.ElectAndServe();
        AssertFailsFast(() => Driver.Receive(Peers.Heartbeat(2, term: 2)));
    }

    [Fact]
    public void A_follower_fails_fast_when_it_hears_two_leaders_in_the_same_term()
    {
        Driver.ReceiveHeartbeat();
        AssertFailsFast(() => Driver.Receive(Peers.Heartbeat(3, term: 1)));
    }

    [Fact]
    public void A_leader_fails_fast_when_a_follower_acknowledges_an_index_beyond_the_leaders_log()
    {
        Driver.ElectAndServe();
        Driver.Propose();
        var batch = Driver.LastBatch(2);
        AssertFailsFast(() => Driver.Respond(batch, Peers.Matched(2, batch, Driver.Now) with { Acknowledged = Peers.At(2, 9) }));
    }

    [Fact]
    public void A_follower_fails_fast_on_a_configuration_entry_with_another_cluster_id()
    {
        var foreign = Driver.Configuration with { Cluster = new(new(5, 5, 5, new byte[8])) };
        AssertFailsFast(() => Driver.Receive(Peers.Configure(foreign)));
    }

    [Fact]
    public void A_node_fails_to_start_if_its_applied_index_is_beyond_the_end_of_its_log()
    {
        AssertFailsFast(() => _ = new ReplicaDriver(terms: [1], applied: 2));
    }

    [Fact]
    public void A_node_fails_fast_when_its_monotonic_clock_goes_back()
    {
        Driver.Tick();
        Driver.AdvanceClock(-1);
        AssertFailsFast(() => Driver.Tick());
    }

    [Fact]
    public void A_node_fails_fast_when_storage_reports_a_save_that_was_never_requested()
    {
        AssertFailsFast(() => Driver.Step(new Saved(1)));
    }

    [Fact]
    public void A_node_fails_fast_when_storage_reports_applying_an_uncommitted_entry()
    {
        AssertFailsFast(() => Driver.Apply(1));
    }

    [Fact]
    public void An_entry_fails_its_checksum_if_its_position_kind_timestamp_or_payload_is_changed()
    {
        var entry = Entry.Create(Peers.At(3, 7), EntryKind.Command, 5, new byte[] { 1, 2, 3, 4, 5, 6, 7, 8, 9 });
        Assert.True(entry.IsIntact);
        Assert.False((entry with { Position = Peers.At(3, 8) }).IsIntact);
        Assert.False((entry with { Position = Peers.At(4, 7) }).IsIntact);
        Assert.False((entry with { Kind = EntryKind.Noop }).IsIntact);
        Assert.False((entry with { Timestamp = 6 }).IsIntact);
        for (var i = 0; i < 9; i++)
        {
            var payload = entry.Payload.ToArray();
            payload[i] ^= 0x10;
            Assert.False((entry with { Payload = payload }).IsIntact);
        }
    }

    private static void AssertFailsFast(Action act) => Assert.Throws<InvariantBrokenException>(act);
}
