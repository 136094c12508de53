namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Becoming leader: lease, pre-vote, own vote on disk, votes, noop; or give up at once and wait as the reason says.</summary>
public sealed class CampaignTests : ReplicaTestBase
{
    [Fact]
    public void A_candidate_requests_pre_votes_for_the_next_term_from_all_other_voters_without_saving_anything()
    {
        Driver = new(terms: [1, 4], term: 6);
        Driver.StartCampaign();
        Assert.Equal([Peers.Name(2), Peers.Name(3)], Driver.Effects.OfType<Send>().Select(s => s.To));
        var request = Assert.IsType<VoteRequest>(Driver.LastSent(2).Request);
        Assert.True(request.PreVote);
        Assert.Equal(new Term(7), request.Header.Term);
        Assert.Equal(Peers.At(4, 2), request.Last);
        Assert.Empty(Driver.Effects.OfType<Save>());
        Assert.Equal(new Term(6), Driver.View.Term);
    }

    [Fact]
    public void A_candidate_requests_votes_only_after_its_own_vote_is_saved()
    {
        Driver.StartCampaign();
        Driver.Grant(2);
        Assert.Equal(new HardState(new(2), Peers.Disk(1)), Assert.Single(Driver.Effects.OfType<Save>()).Hard);
        Assert.Empty(Driver.Effects.OfType<Send>());

        Driver.Save();
        Assert.Equal(2, Driver.Effects.OfType<Send>().Count(s => s.Request is VoteRequest { PreVote: false, Header.Term.Value: 2 }));
        Assert.Equal(Role.Candidate, Driver.View.Role);
    }

    [Fact]
    public void A_campaign_that_ends_before_its_own_vote_is_saved_names_the_disk()
    {
        Driver.StartCampaign();
        Driver.Grant(2);

        Driver.TickFor((int)Driver.Options.CampaignLimit.TotalMilliseconds);

        Assert.Equal("this node's disk did not save its own vote in time", Driver.View.Refusal);
    }

    [Fact]
    public void An_elected_candidate_becomes_leader_and_appends_a_noop_in_its_term()
    {
        Driver = new(terms: [1, 1]);
        Driver.Elect();
        Assert.Equal(Peers.At(2, 3), Driver.View.Last);
        Assert.Equal(ReplicaDriver.Self, Driver.View.Leader);
        Assert.False(Driver.View.Serving);
        Assert.Equal(Peers.At(1, 2), ((AppendRequest)Driver.LastBatch(2).Request).Previous);
    }

    [Fact]
    public void A_new_leader_accepts_writes_only_after_its_noop_is_applied()
    {
        Driver.Elect();
        Assert.IsType<NotProposed>(Assert.Single(Driver.Step(new Propose([new byte[] { 1 }]))));
        Driver.Commit();
        Assert.IsType<NotProposed>(Assert.Single(Driver.Step(new Propose([new byte[] { 1 }]))));
        Driver.Apply(2);
        Assert.Equal(Peers.At(2, 3), Driver.Propose());
    }

    [Fact]
    public void A_pre_vote_from_a_disk_id_that_is_not_in_the_configuration_is_not_counted()
    {
        Driver.StartCampaign();
        Driver.Respond(Driver.LastSent(2), Peers.Grant(2, Driver.LastSent(2)) with { Header = Peers.Header(2, 1, disk: 22) });
        Assert.Equal(Role.Candidate, Driver.View.Role);
        Assert.Empty(Driver.Effects);
        Driver.Respond(Driver.LastSent(3), Peers.Grant(3, Driver.LastSent(3)) with { Header = Peers.Header(3, 1, disk: 33) });
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void A_duplicate_pre_vote_from_the_same_voter_is_counted_once()
    {
        Driver = new(terms: [1], voters: 5);
        Driver.StartCampaign();
        var send = Driver.LastSent(2);
        Driver.Respond(send, Peers.Grant(2, send));
        Driver.Respond(send, Peers.Grant(2, send));
        Assert.Empty(Driver.Effects);
        Driver.Grant(3);
        Assert.Single(Driver.Effects.OfType<Save>());
    }

    [Fact]
    public void A_late_pre_vote_is_not_counted_as_a_vote()
    {
        Driver.StartCampaign();
        var late = Driver.LastSent(3);
        Driver.Grant(2);
        Driver.Save();
        Driver.Respond(late, Peers.Grant(3, late));
        Assert.Equal(Role.Candidate, Driver.View.Role);
    }

    [Fact]
    public void A_pre_vote_counts_even_if_the_voter_is_already_in_the_next_term()
    {
        Driver.StartCampaign();
        Driver.Respond(Driver.LastSent(2), Peers.Grant(2, Driver.LastSent(2)) with { Header = Peers.Header(2, term: 2) });
        Assert.Equal(new HardState(new(2), Peers.Disk(1)), Assert.Single(Driver.Effects.OfType<Save>()).Hard);
    }

    [Fact]
    public void A_candidate_refused_by_a_voter_with_a_higher_term_adopts_that_term_and_becomes_a_follower()
    {
        Driver.StartCampaign();
        Driver.Respond(Driver.LastSent(2), Peers.OlderTerm(2, term: 8));
        Assert.Equal((Role.Follower, new Term(8)), (Driver.View.Role, Driver.View.Term));
        Assert.Contains(new LeaseCall.Release("t1"), Driver.Effects);
    }

    [Fact]
    public void A_candidate_that_hears_a_leader_of_its_term_becomes_a_follower_and_releases_the_lease()
    {
        Driver.StartCampaign();
        Driver.ReceiveHeartbeat();
        Assert.Equal((Role.Follower, Peers.Name(2)), (Driver.View.Role, Driver.View.Leader));
        Assert.Contains(new LeaseCall.Release("t1"), Driver.Effects);
    }

    [Fact]
    public void A_candidate_gives_up_and_releases_the_lease_after_CampaignLimit()
    {
        Driver.StartCampaign();
        Assert.Empty(Driver.TickFor(990));
        Assert.Contains(new LeaseCall.Release("t1"), Driver.TickFor(10));
        Assert.Equal(Role.Follower, Driver.View.Role);
    }

    [Fact]
    public void A_candidate_refused_because_voters_still_have_a_leader_retries_after_their_election_timeout()
    {
        Driver.StartCampaign();
        Driver.Respond(Driver.LastSent(2), Peers.Refuse(2, Driver.LastSent(2), VoteRefusal.HeardLeader, silence: 700));
        Driver.Respond(Driver.LastSent(3), Peers.Refuse(3, Driver.LastSent(3), VoteRefusal.HeardLeader, silence: 300));
        Assert.Equal(Role.Follower, Driver.View.Role);
        Assert.InRange(Driver.TickUntil<LeaseCall.Acquire>(), 700, 760);
    }

    [Fact]
    public void A_candidate_whose_log_is_behind_backs_off_exponentially_up_to_twice_the_election_timeout()
    {
        List<int> waits = [];
        for (var i = 0; i < 6; i++)
        {
            Driver.StartCampaign();
            Driver.BothRefuse(VoteRefusal.LogBehind);
            var before = Driver.Now;
            Driver.TickUntil<LeaseCall.Acquire>();
            Driver.Step(new LeaseResponse.Unknown());
            waits.Add((int)(Driver.Now.Clock - before.Clock).TotalMilliseconds);
        }

        Assert.InRange(waits[0], 250, 510);
        Assert.InRange(waits[1], 500, 1010);
        Assert.All(waits[2..], w => Assert.InRange(w, 1000, 2010));
        Assert.Contains("newer log", Driver.View.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_leaders_heartbeat_resets_the_campaign_backoff_of_a_refused_candidate()
    {
        Driver.StartCampaign();
        Driver.BothRefuse(VoteRefusal.HeardLeader, silence: 9000);
        Driver.TickFor(10);
        Driver.ReceiveHeartbeat();
        Assert.Equal(1000, Driver.TickUntil<LeaseCall.Acquire>());
    }

    [Fact]
    public void A_voter_that_learns_of_its_removal_does_not_campaign_until_a_leader_contacts_it_again()
    {
        Driver.StartCampaign();
        var omitted = Peers.Refuse(2, Driver.LastSent(2), VoteRefusal.LogBehind) with { OmitsCandidate = true };
        Driver.Respond(Driver.LastSent(2), omitted);
        Driver.Respond(Driver.LastSent(3), Peers.Refuse(3, Driver.LastSent(3), VoteRefusal.LogBehind));
        Assert.Empty(Driver.TickFor(20_000).ExceptAnnouncements());

        Driver.ReceiveHeartbeat();
        Assert.Contains(Driver.TickFor(1010), e => e is LeaseCall.Acquire);
    }

    [Fact]
    public void A_node_whose_disk_id_is_not_in_the_configuration_never_campaigns()
    {
        Driver = new(terms: [1], isVoter: false);
        Assert.Empty(Driver.TickFor(20_000).ExceptAnnouncements());
    }

    [Fact]
    public void A_node_whose_save_failed_does_not_campaign_until_a_save_succeeds()
    {
        Driver = new(terms: [1, 1], term: 3, votedFor: 2, saveFailed: true);
        Assert.Equal(
            new HardState(new(3), Peers.Disk(2)),
            Assert.IsType<Save>(Assert.Single(Driver.TickFor(5000).ExceptAnnouncements())).Hard);
        Driver.Save();
        Assert.Contains(Driver.Tick(), e => e is LeaseCall.Acquire);
    }

    [Fact]
    public void A_candidate_whose_save_hangs_gives_up_and_does_not_campaign_until_the_save_completes()
    {
        Driver = new(terms: [1], with: o => o with { CampaignLimit = TimeSpan.FromSeconds(30) });
        Driver.StartCampaign();
        Driver.Grant(2);
        Assert.Single(Driver.Effects.OfType<Save>());
        Assert.Empty(Driver.TickFor(2000).ExceptAnnouncements());
        Assert.Equal([new LeaseCall.Release("t1")], Driver.TickFor(10_000).ExceptAnnouncements());
        Driver.Save();
        Assert.Contains(Driver.TickFor(10), e => e is LeaseCall.Acquire);
    }

    /// <summary>On a starved machine all takes longer; where answers come, the limit is what it was.</summary>
    [Fact]
    public void The_campaign_timeout_doubles_after_each_unanswered_campaign_until_the_node_finds_a_leader()
    {
        foreach (var length in new[] { 1000, 2000, 4000, 8000, 8000 })
        {
            Driver.StartCampaign();
            Assert.InRange(Driver.TickUntil<LeaseCall.Release>(), length - 20, length + 120);
        }

        Driver.ReceiveHeartbeat();
        Driver.StartCampaign();
        Assert.InRange(Driver.TickUntil<LeaseCall.Release>(), 980, 1120);
    }

    [Fact]
    public void A_candidate_repeats_a_vote_request_and_still_accepts_a_late_response_to_the_first_request()
    {
        Driver = new(terms: [1], voters: 5);
        Driver.StartCampaign();
        Driver.TickUntil<LeaseCall.Release>();
        Driver.StartCampaign();
        var first = Driver.LastSent(2);
        Driver.Grant(3);
        Driver.TickUntil<Send>();
        Assert.NotEqual(first.Sequence, Driver.LastSent(2).Sequence);

        Driver.Step(new RequestFailed(Peers.Name(2), Driver.LastSent(2).Sequence));
        Assert.Equal(Role.Candidate, Driver.View.Role);
        Driver.Respond(first, Peers.Grant(2, first));
        Assert.Single(Driver.Effects.OfType<Save>()); // 1, 2 and 3: a majority of pre-votes

        // Nobody is asked for a vote before the own one is on disk, however long that takes.
        Assert.DoesNotContain(Driver.TickFor(1500), e => e is Send { Request: VoteRequest });
    }

    [Fact]
    public void A_single_voter_elects_itself()
    {
        Driver = new(terms: [1], voters: 1);
        Driver.StartCampaign();
        Assert.Equal(Role.Candidate, Driver.View.Role);
        Driver.Save();
        Assert.Equal(Role.Leader, Driver.View.Role);
    }
}
