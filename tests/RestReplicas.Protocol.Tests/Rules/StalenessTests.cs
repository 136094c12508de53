namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Reading: how old a state can be, without synchronised clocks.</summary>
public sealed class StalenessTests : ReplicaTestBase
{
    private const ulong OwnNonce = 77;

    [Fact]
    public void A_followers_staleness_stays_unknown_after_a_heartbeat_that_does_not_echo_the_followers_timestamp()
    {
        Driver.ReceiveHeartbeat();
        Assert.Null(Driver.View.Freshness);
    }

    [Fact]
    public void A_followers_staleness_is_the_time_since_its_last_response_that_the_leader_confirmed_plus_the_leaders_staleness()
    {
        Driver = new(terms: [1], applied: 1);
        var stamp = CurrentStamp();
        Driver.AdvanceClock(40);
        Driver.Receive(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(stamp, TimeSpan.FromMilliseconds(30))));
        Driver.AdvanceClock(50);
        AssertStaleness(40 + 50 + 30);
    }

    [Fact]
    public void A_heartbeat_updates_a_followers_staleness_only_once_the_follower_has_applied_up_to_the_leaders_commit_index()
    {
        Driver = new(terms: [1, 1], applied: 1);
        Driver.Receive(Peers.Heartbeat(2, 1, Peers.At(1, 2), commit: 2, echo: new(CurrentStamp(), TimeSpan.Zero)));
        Assert.Null(Driver.View.Freshness);
        Driver.Apply(2);
        AssertStaleness(0);
    }

    [Fact]
    public void A_heartbeat_that_does_not_match_the_followers_log_gives_no_staleness_bound()
    {
        Driver = new(terms: [1, 1], applied: 1);
        Driver.Receive(Peers.Heartbeat(2, 1, Peers.At(1, 5), commit: 1, echo: new(CurrentStamp(), TimeSpan.Zero)));
        Assert.Null(Driver.View.Freshness);
    }

    [Fact]
    public void A_follower_ignores_an_echoed_clock_reading_from_another_process_when_computing_staleness()
    {
        Driver = new(terms: [1], applied: 1);
        Driver.Receive(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(new(OwnNonce + 1, Driver.Now), TimeSpan.Zero)));
        Assert.Null(Driver.View.Freshness);
    }

    [Fact]
    public void A_delayed_heartbeat_does_not_increase_a_followers_staleness()
    {
        Driver = new(terms: [1], applied: 1);
        var early = CurrentStamp();
        Driver.AdvanceClock(100);
        var late = CurrentStamp();
        Driver.Receive(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(late, TimeSpan.FromMilliseconds(20))));
        Driver.Receive(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(early, TimeSpan.Zero)));
        AssertStaleness(20);
    }

    [Fact]
    public void A_follower_that_lags_in_applying_entries_remembers_at_most_64_heartbeats_for_computing_its_staleness()
    {
        // The first 64 proofs wait for index 2; the newer ones found the queue full.
        Driver = new(terms: [1, 1], applied: 1);
        for (var i = 1; i <= 100; i++)
        {
            Driver.AdvanceClock(1);
            Driver.Receive(Peers.Heartbeat(2, 1, Peers.At(1, 2), commit: 2, echo: new(CurrentStamp(), TimeSpan.Zero)));
        }

        Driver.Apply(2);
        AssertStaleness(100 - 64);
    }

    [Fact]
    public void Staleness_is_unknown_if_the_wall_clock_jumps_by_more_than_250_ms()
    {
        Driver = new(terms: [1], applied: 1);
        Driver.Receive(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(CurrentStamp(), TimeSpan.Zero)));
        Driver.AdvanceClock(100);
        Driver.SetWall(Driver.Now.Wall + 250);
        AssertStaleness(100);
        Driver.SetWall(Driver.Now.Wall + 1);
        Assert.NotNull(Driver.View.Freshness);
        Assert.Null(Driver.View.Freshness.Staleness(Driver.Now));
    }

    [Fact]
    public void A_constant_wall_clock_offset_does_not_affect_staleness()
    {
        Driver = new(terms: [1], applied: 1);
        Driver.SetWall(Driver.Now.Wall - 3_600_000);
        Driver.Receive(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(CurrentStamp(), TimeSpan.Zero)));
        Driver.AdvanceClock(100);
        AssertStaleness(100);
    }

    [Fact]
    public void A_leaders_staleness_is_the_age_of_the_last_heartbeat_that_a_majority_answered()
    {
        Driver.ElectAndServe();
        Driver.TickUntil<Send>();
        var sent = Driver.Now;
        var toOne = Driver.LastHeartbeat(2);
        Driver.AdvanceClock(40);
        Driver.Ack(2, toOne);
        Driver.AdvanceClock(60);
        AssertStaleness((int)(Driver.Now.Clock - sent.Clock).TotalMilliseconds);
    }

    [Fact]
    public void A_leaders_staleness_is_unknown_until_its_noop_is_applied()
    {
        Driver.Elect();
        Driver.Commit();
        Assert.Null(Driver.View.Freshness);
        Assert.Null(((AppendRequest)Driver.LastSent(2).Request).Echo);
        Driver.Apply(2);
        Assert.NotNull(Driver.View.Freshness);
    }

    [Fact]
    public void A_new_leader_keeps_its_bound_as_a_follower_which_confirms_no_leadership()
    {
        Driver = new(terms: [1], applied: 1);
        Driver.Receive(Peers.Heartbeat(2, 1, Peers.At(1, 1), commit: 1, echo: new(CurrentStamp(), TimeSpan.Zero)));
        var asFollower = Driver.View.Freshness;
        Assert.NotNull(asFollower);

        Driver.Elect();
        Driver.Commit();
        Assert.Equal(asFollower, Driver.View.Freshness);
        Assert.Null(Driver.View.Confirmation);
        Assert.Null(((AppendRequest)Driver.LastSent(2).Request).Echo);

        Driver.Apply(2);
        Assert.NotEqual(asFollower, Driver.View.Freshness);
        Assert.Equal(Driver.View.Freshness, Driver.View.Confirmation);
    }

    [Fact]
    public void An_append_request_echoes_the_followers_latest_timestamp_and_reports_the_leaders_staleness()
    {
        Driver.ElectAndServe();
        Driver.TickUntil<Send>();
        var sent = Driver.Now;
        var heartbeat = Driver.LastHeartbeat(2);
        Driver.AdvanceClock(30);
        var answer = Peers.Matched(2, heartbeat, Driver.Now);
        Driver.Respond(heartbeat, answer);
        Driver.Respond(Driver.LastHeartbeat(3), Peers.Mismatch(3, Driver.LastHeartbeat(3), Driver.Now, Position.Zero, disk: 33));
        Driver.AdvanceClock(30);
        Driver.Propose();
        var echo = Assert.NotNull(((AppendRequest)Driver.LastBatch(2).Request).Echo);
        Assert.Equal(answer.Stamp, echo.Stamp);
        Assert.Equal(Driver.Now.Clock - sent.Clock, echo.QuorumAge);
        Assert.Equal(33UL, Assert.NotNull(((AppendRequest)Driver.LastBatch(3).Request).Echo).Stamp.Nonce);
    }

    [Fact]
    public void A_deposed_leaders_staleness_keeps_growing_from_its_last_contact_with_a_majority()
    {
        Driver.ElectAndServe();
        Driver.TickAndAckFor(500);
        Driver.TickFor(2000);
        Assert.Equal(Role.Follower, Driver.View.Role);
        Assert.InRange(Driver.View.Freshness!.Staleness(Driver.Now)!.Value.TotalMilliseconds, 2000, 2110);
    }

    [Fact]
    public void A_heartbeat_response_carries_the_followers_process_nonce_and_clock_reading()
    {
        Assert.Equal(new Stamp(OwnNonce, Driver.Now), Assert.IsType<AppendResponse>(Driver.ReceiveHeartbeat()).Stamp);
    }

    [Fact]
    public void Staleness_includes_a_margin_of_one_thousandth_for_clock_drift()
    {
        var start = new ClockReading(TimeSpan.FromSeconds(1), 0);
        Assert.Equal(TimeSpan.FromMilliseconds(100_100), new StalenessBound(start, TimeSpan.FromSeconds(40))
            .Staleness(new(TimeSpan.FromSeconds(61), 60_000)));
    }

    private Stamp CurrentStamp() => new(OwnNonce, Driver.Now);

    private void AssertStaleness(int milliseconds)
    {
        var staleness = Driver.View.Freshness?.Staleness(Driver.Now);
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds) * 1.001, staleness);
    }
}
