namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Slow machines: a leader that is slow or full hands over where that helps, and only there.</summary>
public sealed class SlowMachineTests : ReplicaTestBase
{
    public SlowMachineTests() => BecomeLeader(voters: 3);

    /// <param name="own">How late the leader runs, in milliseconds; -1: its disk is low on space.</param>
    /// <param name="machines">The same of n2, n3, …; old: an earlier release, which does not say it; back: it stands back.</param>
    /// <param name="successor">Who is to lead; 0: nobody else.</param>
    [Theory]
    [InlineData(60, "5 4", 3)]
    [InlineData(60, "5 20", 2)]
    [InlineData(60, "5 60", 0)] // a write would wait for n1 or n3 all the same
    [InlineData(60, "25 25", 0)]
    [InlineData(30, "1 1", 0)]
    [InlineData(300, "90 80", 3)]
    [InlineData(300, "old old", 0)]
    [InlineData(300, "silent 1", 0)]
    [InlineData(300, "1 1 1 300", 2)]
    [InlineData(300, "1 1 300 300", 0)]
    [InlineData(300, "1 300 300 300", 0)]
    [InlineData(300, "back 1", 3)]
    [InlineData(300, "back 50", 3)]
    [InlineData(300, "back back", 2)]
    [InlineData(300, "200 back 1 1", 4)]
    [InlineData(300, "back 200", 0)]
    [InlineData(300, "200 back back back", 3)]
    [InlineData(-1, "5 4", 3)]
    [InlineData(-1, "old full", 0)]
    [InlineData(-1, "full old", 0)]
    [InlineData(-1, "back back", 2)]
    [InlineData(-1, "old old", 2)]
    public void A_leader_that_is_slow_or_low_on_disk_space_hands_over_only_to_a_much_healthier_voter(
        int own, string machines, int successor)
    {
        var others = machines.Split(' ');
        BecomeLeader(voters: others.Length + 1);
        for (var i = 0; i < others.Length; i++)
        {
            SetMachine(i + 2, others[i]);
        }

        Driver.RunFor(200);
        Driver.TickDelay = TimeSpan.FromMilliseconds(Math.Max(0, own));
        Driver.Step(new DiskSpace(own < 0));
        var handovers = Driver.RunFor(3000).OfType<HandsOver>().Select(handover => Peers.Number(handover.To)).ToList();
        Assert.Equal(successor == 0 ? [] : [successor], handovers);
    }

    [Fact]
    public void With_KeepsSlowLeader_a_leader_transfers_leadership_for_low_disk_space_but_not_for_slowness()
    {
        BecomeLeader(voters: 3, keepsSlowLeader: true);
        Driver.TickDelay = TimeSpan.FromMilliseconds(300);
        Assert.DoesNotContain(Driver.RunFor(3000), effect => effect is HandsOver);

        Driver.Step(new DiskSpace(true));
        Assert.Contains(Driver.RunFor(3000), effect => effect is HandsOver);
    }

    [Fact]
    public void A_single_long_pause_does_not_trigger_a_leadership_transfer()
    {
        Driver.RunFor(2000);
        Driver.Step(new Tick(TimeSpan.FromMilliseconds(700)));
        Assert.DoesNotContain(Driver.RunFor(3000), effect => effect is HandsOver);
    }

    [Fact]
    public void A_leader_stops_reporting_a_slow_disk_after_a_minute_without_writes()
    {
        Driver.Machines[2] = Driver.Machines[3] = new(TimeSpan.FromMilliseconds(150), default);
        Driver.IsDiskBlocked = true;
        for (var write = 0; write < 10; write++)
        {
            Driver.Propose();
            Driver.RunFor(150);
            Driver.Save();
        }

        Driver.RunFor(30_000);
        Assert.True(Driver.View.IsSlow);
        Driver.RunFor(31_000);
        Assert.False(Driver.View.IsSlow);
    }

    [Fact]
    public void A_leader_with_a_slow_disk_transfers_leadership_without_waiting_for_its_own_save()
    {
        List<Effect> effects = [];
        Driver.IsDiskBlocked = true;
        for (var write = 0; write < 20 && !effects.Exists(effect => effect is HandsOver); write++)
        {
            Driver.Propose();
            effects.AddRange(Driver.RunFor(150));
            if (Driver.View.TransferTo is null)
            {
                Driver.Save();
                effects.AddRange(Driver.RunFor(10));
            }
        }

        Assert.True(Driver.View.Saved < Driver.View.Last.Index);
        Assert.Contains("for the disk of n1", effects.OfType<HandsOver>().Single().Why, StringComparison.Ordinal);
        Assert.Equal(Driver.View.Last, effects.OfType<Send>().Select(send => send.Request).OfType<TransferRequest>().Single().Last);
    }

    [Fact]
    public void A_node_that_gave_up_leadership_for_slowness_is_avoided_as_leader_for_10_minutes_and_for_20_after_a_repeat()
    {
        List<int> minutes = [];
        for (var time = 0; time < 2; time++)
        {
            Driver.TickDelay = TimeSpan.FromMilliseconds(80);
            for (var tick = 0; tick < 1000 && !Driver.RunFor(10).Exists(effect => effect is HandsOver); tick++)
            {
            }

            var term = Driver.View.Term.Value + 1;
            Driver.Receive(Peers.Heartbeat(2, term));
            Driver.Save();
            Assert.True(Driver.View.Machine.StandsBack);
            for (minutes.Add(0); Driver.View.Machine.StandsBack && minutes[^1] < 100; minutes[^1]++)
            {
                Driver.AdvanceClock(60_000);
                Driver.Receive(Peers.Heartbeat(2, term));
            }

            Driver.TickDelay = TimeSpan.Zero;
            Driver.ElectAndServe();
            Driver.RunFor(3000);
        }

        Assert.Equal([10, 20], minutes);
    }

    [Fact]
    public void A_node_that_stands_back_gives_the_others_a_head_start_of_200_ms_after_its_leader_has_ended()
    {
        Driver = new(terms: [1], voters: 3);
        Driver.Machines[2] = Driver.Machines[3] = new(TimeSpan.FromMilliseconds(1), default);
        Driver.ElectAndServe();
        Driver.TickDelay = TimeSpan.FromMilliseconds(80);
        for (var tick = 0; tick < 1000 && Driver.View.TransferTo is null; tick++)
        {
            Driver.RunFor(10);
        }

        Driver.Step(Driver.GrantLease()); // ends the renewal, because a node has only one call to Redis in progress
        Driver.Receive(Peers.Heartbeat(2, Driver.View.Term.Value + 1));
        Driver.Save();
        Driver.AdvanceClock(5000);
        Driver.ReceiveHeartbeat();
        Assert.True(Driver.View.Machine.StandsBack);

        Driver.Step(new ConnectionEnded(Peers.Name(2)));
        Assert.DoesNotContain(Driver.Step(new ConnectionRefused(Peers.Name(2))), effect => effect is LeaseCall.Acquire);
        Assert.DoesNotContain(Driver.TickFor(190), effect => effect is LeaseCall.Acquire);
        Assert.Contains(Driver.TickFor(10), effect => effect is LeaseCall.Acquire);
    }

    [Fact]
    public void A_slow_leader_waits_longer_before_each_transfer_when_all_voters_were_recently_slow_leaders()
    {
        SetMachine(2, "back");
        SetMachine(3, "back");
        List<int> seconds = [];
        for (var round = 0; round < 4; round++)
        {
            Driver.TickDelay = TimeSpan.FromMilliseconds(80);
            var tenths = 0;
            while (tenths < 600 && !Driver.RunFor(100).Exists(effect => effect is HandsOver))
            {
                tenths++;
            }

            seconds.Add(tenths / 10);
            Driver.TickDelay = TimeSpan.Zero;
            Driver.Receive(Peers.Heartbeat(2, Driver.View.Term.Value + 1));
            Driver.Save();
            Driver.ElectAndServe();
            Driver.RunFor(11_000);
        }

        Assert.Equal([1, 6, 11, 21], seconds); // the first second makes the median
    }

    [Theory]
    [InlineData("300")]
    [InlineData("full")]
    public void A_leader_prefers_a_formerly_slow_successor_to_a_successor_that_is_now_slow_or_out_of_disk_space(string degraded)
    {
        SetMachine(2, degraded);
        SetMachine(3, "back");
        Driver.RunFor(300);
        Driver.Step(new TransferLeadership(null));
        Assert.Equal(Peers.Name(3), Driver.View.TransferTo);
    }

    [Theory]
    [InlineData(false, "", false)]
    [InlineData(false, "2", false)]
    [InlineData(false, "23", true)]
    [InlineData(true, "", false)]
    [InlineData(true, "2", true)]
    public void A_leader_reports_full_storage_only_if_no_responsive_majority_has_disk_space(bool own, string low, bool full)
    {
        Driver.LowOnSpace.UnionWith(low.Select(number => number - '0'));
        Driver.RunFor(300);
        Driver.Step(new DiskSpace(own));
        Assert.Equal(full, Driver.View.StorageFull);
        if (low == "2")
        {
            Driver.Unresponsive.Add(3);
            Driver.RunFor(900);
            Assert.True(Driver.View.StorageFull || Driver.View.Role != Role.Leader);
        }
    }

    private void SetMachine(int number, string state)
    {
        switch (state)
        {
            case "old": Driver.Machines.Remove(number); break;
            case "silent": Driver.Unresponsive.Add(number); break;
            case "back": Driver.Machines[number] = new(default, default, StandsBack: true); break;
            case "full": Driver.LowOnSpace.Add(number); break;
            default: Driver.Machines[number] = new(TimeSpan.FromMilliseconds(int.Parse(state, CultureInfo.InvariantCulture)), default); break;
        }
    }

    private void BecomeLeader(int voters, bool keepsSlowLeader = false)
    {
        Driver = new(terms: [1], voters: voters, with: options => options with { Lease = null, KeepsSlowLeader = keepsSlowLeader });
        Driver.Machines[2] = Driver.Machines[3] = new(TimeSpan.FromMilliseconds(1), default);
        Driver.ElectAndServe();
        Driver.RunFor(500);
    }
}
