namespace RestReplicas.Protocol.Tests.Rules.Membership;

/// <summary>PROTOCOL.md, Levels: releases in one cluster.</summary>
public sealed class LevelTests : ReplicaTestBase
{
    private const int Old = ClusterLevel.First;
    private const int New = ClusterLevel.Newest;

    [Theory]
    [InlineData(New, New, New)]
    [InlineData(New, Old, Old)]
    [InlineData(New + 1, New, New)]
    public void A_new_cluster_starts_at_the_highest_format_level_that_all_voters_support(int second, int third, int expected)
    {
        Driver = new();
        Driver.StartCampaign();
        for (var round = 0; round < 2; round++)
        {
            Driver.AllGrant(grant => grant with { Header = grant.Header with { MaxLevel = grant.Header.From == Peers.Name(2) ? second : third } });
            Driver.Save();
        }

        Assert.Equal((Role.Leader, false, expected, expected), (Driver.View.Role, Driver.View.Serving, Driver.View.Configuration!.Level, Driver.View.Level));
    }

    [Fact]
    public void A_raised_cluster_level_takes_effect_when_its_configuration_entry_is_applied()
    {
        BecomeLeader(New, New);
        var raised = Assert.Single(Driver.Step(new RaiseLevel()).OfType<ConfigurationChanged>());
        Assert.Equal((New, Old), (Driver.View.Configuration!.Level, Driver.View.Level));
        Driver.RunFor(200);
        Assert.Equal((raised.Position.Index, New), (Driver.View.Applied, Driver.View.Level));
        Assert.Contains("newest", Refusal(), StringComparison.Ordinal);

        Assert.Single(Driver.Step(new ChangeVoters(Peers.Name(3), Votes: false)).OfType<ConfigurationChanged>());
        Assert.Equal(New, Driver.View.Configuration!.Level);
    }

    [Fact]
    public void Raising_the_cluster_level_is_refused_if_a_node_is_unresponsive_or_does_not_support_the_new_level()
    {
        BecomeLeader(New, Old);
        Assert.Matches($"n3 .* levels .*{Old}", Refusal());

        BecomeLeader(New, New);
        Driver.Unresponsive.Add(3);
        Driver.RunFor(900);
        Assert.Matches("n3 .*answer", Refusal());

        BecomeLeader(New, New);
        Driver.Join(4);
        Assert.Matches("n4 .*release", Refusal());
    }

    /// <summary>Who learns from an earlier leader announces itself within that time.</summary>
    [Fact]
    public void A_new_leader_refuses_to_raise_the_cluster_format_level_for_30_seconds_so_that_learners_can_report_in()
    {
        BecomeLeader(New, New, milliseconds: 29_000);
        Assert.Contains("all nodes", Refusal(), StringComparison.Ordinal);
        Driver.RunFor(1_000);
        Assert.Single(Driver.Step(new RaiseLevel()).OfType<ConfigurationChanged>());
    }

    [Fact]
    public void A_learner_that_does_not_support_the_cluster_level_gets_no_entries_and_is_not_promoted()
    {
        BecomeLeader(New, New);
        Driver.Step(new RaiseLevel());
        Driver.RunFor(200);
        Driver.Join(4);
        Assert.Equal((0, false), (Driver.Follower(4)!.Match, Driver.Follower(4)!.CanRead));
        var refused = Assert.Single(Driver.Step(new ChangeVoters(Peers.Name(4), Votes: true)).OfType<ConfigurationRefused>());
        Assert.Matches($"n4 .* levels .*{Old}.* level {New}", refused.Why);

        Driver.MaxLevel[4] = New;
        Driver.RunFor(500);
        Assert.Single(Driver.Step(new ChangeVoters(Peers.Name(4), Votes: true)).OfType<ConfigurationChanged>());
    }

    /// <summary>Between the append and the commit, a learner was rolled back that has all but that entry.</summary>
    [Fact]
    public void A_learner_that_is_downgraded_while_the_cluster_level_is_raised_is_not_promoted()
    {
        BecomeLeader(New, New);
        Driver.MaxLevel[4] = New;
        Driver.Join(4);
        Driver.FailingBatches.Add(4);
        Assert.Single(Driver.Step(new RaiseLevel()).OfType<ConfigurationChanged>());
        Driver.MaxLevel[4] = Old;
        Driver.RunFor(500);
        Assert.Matches("n4 .*release", Assert.Single(Driver.Step(new ChangeVoters(Peers.Name(4), Votes: true)).OfType<ConfigurationRefused>()).Why);
    }

    [Fact]
    public void A_follower_reports_that_it_does_not_support_the_leaders_newer_cluster_level()
    {
        var heartbeat = Peers.Heartbeat(2, term: 1);
        Driver.Receive(heartbeat with { Header = heartbeat.Header with { Level = New } });
        Assert.Null(Driver.View.Unreadable);
        Driver.Receive(heartbeat with { Header = heartbeat.Header with { Level = New + 1 } });
        Assert.Equal(New + 1, Driver.View.Unreadable);
    }

    [Fact]
    public void A_follower_fails_fast_on_a_configuration_with_an_unsupported_cluster_level()
    {
        Driver = new(terms: [1], with: options => options with { MaxLevel = Old });
        var broken = Assert.Throws<InvariantBrokenException>(
            () => Driver.Receive(Peers.Configure(Driver.Configuration with { Level = New })));
        Assert.Matches($" level {New}.* levels .*{Old}", broken.Message);
    }

    [Fact]
    public void A_leader_raises_a_level_that_it_does_not_serve_and_serves_only_after_the_noop_behind_that_entry()
    {
        Driver = new(terms: [1], with: options => options with { MinLevel = New });
        (Driver.MaxLevel[2], Driver.MaxLevel[3]) = (New, New);
        var (voters, before) = (Driver.Configuration.Voters, Driver.View.Last.Index);

        Driver.Elect();
        Assert.False(Driver.View.Serving);
        Driver.Save();
        Driver.RunFor(500);

        Assert.True(Driver.View.Serving);
        Assert.Equal((before + 2, before + 2), (Driver.View.Last.Index, Driver.View.Applied));
        Assert.Equal((New, false), (Driver.View.Configuration!.Level, Driver.View.AwaitsRaise));
        Assert.Equal(voters, Driver.View.Configuration.Voters);
    }

    private void BecomeLeader(int second, int third, int milliseconds = 31_000)
    {
        Driver = new(terms: [1]);
        (Driver.MaxLevel[2], Driver.MaxLevel[3]) = (second, third);
        Driver.ElectAndServe();
        Driver.RunFor(milliseconds);
    }

    private string Refusal() => Assert.Single(Driver.Step(new RaiseLevel()).OfType<ConfigurationRefused>()).Why;
}
