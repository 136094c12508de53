namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Slow machines: a leader that is slow or full hands over where that helps, and only there.</summary>
public sealed class SlowMachineTests : BenchTest
{
    public SlowMachineTests() => Lead(voters: 3);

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
    public void A_slow_or_full_leader_transfers_leadership_only_if_another_voter_would_serve_writes_much_better(
        int own, string machines, int successor)
    {
        var others = machines.Split(' ');
        Lead(voters: others.Length + 1);
        for (var i = 0; i < others.Length; i++)
        {
            Be(i + 2, others[i]);
        }

        Bench.Live(200);
        Bench.Late = TimeSpan.FromMilliseconds(Math.Max(0, own));
        Bench.Step(new DiskSpace(own < 0));
        var handovers = Bench.Live(3000).OfType<HandsOver>().Select(handover => Peers.Number(handover.To)).ToList();
        Assert.Equal(successor == 0 ? [] : [successor], handovers);
    }

    [Fact]
    public void With_KeepsSlowLeader_a_leader_transfers_leadership_for_low_disk_space_but_not_for_slowness()
    {
        Lead(voters: 3, keepsSlowLeader: true);
        Bench.Late = TimeSpan.FromMilliseconds(300);
        Assert.DoesNotContain(Bench.Live(3000), effect => effect is HandsOver);

        Bench.Step(new DiskSpace(true));
        Assert.Contains(Bench.Live(3000), effect => effect is HandsOver);
    }

    [Fact]
    public void A_single_long_pause_does_not_trigger_a_leadership_transfer()
    {
        Bench.Live(2000);
        Bench.Step(new Tick(TimeSpan.FromMilliseconds(700)));
        Assert.DoesNotContain(Bench.Live(3000), effect => effect is HandsOver);
    }

    [Fact]
    public void A_leader_stops_reporting_a_slow_disk_after_a_minute_without_writes()
    {
        Bench.Machines[2] = Bench.Machines[3] = new(TimeSpan.FromMilliseconds(150), default);
        Bench.DiskWaits = true;
        for (var write = 0; write < 10; write++)
        {
            Bench.Propose();
            Bench.Live(150);
            Bench.Save();
        }

        Bench.Live(30_000);
        Assert.True(Bench.View.IsSlow);
        Bench.Live(31_000);
        Assert.False(Bench.View.IsSlow);
    }

    [Fact]
    public void A_leader_with_a_slow_disk_transfers_leadership_without_waiting_for_its_own_save()
    {
        List<Effect> effects = [];
        Bench.DiskWaits = true;
        for (var write = 0; write < 20 && !effects.Exists(effect => effect is HandsOver); write++)
        {
            Bench.Propose();
            effects.AddRange(Bench.Live(150));
            if (Bench.View.TransferTo is null)
            {
                Bench.Save();
                effects.AddRange(Bench.Live(10));
            }
        }

        Assert.True(Bench.View.Saved < Bench.View.Last.Index);
        Assert.Contains("for the disk of n1", effects.OfType<HandsOver>().Single().Why, StringComparison.Ordinal);
        Assert.Equal(Bench.View.Last, effects.OfType<Send>().Select(send => send.Request).OfType<TransferRequest>().Single().Last);
    }

    [Fact]
    public void A_slow_leader_that_transferred_leadership_is_deprioritized_for_10_minutes_and_next_time_for_20()
    {
        List<int> minutes = [];
        for (var time = 0; time < 2; time++)
        {
            Bench.Late = TimeSpan.FromMilliseconds(80);
            for (var tick = 0; tick < 1000 && !Bench.Live(10).Exists(effect => effect is HandsOver); tick++)
            {
            }

            var term = Bench.View.Term.Value + 1;
            Bench.Ask(Peers.Heartbeat(2, term));
            Bench.Save();
            Assert.True(Bench.View.Machine.StandsBack);
            for (minutes.Add(0); Bench.View.Machine.StandsBack && minutes[^1] < 100; minutes[^1]++)
            {
                Bench.Sleep(60_000);
                Bench.Ask(Peers.Heartbeat(2, term));
            }

            Bench.Late = TimeSpan.Zero;
            Bench.Serve();
            Bench.Live(3000);
        }

        Assert.Equal([10, 20], minutes);
    }

    [Fact]
    public void A_slow_leader_waits_longer_before_each_transfer_when_all_voters_were_recently_slow_leaders()
    {
        Be(2, "back");
        Be(3, "back");
        List<int> seconds = [];
        for (var round = 0; round < 4; round++)
        {
            Bench.Late = TimeSpan.FromMilliseconds(80);
            var tenths = 0;
            while (tenths < 600 && !Bench.Live(100).Exists(effect => effect is HandsOver))
            {
                tenths++;
            }

            seconds.Add(tenths / 10);
            Bench.Late = TimeSpan.Zero;
            Bench.Ask(Peers.Heartbeat(2, Bench.View.Term.Value + 1));
            Bench.Save();
            Bench.Serve();
            Bench.Live(11_000);
        }

        Assert.Equal([1, 6, 11, 21], seconds); // the first second makes the median
    }

    [Theory]
    [InlineData("300")]
    [InlineData("full")]
    public void A_leadership_transfer_prefers_a_formerly_slow_voter_to_a_currently_slow_or_full_voter(string sick)
    {
        Be(2, sick);
        Be(3, "back");
        Bench.Live(300);
        Bench.Step(new TransferLeadership(null));
        Assert.Equal(Peers.Name(3), Bench.View.TransferTo);
    }

    [Theory]
    [InlineData(false, "", false)]
    [InlineData(false, "2", false)]
    [InlineData(false, "23", true)]
    [InlineData(true, "", false)]
    [InlineData(true, "2", true)]
    public void A_leader_reports_full_storage_only_if_no_responsive_majority_has_disk_space(bool own, string low, bool full)
    {
        Bench.Low.UnionWith(low.Select(number => number - '0'));
        Bench.Live(300);
        Bench.Step(new DiskSpace(own));
        Assert.Equal(full, Bench.View.StorageFull);
        if (low == "2")
        {
            Bench.Silent.Add(3);
            Bench.Live(900);
            Assert.True(Bench.View.StorageFull || Bench.View.Role != Role.Leader);
        }
    }

    private void Be(int number, string state)
    {
        switch (state)
        {
            case "old": Bench.Machines.Remove(number); break;
            case "silent": Bench.Silent.Add(number); break;
            case "back": Bench.Machines[number] = new(default, default, StandsBack: true); break;
            case "full": Bench.Low.Add(number); break;
            default: Bench.Machines[number] = new(TimeSpan.FromMilliseconds(int.Parse(state, CultureInfo.InvariantCulture)), default); break;
        }
    }

    private void Lead(int voters, bool keepsSlowLeader = false)
    {
        Bench = new(terms: [1], voters: voters, with: options => options with { Lease = null, KeepsSlowLeader = keepsSlowLeader });
        Bench.Machines[2] = Bench.Machines[3] = new(TimeSpan.FromMilliseconds(1), default);
        Bench.Serve();
        Bench.Live(500);
    }
}
