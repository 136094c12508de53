namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Becoming leader, usurping: no failover waits for a TTL, and no campaign under way is robbed of its lease.</summary>
public sealed class UsurpingTests : BenchTest
{
    [Fact]
    public void After_the_silence_a_voter_asks_for_pre_votes_while_a_silent_leader_holds_the_lease()
    {
        LoseLeader();
        Assert.All(Bench.Effects.OfType<Send>(), s => Assert.True(((VoteRequest)s.Request).PreVote));
        Assert.Equal(2, Bench.Effects.OfType<Send>().Count());
    }

    [Fact]
    public void With_a_majority_it_replaces_the_lease_and_then_asks_for_votes()
    {
        LoseLeader();
        Assert.Equal([new LeaseCall.Replace("t9")], Bench.Grant(2));
        Assert.Equal(new HardState(new(2), Peers.Disk(1)), Assert.IsType<Save>(Assert.Single(Bench.Step(Bench.Granted()))).Hard);
        Assert.Equal(2, Bench.Save().OfType<Send>().Count(s => s.Request is VoteRequest { PreVote: false }));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failed_or_unknown_compare_and_set_is_a_refusal(bool unknown)
    {
        LoseLeader();
        Bench.Grant(2);
        Bench.Step(unknown ? new LeaseAnswer.Unknown() : new LeaseAnswer.Lost());
        Assert.Equal((Role.Follower, new Term(1)), (Bench.View.Role, Bench.View.Term));
        Assert.Empty(Bench.Effects.OfType<Send>());
    }

    [Fact]
    public void Refused_it_leaves_the_lease_where_it_is()
    {
        LoseLeader();
        Bench.BothRefuse(VoteRefusal.HeardLeader, silence: 500);
        Assert.Equal(Role.Follower, Bench.View.Role);
        Assert.Empty(Bench.Effects.OfType<LeaseCall>());
    }

    [Fact]
    public void A_lease_that_was_replaced_after_the_campaign_ended_is_given_back()
    {
        LoseLeader();
        Bench.Grant(2);
        Bench.Hear();
        Assert.Equal([new LeaseCall.Release("t1")], Bench.Step(Bench.Granted()));
    }

    [Fact]
    public void A_voter_that_just_started_usurps_nobody()
    {
        FindLeaseHeld();
        FindLeaseHeld(after: 990);
        Assert.Equal(Role.Follower, Bench.View.Role);
        FindLeaseHeld(after: 200);
        Assert.Equal(Role.Candidate, Bench.View.Role);
    }

    [Fact]
    public void A_token_first_seen_less_than_a_campaign_ago_is_left_alone()
    {
        // Its holder may be in the middle of its campaign.
        Bench = new(terms: [1], silentFor: 5000);
        FindLeaseHeld();
        FindLeaseHeld(after: 500, "t10");
        FindLeaseHeld(after: 900, "t10");
        Assert.Equal(Role.Follower, Bench.View.Role);
        FindLeaseHeld(after: 200, "t10");
        Assert.Equal(Role.Candidate, Bench.View.Role);
    }

    [Fact]
    public void A_refused_connection_after_two_missed_heartbeats_ends_the_silence_early()
    {
        Bench = new(terms: [1], silentFor: 5000);
        FindLeaseHeld();
        Bench.Hear(token: "t9");
        Bench.Sleep(900);
        Bench.Hear(token: "t9");
        Bench.Sleep(100);
        Bench.Hear(token: "t9");
        Assert.Equal([new Probe(Peers.Name(2))], Bench.Pass(250));
        Bench.Step(new ConnectionRefused(Peers.Name(2)));
        Assert.Single(Bench.Effects.OfType<LeaseCall.Acquire>());
        Bench.Step(Held("t9"));
        Assert.Equal(Role.Candidate, Bench.View.Role);
        Assert.Null(Assert.IsType<VoteResponse>(Bench.Ask(Peers.AskForPreVote(3, term: 2, last: Peers.At(1, 1)))).Refusal);
    }

    [Fact]
    public void When_the_leaders_connection_ends_its_port_tells_at_once_whether_it_is_gone()
    {
        Bench.Hear();
        Bench.Sleep(20);
        Assert.Equal([new Probe(Peers.Name(2))], Bench.Step(new ConnectionEnded(Peers.Name(2))));
        Assert.True(Bench.View.LeaderHeard);
        Bench.Step(new ConnectionRefused(Peers.Name(2)));
        Assert.Single(Bench.Effects.OfType<LeaseCall.Acquire>());
        Assert.False(Bench.View.LeaderHeard);
    }

    [Fact]
    public void Where_its_port_is_still_open_it_is_tried_again_before_a_heartbeat_is_due()
    {
        Bench.Hear();
        Bench.Step(new ConnectionEnded(Peers.Name(2)));
        Assert.Equal([new Probe(Peers.Name(2))], Bench.Pass(40));
    }

    [Fact]
    public void A_voter_that_heard_a_leader_hears_none_when_it_stands_so_whoever_it_refused_and_is_ahead_waits_no_longer()
    {
        Bench = new(terms: [1, 1]);
        Bench.Stand();
        Bench.BothRefuse(VoteRefusal.HeardLeader, silence: 900);
        Assert.DoesNotContain(Bench.Pass(50), e => e is LeaseCall.Acquire);
        Bench.Ask(Peers.AskForPreVote(3, term: 2, last: Peers.At(1, 1)));
        Assert.Contains(Bench.Effects, e => e is LeaseCall.Acquire);
    }

    [Fact]
    public void A_connection_that_a_living_leader_has_ended_means_nothing_nor_does_another_nodes()
    {
        Bench.Hear();
        Assert.Empty(Bench.Step(new ConnectionEnded(Peers.Name(3))));
        Bench.Step(new ConnectionEnded(Peers.Name(2)));
        Bench.Sleep(50);
        Bench.Hear();
        Assert.Empty(Bench.Step(new ConnectionRefused(Peers.Name(2))));
        Assert.True(Bench.View.LeaderHeard);
    }

    [Fact]
    public void A_refused_connection_of_a_leader_that_was_heard_meanwhile_means_nothing()
    {
        Bench.Hear();
        Bench.Pass(250);
        Bench.Hear();
        Bench.Sleep(150);
        Assert.Empty(Bench.Step(new ConnectionRefused(Peers.Name(2))).OfType<LeaseCall>());
        Assert.True(Bench.View.LeaderHeard);
    }

    [Fact]
    public void A_refused_connection_of_another_node_means_nothing()
    {
        Bench.Hear();
        Bench.Pass(250);
        Bench.Step(new ConnectionRefused(Peers.Name(3)));
        Assert.True(Bench.View.LeaderHeard);
    }

    /// <summary>n2 leads with token t9 for a while, and then is not heard for the silence.</summary>
    private void LoseLeader()
    {
        Bench = new(terms: [1], silentFor: 5000);
        FindLeaseHeld();
        Bench.Hear(token: "t9");
        FindLeaseHeld(after: 1000);
        Assert.Equal(Role.Candidate, Bench.View.Role);
    }

    /// <summary>After so many milliseconds, n1 asks Redis for the lease, which another node holds.</summary>
    private void FindLeaseHeld(int after = 0, string token = "t9")
    {
        Bench.Sleep(after);
        Bench.Tick();
        Bench.Step(Held(token));
    }

    private static LeaseAnswer.HeldByOther Held(string token) => new(token, TimeSpan.FromSeconds(5));
}
