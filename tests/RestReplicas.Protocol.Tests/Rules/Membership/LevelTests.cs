namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Levels: releases in one cluster.</summary>
public sealed class LevelTests
{
    private const int Old = ClusterLevel.First;
    private const int New = ClusterLevel.Newest;

    [Theory]
    [InlineData(New, New, New)]
    [InlineData(New, Old, Old)]
    [InlineData(New + 1, New, New)]
    public void A_new_cluster_starts_at_the_newest_level_that_all_its_voters_read(int second, int third, int expected)
    {
        var bench = new Bench();
        bench.Stand();
        for (var round = 0; round < 2; round++)
        {
            bench.AllGrant(grant => grant with { Header = grant.Header with { MaxLevel = grant.Header.From == Peers.Name(2) ? second : third } });
            bench.Save();
        }

        Assert.Equal((Role.Leader, false, expected, expected), (bench.View.Role, bench.View.Serving, bench.View.Configuration!.Level, bench.View.Level));
    }

    [Fact]
    public void The_level_rises_when_everybody_reads_it_and_holds_once_it_is_applied()
    {
        var bench = Leading(New, New);
        var raised = Assert.Single(bench.Step(new RaiseLevel()).OfType<ConfigurationChanged>());
        Assert.Equal((New, Old), (bench.View.Configuration!.Level, bench.View.Level));
        bench.Live(200);
        Assert.Equal((raised.Position.Index, New), (bench.View.Applied, bench.View.Level));
        Assert.Contains("newest", Refusal(bench), StringComparison.Ordinal);

        Assert.Single(bench.Step(new ChangeVoters(Peers.Name(3), Votes: false)).OfType<ConfigurationChanged>());
        Assert.Equal(New, bench.View.Configuration!.Level);
    }

    [Fact]
    public void Each_node_that_cannot_read_it_or_does_not_say_so_keeps_the_level_down()
    {
        Assert.Matches($"n3 .* levels .*{Old}", Refusal(Leading(New, Old)));

        var silent = Leading(New, New);
        silent.Silent.Add(3);
        silent.Live(900);
        Assert.Matches("n3 .*answer", Refusal(silent));

        var learner = Leading(New, New);
        learner.Join(4);
        Assert.Matches("n4 .*release", Refusal(learner));
    }

    /// <summary>Who learns from an earlier leader announces itself within that time.</summary>
    [Fact]
    public void A_new_leader_does_not_know_all_learners_yet()
    {
        var bench = Leading(New, New, milliseconds: 29_000);
        Assert.Contains("all nodes", Refusal(bench), StringComparison.Ordinal);
        bench.Live(1_000);
        Assert.Single(bench.Step(new RaiseLevel()).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void Who_reads_only_earlier_levels_gets_no_entries_and_no_vote()
    {
        var bench = Leading(New, New);
        bench.Step(new RaiseLevel());
        bench.Live(200);
        bench.Join(4);
        Assert.Equal((0, false), (bench.Follower(4)!.Match, bench.Follower(4)!.CanRead));
        var refused = Assert.Single(bench.Step(new ChangeVoters(Peers.Name(4), Votes: true)).OfType<ConfigurationRefused>());
        Assert.Matches($"n4 .* levels .*{Old}.* level {New}", refused.Why);

        bench.MaxLevel[4] = New;
        bench.Live(500);
        Assert.Single(bench.Step(new ChangeVoters(Peers.Name(4), Votes: true)).OfType<ConfigurationChanged>());
    }

    /// <summary>Between the append and the commit, a learner was rolled back that has all but that entry.</summary>
    [Fact]
    public void Who_was_rolled_back_while_the_level_rose_gets_no_vote()
    {
        var bench = Leading(New, New);
        bench.MaxLevel[4] = New;
        bench.Join(4);
        bench.Stalled.Add(4);
        Assert.Single(bench.Step(new RaiseLevel()).OfType<ConfigurationChanged>());
        bench.MaxLevel[4] = Old;
        bench.Live(500);
        Assert.Matches("n4 .*release", Assert.Single(bench.Step(new ChangeVoters(Peers.Name(4), Votes: true)).OfType<ConfigurationRefused>()).Why);
    }

    [Fact]
    public void Who_cannot_read_its_leaders_log_knows_why_it_gets_nothing()
    {
        var bench = new Bench(terms: [1]);
        var heartbeat = Peers.Heartbeat(2, term: 1);
        bench.Ask(heartbeat with { Header = heartbeat.Header with { Level = New } });
        Assert.Null(bench.View.Unreadable);
        bench.Ask(heartbeat with { Header = heartbeat.Header with { Level = New + 1 } });
        Assert.Equal(New + 1, bench.View.Unreadable);
    }

    [Fact]
    public void A_log_of_a_newer_level_is_not_saved()
    {
        var bench = new Bench(terms: [1], with: options => options with { MaxLevel = Old });
        var raised = Entry.Create(Peers.At(1, 2), EntryKind.Configuration, 1, (bench.Configuration with { Level = New }).Encode());
        var broken = Assert.Throws<InvariantBrokenException>(() => bench.Ask(Peers.Append(2, term: 1, Peers.At(1, 1), []) with { Entries = [raised] }));
        Assert.Matches($" level {New}.* levels .*{Old}", broken.Message);
    }

    private static Bench Leading(int second, int third, int milliseconds = 31_000)
    {
        var bench = new Bench(terms: [1]);
        (bench.MaxLevel[2], bench.MaxLevel[3]) = (second, third);
        bench.Serve();
        bench.Live(milliseconds);
        return bench;
    }

    private static string Refusal(Bench bench) => Assert.Single(bench.Step(new RaiseLevel()).OfType<ConfigurationRefused>()).Why;
}
