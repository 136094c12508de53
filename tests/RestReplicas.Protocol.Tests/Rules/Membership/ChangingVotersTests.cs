namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Members: voters change one at a time, by an entry that is in force when it is appended.</summary>
public sealed class ChangingVotersTests : ReplicaTestBase
{
    public ChangingVotersTests()
    {
        Driver.ElectAndServe();
        Driver.RunFor(200);
    }

    [Fact]
    public void A_caught_up_learner_is_promoted_to_voter_under_its_current_disk_id()
    {
        Driver.Join(4, disk: 44);
        var changed = Assert.Single(Change(4, votes: true).OfType<ConfigurationChanged>());
        var entry = Assert.Single(Driver.Effects.OfType<Save>().Single().Entries);
        Assert.Equal((changed.Position, EntryKind.Configuration), (entry.Position, entry.Kind));
        Assert.Equal(new Voter(Peers.Name(4), Peers.Disk(44)), ClusterConfiguration.Decode(entry.Payload.Span).Voters[^1]);
        Assert.Equal(4, Driver.View.Configuration!.Voters.Count);
        Assert.True(Driver.Follower(4)!.Counts);
    }

    [Fact]
    public void A_new_voter_counts_toward_the_quorum_as_soon_as_the_configuration_is_appended()
    {
        Driver.Join(4);
        Change(4, votes: true);
        Driver.Save();
        Driver.Ack(2, Driver.LastBatch(2));
        Assert.Equal(2, Driver.View.Commit); // two of four
        Driver.Ack(4, Driver.LastBatch(4));
        Assert.Equal(3, Driver.View.Commit);
    }

    [Fact]
    public void A_removed_voter_becomes_a_learner_as_soon_as_the_configuration_is_appended()
    {
        Change(3, votes: false);
        Driver.Save();
        Driver.Ack(3, Driver.LastBatch(3));
        Assert.Equal((3, 2), (Driver.Follower(3)!.Match, Driver.View.Commit));
        Assert.False(Driver.Follower(3)!.Counts);
        Driver.Ack(2, Driver.LastBatch(2));
        Assert.Equal(3, Driver.View.Commit);
        Assert.Empty(Driver.View.Configuration!.Replacing);
    }

    [Fact]
    public void A_membership_change_is_refused_until_the_previous_change_is_committed()
    {
        Driver.Join(4);
        Driver.Join(5);
        Assert.Single(Change(4, votes: true).OfType<ConfigurationChanged>());
        AssertRefused(5, votes: true, "Another change");
        AssertRefused(3, votes: false, "Another change");
        Driver.Save();
        Driver.Ack(2, Driver.LastBatch(2));
        AssertRefused(5, votes: true, "Another change");
        Driver.Ack(4, Driver.LastBatch(4));
        Assert.Single(Change(5, votes: true).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void A_leader_refuses_membership_changes_until_an_entry_of_its_term_is_committed()
    {
        Driver = new(terms: [1]);
        Driver.Elect();
        AssertRefused(3, votes: false, "does not lead");
    }

    [Fact]
    public void A_follower_refuses_membership_changes()
    {
        Driver = new(terms: [1]);
        Driver.ReceiveHeartbeat();
        AssertRefused(3, votes: false, "does not lead");
    }

    [Fact]
    public void A_leader_refuses_membership_changes_during_a_leadership_transfer()
    {
        Driver.Join(4);
        Driver.Step(new TransferLeadership(Peers.Name(2)));
        AssertRefused(4, votes: true, "leadership");
    }

    [Fact]
    public void A_leader_refuses_to_remove_itself() => AssertRefused(1, votes: false, "leadership");

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Adding_a_node_that_is_already_a_voter_succeeds_without_appending_a_log_entry(int voter)
    {
        var changed = Assert.IsType<ConfigurationChanged>(Assert.Single(Change(voter, votes: true)));
        Assert.Equal(new Position(Driver.View.Term, Driver.View.Commit), changed.Position);
    }

    [Fact]
    public void A_repeated_request_to_add_a_voter_returns_the_same_uncommitted_configuration_entry()
    {
        Driver.Join(4);
        var first = Assert.Single(Change(4, votes: true).OfType<ConfigurationChanged>());
        Assert.Equal(first, Assert.Single(Change(4, votes: true)));
    }

    [Fact]
    public void Removing_a_node_that_is_not_a_voter_is_refused()
    {
        Driver.Join(4);
        AssertRefused(4, votes: false, "not a voter");
        AssertRefused(9, votes: false, "not a voter");
    }

    [Fact]
    public void A_voter_with_a_new_disk_must_be_removed_before_it_can_be_added_again()
    {
        Driver.Disks[3] = 33;
        Driver.RunFor(500);
        AssertRefused(3, votes: true, "another disk");
        Change(3, votes: false);
        Driver.RunFor(300);
        Assert.Single(Change(3, votes: true).OfType<ConfigurationChanged>());
        Assert.True(Driver.View.Configuration!.Names(Peers.Name(3), Peers.Disk(33)));
    }

    [Fact]
    public void Removing_a_live_voter_is_refused_if_the_remaining_live_voters_would_not_form_a_majority()
    {
        Driver.Unresponsive.Add(3);
        Driver.RunFor(1000);
        AssertRefused(2, votes: false, "Too few");
        Assert.Single(Change(3, votes: false).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void An_unresponsive_or_unknown_learner_is_not_promoted_to_voter()
    {
        Driver.Join(4);
        Driver.Unresponsive.Add(4);
        Driver.RunFor(1000);
        AssertRefused(4, votes: true, "not caught up");
        AssertRefused(9, votes: true, "not caught up");
    }

    [Fact]
    public void A_lagging_learner_is_promoted_to_voter_only_after_it_has_caught_up()
    {
        Driver = new(terms: [.. Enumerable.Repeat(1L, 3000)]);
        Driver.ElectAndServe();
        Driver.Receive(Peers.Announce(4));
        Driver.Respond(Driver.LastBatch(4), Peers.Mismatch(4, Driver.LastBatch(4), Driver.Now, Position.Zero));
        AssertRefused(4, votes: true, "not caught up");
        Acknowledge(Peers.At(1, 3001 - 1025));
        AssertRefused(4, votes: true, "not caught up");

        // A batch would bring the rest, but not everything that was there when this leader began.
        Acknowledge(Peers.At(1, 3001 - 1));
        AssertRefused(4, votes: true, "not caught up");
        Acknowledge(Driver.View.Last);

        // The node has saved all entries, but would serve only after applying them.
        AssertRefused(4, votes: true, "not caught up");
        ReportApplied(3001 - 1025);
        AssertRefused(4, votes: true, "not caught up");
        ReportApplied(3001 - 1024);
        Assert.Single(Change(4, votes: true).OfType<ConfigurationChanged>());

        void ReportApplied(long index)
        {
            Driver.TickFor(100);
            var heartbeat = Driver.LastHeartbeat(4);
            var state = StateReport.Nothing with { Applied = index };
            Driver.Respond(heartbeat, Peers.Matched(4, heartbeat, Driver.Now) with { State = state });
        }

        void Acknowledge(Position last) => Driver.Respond(Driver.LastBatch(4), Peers.Matched(4, Driver.LastBatch(4), Driver.Now) with { Acknowledged = last });
    }

    [Fact]
    public void A_learner_with_the_disk_id_of_a_voter_is_not_promoted()
    {
        Driver.Join(4, disk: 2);
        AssertRefused(4, votes: true, "not caught up");
    }

    [Fact]
    public void A_learner_that_lost_acknowledged_entries_is_not_promoted_to_voter()
    {
        Driver.Join(4);
        Driver.TickFor(100);
        Driver.Respond(Driver.LastHeartbeat(4), Peers.Mismatch(4, Driver.LastHeartbeat(4), Driver.Now, Position.Zero));
        AssertRefused(4, votes: true, "not caught up");
    }

    [Fact]
    public void A_single_voter_that_adds_a_second_voter_needs_both_for_a_quorum()
    {
        Driver = new(terms: [1], voters: 1);
        Driver.StartCampaign();
        Driver.Save();
        Driver.RunFor(100);
        Driver.Join(2);
        Change(2, votes: true);
        Driver.Save();
        Assert.Equal(2, Driver.View.Commit);
        Driver.Ack(2, Driver.LastBatch(2));
        Assert.Equal(3, Driver.View.Commit);
        Driver.Unresponsive.Add(2);
        Driver.RunFor(1000);
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    /// <summary>
    /// Dissertation §4.2.2. The leader that took its vote died before the change was on its own disk; perhaps nobody else has it, so
    /// nobody else can win, and with two voters, one of them without the change, neither could.
    /// </summary>
    [Fact]
    public void A_voter_whose_removal_is_not_yet_committed_can_be_elected_and_then_hands_leadership_over()
    {
        RemoveFromVoters(commit: 0);
        Driver.StartCampaign();
        Driver.Grant(2);
        Assert.DoesNotContain(Driver.Effects, e => e is Save); // one of two: its own does not count
        Driver.Grant(3);
        Driver.Save();
        Driver.AllGrant();
        Assert.Equal(Role.Leader, Driver.View.Role);

        Driver.Save();
        Assert.Equal(0, Driver.View.Commit); // nor does its copy
        Driver.AckLastBatches();
        Assert.Equal(3, Driver.View.Commit);
        Assert.Single(Driver.RunFor(100), e => e is Send { Request: TransferRequest });
        Assert.Equal((Role.Learner, false), (Driver.View.Role, Driver.View.Serving));
        Assert.DoesNotContain(Driver.TickFor(5000), Peers.IsVoteRequest);
    }

    [Fact]
    public void A_voter_whose_removal_is_committed_does_not_campaign()
    {
        RemoveFromVoters(commit: 2);
        Assert.DoesNotContain(Driver.TickFor(5000), e => e is LeaseCall);
    }

    /// <summary>n2 leads, and takes the vote of n1.</summary>
    private void RemoveFromVoters(long commit)
    {
        Driver = new(terms: [1]);
        Driver.ReceiveAndSave(Peers.Configure(Driver.Configuration.Without(ReplicaDriver.Self), commit));
    }

    private List<Effect> Change(int number, bool votes) => Driver.Step(new ChangeVoters(Peers.Name(number), votes));

    private void AssertRefused(int number, bool votes, string why)
    {
        var before = Driver.View.Configuration;
        var refused = Assert.IsType<ConfigurationRefused>(Assert.Single(Change(number, votes)));
        Assert.Contains(why, refused.Why, StringComparison.Ordinal);
        Assert.Equal(before, Driver.View.Configuration);
    }
}
