namespace RestReplicas.Protocol.Tests.Rules;

/// <summary>PROTOCOL.md, Slow disks.</summary>
public sealed class SlowDiskTests : ReplicaTestBase
{
    private const IoWork Small = IoWork.SmallWrites;
    private const IoWork Large = IoWork.LargeWrites;
    private const IoWork Background = IoWork.BackgroundWrites;

    public SlowDiskTests()
    {
        Driver = new(terms: [1], voters: 3, with: options => options with { Lease = null });
        Driver.ElectAndServe();
        Driver.RunFor(500);
    }

    [Theory]
    [InlineData(Large, IoWork.None, IoWork.None, Large)]
    [InlineData(IoWork.None, Large | Small, IoWork.None, Large)]
    [InlineData(IoWork.None, Small, Small, Small)]
    [InlineData(IoWork.None, Background, IoWork.None, Background)]
    public void Small_writes_wait_for_the_leader_and_a_majority_and_the_others_for_every_voter_that_keeps_up(
        IoWork own, IoWork second, IoWork third, IoWork held)
    {
        Driver.Step(new IoMeasured(new IoLoad(own, IsBehind: false, Pace: 0)));
        SetLoad(2, new IoLoad(second, IsBehind: false, Pace: 0));
        SetLoad(3, new IoLoad(third, IsBehind: false, Pace: 0));
        Driver.RunFor(1000);

        Assert.Equal(held, Driver.View.HeldWork);
    }

    [Theory]
    [InlineData(2000, Large | Background)]
    [InlineData(1000, IoWork.None)]
    public void Nothing_waits_for_a_follower_with_a_much_slower_disk(int pace, IoWork held)
    {
        Driver.Step(new IoMeasured(new IoLoad(IoWork.None, IsBehind: false, Pace: 3000)));
        SetLoad(2, new IoLoad(IoWork.Writes, IsBehind: false, pace));
        Driver.RunFor(1000);

        Assert.Equal(held, Driver.View.HeldWork);
    }

    [Fact]
    public void A_node_whose_store_reports_nothing_more_stops_holding_writes()
    {
        Driver.Step(new IoMeasured(new IoLoad(Background, IsBehind: false, Pace: 0)));
        Driver.RunFor(2900);
        Assert.Equal(Background, Driver.View.Machine.Load.Overdrawn);

        Driver.RunFor(200);

        Assert.Equal(IoWork.None, Driver.View.Machine.Load.Overdrawn);
    }

    [Fact]
    public void A_follower_that_is_behind_saves_small_writes_when_the_majority_needs_it()
    {
        SetLoad(2, new IoLoad(Large | Background, IsBehind: true, Pace: 0));
        Driver.Unresponsive.Add(3);
        Driver.RunFor(1000);
        Driver.Propose();
        Driver.RunFor(100);

        Assert.Equal((Driver.View.Last.Index, Large | Background), (Driver.View.Commit, Driver.View.HeldWork));
    }

    [Fact]
    public void A_follower_that_is_behind_gets_no_entries_holds_no_writes_and_is_no_successor()
    {
        SetLoad(2, new IoLoad(IoWork.Writes, IsBehind: true, Pace: 0));
        Driver.RunFor(1000);
        Driver.Propose();
        Driver.RunFor(1000);
        var last = Driver.View.Last.Index;
        Assert.Equal((last, last - 1, false), (Driver.View.Commit, Driver.Follower(2)!.Match, Driver.Follower(2)!.IsWell));
        Assert.Equal(IoWork.None, Driver.View.HeldWork);

        SetLoad(2, default);
        Driver.RunFor(1000);

        Assert.Equal((last, true), (Driver.Follower(2)!.Match, Driver.Follower(2)!.IsWell));
    }

    [Fact]
    public void Writes_wait_for_a_followers_disk_while_the_other_follower_is_silent()
    {
        SetLoad(2, new IoLoad(Small, IsBehind: false, Pace: 0));
        Driver.Unresponsive.Add(3);
        Driver.RunFor(2000);

        Assert.Equal(Small, Driver.View.HeldWork);
    }

    /// <param name="successor">The expected new leader; 0 if the leader stays.</param>
    [Theory]
    [InlineData(true, 2500, 2700, 3)]
    [InlineData(true, 2500, 900, 0)] // a write would wait for n1 or n3 all the same
    [InlineData(true, 1500, 1500, 0)]
    [InlineData(true, 2500, 0, 0)]
    [InlineData(false, 2500, 2700, 0)]
    public void A_leader_whose_disk_limits_writes_hands_over_only_if_a_majority_has_much_faster_ones(
        bool isLimit, int second, int third, int successor)
    {
        SetLoad(2, new IoLoad(IoWork.None, IsBehind: false, second));
        SetLoad(3, new IoLoad(IoWork.None, IsBehind: false, third));
        Driver.Step(new IoMeasured(new IoLoad(Large, IsBehind: false, Pace: 800)) { IsBusy = true, IsLimit = isLimit });

        var handovers = Driver.RunFor(3000).OfType<HandsOver>().Select(handover => Peers.Number(handover.To));

        Assert.Equal(successor == 0 ? [] : [successor], handovers);
    }

    [Fact]
    public void Paces_from_before_the_leaders_disk_slowed_down_do_not_count()
    {
        Driver.Step(new IoMeasured(new IoLoad(Large, IsBehind: false, Pace: 20_000)) { IsBusy = true, IsLimit = true });
        SetLoad(2, new IoLoad(IoWork.None, IsBehind: false, Pace: 20_000));
        SetLoad(3, new IoLoad(IoWork.None, IsBehind: false, Pace: 20_000));
        Driver.RunFor(1000);
        Driver.Machines.Clear();
        Driver.RunFor(1000);

        Driver.Step(new IoMeasured(new IoLoad(Large, IsBehind: false, Pace: 800)) { IsBusy = true, IsLimit = true });

        Assert.DoesNotContain(Driver.RunFor(3000), effect => effect is HandsOver);
    }

    [Fact]
    public void Slow_saves_beside_a_checkpoint_cause_no_handover()
    {
        SetLoad(2, default);
        SetLoad(3, default);
        Driver.Step(new IoMeasured(default(IoLoad)) { IsBusy = true });
        Driver.IsDiskBlocked = true;
        for (var write = 0; write < 20; write++)
        {
            Driver.Propose();
            Assert.DoesNotContain(Driver.RunFor(150), effect => effect is HandsOver);
            Driver.Save();
            Driver.RunFor(10);
        }

        Assert.Equal(TimeSpan.FromMilliseconds(150), Driver.View.Machine.Disk);
    }

    [Fact]
    public void A_leader_steps_down_if_writes_wait_for_a_checkpoint_that_makes_no_progress()
    {
        Driver.Step(new IoMeasured(new IoLoad(IoWork.Writes, IsBehind: false, Pace: 0)) { IsBusy = true, IsStalled = true });
        Driver.RunFor(2000);
        Assert.Equal(Role.Leader, Driver.View.Role);

        Driver.RunFor(10);

        Assert.Equal(Role.Follower, Driver.View.Role);
        Assert.Contains("a checkpoint made no progress", Driver.View.Refusal, StringComparison.Ordinal);
    }

    private void SetLoad(int number, IoLoad load) => Driver.Machines[number] = new MachineReport(default, default) { Load = load };
}
