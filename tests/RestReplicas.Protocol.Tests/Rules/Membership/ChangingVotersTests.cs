namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Members: voters change one at a time, by an entry that is in force when it is appended.</summary>
public sealed class ChangingVotersTests : BenchTest
{
    public ChangingVotersTests()
    {
        Bench.Serve();
        Bench.Live(200);
    }

    [Fact]
    public void A_caught_up_learner_is_promoted_to_voter_under_its_current_disk_id()
    {
        Bench.Join(4, disk: 44);
        var changed = Assert.Single(Change(4, votes: true).OfType<ConfigurationChanged>());
        var entry = Assert.Single(Bench.Effects.OfType<Save>().Single().Entries);
        Assert.Equal((changed.Position, EntryKind.Configuration), (entry.Position, entry.Kind));
        Assert.Equal(new Voter(Peers.Name(4), Peers.Disk(44)), ClusterConfiguration.Decode(entry.Payload.Span).Voters[^1]);
        Assert.Equal(4, Bench.View.Configuration!.Voters.Count);
        Assert.True(Bench.Follower(4)!.Counts);
    }

    [Fact]
    public void A_new_voter_counts_toward_the_quorum_as_soon_as_the_configuration_is_appended()
    {
        Bench.Join(4);
        Change(4, votes: true);
        Bench.Save();
        Bench.Match(2, Bench.LastBatch(2));
        Assert.Equal(2, Bench.View.Commit); // two of four
        Bench.Match(4, Bench.LastBatch(4));
        Assert.Equal(3, Bench.View.Commit);
    }

    [Fact]
    public void A_removed_voter_becomes_a_learner_as_soon_as_the_configuration_is_appended()
    {
        Change(3, votes: false);
        Bench.Save();
        Bench.Match(3, Bench.LastBatch(3));
        Assert.Equal((3, 2), (Bench.Follower(3)!.Match, Bench.View.Commit));
        Assert.False(Bench.Follower(3)!.Counts);
        Bench.Match(2, Bench.LastBatch(2));
        Assert.Equal(3, Bench.View.Commit);
        Assert.Empty(Bench.View.Configuration!.Replacing);
    }

    [Fact]
    public void A_membership_change_is_refused_until_the_previous_change_is_committed()
    {
        Bench.Join(4);
        Bench.Join(5);
        Assert.Single(Change(4, votes: true).OfType<ConfigurationChanged>());
        AssertRefused(5, votes: true, "Another change");
        AssertRefused(3, votes: false, "Another change");
        Bench.Save();
        Bench.Match(2, Bench.LastBatch(2));
        AssertRefused(5, votes: true, "Another change");
        Bench.Match(4, Bench.LastBatch(4));
        Assert.Single(Change(5, votes: true).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void A_leader_refuses_membership_changes_until_an_entry_of_its_term_is_committed()
    {
        Bench = new(terms: [1]);
        Bench.Elect();
        AssertRefused(3, votes: false, "does not lead");
    }

    [Fact]
    public void A_follower_refuses_membership_changes()
    {
        Bench = new(terms: [1]);
        Bench.Hear();
        AssertRefused(3, votes: false, "does not lead");
    }

    [Fact]
    public void A_leader_refuses_membership_changes_during_a_leadership_transfer()
    {
        Bench.Join(4);
        Bench.Step(new TransferLeadership(Peers.Name(2)));
        AssertRefused(4, votes: true, "leadership");
    }

    [Theory]
    [InlineData(1, false, "leadership")]
    [InlineData(1, true, "voter already")]
    [InlineData(2, true, "voter already")]
    public void A_leader_refuses_to_remove_itself_or_to_add_an_existing_voter(int voter, bool votes, string why)
    {
        AssertRefused(voter, votes, why);
    }

    [Fact]
    public void Removing_a_node_that_is_not_a_voter_is_refused()
    {
        Bench.Join(4);
        AssertRefused(4, votes: false, "not a voter");
        AssertRefused(9, votes: false, "not a voter");
    }

    [Fact]
    public void A_voter_with_a_new_disk_must_be_removed_before_it_can_be_added_again()
    {
        Bench.Disks[3] = 33;
        Bench.Live(500);
        AssertRefused(3, votes: true, "another disk");
        Change(3, votes: false);
        Bench.Live(300);
        Assert.Single(Change(3, votes: true).OfType<ConfigurationChanged>());
        Assert.True(Bench.View.Configuration!.Names(Peers.Name(3), Peers.Disk(33)));
    }

    [Fact]
    public void Removing_a_live_voter_is_refused_if_too_few_of_the_rest_are_alive()
    {
        Bench.Silent.Add(3);
        Bench.Live(1000);
        AssertRefused(2, votes: false, "Too few");
        Assert.Single(Change(3, votes: false).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void An_unresponsive_or_unknown_learner_is_not_promoted_to_voter()
    {
        Bench.Join(4);
        Bench.Silent.Add(4);
        Bench.Live(1000);
        AssertRefused(4, votes: true, "not caught up");
        AssertRefused(9, votes: true, "not caught up");
    }

    [Fact]
    public void A_lagging_learner_is_promoted_to_voter_only_after_it_has_caught_up()
    {
        Bench = new(terms: [.. Enumerable.Repeat(1L, 3000)]);
        Bench.Serve();
        Bench.Ask(Peers.Announce(4));
        Bench.Answer(Bench.LastBatch(4), Peers.Mismatch(4, Bench.LastBatch(4), Bench.Now, Position.Zero));
        AssertRefused(4, votes: true, "not caught up");
        Acknowledge(Peers.At(1, 3001 - 1025));
        AssertRefused(4, votes: true, "not caught up");

        // A batch would bring the rest, but not everything that was there when this leader began.
        Acknowledge(Peers.At(1, 3001 - 1));
        AssertRefused(4, votes: true, "not caught up");
        Acknowledge(Bench.View.Last);
        Assert.Single(Change(4, votes: true).OfType<ConfigurationChanged>());

        void Acknowledge(Position last) => Bench.Answer(Bench.LastBatch(4), Peers.Matched(4, Bench.LastBatch(4), Bench.Now) with { Acknowledged = last });
    }

    [Fact]
    public void A_learner_with_the_disk_id_of_a_voter_is_not_promoted()
    {
        Bench.Join(4, disk: 2);
        AssertRefused(4, votes: true, "not caught up");
    }

    [Fact]
    public void A_learner_that_lost_acknowledged_entries_is_not_promoted_to_voter()
    {
        Bench.Join(4);
        Bench.Pass(100);
        Bench.Answer(Bench.LastHeartbeat(4), Peers.Mismatch(4, Bench.LastHeartbeat(4), Bench.Now, Position.Zero));
        AssertRefused(4, votes: true, "not caught up");
    }

    [Fact]
    public void A_single_voter_that_adds_a_second_voter_needs_both_for_a_quorum()
    {
        Bench = new(terms: [1], voters: 1);
        Bench.Stand();
        Bench.Save();
        Bench.Live(100);
        Bench.Join(2);
        Change(2, votes: true);
        Bench.Save();
        Assert.Equal(2, Bench.View.Commit);
        Bench.Match(2, Bench.LastBatch(2));
        Assert.Equal(3, Bench.View.Commit);
        Bench.Silent.Add(2);
        Bench.Live(1000);
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    /// <summary>
    /// Dissertation §4.2.2. The leader that took its vote died before the change was on its own disk; perhaps nobody else has it, so
    /// nobody else can win, and with two voters, one of them without the change, neither could.
    /// </summary>
    [Fact]
    public void A_voter_whose_removal_is_uncommitted_can_be_elected_by_the_others_and_then_transfers_leadership()
    {
        LoseVote(commit: 0);
        Bench.Stand();
        Bench.Grant(2);
        Assert.DoesNotContain(Bench.Effects, e => e is Save); // one of two: its own does not count
        Bench.Grant(3);
        Bench.Save();
        Bench.AllGrant();
        Assert.Equal(Role.Leader, Bench.View.Role);

        Bench.Save();
        Assert.Equal(0, Bench.View.Commit); // nor does its copy
        Bench.AllMatch();
        Assert.Equal(3, Bench.View.Commit);
        Assert.Single(Bench.Live(100), e => e is Send { Request: TransferRequest });
        Assert.Equal((Role.Learner, false), (Bench.View.Role, Bench.View.Serving));
        Assert.DoesNotContain(Bench.Pass(5000), Peers.AsksForVote);
    }

    [Fact]
    public void A_voter_whose_removal_is_committed_does_not_campaign()
    {
        LoseVote(commit: 2);
        Assert.DoesNotContain(Bench.Pass(5000), e => e is LeaseCall);
    }

    /// <summary>n2 leads, and takes the vote of n1.</summary>
    private void LoseVote(long commit)
    {
        Bench = new(terms: [1]);
        Bench.AskAndSave(Peers.Configure(Bench.Configuration.Without(Bench.Self), commit));
    }

    private List<Effect> Change(int number, bool votes) => Bench.Step(new ChangeVoters(Peers.Name(number), votes));

    private void AssertRefused(int number, bool votes, string why)
    {
        var before = Bench.View.Configuration;
        var refused = Assert.IsType<ConfigurationRefused>(Assert.Single(Change(number, votes)));
        Assert.Contains(why, refused.Why, StringComparison.Ordinal);
        Assert.Equal(before, Bench.View.Configuration);
    }
}
