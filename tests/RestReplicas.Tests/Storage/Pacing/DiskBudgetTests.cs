using RestReplicas.Storage.Pacing;

namespace RestReplicas.Tests.Storage.Pacing;

public sealed class DiskBudgetTests
{
    private readonly SimulatedClient _user = new(DiskWork.SmallWrites, Pages: 2, Milliseconds: 10);
    private readonly SimulatedClient _crowd = new(DiskWork.SmallWrites, Pages: 64, Milliseconds: 8);
    private readonly SimulatedClient _import = new(DiskWork.LargeWrites, Pages: 1000, Milliseconds: 60);
    private readonly SimulatedClient _removals = new(DiskWork.BackgroundWrites, Pages: 200, Milliseconds: 5);
    private readonly SimulatedClient _index = new(DiskWork.Maintenance, Pages: 50, Milliseconds: 5);

    public static MatrixTheoryData<int, int> Disks => new([1000, 3000, 16_000], [1, 2, 3]);

    [Theory]
    [MemberData(nameof(Disks))]
    public void Beside_all_kinds_of_load_checkpoints_end_with_a_short_round_and_no_kind_starves(int operationsPerSecond, int seed)
    {
        SimulatedClient[] clients = [_crowd, _import, _removals, _index];
        var disk = new SimulatedDisk(seed, clients) { OperationsPerSecond = operationsPerSecond };
        disk.Run(seconds: 60);

        AssertConverges(disk);
        Assert.InRange(_crowd.LongestWait, 0, 1000);
        Assert.All(clients, client => Assert.True(client.Writes >= 2 * disk.LastRoundSeconds.Count, $"{client} starves."));
    }

    [Theory]
    [MemberData(nameof(Disks))]
    public void Users_never_wait_behind_an_import_or_background_work(int operationsPerSecond, int seed)
    {
        var disk = new SimulatedDisk(seed, _user, _import, _removals, _index) { OperationsPerSecond = operationsPerSecond };
        disk.Run(seconds: 60);

        AssertConverges(disk);
        Assert.InRange(_user.LongestWait, 0, 50);
    }

    [Fact]
    public void An_import_gets_most_of_the_disk()
    {
        new SimulatedDisk(seed: 1, _import) { OperationsPerSecond = 3000 }.Run(seconds: 60);

        Assert.InRange(_import.Writes * _import.Pages / 60, 2400, 3300);
    }

    [Fact]
    public void Without_the_budget_the_checkpoint_never_ends()
    {
        var disk = new SimulatedDisk(seed: 1, _import) { OperationsPerSecond = 3000, Paces = false };
        disk.Run(seconds: 60);

        Assert.Empty(disk.LastRoundSeconds);
    }

    [Fact]
    public void The_pace_follows_a_disk_that_loses_its_burst_credits()
    {
        var disk = new SimulatedDisk(seed: 1, _user, _import) { OperationsPerSecond = 16_000 };
        disk.Run(seconds: 10);
        Assert.InRange(disk.Budget.Pace, 14_000, 16_001);

        disk.OperationsPerSecond = 1000;
        disk.LastRoundSeconds.Clear();
        disk.Run(seconds: 60);

        Assert.InRange(disk.Budget.Pace, 900, 1100);
        Assert.InRange(disk.LastRoundSeconds[^1], 0, 0.1);
        Assert.InRange(_user.LongestWait, 0, 1000);
    }

    [Fact]
    public void Background_work_leaves_room_in_the_WAL_for_a_long_query_and_clients_do_not_wait_for_it()
    {
        const int StepBytes = 400_000;
        var budget = new DiskBudget();
        var tick = TimeSpan.FromMilliseconds(5);
        var room = 128L << 20;
        var steps = 0;
        for (var left = TimeSpan.FromSeconds(60); left > TimeSpan.Zero; left -= tick)
        {
            budget.Advance(tick, new CheckpointOutlook(IsCopying: false, Done: 0, Left: 0, room, QueryTime: left));
            budget.Charge(DiskWork.LargeWrites, new DiskCost(Operations: 1000, WalBytes: 1 << 20));
            Assert.False(budget.Overdrawn.HasFlag(DiskWork.LargeWrites));
            if (!budget.Overdrawn.HasFlag(DiskWork.BackgroundWrites))
            {
                budget.Charge(DiskWork.BackgroundWrites, new DiskCost(Operations: 200, StepBytes));
                room -= StepBytes;
                steps += left > TimeSpan.FromSeconds(30) ? 1 : 0;
            }

            Assert.True(room > -StepBytes, $"Steps go on in a full WAL, {left} before the query's end.");
        }

        Assert.InRange(steps, 30, 160);
    }

    [Fact]
    public void Beside_a_copy_writes_spread_the_free_space_over_its_time_and_users_do_not_wait()
    {
        const long Room = 500 << 20;
        var user = new DiskCost(Operations: 2, WalBytes: 10_000);
        var batch = new DiskCost(Operations: 1000, WalBytes: 3 << 20);
        var budget = new DiskBudget();
        var tick = TimeSpan.FromMilliseconds(10);
        var room = Room;
        for (var left = TimeSpan.FromSeconds(100); left > TimeSpan.Zero; left -= tick)
        {
            budget.Advance(tick, checkpoint: null, new CopyOutlook(left, room));
            Assert.False(budget.Overdrawn.HasFlag(DiskWork.SmallWrites));
            Write(DiskWork.SmallWrites, user);
            if (!budget.Overdrawn.HasFlag(DiskWork.LargeWrites))
            {
                Write(DiskWork.LargeWrites, batch);
            }
        }

        Assert.InRange(room, 0, Room / 4);

        void Write(DiskWork kind, DiskCost cost)
        {
            budget.Charge(kind, cost);
            room -= cost.WalBytes;
        }
    }

    [Fact]
    public void A_follower_delays_entries_only_beyond_a_second_of_debt_and_the_end_of_the_checkpoint_forgives_it()
    {
        var budget = new DiskBudget();
        budget.Advance(TimeSpan.Zero, new CheckpointOutlook(IsCopying: true, Done: 0, Left: 10_000, WalRoom: 1 << 30, QueryTime: default));
        budget.Charge(DiskWork.LargeWrites, new DiskCost(Operations: 1400, WalBytes: 0));
        Assert.Equal((DiskWork.LargeWrites, false), (budget.Overdrawn, budget.DelaysFollower));

        budget.Charge(DiskWork.SmallWrites, new DiskCost(Operations: 200, WalBytes: 0));
        Assert.Equal((DiskWork.LargeWrites, true), (budget.Overdrawn, budget.DelaysFollower));

        budget.Advance(TimeSpan.Zero, checkpoint: null);
        Assert.Equal((DiskWork.None, false), (budget.Overdrawn, budget.DelaysFollower));
    }

    private static void AssertConverges(SimulatedDisk disk)
    {
        Assert.True(disk.LastRoundSeconds.Count >= 2, $"Only {disk.LastRoundSeconds.Count} checkpoints have ended.");
        Assert.InRange(disk.LastRoundSeconds.Max(), 0, 0.1);
        Assert.InRange(disk.LongestWal, 0, SimulatedDisk.Limits.Max);
    }
}
