namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Staying leader (transfer): a leader that is to go orders a voter to campaign, once, when that voter has everything.</summary>
public sealed class TransferTests : ReplicaTestBase
{
    [Fact]
    public void A_leader_sends_one_transfer_request_once_its_log_is_applied_and_the_target_has_caught_up()
    {
        Driver.ElectAndServe();
        Driver.Propose();
        Assert.DoesNotContain(Driver.Step(new TransferLeadership(Peers.Name(3))), e => e is Send);
        Driver.Save();
        Driver.Ack(2, Driver.LastBatch(2));
        Assert.DoesNotContain(Driver.Apply(3), e => e is Send { Request: TransferRequest });
        var order = Assert.Single(Driver.Ack(3, Driver.LastBatch(3)).OfType<Send>(), s => s.Request is TransferRequest);
        Assert.Equal((Peers.Name(3), Peers.At(2, 3)), (order.To, ((TransferRequest)order.Request).Last));
        Assert.DoesNotContain(Driver.TickAndAckFor(500), e => e is Send { Request: TransferRequest });
    }

    [Fact]
    public void A_transfer_request_expires_when_the_leaders_transfer_timeout_ends()
    {
        Driver.ElectAndServe();
        Driver.Propose();
        Driver.Step(new TransferLeadership(Peers.Name(2)));
        Driver.Save();
        Driver.Ack(3, Driver.LastBatch(3));
        Driver.Apply(3);
        Driver.TickAndAckFor(400);
        var order = Driver.Ack(2, Driver.LastBatch(2)).OfType<Send>().Select(s => s.Request).OfType<TransferRequest>().Single();
        Assert.Equal(TimeSpan.FromMilliseconds(600), order.Within);
    }

    [Fact]
    public void A_leader_accepts_writes_again_as_soon_as_its_transfer_request_is_rejected()
    {
        Driver.ElectAndServe();
        Driver.Step(new TransferLeadership(Peers.Name(2)));
        var order = Driver.LastSent(2);
        Assert.IsType<TransferRequest>(order.Request);
        Driver.Respond(order, new TransferResponse(Peers.Header(2, 2), 0, Obeyed: false));
        Assert.Null(Driver.View.TransferTo);
        Assert.Equal(Peers.At(2, 3), Driver.Propose());
    }

    [Fact]
    public void A_leadership_transfer_stays_in_progress_after_the_target_accepts_the_request()
    {
        Driver.ElectAndServe();
        Driver.Step(new TransferLeadership(Peers.Name(2)));
        Driver.Respond(Driver.LastSent(2), new TransferResponse(Peers.Header(2, 2), 0, Obeyed: true));
        Assert.Equal(Peers.Name(2), Driver.View.TransferTo);
    }

    [Fact]
    public void A_leadership_transfer_without_a_target_chooses_the_most_caught_up_voter()
    {
        Driver.ElectAndServe();
        Driver.Propose();
        Driver.Save();
        Driver.Ack(3, Driver.LastBatch(3));
        Driver.Step(new TransferLeadership(null));
        Assert.Equal(Peers.Name(3), Driver.View.TransferTo);
    }

    [Fact]
    public void A_leader_accepts_no_writes_during_a_leadership_transfer_and_resumes_when_the_transfer_times_out()
    {
        Driver.ElectAndServe();
        Driver.Step(new TransferLeadership(Peers.Name(2)));
        Assert.Contains(Driver.Step(new Propose([new byte[] { 1 }])), e => e is NotProposed);
        Driver.TickAndAckFor(1000);
        Assert.Null(Driver.View.TransferTo);
        Assert.Equal(Peers.At(2, 3), Driver.Propose());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(9)]
    public void A_leadership_transfer_to_the_leader_itself_or_to_an_unknown_node_is_refused(int to)
    {
        Driver.ElectAndServe();
        Assert.Single(Driver.Step(new TransferLeadership(Peers.Name(to))).OfType<TransferRefused>());
        Assert.Equal(Peers.At(2, 3), Driver.Propose());
    }

    [Fact]
    public void A_leadership_transfer_to_an_unresponsive_voter_is_refused()
    {
        Driver.ElectAndServe();
        for (var i = 0; i < 10; i++)
        {
            Driver.TickFor(100);
            Driver.Ack(3, Driver.LastHeartbeat(3));
        }

        Assert.True(Driver.View.Serving);
        Assert.Single(Driver.Step(new TransferLeadership(Peers.Name(2))).OfType<TransferRefused>());
    }

    [Fact]
    public void A_follower_that_accepts_a_transfer_request_starts_an_election_without_a_pre_vote()
    {
        Driver.ReceiveHeartbeat(token: "t9");
        Assert.True(Assert.IsType<TransferResponse>(Driver.Receive(NewTransferRequest())).Obeyed);
        Assert.Equal(new HardState(new(2), Peers.Disk(1)), Driver.Effects.OfType<Save>().Single().Hard);
        var requests = Driver.Save().OfType<Send>().Select(s => (VoteRequest)s.Request).ToList();
        Assert.All(requests, r => Assert.Equal((true, false, new Term(2)), (r.Ordered, r.PreVote, r.Header.Term)));
        Assert.Equal(2, requests.Count);
    }

    [Fact]
    public void A_follower_refuses_a_duplicate_transfer_request_but_accepts_a_request_of_a_later_term()
    {
        Driver.ReceiveHeartbeat(token: "t9");
        var order = NewTransferRequest();
        Driver.Receive(order);
        Assert.IsType<RefusedResponse>(Driver.Receive(order));

        Driver.Save();
        Driver.Receive(Peers.Heartbeat(2, 3));
        Driver.Save();
        Assert.True(Assert.IsType<TransferResponse>(Driver.Receive(NewTransferRequest() with { Header = Peers.Header(2, 3) })).Obeyed);
    }

    [Fact]
    public void A_follower_rejects_a_transfer_request_from_a_non_leader_or_for_another_log_position_or_another_process()
    {
        Driver.ReceiveHeartbeat(token: "t9");
        AssertRejected(NewTransferRequest() with { Header = Peers.Header(3, 1) });
        AssertRejected(NewTransferRequest() with { Header = Peers.Header(2, 1, disk: 22) });
        AssertRejected(NewTransferRequest() with { Last = Peers.At(1, 2) });
        AssertRejected(NewTransferRequest() with { Stamp = new(78, Driver.Now) });
    }

    [Fact]
    public void A_follower_rejects_a_transfer_request_that_arrives_after_its_deadline()
    {
        Driver.ReceiveHeartbeat(token: "t9");
        var order = NewTransferRequest();
        Driver.AdvanceClock(501);
        Driver.ReceiveHeartbeat();
        AssertRejected(order);
    }

    [Theory]
    [InlineData(new long[] { 1 }, null)]
    [InlineData(new long[] { 1, 1 }, VoteRefusal.LogBehind)]
    public void A_voter_with_a_live_leader_still_votes_for_a_transfer_target_whose_log_is_up_to_date(
        long[] ownLog, VoteRefusal? refusal)
    {
        Driver = new(terms: ownLog);
        Driver.ReceiveHeartbeat(token: "t9");
        var vote = Driver.ReceiveAndSave(Peers.RequestVote(3, term: 2, last: Peers.At(1, 1)) with { Ordered = true });
        Assert.Equal(refusal, Assert.IsType<VoteResponse>(vote).Refusal);
    }

    [Fact]
    public void A_leader_elected_by_transfer_takes_over_the_previous_leaders_lease_without_waiting_for_expiry()
    {
        Driver.ReceiveHeartbeat(token: "t9");
        Driver.Receive(NewTransferRequest());
        Driver.Save();
        Driver.AllGrant();
        Assert.Equal(Role.Leader, Driver.View.Role);
        Assert.Contains(new LeaseCall.Replace("t9"), Driver.TickFor(10));
    }

    [Fact]
    public void With_StepDownOnLoss_a_leader_elected_by_transfer_steps_down_after_CampaignLimit_without_a_lease()
    {
        TakeOverWithStepDownOnLoss();
        Driver.TickAndAckFor(990);
        Assert.Equal(Role.Leader, Driver.View.Role);
        Driver.TickAndAckFor(10);
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void With_StepDownOnLoss_a_leader_elected_by_transfer_stays_leader_once_it_has_the_lease()
    {
        TakeOverWithStepDownOnLoss();
        Driver.Tick();
        Driver.Step(Driver.GrantLease());
        Driver.TickAndAckFor(2000);
        Assert.Equal(Role.Leader, Driver.View.Role);
    }

    [Fact]
    public void With_StepDownOnLoss_a_candidate_that_lost_its_lease_steps_down_right_after_winning()
    {
        Driver = new(terms: [1], with: WithStepDownOnLoss);
        Driver.StartCampaign();
        Driver.AllGrant();
        Driver.Step(new LeaseResponse.Lost());
        Driver.Save();
        Driver.AllGrant();
        Driver.TickFor(10);
        Assert.Equal((Role.Follower, new Term(2)), (Driver.View.Role, Driver.View.Term));
        Assert.Contains("StepDown", Driver.View.Refusal, StringComparison.Ordinal);
    }

    private static ReplicaOptions WithStepDownOnLoss(ReplicaOptions options) => options with { Lease = new() { StepDownOnLoss = true } };

    private void TakeOverWithStepDownOnLoss()
    {
        Driver = new(terms: [1], with: WithStepDownOnLoss);
        Driver.ReceiveHeartbeat(token: "t9");
        Driver.Receive(NewTransferRequest());
        Driver.Save();
        Driver.AllGrant();
        Assert.Equal(Role.Leader, Driver.View.Role);
    }

    private TransferRequest NewTransferRequest() =>
        new(Peers.Header(2, 1), Driver.View.Last, new(77, Driver.Now), TimeSpan.FromMilliseconds(500));

    private void AssertRejected(TransferRequest order)
    {
        Assert.False(Assert.IsType<TransferResponse>(Driver.Receive(order)).Obeyed);
        Assert.Equal((Role.Follower, new Term(1)), (Driver.View.Role, Driver.View.Term));
    }
}
