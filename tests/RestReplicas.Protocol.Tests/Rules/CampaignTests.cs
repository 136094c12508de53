namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Becoming leader: lease, pre-vote, own vote on disk, votes, noop; or give up at once and wait as the reason says.</summary>
public sealed class CampaignTests : BenchTest
{
    [Fact]
    public void A_pre_vote_asks_every_other_voter_at_the_next_term_and_saves_nothing()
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
    public void Votes_are_asked_for_when_the_own_vote_is_on_disk_and_not_before()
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
    public void With_a_majority_of_votes_it_leads_and_appends_a_noop_of_its_term()
    {
        Bench = new(terms: [1, 1]);
        Bench.Elect();
        Assert.Equal(Peers.At(2, 3), Bench.View.Last);
        Assert.Equal(Bench.Self, Bench.View.Leader);
        Assert.False(Bench.View.Serving);
        Assert.Equal(Peers.At(1, 2), ((AppendRequest)Bench.LastBatch(2).Request).Previous);
    }

    [Fact]
    public void It_takes_writes_when_its_noop_is_applied_and_not_before()
    {
        Bench.Elect();
        Assert.IsType<NotProposed>(Assert.Single(Bench.Step(new Propose([new byte[] { 1 }]))));
        Bench.Commit();
        Assert.IsType<NotProposed>(Assert.Single(Bench.Step(new Propose([new byte[] { 1 }]))));
        Bench.Apply(2);
        Assert.Equal(Peers.At(2, 3), Bench.Propose());
    }

    [Fact]
    public void A_vote_of_a_disk_that_the_configuration_does_not_name_counts_for_nothing()
    {
        Bench.Stand();
        Bench.Answer(Bench.LastSent(2), Peers.Grant(2, Bench.LastSent(2)) with { Header = Peers.Header(2, 1, disk: 22) });
        Assert.Equal(Role.Candidate, Bench.View.Role);
        Assert.Empty(Bench.Effects);
        Bench.Answer(Bench.LastSent(3), Peers.Grant(3, Bench.LastSent(3)) with { Header = Peers.Header(3, 1, disk: 33) });
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void One_voter_is_not_counted_twice()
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
    public void A_late_pre_vote_is_no_vote()
    {
        Bench.Stand();
        var late = Bench.LastSent(3);
        Bench.Grant(2);
        Bench.Save();
        Bench.Answer(late, Peers.Grant(3, late));
        Assert.Equal(Role.Candidate, Bench.View.Role);
    }

    [Fact]
    public void A_granted_pre_vote_from_a_voter_that_raised_its_term_already_counts()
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
    public void A_candidate_that_hears_a_leader_of_its_own_term_follows_it()
    {
        Bench.Stand();
        Bench.Hear();
        Assert.Equal((Role.Follower, Peers.Name(2)), (Bench.View.Role, Bench.View.Leader));
        Assert.Contains(new LeaseCall.Release("t1"), Bench.Effects);
    }

    [Fact]
    public void A_campaign_ends_after_its_limit()
    {
        Bench.Stand();
        Assert.Empty(Bench.Pass(990));
        Assert.Contains(new LeaseCall.Release("t1"), Bench.Pass(10));
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void Told_of_a_leader_it_tries_again_when_that_silence_could_be_over()
    {
        Bench.Stand();
        Bench.Answer(Bench.LastSent(2), Peers.Refuse(2, Bench.LastSent(2), VoteRefusal.HeardLeader, silence: 700));
        Bench.Answer(Bench.LastSent(3), Peers.Refuse(3, Bench.LastSent(3), VoteRefusal.HeardLeader, silence: 300));
        Assert.Equal(Role.Follower, Bench.View.Role);
        Assert.InRange(Bench.PassUntil<LeaseCall.Acquire>(), 700, 760);
    }

    [Fact]
    public void Behind_another_log_it_waits_longer_each_time_up_to_twice_the_silence()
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
    public void A_leader_that_was_heard_meanwhile_ends_every_wait()
    {
        Bench.Stand();
        Bench.BothRefuse(VoteRefusal.HeardLeader, silence: 9000);
        Bench.Pass(10);
        Bench.Hear();
        Assert.Equal(1000, Bench.PassUntil<LeaseCall.Acquire>());
    }

    [Fact]
    public void A_voter_that_a_committed_configuration_omits_does_not_stand_until_a_leader_feeds_it()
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
    public void A_disk_that_the_configuration_does_not_name_never_stands()
    {
        Bench = new(terms: [1], named: false);
        Assert.Empty(Bench.Pass(20_000).ButAnnouncements());
    }

    [Fact]
    public void A_node_whose_save_failed_does_not_stand_until_one_succeeded()
    {
        Bench = new(terms: [1, 1], term: 3, votedFor: 2, saveFailed: true);
        Assert.Equal(new HardState(new(3), Peers.Disk(2)), Assert.IsType<Save>(Assert.Single(Bench.Pass(5000).ButAnnouncements())).Hard);
        Bench.Save();
        Assert.Contains(Bench.Tick(), e => e is LeaseCall.Acquire);
    }

    [Fact]
    public void A_node_whose_save_hangs_does_not_stand_and_gives_up_a_campaign()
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
    public void A_campaign_takes_twice_as_long_after_each_that_nobody_answered_in_time()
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
    public void Who_is_silent_is_asked_again_and_any_of_the_answers_counts_once()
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
