namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Members: voters change one at a time, by an entry that is in force when it is appended.</summary>
public sealed class ChangingVotersTests
{
    [Fact]
    public void A_learner_that_has_caught_up_becomes_a_voter_with_the_disk_that_answers()
    {
        var bench = Serving();
        bench.Join(4, disk: 44);
        var changed = Assert.Single(Change(bench, 4, votes: true).OfType<ConfigurationChanged>());
        var entry = Assert.Single(bench.Effects.OfType<Save>().Single().Entries);
        Assert.Equal((changed.Position, EntryKind.Configuration), (entry.Position, entry.Kind));
        Assert.Equal(new Voter(Peers.Name(4), Peers.Disk(44)), ClusterConfiguration.Decode(entry.Payload.Span).Voters[^1]);
        Assert.Equal(4, bench.View.Configuration!.Voters.Count);
        Assert.True(bench.Follower(4)!.Counts);
    }

    [Fact]
    public void A_new_voter_counts_from_the_append_on()
    {
        var bench = Serving();
        bench.Join(4);
        Change(bench, 4, votes: true);
        bench.Save();
        bench.Match(2, bench.LastBatch(2));
        Assert.Equal(2, bench.View.Commit); // two of four
        bench.Match(4, bench.LastBatch(4));
        Assert.Equal(3, bench.View.Commit);
    }

    [Fact]
    public void A_voter_that_goes_counts_no_more_from_the_append_on_and_is_fed_as_a_learner()
    {
        var bench = Serving();
        Change(bench, 3, votes: false);
        bench.Save();
        bench.Match(3, bench.LastBatch(3));
        Assert.Equal((3, 2), (bench.Follower(3)!.Match, bench.View.Commit));
        Assert.False(bench.Follower(3)!.Counts);
        bench.Match(2, bench.LastBatch(2));
        Assert.Equal(3, bench.View.Commit);
        Assert.Empty(bench.View.Configuration!.Replacing);
    }

    [Fact]
    public void The_next_change_waits_until_the_one_before_is_committed()
    {
        var bench = Serving();
        bench.Join(4);
        bench.Join(5);
        Assert.Single(Change(bench, 4, votes: true).OfType<ConfigurationChanged>());
        AssertRefused(bench, 5, votes: true, "Another change");
        AssertRefused(bench, 3, votes: false, "Another change");
        bench.Save();
        bench.Match(2, bench.LastBatch(2));
        AssertRefused(bench, 5, votes: true, "Another change");
        bench.Match(4, bench.LastBatch(4));
        Assert.Single(Change(bench, 5, votes: true).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void Nothing_changes_before_an_entry_of_the_leaders_own_term_is_committed()
    {
        var bench = new Bench(terms: [1]);
        bench.Elect();
        AssertRefused(bench, 3, votes: false, "does not lead");
    }

    [Fact]
    public void A_follower_changes_nothing()
    {
        var bench = new Bench(terms: [1]);
        bench.Hear();
        AssertRefused(bench, 3, votes: false, "does not lead");
    }

    [Fact]
    public void Nothing_changes_while_leadership_is_handed_over()
    {
        var bench = Serving();
        bench.Join(4);
        bench.Step(new TransferLeadership(Peers.Name(2)));
        AssertRefused(bench, 4, votes: true, "leadership");
    }

    [Fact]
    public void A_leader_does_not_remove_itself()
    {
        AssertRefused(Serving(), 1, votes: false, "leadership");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_voter_is_not_added_twice(int voter)
    {
        AssertRefused(Serving(), voter, votes: true, "voter already");
    }

    [Fact]
    public void Who_is_no_voter_is_not_removed()
    {
        var bench = Serving();
        bench.Join(4);
        AssertRefused(bench, 4, votes: false, "not a voter");
        AssertRefused(bench, 9, votes: false, "not a voter");
    }

    [Fact]
    public void A_voters_new_disk_does_not_take_its_place_in_one_step()
    {
        var bench = Serving();
        bench.Disks[3] = 33;
        bench.Live(500);
        AssertRefused(bench, 3, votes: true, "another disk");
        Change(bench, 3, votes: false);
        bench.Live(300);
        Assert.Single(Change(bench, 3, votes: true).OfType<ConfigurationChanged>());
        Assert.True(bench.View.Configuration!.Names(Peers.Name(3), Peers.Disk(33)));
    }

    [Fact]
    public void Removing_a_live_voter_is_refused_if_too_few_of_the_rest_are_alive()
    {
        var bench = Serving();
        bench.Silent.Add(3);
        bench.Live(1000);
        AssertRefused(bench, 2, votes: false, "Too few");
        Assert.Single(Change(bench, 3, votes: false).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void A_learner_that_does_not_answer_any_more_is_not_added()
    {
        var bench = Serving();
        bench.Join(4);
        bench.Silent.Add(4);
        bench.Live(1000);
        AssertRefused(bench, 4, votes: true, "not caught up");
        AssertRefused(bench, 9, votes: true, "not caught up");
    }

    [Fact]
    public void A_learner_that_lacks_more_than_a_batch_has_not_caught_up()
    {
        var bench = new Bench(terms: [.. Enumerable.Repeat(1L, 3000)]);
        bench.Serve();
        bench.Ask(Peers.Announce(4));
        bench.Answer(bench.LastBatch(4), Peers.Mismatch(4, bench.LastBatch(4), bench.Now, Position.Zero));
        AssertRefused(bench, 4, votes: true, "not caught up");
        var batch = bench.LastBatch(4);
        bench.Answer(batch, Peers.Matched(4, batch, bench.Now) with { Acknowledged = Peers.At(1, 3001 - 1025) });
        AssertRefused(bench, 4, votes: true, "not caught up");

        // A batch would bring the rest, but not everything that was there when this leader began.
        batch = bench.LastBatch(4);
        bench.Answer(batch, Peers.Matched(4, batch, bench.Now) with { Acknowledged = Peers.At(1, 3001 - 1) });
        AssertRefused(bench, 4, votes: true, "not caught up");
        batch = bench.LastBatch(4);
        bench.Answer(batch, Peers.Matched(4, batch, bench.Now) with { Acknowledged = bench.View.Last });
        Assert.Single(Change(bench, 4, votes: true).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void A_learner_on_a_copy_of_a_voters_disk_is_not_added()
    {
        var bench = Serving();
        bench.Join(4, disk: 2);
        AssertRefused(bench, 4, votes: true, "not caught up");
    }

    [Fact]
    public void A_learner_that_forgot_what_it_acknowledged_is_not_added()
    {
        var bench = Serving();
        bench.Join(4);
        bench.Pass(100);
        bench.Answer(bench.LastHeartbeat(4), Peers.Mismatch(4, bench.LastHeartbeat(4), bench.Now, Position.Zero));
        AssertRefused(bench, 4, votes: true, "not caught up");
    }

    [Fact]
    public void A_lone_voter_takes_a_second_one_and_needs_it_from_then_on()
    {
        var bench = new Bench(terms: [1], voters: 1);
        bench.Stand();
        bench.Save();
        bench.Live(100);
        bench.Join(2);
        Change(bench, 2, votes: true);
        bench.Save();
        Assert.Equal(2, bench.View.Commit);
        bench.Match(2, bench.LastBatch(2));
        Assert.Equal(3, bench.View.Commit);
        bench.Silent.Add(2);
        bench.Live(1000);
        Assert.Equal(Role.Follower, bench.View.Role);
    }

    /// <summary>
    /// Dissertation §4.2.2. The leader that took its vote died before the change was on its own disk; perhaps nobody else has it, so
    /// nobody else can win, and with two voters, one of them without the change, neither could.
    /// </summary>
    [Fact]
    public void Until_its_removal_is_committed_a_voter_stands_and_wins_only_by_others_votes()
    {
        var bench = Removed(commit: 0);
        bench.Stand();
        bench.Answer(bench.LastSent(2), Peers.Grant(2, bench.LastSent(2)));
        Assert.DoesNotContain(bench.Effects, e => e is Save); // one of two: its own does not count
        bench.Answer(bench.LastSent(3), Peers.Grant(3, bench.LastSent(3)));
        bench.Save();
        bench.AllGrant();
        Assert.Equal(Role.Leader, bench.View.Role);

        bench.Save();
        Assert.Equal(0, bench.View.Commit); // nor does its copy
        bench.AllMatch();
        Assert.Equal(3, bench.View.Commit);
        Assert.Single(bench.Live(100), e => e is Send { Request: TransferRequest });
        Assert.Equal((Role.Learner, false), (bench.View.Role, bench.View.Serving));
        Assert.DoesNotContain(bench.Pass(5000), Peers.AsksForVote);
    }

    [Fact]
    public void Once_its_removal_is_committed_a_voter_stands_no_more()
    {
        Assert.DoesNotContain(Removed(commit: 2).Pass(5000), e => e is LeaseCall);
    }

    /// <summary>n1, whose vote n2 has taken.</summary>
    private static Bench Removed(long commit)
    {
        var bench = new Bench(terms: [1]);
        var without = bench.Configuration.Without(Bench.Self);
        bench.Ask(Peers.Append(2, term: 1, Peers.At(1, 1), [], commit) with
        {
            Entries = [Entry.Create(Peers.At(1, 2), EntryKind.Configuration, 1, without.Encode())],
        });
        bench.Save();
        return bench;
    }

    private static List<Effect> Change(Bench bench, int number, bool votes) => bench.Step(new ChangeVoters(Peers.Name(number), votes));

    private static void AssertRefused(Bench bench, int number, bool votes, string why)
    {
        var before = bench.View.Configuration;
        var refused = Assert.IsType<ConfigurationRefused>(Assert.Single(Change(bench, number, votes)));
        Assert.Contains(why, refused.Why, StringComparison.Ordinal);
        Assert.Equal(before, bench.View.Configuration);
    }

    private static Bench Serving()
    {
        var bench = new Bench(terms: [1]);
        bench.Serve();
        bench.Live(200);
        return bench;
    }
}
