namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Disks that fail: a leader spares its reserve, and a node without any space does not lead.</summary>
public sealed class FullDiskTests : BenchTest
{
    private static readonly Propose _write = new([new byte[] { 1 }]);

    public FullDiskTests() => Bench = new(terms: [1], with: options => options with { Lease = null });

    [Fact]
    public void A_leader_low_on_disk_space_stops_accepting_writes_if_another_voter_can_take_over()
    {
        Bench.Serve();
        Bench.Live(500);
        Bench.Step(new DiskSpace(Low: true));

        Assert.True(Bench.View.HoldsWrites);
        Assert.Contains(Bench.Step(_write), effect => effect is NotProposed);
    }

    [Fact]
    public void A_leader_low_on_disk_space_accepts_proposals_again_when_the_other_voters_are_low_too()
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
    public void A_leader_low_on_disk_space_accepts_writes_again_when_the_leadership_transfer_fails()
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
    public void A_leader_with_a_full_disk_sends_a_transfer_request_and_steps_down(bool serves)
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
    public void A_follower_with_a_full_disk_reports_it_and_does_not_campaign_until_space_is_freed()
    {
        Bench.Step(new OutOfSpace(true));
        Assert.True(Assert.IsType<AppendResponse>(Bench.Hear()).State.Low);
        Assert.DoesNotContain(Bench.Pass(10_000), Peers.AsksForVote);

        Bench.Step(new OutOfSpace(false));
        Assert.False(Bench.View.Low);
        Assert.Contains(Bench.Pass(3000), Peers.AsksForVote);
    }

    [Fact]
    public void A_follower_with_a_full_disk_and_unsaved_entries_saves_its_term_once_after_losing_its_leader()
    {
        Bench.Ask(Peers.Append(2, 1, Peers.At(1, 1), [1]));
        Bench.Step(new OutOfSpace(true));

        Assert.DoesNotContain(Bench.Pass(500), effect => effect is Save);
        Assert.Single(Bench.Pass(10_000), effect => effect is Save { Hard: not null });
    }
}
