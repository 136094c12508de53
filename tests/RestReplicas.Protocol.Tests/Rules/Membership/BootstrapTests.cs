namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Becoming leader, bootstrap: every voter with an empty disk, or nobody.</summary>
public sealed class BootstrapTests : BenchTest
{
    public BootstrapTests() => Bench = new(terms: []);

    [Fact]
    public void A_founder_names_the_voters_that_it_was_told_of()
    {
        Bench.Stand();
        Assert.Equal([Peers.Name(1), Peers.Name(2), Peers.Name(3)], ((VoteRequest)Bench.LastSent(3).Request).Bootstrap);
        Assert.Null(((VoteRequest)Bench.LastSent(3).Request).Header.Cluster);
    }

    [Fact]
    public void A_founder_needs_the_pre_vote_of_every_voter()
    {
        Bench.Stand();
        Bench.Grant(2);
        Assert.Empty(Bench.Effects);
        Bench.Grant(3);
        Assert.Single(Bench.Effects.OfType<Save>());
    }

    [Fact]
    public void A_founder_needs_the_vote_of_every_voter()
    {
        Bench.AskForVotes();
        Bench.Grant(2);
        Assert.Equal(Role.Candidate, Bench.View.Role);
        Bench.Grant(3);
        Assert.Equal(Role.Leader, Bench.View.Role);
    }

    [Fact]
    public void One_voter_that_does_not_answer_ends_a_founding()
    {
        Bench.Stand();
        Bench.Step(new RequestFailed(Peers.Name(3), Bench.LastSent(3).Sequence));
        Assert.Equal(Role.Follower, Bench.View.Role);
        Assert.Contains(new LeaseCall.Release("t1"), Bench.Effects);
    }

    [Fact]
    public void A_vote_that_does_not_say_that_its_disk_is_empty_founds_nothing()
    {
        Bench.AskForVotes();
        Bench.AllGrant(g => g with { EmptyDisk = false });
        Assert.Equal(Role.Follower, Bench.View.Role);
    }

    [Fact]
    public void Founders_with_the_same_disk_id_are_copies_of_one_directory_and_found_nothing()
    {
        Bench.Stand();
        Bench.Grant(2);
        var copy = Peers.Grant(3, Bench.LastSent(3)) with { Header = Peers.Header(3, 0, disk: 2) with { Cluster = null } };
        Assert.Equal([new LeaseCall.Release("t1")], Bench.Answer(Bench.LastSent(3), copy));
        Assert.Equal((Role.Follower, Term.Zero), (Bench.View.Role, Bench.View.Term));
    }

    [Fact]
    public void A_founder_counts_no_vote_of_a_copy_of_itself()
    {
        Bench = new(voters: 2);
        Bench.Stand();
        var copy = Peers.Grant(2, Bench.LastSent(2)) with { Header = Peers.Header(2, 0, disk: 1) with { Cluster = null } };
        Bench.Answer(Bench.LastSent(2), copy);
        Assert.Equal((Role.Follower, Term.Zero), (Bench.View.Role, Bench.View.Term));
    }

    [Fact]
    public void The_first_entry_is_the_configuration_with_the_disks_that_voted_and_takes_the_noops_place()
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
    public void From_the_first_entry_on_messages_carry_the_cluster_and_a_majority_is_enough()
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
    public void An_empty_voter_grants_a_founding_and_says_that_its_disk_is_empty()
    {
        Bench = new(term: 4, votedFor: 2); // a term and a vote may be there
        var vote = Assert.IsType<VoteResponse>(Bench.AskAndSave(Peers.AskToFound(3, term: 5)));
        Assert.Null(vote.Refusal);
        Assert.True(vote.EmptyDisk);
    }

    [Fact]
    public void A_disk_that_is_no_longer_empty_when_its_vote_leaves_does_not_say_so()
    {
        Bench.Ask(Peers.AskToFound(3, term: 5));
        var asked = Bench.LastQuestion;
        var configuration = Entry.Create(Peers.At(1, 1), EntryKind.Configuration, 1, Bench.Configuration.Encode());
        Bench.Ask(Peers.Append(2, term: 5, Position.Zero, []) with { Entries = [configuration] });
        Assert.False(Assert.IsType<VoteResponse>(Bench.Reply(Bench.Save(), asked)).EmptyDisk);
    }

    [Fact]
    public void A_voter_that_has_a_log_refuses_a_founding()
    {
        Bench = new(terms: [1]);
        Assert.NotNull(Assert.IsType<VoteResponse>(Bench.AskAndSave(Peers.AskToFound(3, term: 5))).Refusal);
        var sameLog = Peers.AskToFound(3, term: 6) with { Last = Peers.At(1, 1) };
        Assert.Equal(VoteRefusal.NotEmpty, Assert.IsType<VoteResponse>(Bench.AskAndSave(sameLog)).Refusal);
    }

    [Fact]
    public void A_voter_that_was_told_of_other_voters_refuses_a_founding()
    {
        Assert.Equal(VoteRefusal.OtherVoters, Assert.IsType<VoteResponse>(Bench.AskAndSave(Peers.AskToFound(3, term: 5, voters: [1, 2, 3, 4]))).Refusal);
    }

    [Fact]
    public void An_empty_voter_grants_a_candidate_that_has_a_log()
    {
        Assert.Null(Assert.IsType<VoteResponse>(Bench.AskAndSave(Peers.AskForVote(3, term: 5, last: Peers.At(4, 9)))).Refusal);
    }

    [Fact]
    public void A_node_that_is_not_named_founds_nothing()
    {
        Bench = new(with: o => o with { Voters = [Peers.Name(2), Peers.Name(3)] });
        Assert.Empty(Bench.Pass(10_000).ButAnnouncements());
    }

    [Fact]
    public void A_wiped_voters_empty_disk_does_not_vote_for_a_candidate_with_a_log()
    {
        Bench = new(terms: [1]);
        Bench.Stand();
        var wiped = Peers.Grant(2, Bench.LastSent(2)) with { Header = Peers.Header(2, 0, disk: 22) with { Cluster = null }, EmptyDisk = true };
        Bench.Answer(Bench.LastSent(2), wiped);
        Assert.Empty(Bench.Effects);
        Assert.Equal(Role.Candidate, Bench.View.Role);
    }
}
