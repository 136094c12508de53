namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Disks that fail: a leader spares its reserve, and a node without any space does not lead.</summary>
public sealed class FullDiskTests : BenchTest
{
    private static readonly Propose _write = new([new byte[] { 1 }]);

    public FullDiskTests() => Bench = new(terms: [1], with: options => options with { Lease = null });

    [Fact]
    public void A_leader_that_is_low_on_space_holds_writes_back_as_soon_as_it_has_a_successor()
    {
        Bench.Serve();
        Bench.Live(500);
        Bench.Step(new DiskSpace(Low: true));

        Assert.True(Bench.View.HoldsWrites);
        Assert.Contains(Bench.Step(_write), effect => effect is NotProposed);
    }

    [Fact]
    public void Writes_are_no_longer_held_back_when_the_other_voters_turn_out_to_be_low_too()
    {
        Bench.Serve();
        Bench.Live(500);
        Bench.Step(new DiskSpace(Low: true));
        Bench.Low.UnionWith([2, 3]);
        Bench.Live(300);

        Assert.True(Bench.View.StorageFull);
        Assert.Contains(Bench.Step(_write), effect => effect is Proposed);
    }

    [Fact]
    public void Writes_are_no_longer_held_back_when_the_handover_has_failed()
    {
        Bench.Serve();
        Bench.Live(500);
        Bench.Step(new DiskSpace(Low: true));

        Assert.Contains(Bench.Live(2500), effect => effect is HandsOver);
        Assert.Contains(Bench.Step(_write), effect => effect is Proposed);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_leader_without_space_orders_a_successor_and_steps_down(bool serves)
    {
        Bench.Elect();
        Bench.Commit();
        if (serves)
        {
            Bench.Apply(Bench.View.Last.Index);
        }

        var effects = Bench.Step(new OutOfSpace(true));

        Assert.Single(effects, effect => effect is Send { Request: TransferRequest });
        Assert.Equal(Role.Follower, Bench.View.Role);
        Assert.Equal("its disk is full", Bench.View.Refusal);
    }

    [Fact]
    public void A_node_without_space_tells_its_leader_and_campaigns_only_when_it_has_some()
    {
        Bench.Step(new OutOfSpace(true));
        Assert.True(Assert.IsType<AppendResponse>(Bench.Hear()).State.Low);
        Assert.DoesNotContain(Bench.Pass(10_000), Peers.AsksForVote);

        Bench.Step(new OutOfSpace(false));
        Assert.False(Bench.View.Low);
        Assert.Contains(Bench.Pass(3000), Peers.AsksForVote);
    }

    [Fact]
    public void A_follower_whose_entries_wait_for_space_saves_its_term_once_when_it_loses_its_leader()
    {
        Bench.Ask(Peers.Append(2, 1, Peers.At(1, 1), [1]));
        Bench.Step(new OutOfSpace(true));

        Assert.DoesNotContain(Bench.Pass(500), effect => effect is Save);
        Assert.Single(Bench.Pass(10_000), effect => effect is Save { Hard: not null });
    }
}
