namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Staying leader (transfer): a leader that is to go orders a voter to campaign, once, when that voter has everything.</summary>
public sealed class TransferTests : BenchTest
{
    [Fact]
    public void A_leader_orders_its_successor_when_all_is_applied_here_and_held_there()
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
    public void The_order_is_void_when_the_leader_serves_on()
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
    public void A_refused_order_ends_the_transfer_at_once()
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
    public void An_obeyed_order_does_not_end_the_transfer()
    {
        Bench.Serve();
        Bench.Step(new TransferLeadership(Peers.Name(2)));
        Bench.Answer(Bench.LastSent(2), new TransferResponse(Peers.Header(2, 2), 0, Obeyed: true));
        Assert.Equal(Peers.Name(2), Bench.View.TransferTo);
    }

    [Fact]
    public void The_most_caught_up_voter_is_chosen_if_none_is_named()
    {
        Bench.Serve();
        Bench.Propose();
        Bench.Save();
        Bench.Match(3, Bench.LastBatch(3));
        Bench.Step(new TransferLeadership(null));
        Assert.Equal(Peers.Name(3), Bench.View.TransferTo);
    }

    [Fact]
    public void New_writes_are_held_back_until_the_transfer_is_over_and_then_taken_again()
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
    public void Leadership_is_not_handed_to_itself_or_to_a_stranger(int to)
    {
        Bench.Serve();
        Assert.Single(Bench.Step(new TransferLeadership(Peers.Name(to))).OfType<TransferRefused>());
        Assert.Equal(Peers.At(2, 3), Bench.Propose());
    }

    [Fact]
    public void Leadership_is_not_handed_to_a_voter_that_does_not_answer()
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
    public void A_follower_obeys_its_leader_once_and_its_voters_need_not_wait_for_silence()
    {
        Bench.Hear(token: "t9");
        Assert.True(Assert.IsType<TransferResponse>(Bench.Ask(Order())).Obeyed);
        Assert.Equal(new HardState(new(2), Peers.Disk(1)), Bench.Effects.OfType<Save>().Single().Hard);
        var requests = Bench.Save().OfType<Send>().Select(s => (VoteRequest)s.Request).ToList();
        Assert.All(requests, r => Assert.Equal((true, false, new Term(2)), (r.Ordered, r.PreVote, r.Header.Term)));
        Assert.Equal(2, requests.Count);
    }

    [Fact]
    public void An_order_is_not_obeyed_twice_but_that_of_a_later_leader_is()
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
    public void An_order_from_another_than_the_leader_for_a_longer_log_or_for_another_process_is_not_obeyed()
    {
        Bench.Hear(token: "t9");
        AssertDisobeyed(Order() with { Header = Peers.Header(3, 1) });
        AssertDisobeyed(Order() with { Header = Peers.Header(2, 1, disk: 22) });
        AssertDisobeyed(Order() with { Last = Peers.At(1, 2) });
        AssertDisobeyed(Order() with { Stamp = new(78, Bench.Now) });
    }

    [Fact]
    public void An_order_that_was_delayed_past_its_deadline_is_not_obeyed()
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
    public void An_ordered_candidate_is_judged_by_its_log_although_the_leader_is_heard(long[] ownLog, VoteRefusal? refusal)
    {
        Bench = new(terms: ownLog);
        Bench.Hear(token: "t9");
        var vote = Bench.AskAndSave(Peers.AskForVote(3, term: 2, last: Peers.At(1, 1)) with { Ordered = true });
        Assert.Equal(refusal, Assert.IsType<VoteResponse>(vote).Refusal);
    }

    [Fact]
    public void An_ordered_leader_replaces_its_predecessors_lease_without_waiting_for_its_end()
    {
        Bench.Hear(token: "t9");
        Bench.Ask(Order());
        Bench.Save();
        Bench.AllGrant();
        Assert.Equal(Role.Leader, Bench.View.Role);
        Assert.Contains(new LeaseCall.Replace("t9"), Bench.Pass(10));
    }

    [Fact]
    public void Under_the_strict_rule_an_ordered_leader_has_CampaignLimit_to_get_the_lease()
    {
        TakeOverUnderTheStrictRule();
        Bench.PassAsLeader(990);
        Assert.Equal(Role.Leader, Bench.View.Role);
        Bench.PassAsLeader(10);
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void Under_the_strict_rule_an_ordered_leader_with_the_lease_stays()
    {
        TakeOverUnderTheStrictRule();
        Bench.Tick();
        Bench.Step(Bench.Granted());
        Bench.PassAsLeader(2000);
        Assert.Equal(Role.Leader, Bench.View.Role);
    }

    [Fact]
    public void Under_the_strict_rule_only_an_ordered_leader_is_waited_for()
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
