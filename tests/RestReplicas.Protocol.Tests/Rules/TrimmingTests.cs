namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Trimming and snapshots: what a node keeps of its log.</summary>
public sealed class TrimmingTests : ReplicaTestBase
{
    [Fact]
    public void A_leader_retains_more_log_entries_while_a_follower_lags_than_after_it_catches_up()
    {
        Driver.ElectAndServe();
        Driver.AdvanceClock(25); // so that both are sent the next entries at once
        Write();
        Driver.Step(new LogBounds(Idle: 90, Full: 50, Hard: 20));
        Assert.Equal(50, Assert.Single(Driver.Tick().OfType<Trim>()).Through);

        Driver.Ack(2, Driver.LastBatch(2));
        Assert.Equal(90, Assert.Single(Driver.Tick().OfType<Trim>()).Through);
    }

    /// <summary>Else a node that comes back while clients write would need one snapshot after another.</summary>
    [Fact]
    public void A_leader_keeps_the_log_entries_that_a_follower_needs_after_installing_a_snapshot()
    {
        Driver.ElectAndServe();
        Driver.AdvanceClock(25);
        Write();
        Driver.Step(new LogBounds(Idle: 90, Full: 90, Hard: 90));
        Driver.TickFor(100);
        Driver.Ack(2, Driver.LastHeartbeat(2));
        Driver.TickUntil<TakeSnapshot>();
        var at = Driver.View.Last;
        Driver.Step(new SnapshotTaken(new(Guid.NewGuid(), at, 1000, "", default)));

        Write();
        Driver.Step(new LogBounds(Idle: 190, Full: 150, Hard: 90));
        Assert.Equal(at.Index, Driver.TickFor(300).OfType<Trim>().Last().Through);
    }

    /// <summary>A hundred entries, which n3 saves and n2 does not.</summary>
    private void Write()
    {
        Driver.Propose(count: 100);
        Driver.Save();
        Driver.Ack(3, Driver.LastBatch(3));
        Driver.Apply(Driver.View.Last.Index);
    }
}
