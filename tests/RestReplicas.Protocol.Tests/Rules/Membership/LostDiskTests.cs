namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Damage, lost disks: out, then in, when the old disk has not been heard for long.</summary>
public sealed class LostDiskTests : BenchTest
{
    private static readonly ClusterConfiguration Out = new Bench(terms: [1]).Configuration.Without(Peers.Name(3), replacing: true);

    public LostDiskTests() => Bench.Serve();

    [Fact]
    public void A_voter_with_a_new_disk_is_removed_and_added_again_after_ReplaceAfter()
    {
        Bench.Disks[3] = 33;
        Assert.Empty(Changes(Bench.Live(30_000)));
        var changes = Changes(Bench.Live(1000));
        Assert.Equal(2, changes.Count);
        Assert.Equal(Out.Voters, changes[0].Voters);
        Assert.Equal(Out.Replacing, changes[0].Replacing);
        Assert.Equal([.. Out.Voters, new(Peers.Name(3), Peers.Disk(33))], changes[1].Voters);
        Assert.Empty(changes[1].Replacing);
        Assert.True(Bench.Follower(3)!.Counts);
        Assert.Empty(Changes(Bench.Live(60_000)));
    }

    [Fact]
    public void A_voter_that_lost_acknowledged_entries_is_removed_immediately_and_added_again_with_a_new_disk()
    {
        Bench.Live(500);
        Bench.Lose(disk: 3);
        Assert.Equal(Out.Voters, Assert.Single(Changes(Bench.Live(1000))).Voters);
        Bench.Disks[3] = 33;
        Assert.Equal(new(Peers.Name(3), Peers.Disk(33)), Assert.Single(Changes(Bench.Live(1000))).Voters[^1]);
        Assert.True(Bench.Follower(3)!.Counts);
    }

    [Fact]
    public void A_voters_new_disk_is_added_only_after_the_removal_of_its_old_disk_is_committed()
    {
        Bench.Disks[3] = 33;
        Bench.Live(29_000);
        Bench.Stalled.Add(2);
        Assert.Single(Changes(Bench.Live(5000)));
        Assert.Equal([Peers.Name(3)], Bench.View.Configuration!.Replacing);
        Bench.Stalled.Clear();
        Assert.Single(Changes(Bench.Live(500)));
        Assert.Empty(Bench.View.Configuration!.Replacing);
    }

    [Fact]
    public void A_voters_new_disk_does_not_replace_the_old_disk_until_it_has_caught_up()
    {
        Bench = new(terms: [.. Enumerable.Repeat(1L, 3000)]);
        Bench.Serve();
        Bench.Disks[3] = 33;
        Bench.Stalled.Add(3);
        Assert.Empty(Changes(Bench.Live(60_000)));
        Bench.Stalled.Clear();
        Assert.Equal(2, Changes(Bench.Live(1000)).Count);
    }

    [Fact]
    public void A_response_from_a_voters_old_disk_restarts_the_ReplaceAfter_timer()
    {
        Bench.Disks[3] = 33;
        Bench.Live(20_000);
        Bench.Disks.Remove(3);
        Bench.Live(200);
        Bench.Disks[3] = 33;
        Assert.Empty(Changes(Bench.Live(29_500)));
        Assert.Equal(2, Changes(Bench.Live(1500)).Count);
    }

    [Fact]
    public void An_unresponsive_voter_is_never_removed_automatically()
    {
        Bench.Silent.Add(3);
        Assert.Empty(Changes(Bench.Live(90_000)));
        Assert.NotNull(Bench.Follower(3));
    }

    [Fact]
    public void A_voters_new_disk_does_not_replace_the_old_disk_if_the_node_stops_responding()
    {
        Bench.Disks[3] = 33;
        Bench.Live(20_000);
        Bench.Silent.Add(3);
        Assert.Empty(Changes(Bench.Live(60_000)));
    }

    [Fact]
    public void A_lost_disk_is_not_replaced_automatically_when_replacement_is_manual()
    {
        Bench = new(terms: [1], with: o => o with { ReplaceAfter = null });
        Bench.Serve();
        Bench.Disks[3] = 33;
        Assert.Empty(Changes(Bench.Live(90_000)));
    }

    [Fact]
    public void A_new_leader_completes_a_pending_disk_replacement_without_waiting_for_ReplaceAfter()
    {
        Bench = new(terms: [1], configured: _ => Out);
        Bench.Serve();
        Assert.Empty(Changes(Bench.Live(1000)));
        Bench.Join(3, disk: 33);
        Assert.Equal(new Voter(Peers.Name(3), Peers.Disk(33)), Bench.View.Configuration!.Voters[^1]);
        Assert.Empty(Bench.View.Configuration.Replacing);
    }

    [Fact]
    public void Removing_a_voter_cancels_its_pending_disk_replacement()
    {
        Bench = new(terms: [1], configured: _ => Out);
        Bench.Serve();
        Assert.Single(Bench.Step(new ChangeVoters(Peers.Name(3), Votes: false)).OfType<ConfigurationChanged>());
        Assert.Empty(Bench.View.Configuration!.Replacing);
        Bench.Live(100);
        Bench.Join(3, disk: 33);
        Assert.False(Bench.Follower(3)!.Counts);
    }

    [Fact]
    public void A_lost_disk_is_not_replaced_during_a_leadership_transfer()
    {
        Bench.Disks[3] = 33;
        Bench.Live(29_900);
        Bench.Stalled.Add(2);
        Bench.Propose();
        Bench.Step(new TransferLeadership(Peers.Name(2)));
        Assert.Empty(Changes(Bench.Live(900)));
    }

    [Fact]
    public void A_pending_disk_replacement_survives_encoding_and_decoding_the_configuration()
    {
        Assert.Equal([Peers.Name(3)], ClusterConfiguration.Decode(Out.Encode().Span).Replacing);
    }

    private static List<ClusterConfiguration> Changes(IEnumerable<Effect> effects) =>
    [
        .. effects.OfType<Save>().SelectMany(s => s.Entries).Where(e => e.Kind == EntryKind.Configuration)
            .Select(e => ClusterConfiguration.Decode(e.Payload.Span)),
    ];
}
