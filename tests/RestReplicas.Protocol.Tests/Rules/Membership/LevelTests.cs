namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Levels: releases in one cluster.</summary>
public sealed class LevelTests : BenchTest
{
    private const int Old = ClusterLevel.First;
    private const int New = ClusterLevel.Newest;

    [Theory]
    [InlineData(New, New, New)]
    [InlineData(New, Old, Old)]
    [InlineData(New + 1, New, New)]
    public void A_new_cluster_starts_at_the_highest_format_level_that_all_voters_support(int second, int third, int expected)
    {
        Bench = new();
        Bench.Stand();
        for (var round = 0; round < 2; round++)
        {
            Bench.AllGrant(grant => grant with { Header = grant.Header with { MaxLevel = grant.Header.From == Peers.Name(2) ? second : third } });
            Bench.Save();
        }

        Assert.Equal((Role.Leader, false, expected, expected), (Bench.View.Role, Bench.View.Serving, Bench.View.Configuration!.Level, Bench.View.Level));
    }

    [Fact]
    public void A_raised_cluster_level_takes_effect_when_its_configuration_entry_is_applied()
    {
        Lead(New, New);
        var raised = Assert.Single(Bench.Step(new RaiseLevel()).OfType<ConfigurationChanged>());
        Assert.Equal((New, Old), (Bench.View.Configuration!.Level, Bench.View.Level));
        Bench.Live(200);
        Assert.Equal((raised.Position.Index, New), (Bench.View.Applied, Bench.View.Level));
        Assert.Contains("newest", Refusal(), StringComparison.Ordinal);

        Assert.Single(Bench.Step(new ChangeVoters(Peers.Name(3), Votes: false)).OfType<ConfigurationChanged>());
        Assert.Equal(New, Bench.View.Configuration!.Level);
    }

    [Fact]
    public void Raising_the_cluster_level_is_refused_if_a_node_is_unresponsive_or_does_not_support_the_new_level()
    {
        Lead(New, Old);
        Assert.Matches($"n3 .* levels .*{Old}", Refusal());

        Lead(New, New);
        Bench.Silent.Add(3);
        Bench.Live(900);
        Assert.Matches("n3 .*answer", Refusal());

        Lead(New, New);
        Bench.Join(4);
        Assert.Matches("n4 .*release", Refusal());
    }

    /// <summary>Who learns from an earlier leader announces itself within that time.</summary>
    [Fact]
    public void A_new_leader_refuses_to_raise_the_cluster_level_for_30_seconds_while_learners_may_be_unknown()
    {
        Lead(New, New, milliseconds: 29_000);
        Assert.Contains("all nodes", Refusal(), StringComparison.Ordinal);
        Bench.Live(1_000);
        Assert.Single(Bench.Step(new RaiseLevel()).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void A_learner_that_does_not_support_the_cluster_level_gets_no_entries_and_is_not_promoted()
    {
        Lead(New, New);
        Bench.Step(new RaiseLevel());
        Bench.Live(200);
        Bench.Join(4);
        Assert.Equal((0, false), (Bench.Follower(4)!.Match, Bench.Follower(4)!.CanRead));
        var refused = Assert.Single(Bench.Step(new ChangeVoters(Peers.Name(4), Votes: true)).OfType<ConfigurationRefused>());
        Assert.Matches($"n4 .* levels .*{Old}.* level {New}", refused.Why);

        Bench.MaxLevel[4] = New;
        Bench.Live(500);
        Assert.Single(Bench.Step(new ChangeVoters(Peers.Name(4), Votes: true)).OfType<ConfigurationChanged>());
    }

    /// <summary>Between the append and the commit, a learner was rolled back that has all but that entry.</summary>
    [Fact]
    public void A_learner_that_is_downgraded_while_the_cluster_level_is_raised_is_not_promoted()
    {
        Lead(New, New);
        Bench.MaxLevel[4] = New;
        Bench.Join(4);
        Bench.Stalled.Add(4);
        Assert.Single(Bench.Step(new RaiseLevel()).OfType<ConfigurationChanged>());
        Bench.MaxLevel[4] = Old;
        Bench.Live(500);
        Assert.Matches("n4 .*release", Assert.Single(Bench.Step(new ChangeVoters(Peers.Name(4), Votes: true)).OfType<ConfigurationRefused>()).Why);
    }

    [Fact]
    public void A_follower_reports_the_leaders_cluster_level_as_unreadable_if_it_is_too_new()
    {
        var heartbeat = Peers.Heartbeat(2, term: 1);
        Bench.Ask(heartbeat with { Header = heartbeat.Header with { Level = New } });
        Assert.Null(Bench.View.Unreadable);
        Bench.Ask(heartbeat with { Header = heartbeat.Header with { Level = New + 1 } });
        Assert.Equal(New + 1, Bench.View.Unreadable);
    }

    [Fact]
    public void A_follower_fails_fast_on_a_configuration_with_an_unsupported_cluster_level()
    {
        Bench = new(terms: [1], with: options => options with { MaxLevel = Old });
        var broken = Assert.Throws<InvariantBrokenException>(() => Bench.Ask(Peers.Configure(Bench.Configuration with { Level = New })));
        Assert.Matches($" level {New}.* levels .*{Old}", broken.Message);
    }

    private void Lead(int second, int third, int milliseconds = 31_000)
    {
        Bench = new(terms: [1]);
        (Bench.MaxLevel[2], Bench.MaxLevel[3]) = (second, third);
        Bench.Serve();
        Bench.Live(milliseconds);
    }

    private string Refusal() => Assert.Single(Bench.Step(new RaiseLevel()).OfType<ConfigurationRefused>()).Why;
}
