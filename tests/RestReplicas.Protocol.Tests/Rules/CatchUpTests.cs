namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Trimming and snapshots: a node that is far behind catches up, under any leader.</summary>
public sealed class CatchUpTests : ReplicaTestBase
{
    private const int PinMilliseconds = 2000;

    private static readonly Snapshot Offered = new(Guid.NewGuid(), Peers.At(1, 50), 1000, "", default);

    public CatchUpTests() =>
        Driver = new(terms: [1], with: options => options with { SnapshotPin = TimeSpan.FromMilliseconds(PinMilliseconds) });

    private int DiscoveryMilliseconds => (int)Driver.Options.DiscoveryTime.TotalMilliseconds;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_transfer_goes_on_under_the_next_leader_if_a_majority_has_confirmed_the_snapshot(bool majorityAgrees)
    {
        Driver.Receive(Peers.Heartbeat(2, term: 1) with { Offer = new(Offered, Repairs: false, majorityAgrees) });
        Driver.Step(new Tick { FetchProgress = 700 });

        var reply = Assert.IsType<AppendResponse>(Driver.ReceiveAndSave(Peers.Heartbeat(3, term: 2)));

        Assert.Equal(majorityAgrees ? new SnapshotReceipt(50, 700) : null, reply.Receiving);
        Assert.Equal(majorityAgrees, Driver.Step(new SnapshotFetched(Offered)).OfType<InstallSnapshot>().Any());
    }

    [Fact]
    public void An_empty_node_does_not_install_the_snapshot_of_one_cluster_under_the_leader_of_another()
    {
        Driver = new();
        Driver.ReceiveAndSave(Peers.Heartbeat(2, term: 1) with { Offer = new(Offered, Repairs: false, MajorityAgrees: true) });
        Driver.Receive(Peers.Heartbeat(3, term: 2) with { Header = Peers.Header(3, 2) with { Cluster = new(Guid.NewGuid()) } });
        Assert.Single(Driver.Effects.OfType<DropFetch>());
        Driver.Save();

        Assert.Empty(Driver.Step(new SnapshotFetched(Offered)).OfType<InstallSnapshot>());
    }

    [Theory]
    [InlineData(30L, 30)]
    [InlineData(10L, 20)] // its disk has no room for more
    [InlineData(95L, 90)]
    [InlineData(null, 90)] // the leader has an earlier release
    public void A_follower_keeps_the_log_that_its_leader_keeps(long? keepAfter, long expectedBase)
    {
        Follow(keepAfter);

        Assert.Equal(expectedBase, Driver.View.Base);
    }

    [Fact]
    public void A_successor_keeps_that_log_until_a_learner_can_have_found_it()
    {
        Follow(keepAfter: 30);
        Driver.ElectAndServe();

        Driver.RunFor(DiscoveryMilliseconds / 2);
        Assert.Equal(30, Driver.View.Base);
        Assert.Equal(30, ((AppendRequest)Driver.LastHeartbeat(3).Request).KeepAfter);

        Driver.RunFor(DiscoveryMilliseconds);
        Assert.Equal(90, Driver.View.Base);
    }

    [Fact]
    public void The_log_is_kept_for_an_absent_voter_until_a_snapshot_would_be_smaller()
    {
        LeadWithout2();
        var match = Driver.Follower(2)!.Match;
        Driver.Step(new LogBounds(Idle: 90, Full: 0, Hard: 0) { Away = match });
        Driver.RunFor(2 * PinMilliseconds);
        Assert.Equal(match, Driver.View.Base);

        Driver.Step(new LogBounds(Idle: 90, Full: 0, Hard: 0) { Away = match + 1 });
        Driver.Tick();
        Assert.Equal(90, Driver.View.Base);
    }

    [Fact]
    public void The_log_is_kept_for_a_receiver_while_it_makes_progress_and_otherwise_the_transfer_begins_again()
    {
        LeadWithout2();
        Driver.Step(new LogBounds(Idle: 40, Full: 40, Hard: 0));
        var effects = Receive(progress: round => round);
        Driver.Step(new LogBounds(Idle: 90, Full: 90, Hard: 0));
        effects.AddRange(Receive(progress: round => round));
        Assert.Equal(50, Driver.View.Base);
        Assert.Empty(effects.OfType<TakeSnapshot>());

        Assert.Single(Receive(progress: _ => 7).OfType<TakeSnapshot>());
        Assert.Equal(90, Driver.View.Base);
    }

    [Fact]
    public void The_log_is_kept_after_the_installation_even_if_it_has_only_a_few_large_entries()
    {
        LeadWithout2();
        Driver.Step(new LogBounds(Idle: 40, Full: 40, Hard: 0));
        Receive(progress: round => round);
        Driver.Step(new LogBounds(Idle: 90, Full: 90, Hard: 0));

        var heartbeat = Driver.LastHeartbeat(2);
        Driver.Respond(heartbeat, Peers.Matched(2, heartbeat, Driver.Now) with { State = StateReport.Nothing with { Applied = 50 } });
        Driver.RunFor(500);

        Assert.False(Driver.Follower(2)!.NeedsSnapshot);
        Assert.Equal(50, Driver.View.Base);
    }

    [Fact]
    public void A_leader_shows_that_it_cannot_take_a_snapshot_and_drops_one_that_nobody_needs()
    {
        LeadWithout2();
        Driver.Step(new LogBounds(Idle: 90, Full: 90, Hard: 0));
        Assert.Empty(Driver.RunFor(300).OfType<TakeSnapshot>()); // n2 may never return
        Driver.Ack(2, Driver.LastHeartbeat(2));
        Assert.Single(Driver.RunFor(300).OfType<TakeSnapshot>());
        Driver.Step(new SnapshotNotTaken());
        Assert.Equal(SnapshotObstacle.NotTaken, Driver.View.SnapshotObstacle);

        Driver.Step(new SnapshotTaken(Offered with { At = Driver.View.Last }));
        Assert.Equal(SnapshotObstacle.None, Driver.View.SnapshotObstacle);
        Assert.Empty(Driver.RunFor(PinMilliseconds).OfType<DropSnapshot>());
        Assert.Single(Driver.RunFor(2 * DiscoveryMilliseconds).OfType<DropSnapshot>());
    }

    private void Follow(long? keepAfter)
    {
        Driver = new(terms: [.. Enumerable.Repeat(1L, 100)], applied: 100);
        Driver.Receive(Peers.Heartbeat(2, term: 1) with { KeepAfter = keepAfter });
        Driver.Step(new LogBounds(Idle: 90, Full: 50, Hard: 20));
        Driver.Tick();
    }

    /// <summary>Commits a hundred entries while n2 does not answer.</summary>
    private void LeadWithout2()
    {
        Driver.ElectAndServe();
        Driver.Unresponsive.Add(2);
        Driver.Propose(count: 100);
        Driver.RunFor(200);
    }

    /// <summary>For longer than the pin, n2 reports that it fetches an earlier leader's snapshot at index 50.</summary>
    private List<Effect> Receive(Func<int, long> progress)
    {
        var effects = new List<Effect>();
        for (var round = 0; round < 2 * PinMilliseconds / 100; round++)
        {
            var heartbeat = Driver.LastHeartbeat(2);
            Driver.Respond(heartbeat, Peers.Matched(2, heartbeat, Driver.Now) with { Receiving = new(50, progress(round)) });
            effects.AddRange(Driver.RunFor(100));
        }

        return effects;
    }
}
