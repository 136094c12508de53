namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Reading: how old a state can be, without synchronised clocks.</summary>
public sealed class StalenessTests : BenchTest
{
    private const ulong Own = 77;

    [Fact]
    public void A_followers_staleness_is_unknown_until_the_leader_echoes_its_clock_stamp()
    {
        Bench.Hear();
        Assert.Null(Bench.View.Freshness);
    }

    [Fact]
    public void A_followers_staleness_is_the_age_of_its_echoed_clock_stamp_plus_the_leaders_quorum_age()
    {
        Bench = new(terms: [1], applied: 1);
        var stamp = Stamped();
        Bench.Sleep(40);
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(stamp, TimeSpan.FromMilliseconds(30))));
        Bench.Sleep(50);
        AssertStaleness(40 + 50 + 30);
    }

    [Fact]
    public void A_heartbeat_bounds_staleness_only_after_its_commit_index_is_applied()
    {
        Bench = new(terms: [1, 1], applied: 1);
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 2), commit: 2, echo: new(Stamped(), TimeSpan.Zero)));
        Assert.Null(Bench.View.Freshness);
        Bench.Apply(2);
        AssertStaleness(0);
    }

    [Fact]
    public void A_heartbeat_that_does_not_match_the_followers_log_gives_no_staleness_bound()
    {
        Bench = new(terms: [1, 1], applied: 1);
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 5), commit: 1, echo: new(Stamped(), TimeSpan.Zero)));
        Assert.Null(Bench.View.Freshness);
    }

    [Fact]
    public void An_echoed_clock_stamp_of_another_process_gives_no_staleness_bound()
    {
        Bench = new(terms: [1], applied: 1);
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(new(Own + 1, Bench.Now), TimeSpan.Zero)));
        Assert.Null(Bench.View.Freshness);
    }

    [Fact]
    public void A_delayed_heartbeat_does_not_replace_a_tighter_staleness_bound()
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
    public void A_follower_queues_at_most_64_staleness_bounds_for_unapplied_entries()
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
    public void Staleness_is_unknown_if_the_wall_clock_jumps_by_more_than_250_ms()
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
    public void A_constant_wall_clock_offset_does_not_affect_staleness()
    {
        Bench = new(terms: [1], applied: 1);
        Bench.SetWall(Bench.Now.Wall - 3_600_000);
        Bench.Ask(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(Stamped(), TimeSpan.Zero)));
        Bench.Sleep(100);
        AssertStaleness(100);
    }

    [Fact]
    public void A_leaders_staleness_is_the_age_of_the_last_heartbeat_that_a_majority_answered()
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
    public void A_leaders_staleness_is_unknown_until_its_noop_is_applied()
    {
        Bench.Elect();
        Bench.Commit();
        Assert.Null(Bench.View.Freshness);
        Assert.Null(((AppendRequest)Bench.LastSent(2).Request).Echo);
        Bench.Apply(2);
        Assert.NotNull(Bench.View.Freshness);
    }

    [Fact]
    public void An_append_echoes_the_followers_latest_clock_stamp_with_the_leaders_current_quorum_age()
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
    public void A_deposed_leaders_staleness_keeps_growing_from_its_last_contact_with_a_majority()
    {
        Bench.Serve();
        Bench.PassAsLeader(500);
        Bench.Pass(2000);
        Assert.Equal(Role.Follower, Bench.View.Role);
        Assert.InRange(Bench.View.Freshness!.Staleness(Bench.Now)!.Value.TotalMilliseconds, 2000, 2110);
    }

    [Fact]
    public void A_heartbeat_response_carries_the_followers_process_nonce_and_clock_reading()
    {
        Assert.Equal(new Stamp(Own, Bench.Now), Assert.IsType<AppendResponse>(Bench.Hear()).Stamp);
    }

    [Fact]
    public void Staleness_includes_a_margin_of_one_thousandth_for_clock_drift()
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
