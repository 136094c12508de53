namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Becoming leader: no failover waits for a TTL, and no campaign in progress has its lease taken over.</summary>
public sealed class LeaseTakeoverTests : ReplicaTestBase
{
    [Fact]
    public void A_voter_requests_pre_votes_after_the_election_timeout_even_if_the_silent_leader_holds_the_lease()
    {
        LoseLeader();
        Assert.All(Driver.Effects.OfType<Send>(), s => Assert.True(((VoteRequest)s.Request).PreVote));
        Assert.Equal(2, Driver.Effects.OfType<Send>().Count());
    }

    [Fact]
    public void A_candidate_with_a_pre_vote_majority_replaces_the_old_leaders_lease_and_then_requests_votes()
    {
        LoseLeader();
        Assert.Equal([new LeaseCall.Replace("t9")], Driver.Grant(2));
        Assert.Equal(new HardState(new(2), Peers.Disk(1)), Assert.IsType<Save>(Assert.Single(Driver.Step(Driver.GrantLease()))).Hard);
        Assert.Equal(2, Driver.Save().OfType<Send>().Count(s => s.Request is VoteRequest { PreVote: false }));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_campaign_ends_if_taking_over_the_old_leaders_lease_fails_or_has_an_unknown_outcome(bool unknown)
    {
        LoseLeader();
        Driver.Grant(2);
        Driver.Step(unknown ? new LeaseResponse.Unknown() : new LeaseResponse.Lost());
        Assert.Equal((Role.Follower, new Term(1)), (Driver.View.Role, Driver.View.Term));
        Assert.Empty(Driver.Effects.OfType<Send>());
    }

    [Fact]
    public void A_candidate_whose_pre_votes_are_refused_does_not_touch_the_leaders_lease()
    {
        LoseLeader();
        Driver.BothRefuse(VoteRefusal.HeardLeader, silence: 500);
        Assert.Equal(Role.Follower, Driver.View.Role);
        Assert.Empty(Driver.Effects.OfType<LeaseCall>());
    }

    [Fact]
    public void A_candidate_releases_a_lease_that_it_took_over_after_its_campaign_had_already_ended()
    {
        LoseLeader();
        Driver.Grant(2);
        Driver.ReceiveHeartbeat();
        Assert.Equal([new LeaseCall.Release("t1")], Driver.Step(Driver.GrantLease()));
    }

    [Fact]
    public void A_newly_started_voter_waits_an_election_timeout_before_campaigning_against_a_lease_holder()
    {
        FindLeaseHeld();
        FindLeaseHeld(after: 990);
        Assert.Equal(Role.Follower, Driver.View.Role);
        FindLeaseHeld(after: 200);
        Assert.Equal(Role.Candidate, Driver.View.Role);
    }

    [Fact]
    public void A_voter_waits_CampaignLimit_before_campaigning_against_a_new_lease_holder()
    {
        // Its holder may be in the middle of its campaign.
        Driver = new(terms: [1], uptime: 5000);
        FindLeaseHeld();
        FindLeaseHeld(after: 500, "t10");
        FindLeaseHeld(after: 900, "t10");
        Assert.Equal(Role.Follower, Driver.View.Role);
        FindLeaseHeld(after: 200, "t10");
        Assert.Equal(Role.Candidate, Driver.View.Role);
    }

    [Fact]
    public void A_follower_campaigns_early_if_the_leader_misses_two_heartbeats_and_refuses_connections()
    {
        Driver = new(terms: [1], uptime: 5000);
        FindLeaseHeld();
        Driver.ReceiveHeartbeat(token: "t9");
        Driver.AdvanceClock(900);
        Driver.ReceiveHeartbeat(token: "t9");
        Driver.AdvanceClock(100);
        Driver.ReceiveHeartbeat(token: "t9");
        Assert.Equal([new Probe(Peers.Name(2))], Driver.TickFor(250));
        Driver.Step(new ConnectionRefused(Peers.Name(2)));
        Assert.Single(Driver.Effects.OfType<LeaseCall.Acquire>());
        Driver.Step(Held("t9"));
        Assert.Equal(Role.Candidate, Driver.View.Role);
        Assert.Null(Assert.IsType<VoteResponse>(Driver.Receive(Peers.RequestPreVote(3, term: 2, last: Peers.At(1, 1)))).Refusal);
    }

    [Fact]
    public void A_follower_tries_to_acquire_the_lease_when_the_leader_disconnects_and_refuses_a_new_connection()
    {
        Driver.ReceiveHeartbeat();
        Driver.AdvanceClock(20);
        Assert.Equal([new Probe(Peers.Name(2))], Driver.Step(new ConnectionEnded(Peers.Name(2))));
        Assert.True(Driver.View.LeaderHeard);
        Driver.Step(new ConnectionRefused(Peers.Name(2)));
        Assert.Single(Driver.Effects.OfType<LeaseCall.Acquire>());
        Assert.False(Driver.View.LeaderHeard);
    }

    [Fact]
    public void A_follower_probes_a_disconnected_leader_again_before_the_next_heartbeat_is_due()
    {
        Driver.ReceiveHeartbeat();
        Driver.Step(new ConnectionEnded(Peers.Name(2)));
        Assert.Equal([new Probe(Peers.Name(2))], Driver.TickFor(40));
    }

    [Fact]
    public void A_voter_ends_its_election_backoff_when_a_candidate_with_an_outdated_log_requests_a_pre_vote()
    {
        Driver = new(terms: [1, 1]);
        Driver.StartCampaign();
        Driver.BothRefuse(VoteRefusal.HeardLeader, silence: 900);
        Assert.DoesNotContain(Driver.TickFor(50), e => e is LeaseCall.Acquire);
        Driver.Receive(Peers.RequestPreVote(3, term: 2, last: Peers.At(1, 1)));
        Assert.Contains(Driver.Effects, e => e is LeaseCall.Acquire);
    }

    [Fact]
    public void A_follower_does_not_suspect_the_leader_if_another_peer_disconnects_or_a_heartbeat_follows_the_disconnect()
    {
        Driver.ReceiveHeartbeat();
        Assert.Empty(Driver.Step(new ConnectionEnded(Peers.Name(3))));
        Driver.Step(new ConnectionEnded(Peers.Name(2)));
        Driver.AdvanceClock(50);
        Driver.ReceiveHeartbeat();
        Assert.Empty(Driver.Step(new ConnectionRefused(Peers.Name(2))));
        Assert.True(Driver.View.LeaderHeard);
    }

    [Fact]
    public void A_follower_ignores_a_failed_probe_of_the_leader_if_a_newer_message_from_the_leader_has_arrived()
    {
        Driver.ReceiveHeartbeat();
        Driver.TickFor(250);
        Driver.ReceiveHeartbeat();
        Driver.AdvanceClock(150);
        Assert.Empty(Driver.Step(new ConnectionRefused(Peers.Name(2))).OfType<LeaseCall>());
        Assert.True(Driver.View.LeaderHeard);
    }

    [Fact]
    public void A_follower_ignores_a_refused_connection_to_a_node_other_than_the_leader()
    {
        Driver.ReceiveHeartbeat();
        Driver.TickFor(250);
        Driver.Step(new ConnectionRefused(Peers.Name(3)));
        Assert.True(Driver.View.LeaderHeard);
    }

    /// <summary>n2 leads with token t9 for a while, and then is not heard for the silence.</summary>
    private void LoseLeader()
    {
        Driver = new(terms: [1], uptime: 5000);
        FindLeaseHeld();
        Driver.ReceiveHeartbeat(token: "t9");
        FindLeaseHeld(after: 1000);
        Assert.Equal(Role.Candidate, Driver.View.Role);
    }

    /// <summary>After so many milliseconds, n1 asks Redis for the lease, which another node holds.</summary>
    private void FindLeaseHeld(int after = 0, string token = "t9")
    {
        Driver.AdvanceClock(after);
        Driver.Tick();
        Driver.Step(Held(token));
    }

    private static LeaseResponse.HeldByOther Held(string token) => new(token, TimeSpan.FromSeconds(5));
}
