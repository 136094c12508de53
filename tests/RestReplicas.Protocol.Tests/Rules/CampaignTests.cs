namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Becoming leader: lease, pre-vote, own vote on disk, votes, noop; or give up at once and wait as the reason says.</summary>
public sealed class CampaignTests : BenchTest
{
    [Fact]
    public void A_candidate_requests_pre_votes_for_the_next_term_from_all_other_voters_without_saving_anything()
    {
        Bench = new(terms: [1, 4], term: 6);
        Bench.Stand();
        Assert.Equal([Peers.Name(2), Peers.Name(3)], Bench.Effects.OfType<Send>().Select(s => s.To));
        var request = Assert.IsType<VoteRequest>(Bench.LastSent(2).Request);
        Assert.True(request.PreVote);
        Assert.Equal(new Term(7), request.Header.Term);
        Assert.Equal(Peers.At(4, 2), request.Last);
        Assert.Empty(Bench.Effects.OfType<Save>());
        Assert.Equal(new Term(6), Bench.View.Term);
    }

    [Fact]
    public void A_candidate_requests_votes_only_after_its_own_vote_is_saved()
    {
        Bench.Stand();
        Bench.Grant(2);
        Assert.Equal(new HardState(new(2), Peers.Disk(1)), Assert.Single(Bench.Effects.OfType<Save>()).Hard);
        Assert.Empty(Bench.Effects.OfType<Send>());

        Bench.Save();
        Assert.Equal(2, Bench.Effects.OfType<Send>().Count(s => s.Request is VoteRequest { PreVote: false, Header.Term.Value: 2 }));
        Assert.Equal(Role.Candidate, Bench.View.Role);
    }

    [Fact]
    public void An_elected_candidate_becomes_leader_and_appends_a_noop_in_its_term()
    {
        Bench = new(terms: [1, 1]);
        Bench.Elect();
        Assert.Equal(Peers.At(2, 3), Bench.View.Last);
        Assert.Equal(Bench.Self, Bench.View.Leader);
        Assert.False(Bench.View.Serving);
        Assert.Equal(Peers.At(1, 2), ((AppendRequest)Bench.LastBatch(2).Request).Previous);
    }

    [Fact]
    public void A_new_leader_accepts_writes_only_after_its_noop_is_applied()
    {
        Bench.Elect();
        Assert.IsType<NotProposed>(Assert.Single(Bench.Step(new Propose([new byte[] { 1 }]))));
        Bench.Commit();
        Assert.IsType<NotProposed>(Assert.Single(Bench.Step(new Propose([new byte[] { 1 }]))));
        Bench.Apply(2);
        Assert.Equal(Peers.At(2, 3), Bench.Propose());
    }

    [Fact]
    public void A_pre_vote_from_a_disk_id_that_is_not_in_the_configuration_is_not_counted()
    {
        Bench.Stand();
        Bench.Answer(Bench.LastSent(2), Peers.Grant(2, Bench.LastSent(2)) with { Header = Peers.Header(2, 1, disk: 22) });
        Assert.Equal(Role.Candidate, Bench.View.Role);
        Assert.Empty(Bench.Effects);
        Bench.Answer(Bench.LastSent(3), Peers.Grant(3, Bench.LastSent(3)) with { Header = Peers.Header(3, 1, disk: 33) });
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void A_duplicate_pre_vote_from_the_same_voter_is_counted_once()
    {
        Bench = new(terms: [1], voters: 5);
        Bench.Stand();
        var send = Bench.LastSent(2);
        Bench.Answer(send, Peers.Grant(2, send));
        Bench.Answer(send, Peers.Grant(2, send));
        Assert.Empty(Bench.Effects);
        Bench.Grant(3);
        Assert.Single(Bench.Effects.OfType<Save>());
    }

    [Fact]
    public void A_late_pre_vote_is_not_counted_as_a_vote()
    {
        Bench.Stand();
        var late = Bench.LastSent(3);
        Bench.Grant(2);
        Bench.Save();
        Bench.Answer(late, Peers.Grant(3, late));
        Assert.Equal(Role.Candidate, Bench.View.Role);
    }

    [Fact]
    public void A_pre_vote_counts_even_if_the_voter_is_already_in_the_next_term()
    {
        Bench.Stand();
        Bench.Answer(Bench.LastSent(2), Peers.Grant(2, Bench.LastSent(2)) with { Header = Peers.Header(2, term: 2) });
        Assert.Equal(new HardState(new(2), Peers.Disk(1)), Assert.Single(Bench.Effects.OfType<Save>()).Hard);
    }

    [Fact]
    public void A_refusal_from_a_newer_term_ends_the_campaign_and_raises_the_term()
    {
        Bench.Stand();
        Bench.Answer(Bench.LastSent(2), Peers.OlderTerm(2, term: 8));
        Assert.Equal((Role.Follower, new Term(8)), (Bench.View.Role, Bench.View.Term));
        Assert.Contains(new LeaseCall.Release("t1"), Bench.Effects);
    }

    [Fact]
    public void A_candidate_that_hears_a_leader_of_its_term_becomes_a_follower_and_releases_the_lease()
    {
        Bench.Stand();
        Bench.Hear();
        Assert.Equal((Role.Follower, Peers.Name(2)), (Bench.View.Role, Bench.View.Leader));
        Assert.Contains(new LeaseCall.Release("t1"), Bench.Effects);
    }

    [Fact]
    public void A_candidate_gives_up_and_releases_the_lease_after_CampaignLimit()
    {
        Bench.Stand();
        Assert.Empty(Bench.Pass(990));
        Assert.Contains(new LeaseCall.Release("t1"), Bench.Pass(10));
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void A_candidate_refused_because_voters_hear_a_leader_retries_once_their_election_timeouts_can_expire()
    {
        Bench.Stand();
        Bench.Answer(Bench.LastSent(2), Peers.Refuse(2, Bench.LastSent(2), VoteRefusal.HeardLeader, silence: 700));
        Bench.Answer(Bench.LastSent(3), Peers.Refuse(3, Bench.LastSent(3), VoteRefusal.HeardLeader, silence: 300));
        Assert.Equal(Role.Follower, Bench.View.Role);
        Assert.InRange(Bench.PassUntil<LeaseCall.Acquire>(), 700, 760);
    }

    [Fact]
    public void A_candidate_whose_log_is_behind_backs_off_exponentially_up_to_twice_the_election_timeout()
    {
        List<int> waits = [];
        for (var i = 0; i < 6; i++)
        {
            Bench.Stand();
            Bench.BothRefuse(VoteRefusal.LogBehind);
            var before = Bench.Now;
            Bench.PassUntil<LeaseCall.Acquire>();
            Bench.Step(new LeaseAnswer.Unknown());
            waits.Add((int)(Bench.Now.Clock - before.Clock).TotalMilliseconds);
        }

        Assert.InRange(waits[0], 250, 510);
        Assert.InRange(waits[1], 500, 1010);
        Assert.All(waits[2..], w => Assert.InRange(w, 1000, 2010));
        Assert.Contains("newer log", Bench.View.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_heartbeat_resets_a_refused_candidates_backoff_to_the_election_timeout()
    {
        Bench.Stand();
        Bench.BothRefuse(VoteRefusal.HeardLeader, silence: 9000);
        Bench.Pass(10);
        Bench.Hear();
        Assert.Equal(1000, Bench.PassUntil<LeaseCall.Acquire>());
    }

    [Fact]
    public void A_voter_that_is_told_of_its_removal_does_not_campaign_until_it_hears_a_leader_again()
    {
        Bench.Stand();
        var omitted = Peers.Refuse(2, Bench.LastSent(2), VoteRefusal.LogBehind) with { OmitsCandidate = true };
        Bench.Answer(Bench.LastSent(2), omitted);
        Bench.Answer(Bench.LastSent(3), Peers.Refuse(3, Bench.LastSent(3), VoteRefusal.LogBehind));
        Assert.Empty(Bench.Pass(20_000).ButAnnouncements());

        Bench.Hear();
        Assert.Contains(Bench.Pass(1010), e => e is LeaseCall.Acquire);
    }

    [Fact]
    public void A_node_whose_disk_id_is_not_in_the_configuration_never_campaigns()
    {
        Bench = new(terms: [1], named: false);
        Assert.Empty(Bench.Pass(20_000).ButAnnouncements());
    }

    [Fact]
    public void A_node_whose_save_failed_does_not_campaign_until_a_save_succeeds()
    {
        Bench = new(terms: [1, 1], term: 3, votedFor: 2, saveFailed: true);
        Assert.Equal(new HardState(new(3), Peers.Disk(2)), Assert.IsType<Save>(Assert.Single(Bench.Pass(5000).ButAnnouncements())).Hard);
        Bench.Save();
        Assert.Contains(Bench.Tick(), e => e is LeaseCall.Acquire);
    }

    [Fact]
    public void A_candidate_whose_save_hangs_gives_up_and_does_not_campaign_until_the_save_completes()
    {
        Bench = new(terms: [1], with: o => o with { CampaignLimit = TimeSpan.FromSeconds(30) });
        Bench.Stand();
        Bench.Grant(2);
        Assert.Single(Bench.Effects.OfType<Save>());
        Assert.Empty(Bench.Pass(2000).ButAnnouncements());
        Assert.Equal([new LeaseCall.Release("t1")], Bench.Pass(10_000).ButAnnouncements());
        Bench.Save();
        Assert.Contains(Bench.Pass(10), e => e is LeaseCall.Acquire);
    }

    /// <summary>On a starved machine all takes longer; where answers come, the limit is what it was.</summary>
    [Fact]
    public void The_campaign_timeout_doubles_after_each_unanswered_campaign_until_a_leader_is_heard()
    {
        foreach (var length in new[] { 1000, 2000, 4000, 8000, 8000 })
        {
            Bench.Stand();
            Assert.InRange(Bench.PassUntil<LeaseCall.Release>(), length - 20, length + 120);
        }

        Bench.Hear();
        Bench.Stand();
        Assert.InRange(Bench.PassUntil<LeaseCall.Release>(), 980, 1120);
    }

    [Fact]
    public void A_candidate_asks_a_silent_voter_again_and_still_counts_its_response_to_the_first_request()
    {
        Bench = new(terms: [1], voters: 5);
        Bench.Stand();
        Bench.PassUntil<LeaseCall.Release>();
        Bench.Stand();
        var first = Bench.LastSent(2);
        Bench.Grant(3);
        Bench.PassUntil<Send>();
        Assert.NotEqual(first.Sequence, Bench.LastSent(2).Sequence);

        Bench.Step(new RequestFailed(Peers.Name(2), Bench.LastSent(2).Sequence));
        Assert.Equal(Role.Candidate, Bench.View.Role);
        Bench.Answer(first, Peers.Grant(2, first));
        Assert.Single(Bench.Effects.OfType<Save>()); // 1, 2 and 3: a majority of pre-votes

        // Nobody is asked for a vote before the own one is on disk, however long that takes.
        Assert.DoesNotContain(Bench.Pass(1500), e => e is Send { Request: VoteRequest });
    }

    [Fact]
    public void A_single_voter_elects_itself()
    {
        Bench = new(terms: [1], voters: 1);
        Bench.Stand();
        Assert.Equal(Role.Candidate, Bench.View.Role);
        Bench.Save();
        Assert.Equal(Role.Leader, Bench.View.Role);
    }
}
