namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Members: a learner is fed like a voter, and counts for nothing.</summary>
public sealed class LearnerTests : ReplicaTestBase
{
    /// <summary>n1 leads n2 and n3, and feeds n4.</summary>
    public LearnerTests()
    {
        Driver.ElectAndServe();
        Driver.Join(4);
    }

    [Fact]
    public void A_learner_receives_all_entries_and_the_commit_index()
    {
        Driver.Propose(3);
        Driver.RunFor(200);
        Assert.Equal(5, Driver.Follower(4)!.Match);
        Assert.False(Driver.Follower(4)!.Counts);
        Assert.Equal(5, ((AppendRequest)Driver.LastHeartbeat(4).Request).Commit);
    }

    /// <summary>Where nobody writes, no new entry would bring its acknowledgement.</summary>
    [Fact]
    public void A_learner_that_caught_up_by_snapshot_can_be_promoted_without_a_new_write()
    {
        Driver.Unresponsive.Add(5);
        Driver.Join(5);
        Driver.Step(new RequestFailed(Peers.Name(5), Driver.LastBatch(5).Sequence));
        var heartbeat = Driver.LastHeartbeat(5);
        Driver.Respond(heartbeat, Peers.Matched(5, heartbeat, Driver.Now) with { State = StateReport.Nothing with { Applied = Driver.View.Applied } });
        Driver.Unresponsive.Clear();
        Driver.RunFor(200);
        Assert.Equal(Driver.View.Last.Index, Driver.Follower(5)!.Match);
        Assert.Single(Driver.Step(new ChangeVoters(Peers.Name(5), Votes: true)).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void A_learners_acknowledgement_does_not_count_toward_a_commit()
    {
        Driver.Propose();
        Driver.Save();
        Driver.Ack(4, Driver.LastBatch(4));
        Assert.Equal((3, 2), (Driver.Follower(4)!.Match, Driver.View.Commit));
        Driver.Ack(2, Driver.LastBatch(2));
        Assert.Equal(3, Driver.View.Commit);
    }

    [Fact]
    public void A_leader_steps_down_if_only_a_learner_responds()
    {
        Driver.Unresponsive.UnionWith([2, 3]);
        Driver.RunFor(900);
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void A_learners_response_does_not_confirm_a_linearizable_read()
    {
        Driver.Step(new Read(1));
        Assert.DoesNotContain(Driver.Ack(4, Driver.LastHeartbeat(4)), e => e is ReadConfirmed);
        Assert.Contains(new ReadConfirmed(1, 2), Driver.Ack(2, Driver.LastHeartbeat(2)));
    }

    [Fact]
    public void A_learners_clock_does_not_affect_entry_timestamps()
    {
        for (var i = 0; i < 2; i++)
        {
            var behind = Driver.Now.Wall - 60_000;
            Driver.TickUntil(e => e is Send { To.Value: "n4" });
            Driver.Respond(Driver.LastSent(4), Peers.Matched(4, Driver.LastSent(4), Driver.Now) with { Wall = behind });
            Driver.Ack(2, Driver.LastHeartbeat(2));
            Driver.Respond(Driver.LastHeartbeat(3), Peers.Matched(3, Driver.LastHeartbeat(3), Driver.Now) with { Wall = behind + 120_000 });
        }

        Driver.Propose();
        Assert.Equal(Driver.Now.Wall, Driver.Effects.OfType<Save>().Single().Entries[0].Timestamp);
    }

    [Fact]
    public void A_learner_is_not_asked_for_its_vote()
    {
        Driver.TickUntil<LeaseCall.Release>();
        Driver.StartCampaign();
        Assert.Equal([Peers.Name(2), Peers.Name(3)], Driver.Effects.OfType<Send>().Select(s => s.To));
    }

    [Fact]
    public void A_leadership_transfer_to_a_learner_is_refused()
    {
        Assert.Single(Driver.Step(new TransferLeadership(Peers.Name(4))).OfType<TransferRefused>());
        Assert.Null(Driver.View.TransferTo);
    }

    [Fact]
    public void A_learner_rejects_a_transfer_request_from_the_leader()
    {
        Driver = new(terms: [1], isVoter: false);
        Driver.ReceiveHeartbeat();
        var order = new TransferRequest(Peers.Header(2, 1), Driver.View.Last, new(77, Driver.Now), TimeSpan.FromMilliseconds(500));
        Assert.False(Assert.IsType<TransferResponse>(Driver.Receive(order)).Obeyed);
        Assert.Equal(new Term(1), Driver.View.Term);
    }

    [Fact]
    public void A_node_whose_disk_id_is_not_in_the_configuration_reports_the_learner_role()
    {
        Assert.Equal(Role.Learner, new ReplicaDriver(terms: [1], isVoter: false).View.Role);
        Assert.Equal(Role.Follower, new ReplicaDriver(terms: [1]).View.Role);
    }

    [Fact]
    public void A_learner_sends_a_ReadIndex_request_to_the_leader_for_a_linearizable_read()
    {
        Driver = new(terms: [1], isVoter: false);
        Driver.ReceiveHeartbeat();
        Assert.IsType<ReadIndexRequest>(Assert.IsType<Send>(Assert.Single(Driver.Step(new Read(1)))).Request);
    }

    [Fact]
    public void A_removed_voter_becomes_a_voter_again_when_the_removal_entry_is_truncated()
    {
        Driver = new(terms: [1]);
        Driver.Receive(Peers.Configure(Driver.Configuration.Without(ReplicaDriver.Self)));
        Assert.Equal((Role.Learner, 2), (Driver.View.Role, Driver.View.Configuration!.Voters.Count));

        Driver.Receive(Peers.Append(3, term: 2, Peers.At(1, 1), [2]));
        Assert.Equal((Role.Follower, 3), (Driver.View.Role, Driver.View.Configuration!.Voters.Count));
        Assert.Contains(Driver.TickFor(2000), e => e is LeaseCall.Acquire);
    }
}
