namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Becoming leader, bootstrap: every voter with an empty disk, or nobody.</summary>
public sealed class BootstrapTests : BenchTest
{
    public BootstrapTests() => Bench = new(terms: []);

    [Fact]
    public void A_bootstrap_vote_request_lists_the_configured_voters_and_has_no_cluster_id()
    {
        Bench.Stand();
        Assert.Equal([Peers.Name(1), Peers.Name(2), Peers.Name(3)], ((VoteRequest)Bench.LastSent(3).Request).Bootstrap);
        Assert.Null(((VoteRequest)Bench.LastSent(3).Request).Header.Cluster);
    }

    [Fact]
    public void Bootstrap_requires_the_pre_vote_of_every_voter()
    {
        Bench.Stand();
        Bench.Grant(2);
        Assert.Empty(Bench.Effects);
        Bench.Grant(3);
        Assert.Single(Bench.Effects.OfType<Save>());
    }

    [Fact]
    public void Bootstrap_requires_the_vote_of_every_voter()
    {
        Bench.AskForVotes();
        Bench.Grant(2);
        Assert.Equal(Role.Candidate, Bench.View.Role);
        Bench.Grant(3);
        Assert.Equal(Role.Leader, Bench.View.Role);
    }

    [Fact]
    public void A_bootstrap_campaign_ends_when_the_request_to_one_voter_fails()
    {
        Bench.Stand();
        Bench.Step(new RequestFailed(Peers.Name(3), Bench.LastSent(3).Sequence));
        Assert.Equal(Role.Follower, Bench.View.Role);
        Assert.Contains(new LeaseCall.Release("t1"), Bench.Effects);
    }

    [Fact]
    public void Bootstrap_fails_if_the_votes_do_not_report_empty_disks()
    {
        Bench.AskForVotes();
        Bench.AllGrant(g => g with { EmptyDisk = false });
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void Bootstrap_fails_if_two_voters_have_the_same_disk_id()
    {
        Bench.Stand();
        Bench.Grant(2);
        var copy = Peers.Grant(3, Bench.LastSent(3)) with { Header = Peers.Header(3, 0, disk: 2) with { Cluster = null } };
        Assert.Equal([new LeaseCall.Release("t1")], Bench.Answer(Bench.LastSent(3), copy));
        Assert.Equal((Role.Follower, Term.Zero), (Bench.View.Role, Bench.View.Term));
    }

    [Fact]
    public void Bootstrap_fails_if_a_voter_has_the_candidates_own_disk_id()
    {
        Bench = new(voters: 2);
        Bench.Stand();
        var copy = Peers.Grant(2, Bench.LastSent(2)) with { Header = Peers.Header(2, 0, disk: 1) with { Cluster = null } };
        Bench.Answer(Bench.LastSent(2), copy);
        Assert.Equal((Role.Follower, Term.Zero), (Bench.View.Role, Bench.View.Term));
    }

    [Fact]
    public void Bootstrap_appends_a_configuration_with_the_voters_disk_ids_instead_of_a_noop()
    {
        Bench.AskForVotes();
        Bench.Answer(Bench.LastSent(2), Peers.Grant(2, Bench.LastSent(2)) with { Header = Peers.Header(2, 1, disk: 22) with { Cluster = null } });
        Bench.Grant(3);
        var entry = Assert.Single(Assert.Single(Bench.Effects.OfType<Save>()).Entries);
        Assert.Equal((Peers.At(1, 1), EntryKind.Configuration), (entry.Position, entry.Kind));
        Voter[] voters = [new(Peers.Name(1), Peers.Disk(1)), new(Peers.Name(2), Peers.Disk(22)), new(Peers.Name(3), Peers.Disk(3))];
        Assert.Equal(voters, ClusterConfiguration.Decode(entry.Payload.Span).Voters);
        Assert.Equal(voters, Bench.View.Configuration!.Voters);
    }

    [Fact]
    public void After_bootstrap_appends_carry_the_cluster_id_and_a_majority_is_enough_to_commit()
    {
        Bench.Elect();
        var founded = Bench.View.Configuration!.Cluster;
        Assert.Equal(founded, Bench.LastBatch(2).Request.Header.Cluster);
        Bench.Save();
        var matched = Peers.Matched(2, Bench.LastBatch(2), Bench.Now);
        Bench.Answer(Bench.LastBatch(2), matched with { Header = matched.Header with { Cluster = founded } });
        Assert.Equal(1, Bench.View.Commit);
    }

    [Fact]
    public void A_voter_with_an_empty_log_grants_a_bootstrap_vote_and_reports_an_empty_disk()
    {
        Bench = new(term: 4, votedFor: 2); // a term and a vote may be there
        var vote = Assert.IsType<VoteResponse>(Bench.AskAndSave(Peers.AskToFound(3, term: 5)));
        Assert.Null(vote.Refusal);
        Assert.True(vote.EmptyDisk);
    }

    [Fact]
    public void A_voter_that_receives_an_entry_while_saving_its_bootstrap_vote_does_not_report_an_empty_disk()
    {
        Bench.Ask(Peers.AskToFound(3, term: 5));
        var asked = Bench.LastQuestion;
        var configuration = Entry.Create(Peers.At(1, 1), EntryKind.Configuration, 1, Bench.Configuration.Encode());
        Bench.Ask(Peers.Append(2, term: 5, Position.Zero, []) with { Entries = [configuration] });
        Assert.False(Assert.IsType<VoteResponse>(Bench.Reply(Bench.Save(), asked)).EmptyDisk);
    }

    [Fact]
    public void A_voter_with_log_entries_refuses_a_bootstrap_vote()
    {
        Bench = new(terms: [1]);
        Assert.NotNull(Assert.IsType<VoteResponse>(Bench.AskAndSave(Peers.AskToFound(3, term: 5))).Refusal);
        var sameLog = Peers.AskToFound(3, term: 6) with { Last = Peers.At(1, 1) };
        Assert.Equal(VoteRefusal.NotEmpty, Assert.IsType<VoteResponse>(Bench.AskAndSave(sameLog)).Refusal);
    }

    [Fact]
    public void A_voter_configured_with_different_voters_refuses_a_bootstrap_vote()
    {
        Assert.Equal(VoteRefusal.OtherVoters, Assert.IsType<VoteResponse>(Bench.AskAndSave(Peers.AskToFound(3, term: 5, voters: [1, 2, 3, 4]))).Refusal);
    }

    [Fact]
    public void A_voter_with_an_empty_log_votes_for_a_candidate_that_has_entries()
    {
        Assert.Null(Assert.IsType<VoteResponse>(Bench.AskAndSave(Peers.AskForVote(3, term: 5, last: Peers.At(4, 9)))).Refusal);
    }

    [Fact]
    public void A_node_that_is_not_among_its_configured_voters_does_not_bootstrap_a_cluster()
    {
        Bench = new(with: o => o with { Voters = [Peers.Name(2), Peers.Name(3)] });
        Assert.Empty(Bench.Pass(10_000).ButAnnouncements());
    }

    [Fact]
    public void A_candidate_with_log_entries_does_not_count_the_pre_vote_of_a_wiped_voter()
    {
        Bench = new(terms: [1]);
        Bench.Stand();
        var wiped = Peers.Grant(2, Bench.LastSent(2)) with { Header = Peers.Header(2, 0, disk: 22) with { Cluster = null }, EmptyDisk = true };
        Bench.Answer(Bench.LastSent(2), wiped);
        Assert.Empty(Bench.Effects);
        Assert.Equal(Role.Candidate, Bench.View.Role);
    }
}
