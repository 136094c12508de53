namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Members: a learner is fed like a voter, and counts for nothing.</summary>
public sealed class LearnerTests : BenchTest
{
    /// <summary>n1 leads n2 and n3, and feeds n4.</summary>
    public LearnerTests()
    {
        Bench.Serve();
        Bench.Join(4);
    }

    [Fact]
    public void A_learner_receives_all_entries_and_the_commit_index()
    {
        Bench.Propose(3);
        Bench.Live(200);
        Assert.Equal(5, Bench.Follower(4)!.Match);
        Assert.False(Bench.Follower(4)!.Counts);
        Assert.Equal(5, ((AppendRequest)Bench.LastHeartbeat(4).Request).Commit);
    }

    /// <summary>Where nobody writes, no new entry would bring its acknowledgement.</summary>
    [Fact]
    public void A_learner_that_caught_up_by_snapshot_can_be_promoted_without_a_new_write()
    {
        Bench.Silent.Add(5);
        Bench.Join(5);
        Bench.Step(new RequestFailed(Peers.Name(5), Bench.LastBatch(5).Sequence));
        var heartbeat = Bench.LastHeartbeat(5);
        Bench.Answer(heartbeat, Peers.Matched(5, heartbeat, Bench.Now) with { State = StateReport.Nothing with { Applied = Bench.View.Applied } });
        Bench.Silent.Clear();
        Bench.Live(200);
        Assert.Equal(Bench.View.Last.Index, Bench.Follower(5)!.Match);
        Assert.Single(Bench.Step(new ChangeVoters(Peers.Name(5), Votes: true)).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void A_learners_acknowledgement_does_not_count_toward_a_commit()
    {
        Bench.Propose();
        Bench.Save();
        Bench.Match(4, Bench.LastBatch(4));
        Assert.Equal((3, 2), (Bench.Follower(4)!.Match, Bench.View.Commit));
        Bench.Match(2, Bench.LastBatch(2));
        Assert.Equal(3, Bench.View.Commit);
    }

    [Fact]
    public void A_leader_steps_down_if_only_a_learner_responds()
    {
        Bench.Silent.UnionWith([2, 3]);
        Bench.Live(900);
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void A_learners_response_does_not_confirm_a_linearizable_read()
    {
        Bench.Step(new Read(1));
        Assert.DoesNotContain(Bench.Match(4, Bench.LastHeartbeat(4)), e => e is ReadConfirmed);
        Assert.Contains(new ReadConfirmed(1, 2), Bench.Match(2, Bench.LastHeartbeat(2)));
    }

    [Fact]
    public void A_learners_clock_does_not_affect_entry_timestamps()
    {
        for (var i = 0; i < 2; i++)
        {
            var behind = Bench.Now.Wall - 60_000;
            Bench.PassUntil(e => e is Send { To.Value: "n4" });
            Bench.Answer(Bench.LastSent(4), Peers.Matched(4, Bench.LastSent(4), Bench.Now) with { Wall = behind });
            Bench.Match(2, Bench.LastHeartbeat(2));
            Bench.Answer(Bench.LastHeartbeat(3), Peers.Matched(3, Bench.LastHeartbeat(3), Bench.Now) with { Wall = behind + 120_000 });
        }

        Bench.Propose();
        Assert.Equal(Bench.Now.Wall, Bench.Effects.OfType<Save>().Single().Entries[0].Timestamp);
    }

    [Fact]
    public void A_learner_is_not_asked_for_its_vote()
    {
        Bench.PassUntil<LeaseCall.Release>();
        Bench.Stand();
        Assert.Equal([Peers.Name(2), Peers.Name(3)], Bench.Effects.OfType<Send>().Select(s => s.To));
    }

    [Fact]
    public void A_leadership_transfer_to_a_learner_is_refused()
    {
        Assert.Single(Bench.Step(new TransferLeadership(Peers.Name(4))).OfType<TransferRefused>());
        Assert.Null(Bench.View.TransferTo);
    }

    [Fact]
    public void A_learner_rejects_a_transfer_request_from_the_leader()
    {
        Bench = new(terms: [1], named: false);
        Bench.Hear();
        var order = new TransferRequest(Peers.Header(2, 1), Bench.View.Last, new(77, Bench.Now), TimeSpan.FromMilliseconds(500));
        Assert.False(Assert.IsType<TransferResponse>(Bench.Ask(order)).Obeyed);
        Assert.Equal(new Term(1), Bench.View.Term);
    }

    [Fact]
    public void A_node_whose_disk_id_is_not_in_the_configuration_reports_the_learner_role()
    {
        Assert.Equal(Role.Learner, new Bench(terms: [1], named: false).View.Role);
        Assert.Equal(Role.Follower, new Bench(terms: [1]).View.Role);
    }

    [Fact]
    public void A_learner_sends_a_ReadIndex_request_to_the_leader_for_a_linearizable_read()
    {
        Bench = new(terms: [1], named: false);
        Bench.Hear();
        Assert.IsType<ReadIndexRequest>(Assert.IsType<Send>(Assert.Single(Bench.Step(new Read(1)))).Request);
    }

    [Fact]
    public void A_removed_voter_becomes_a_voter_again_when_the_removal_entry_is_truncated()
    {
        Bench = new(terms: [1]);
        Bench.Ask(Peers.Configure(Bench.Configuration.Without(Bench.Self)));
        Assert.Equal((Role.Learner, 2), (Bench.View.Role, Bench.View.Configuration!.Voters.Count));

        Bench.Ask(Peers.Append(3, term: 2, Peers.At(1, 1), [2]));
        Assert.Equal((Role.Follower, 3), (Bench.View.Role, Bench.View.Configuration!.Voters.Count));
        Assert.Contains(Bench.Pass(2000), e => e is LeaseCall.Acquire);
    }
}
