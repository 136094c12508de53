namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Reading: how old a state can be, without synchronised clocks.</summary>
public sealed class StalenessTests : BenchTest
{
    private const ulong Own = 77;

    [Fact]
    public void A_follower_that_nobody_told_knows_nothing_of_its_age()
    {
        Bench.Hear();
        Assert.Null(Bench.View.Freshness);
    }

    [Fact]
    public void The_bound_is_the_time_since_the_stamp_plus_the_quorum_age()
    {
        Bench = new(terms: [1], applied: 1);
        var stamp = Stamped();
        Bench.Sleep(40);
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(stamp, TimeSpan.FromMilliseconds(30))));
        Bench.Sleep(50);
        AssertStaleness(40 + 50 + 30);
    }

    [Fact]
    public void A_message_proves_nothing_until_its_commit_index_is_applied()
    {
        Bench = new(terms: [1, 1], applied: 1);
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 2), commit: 2, echo: new(Stamped(), TimeSpan.Zero)));
        Assert.Null(Bench.View.Freshness);
        Bench.Apply(2);
        AssertStaleness(0);
    }

    [Fact]
    public void A_message_that_does_not_match_proves_nothing()
    {
        Bench = new(terms: [1, 1], applied: 1);
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 5), commit: 1, echo: new(Stamped(), TimeSpan.Zero)));
        Assert.Null(Bench.View.Freshness);
    }

    [Fact]
    public void A_stamp_of_another_process_is_worth_nothing()
    {
        Bench = new(terms: [1], applied: 1);
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(new(Own + 1, Bench.Now), TimeSpan.Zero)));
        Assert.Null(Bench.View.Freshness);
    }

    [Fact]
    public void An_older_proof_does_not_replace_a_better_one_and_theirs_are_never_mixed()
    {
        Bench = new(terms: [1], applied: 1);
        var early = Stamped();
        Bench.Sleep(100);
        var late = Stamped();
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(late, TimeSpan.FromMilliseconds(20))));
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(early, TimeSpan.Zero)));
        AssertStaleness(20);
    }

    [Fact]
    public void What_waits_for_the_state_is_bounded()
    {
        // The first 64 proofs wait for index 2; the newer ones found the queue full.
        Bench = new(terms: [1, 1], applied: 1);
        for (var i = 1; i <= 100; i++)
        {
            Bench.Sleep(1);
            Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 2), commit: 2, echo: new(Stamped(), TimeSpan.Zero)));
        }

        Bench.Apply(2);
        AssertStaleness(100 - 64);
    }

    [Fact]
    public void A_wall_clock_that_disagrees_about_the_interval_makes_the_bound_unknown()
    {
        Bench = new(terms: [1], applied: 1);
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(Stamped(), TimeSpan.Zero)));
        Bench.Sleep(100);
        Bench.SetWall(Bench.Now.Wall + 250);
        AssertStaleness(100);
        Bench.SetWall(Bench.Now.Wall + 1);
        Assert.NotNull(Bench.View.Freshness);
        Assert.Null(Bench.View.Freshness.Staleness(Bench.Now));
    }

    [Fact]
    public void A_wall_clock_that_is_wrong_but_steady_changes_nothing()
    {
        Bench = new(terms: [1], applied: 1);
        Bench.SetWall(Bench.Now.Wall - 3_600_000);
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(Stamped(), TimeSpan.Zero)));
        Bench.Sleep(100);
        AssertStaleness(100);
    }

    [Fact]
    public void On_the_leader_the_bound_is_the_age_of_the_newest_messages_that_a_majority_answered()
    {
        Bench.Serve();
        Bench.PassUntil<Send>();
        var sent = Bench.Now;
        var toOne = Bench.LastHeartbeat(2);
        Bench.Sleep(40);
        Bench.Match(2, toOne);
        Bench.Sleep(60);
        AssertStaleness((int)(Bench.Now.Clock - sent.Clock).TotalMilliseconds);
    }

    [Fact]
    public void A_leader_knows_no_bound_until_its_noop_is_applied()
    {
        Bench.Elect();
        Bench.Commit();
        Assert.Null(Bench.View.Freshness);
        Assert.Null(((AppendRequest)Bench.LastSent(2).Request).Echo);
        Bench.Apply(2);
        Assert.NotNull(Bench.View.Freshness);
    }

    [Fact]
    public void A_leader_echoes_each_followers_newest_stamp_with_its_quorum_age_of_that_moment()
    {
        Bench.Serve();
        Bench.PassUntil<Send>();
        var sent = Bench.Now;
        var heartbeat = Bench.LastHeartbeat(2);
        Bench.Sleep(30);
        var answer = Peers.Matched(2, heartbeat, Bench.Now);
        Bench.Answer(heartbeat, answer);
        Bench.Answer(Bench.LastHeartbeat(3), Peers.Mismatch(3, Bench.LastHeartbeat(3), Bench.Now, Position.Zero, disk: 33));
        Bench.Sleep(30);
        Bench.Propose();
        var echo = Assert.NotNull(((AppendRequest)Bench.LastBatch(2).Request).Echo);
        Assert.Equal(answer.Stamp, echo.Stamp);
        Assert.Equal(Bench.Now.Clock - sent.Clock, echo.QuorumAge);
        Assert.Equal(33UL, Assert.NotNull(((AppendRequest)Bench.LastBatch(3).Request).Echo).Stamp.Nonce);
    }

    [Fact]
    public void A_deposed_leaders_last_bound_stays_true_of_its_state_and_grows()
    {
        Bench.Serve();
        Bench.PassAsLeader(500);
        Bench.Pass(2000);
        Assert.Equal(Role.Follower, Bench.View.Role);
        Assert.InRange(Bench.View.Freshness!.Staleness(Bench.Now)!.Value.TotalMilliseconds, 2000, 2110);
    }

    [Fact]
    public void Every_answer_carries_a_stamp_of_this_process()
    {
        Assert.Equal(new Stamp(Own, Bench.Now), Assert.IsType<AppendResponse>(Bench.Hear()).Stamp);
    }

    [Fact]
    public void A_bound_allows_for_clocks_that_differ_in_rate_by_a_thousandth()
    {
        var start = new ClockReading(TimeSpan.FromSeconds(1), 0);
        Assert.Equal(TimeSpan.FromMilliseconds(100_100), new StalenessBound(start, TimeSpan.FromSeconds(40))
            .Staleness(new(TimeSpan.FromSeconds(61), 60_000)));
    }

    private Stamp Stamped() => new(Own, Bench.Now);

    private void AssertStaleness(int milliseconds)
    {
        var staleness = Bench.View.Freshness?.Staleness(Bench.Now);
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds) * 1.001, staleness);
    }
}
