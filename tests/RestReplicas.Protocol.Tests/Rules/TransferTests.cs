namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Staying leader (transfer): a leader that is to go orders a voter to campaign, once, when that voter has everything.</summary>
public sealed class TransferTests : BenchTest
{
    [Fact]
    public void A_leader_sends_one_transfer_request_once_its_log_is_applied_and_the_target_has_caught_up()
    {
        Bench.Serve();
        Bench.Propose();
        Assert.DoesNotContain(Bench.Step(new TransferLeadership(Peers.Name(3))), e => e is Send);
        Bench.Save();
        Bench.Match(2, Bench.LastBatch(2));
        Assert.DoesNotContain(Bench.Apply(3), e => e is Send { Request: TransferRequest });
        var order = Assert.Single(Bench.Match(3, Bench.LastBatch(3)).OfType<Send>(), s => s.Request is TransferRequest);
        Assert.Equal((Peers.Name(3), Peers.At(2, 3)), (order.To, ((TransferRequest)order.Request).Last));
        Assert.DoesNotContain(Bench.PassAsLeader(500), e => e is Send { Request: TransferRequest });
    }

    [Fact]
    public void A_transfer_request_expires_when_the_leaders_transfer_timeout_ends()
    {
        Bench.Serve();
        Bench.Propose();
        Bench.Step(new TransferLeadership(Peers.Name(2)));
        Bench.Save();
        Bench.Match(3, Bench.LastBatch(3));
        Bench.Apply(3);
        Bench.PassAsLeader(400);
        var order = Bench.Match(2, Bench.LastBatch(2)).OfType<Send>().Select(s => s.Request).OfType<TransferRequest>().Single();
        Assert.Equal(TimeSpan.FromMilliseconds(600), order.Within);
    }

    [Fact]
    public void A_leader_accepts_writes_again_as_soon_as_its_transfer_request_is_rejected()
    {
        Bench.Serve();
        Bench.Step(new TransferLeadership(Peers.Name(2)));
        var order = Bench.LastSent(2);
        Assert.IsType<TransferRequest>(order.Request);
        Bench.Answer(order, new TransferResponse(Peers.Header(2, 2), 0, Obeyed: false));
        Assert.Null(Bench.View.TransferTo);
        Assert.Equal(Peers.At(2, 3), Bench.Propose());
    }

    [Fact]
    public void A_leadership_transfer_stays_in_progress_after_the_target_accepts_the_request()
    {
        Bench.Serve();
        Bench.Step(new TransferLeadership(Peers.Name(2)));
        Bench.Answer(Bench.LastSent(2), new TransferResponse(Peers.Header(2, 2), 0, Obeyed: true));
        Assert.Equal(Peers.Name(2), Bench.View.TransferTo);
    }

    [Fact]
    public void A_leadership_transfer_without_a_target_chooses_the_most_caught_up_voter()
    {
        Bench.Serve();
        Bench.Propose();
        Bench.Save();
        Bench.Match(3, Bench.LastBatch(3));
        Bench.Step(new TransferLeadership(null));
        Assert.Equal(Peers.Name(3), Bench.View.TransferTo);
    }

    [Fact]
    public void A_leader_accepts_no_writes_during_a_leadership_transfer_and_resumes_when_the_transfer_times_out()
    {
        Bench.Serve();
        Bench.Step(new TransferLeadership(Peers.Name(2)));
        Assert.Contains(Bench.Step(new Propose([new byte[] { 1 }])), e => e is NotProposed);
        Bench.PassAsLeader(1000);
        Assert.Null(Bench.View.TransferTo);
        Assert.Equal(Peers.At(2, 3), Bench.Propose());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(9)]
    public void A_leadership_transfer_to_the_leader_itself_or_to_an_unknown_node_is_refused(int to)
    {
        Bench.Serve();
        Assert.Single(Bench.Step(new TransferLeadership(Peers.Name(to))).OfType<TransferRefused>());
        Assert.Equal(Peers.At(2, 3), Bench.Propose());
    }

    [Fact]
    public void A_leadership_transfer_to_an_unresponsive_voter_is_refused()
    {
        Bench.Serve();
        for (var i = 0; i < 10; i++)
        {
            Bench.Pass(100);
            Bench.Match(3, Bench.LastHeartbeat(3));
        }

        Assert.True(Bench.View.Serving);
        Assert.Single(Bench.Step(new TransferLeadership(Peers.Name(2))).OfType<TransferRefused>());
    }

    [Fact]
    public void A_follower_that_accepts_a_transfer_request_starts_an_election_without_a_pre_vote()
    {
        Bench.Hear(token: "t9");
        Assert.True(Assert.IsType<TransferResponse>(Bench.Ask(Order())).Obeyed);
        Assert.Equal(new HardState(new(2), Peers.Disk(1)), Bench.Effects.OfType<Save>().Single().Hard);
        var requests = Bench.Save().OfType<Send>().Select(s => (VoteRequest)s.Request).ToList();
        Assert.All(requests, r => Assert.Equal((true, false, new Term(2)), (r.Ordered, r.PreVote, r.Header.Term)));
        Assert.Equal(2, requests.Count);
    }

    [Fact]
    public void A_follower_refuses_a_duplicate_transfer_request_but_accepts_a_request_of_a_later_term()
    {
        Bench.Hear(token: "t9");
        var order = Order();
        Bench.Ask(order);
        Assert.IsType<RefusedResponse>(Bench.Ask(order));

        Bench.Save();
        Bench.Ask(Peers.Heartbeat(2, 3));
        Bench.Save();
        Assert.True(Assert.IsType<TransferResponse>(Bench.Ask(Order() with { Header = Peers.Header(2, 3) })).Obeyed);
    }

    [Fact]
    public void A_transfer_request_with_the_wrong_sender_last_position_or_process_nonce_is_rejected()
    {
        Bench.Hear(token: "t9");
        AssertDisobeyed(Order() with { Header = Peers.Header(3, 1) });
        AssertDisobeyed(Order() with { Header = Peers.Header(2, 1, disk: 22) });
        AssertDisobeyed(Order() with { Last = Peers.At(1, 2) });
        AssertDisobeyed(Order() with { Stamp = new(78, Bench.Now) });
    }

    [Fact]
    public void A_follower_rejects_a_transfer_request_that_arrives_after_its_deadline()
    {
        Bench.Hear(token: "t9");
        var order = Order();
        Bench.Sleep(501);
        Bench.Hear();
        AssertDisobeyed(order);
    }

    [Theory]
    [InlineData(new long[] { 1 }, null)]
    [InlineData(new long[] { 1, 1 }, VoteRefusal.LogBehind)]
    public void A_voter_that_hears_a_leader_still_votes_for_a_transfer_target_unless_the_targets_log_is_behind(
        long[] ownLog, VoteRefusal? refusal)
    {
        Bench = new(terms: ownLog);
        Bench.Hear(token: "t9");
        var vote = Bench.AskAndSave(Peers.AskForVote(3, term: 2, last: Peers.At(1, 1)) with { Ordered = true });
        Assert.Equal(refusal, Assert.IsType<VoteResponse>(vote).Refusal);
    }

    [Fact]
    public void A_leader_elected_by_transfer_replaces_the_previous_leaders_lease_before_it_expires()
    {
        Bench.Hear(token: "t9");
        Bench.Ask(Order());
        Bench.Save();
        Bench.AllGrant();
        Assert.Equal(Role.Leader, Bench.View.Role);
        Assert.Contains(new LeaseCall.Replace("t9"), Bench.Pass(10));
    }

    [Fact]
    public void With_StepDownOnLoss_a_leader_elected_by_transfer_steps_down_after_CampaignLimit_without_a_lease()
    {
        TakeOverUnderTheStrictRule();
        Bench.PassAsLeader(990);
        Assert.Equal(Role.Leader, Bench.View.Role);
        Bench.PassAsLeader(10);
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void With_StepDownOnLoss_a_leader_elected_by_transfer_stays_leader_once_it_has_the_lease()
    {
        TakeOverUnderTheStrictRule();
        Bench.Tick();
        Bench.Step(Bench.Granted());
        Bench.PassAsLeader(2000);
        Assert.Equal(Role.Leader, Bench.View.Role);
    }

    [Fact]
    public void With_StepDownOnLoss_a_candidate_that_lost_its_lease_steps_down_right_after_winning()
    {
        Bench = new(terms: [1], with: Strict);
        Bench.Stand();
        Bench.AllGrant();
        Bench.Step(new LeaseAnswer.Lost());
        Bench.Save();
        Bench.AllGrant();
        Bench.Pass(10);
        Assert.Equal((Role.Follower, new Term(2)), (Bench.View.Role, Bench.View.Term));
        Assert.Contains("StepDown", Bench.View.Refusal, StringComparison.Ordinal);
    }

    private static ReplicaOptions Strict(ReplicaOptions options) => options with { Lease = new() { StepDownOnLoss = true } };

    private void TakeOverUnderTheStrictRule()
    {
        Bench = new(terms: [1], with: Strict);
        Bench.Hear(token: "t9");
        Bench.Ask(Order());
        Bench.Save();
        Bench.AllGrant();
        Assert.Equal(Role.Leader, Bench.View.Role);
    }

    private TransferRequest Order() =>
        new(Peers.Header(2, 1), Bench.View.Last, new(77, Bench.Now), TimeSpan.FromMilliseconds(500));

    private void AssertDisobeyed(TransferRequest order)
    {
        Assert.False(Assert.IsType<TransferResponse>(Bench.Ask(order)).Obeyed);
        Assert.Equal((Role.Follower, new Term(1)), (Bench.View.Role, Bench.View.Term));
    }
}
