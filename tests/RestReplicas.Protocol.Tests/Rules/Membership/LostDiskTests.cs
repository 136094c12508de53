namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Damage, lost disks: out, then in, when the old disk has not been heard for long.</summary>
public sealed class LostDiskTests : BenchTest
{
    private static readonly ClusterConfiguration Out = new Bench(terms: [1]).Configuration.Without(Peers.Name(3), replacing: true);

    public LostDiskTests() => Bench.Serve();

    [Fact]
    public void A_voters_new_disk_takes_the_place_of_the_lost_one_after_ReplaceAfter_out_then_in()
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
    public void A_disk_that_lost_entries_is_out_at_once_and_its_successor_is_not_blamed_for_it()
    {
        Bench.Live(500);
        Bench.Lose(disk: 3);
        Assert.Equal(Out.Voters, Assert.Single(Changes(Bench.Live(1000))).Voters);
        Bench.Disks[3] = 33;
        Assert.Equal(new(Peers.Name(3), Peers.Disk(33)), Assert.Single(Changes(Bench.Live(1000))).Voters[^1]);
        Assert.True(Bench.Follower(3)!.Counts);
    }

    [Fact]
    public void The_new_disk_comes_in_only_when_the_old_one_is_out_for_good()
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
    public void A_new_disk_that_has_not_caught_up_takes_nobodys_place()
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
    public void The_old_disk_heard_once_more_begins_the_wait_anew()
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
    public void A_voter_that_only_does_not_answer_keeps_its_place_and_is_never_forgotten()
    {
        Bench.Silent.Add(3);
        Assert.Empty(Changes(Bench.Live(90_000)));
        Assert.NotNull(Bench.Follower(3));
    }

    [Fact]
    public void A_new_disk_that_went_silent_takes_nobodys_place()
    {
        Bench.Disks[3] = 33;
        Bench.Live(20_000);
        Bench.Silent.Add(3);
        Assert.Empty(Changes(Bench.Live(60_000)));
    }

    [Fact]
    public void Manual_leaves_it_to_the_operator()
    {
        Bench = new(terms: [1], with: o => o with { ReplaceAfter = null });
        Bench.Serve();
        Bench.Disks[3] = 33;
        Assert.Empty(Changes(Bench.Live(90_000)));
    }

    [Fact]
    public void A_later_leader_goes_on_where_the_disk_is_out_and_does_not_wait_again()
    {
        Bench = new(terms: [1], configured: _ => Out);
        Bench.Serve();
        Assert.Empty(Changes(Bench.Live(1000)));
        Bench.Join(3, disk: 33);
        Assert.Equal(new Voter(Peers.Name(3), Peers.Disk(33)), Bench.View.Configuration!.Voters[^1]);
        Assert.Empty(Bench.View.Configuration.Replacing);
    }

    [Fact]
    public void The_operator_may_end_a_replacement_that_never_comes()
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
    public void Nobody_is_replaced_while_leadership_is_handed_over()
    {
        Bench.Disks[3] = 33;
        Bench.Live(29_900);
        Bench.Stalled.Add(2);
        Bench.Propose();
        Bench.Step(new TransferLeadership(Peers.Name(2)));
        Assert.Empty(Changes(Bench.Live(900)));
    }

    [Fact]
    public void A_configuration_that_replaces_a_disk_survives_the_log()
    {
        Assert.Equal([Peers.Name(3)], ClusterConfiguration.Decode(Out.Encode().Span).Replacing);
    }

    private static List<ClusterConfiguration> Changes(IEnumerable<Effect> effects) =>
    [
        .. effects.OfType<Save>().SelectMany(s => s.Entries).Where(e => e.Kind == EntryKind.Configuration)
            .Select(e => ClusterConfiguration.Decode(e.Payload.Span)),
    ];
}
