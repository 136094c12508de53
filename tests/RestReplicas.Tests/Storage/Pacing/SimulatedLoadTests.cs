using RestReplicas.Common;

namespace RestReplicas.Tests.Storage.Pacing;

/// <summary>Flow control as a whole, under loads that last.</summary>
[Tier(Tier.Full)]
public sealed class SimulatedLoadTests
{
    private readonly SimulatedClient _user = new(IoWork.SmallWrites, pages: 2, pause: 10);
    private readonly SimulatedClient _crowd = new(IoWork.SmallWrites, pages: 32, pause: 3);
    private readonly SimulatedClient _import = new(IoWork.LargeWrites, pages: 1000, pause: 40);
    private readonly SimulatedClient _removals = new(IoWork.BackgroundWrites, pages: 200, pause: 1);
    private readonly SimulatedClient _index = new(IoWork.Maintenance, pages: 50, pause: 4);

    public static MatrixTheoryData<int, int> Disks => new([1000, 3000, 16_000], [1, 2, 3]);

    [Theory]
    [MemberData(nameof(Disks))]
    public void Beside_all_kinds_of_load_checkpoints_end_with_a_short_round_and_no_kind_starves(int operationsPerSecond, int seed)
    {
        using var store = new SimulatedStore(seed) { Clients = { _crowd, _import, _removals, _index } };
        store.Disk.OperationsPerSecond = operationsPerSecond;
        store.Run(seconds: 60);

        AssertConverges(store.Disk);
        Assert.InRange(_crowd.LongestWait, 0, 1000);
        Assert.All(store.Clients, client => Assert.True(client.Writes >= 2 * store.Disk.LastRoundSeconds.Count, $"{client.Kind} starves."));
    }

    [Theory]
    [MemberData(nameof(Disks))]
    public void Users_never_wait_behind_an_import_or_background_work(int operationsPerSecond, int seed)
    {
        using var store = new SimulatedStore(seed) { Clients = { _user, _import, _removals, _index } };
        store.Disk.OperationsPerSecond = operationsPerSecond;
        store.Run(seconds: 60);

        AssertConverges(store.Disk);
        Assert.InRange(_user.LongestWait, 0, 50);
    }

    [Fact]
    public void An_import_gets_most_of_the_disk_which_counts_as_the_limit_until_a_minute_later()
    {
        using var store = new SimulatedStore { Clients = { _import } };
        store.Run(seconds: 60);

        Assert.InRange(_import.Writes * _import.Pages / 60, 2400, 3300);
        Assert.InRange(store.Reports.Max(report => report.Load.Pace), 2700, 3000);
        store.Clients.Clear();
        Assert.InRange(store.RunUntil(() => !store.Reported.IsLimit), 55, 65);
        Assert.Equal(new IoMeasured(default(IoLoad)), store.Reported);
    }

    [Fact]
    public void Without_the_budget_the_checkpoint_never_ends()
    {
        using var store = new SimulatedStore { Clients = { _import }, HoldsWrites = false };
        store.Run(seconds: 60);

        Assert.Equal(1, store.Disk.Begun);
        Assert.Empty(store.Disk.LastRoundSeconds);
    }

    [Fact]
    public void The_pace_follows_a_disk_that_loses_its_burst_credits()
    {
        using var store = new SimulatedStore { Clients = { _user, _import }, Disk = { OperationsPerSecond = 16_000 } };
        store.Run(seconds: 10);
        Assert.InRange(store.Pace, 14_000, 16_001);

        store.Disk.OperationsPerSecond = 1000;
        store.Disk.LastRoundSeconds.Clear();
        store.Run(seconds: 60);

        Assert.InRange(store.Pace, 900, 1100);
        Assert.InRange(store.Disk.LastRoundSeconds[^1], 0, 0.1);
        Assert.InRange(_user.LongestWait, 0, 1000);
    }

    [Fact]
    public void Many_waiting_imports_enter_the_log_in_portions()
    {
        using var store = new SimulatedStore { Clients = { _user, _import } };
        store.RunUntil(() => store.Reported.Load.LimitsClients);
        store.Clients.AddRange(Enumerable.Range(0, 50).Select(_ => new SimulatedClient(IoWork.LargeWrites, pages: 100, pause: 0)));
        store.Clients.Remove(_import);

        var mostUnapplied = 0;
        store.RunUntil(() =>
        {
            mostUnapplied = Math.Max(mostUnapplied, store.UnappliedPages);
            return store.Disk.Begun == 4;
        });

        Assert.InRange(mostUnapplied, 200, 400);
        Assert.All(store.Clients, client => Assert.NotEqual(0, client.Writes));
        AssertConverges(store.Disk);
    }

    [Fact]
    public void Clients_writes_end_a_long_query_only_when_the_WAL_is_full_and_background_work_never_does()
    {
        using var store = new SimulatedStore { Clients = { _removals, _index } };
        var query = store.Readers.TryEnter(isLong: true, Deadline.After(TimeSpan.FromHours(1)))!;
        store.Disk.BeginReading();
        store.Run(seconds: 30);
        Assert.False(query.MustEnd);
        Assert.False(store.Readers.Opened.IsCompleted);

        store.Clients.Add(_crowd);
        store.RunUntil(() => query.MustEnd);
        Assert.InRange(store.Disk.Wal.Length, SimulatedStore.Limits.Max, SimulatedStore.Limits.Max + (1 << 20));
        Assert.Equal(0, _crowd.LongestWait);

        query.Dispose();
        store.Disk.EndReading();
        store.RunUntil(() => store.Checkpointer.Outlook is null);
        Assert.True(store.Readers.Opened.IsCompleted);
        Assert.InRange(_crowd.LongestWait, 1, 1000);
    }

    [Fact]
    public void While_a_backup_holds_the_WAL_queries_pass_and_afterwards_writes_do_not_stop()
    {
        using var store = new SimulatedStore { Clients = { _crowd } };
        store.Disk.BeginReading();
        store.RunUntil(() => store.Disk.Wal.Length > 2 * SimulatedStore.Limits.Max);
        Assert.True(store.Readers.Opened.IsCompleted);

        store.Disk.EndReading();
        store.RunUntil(() => store.Checkpointer.Outlook is null);

        Assert.InRange(_crowd.LongestWait, 1, 1000);
    }

    private static void AssertConverges(SimulatedDisk disk)
    {
        Assert.True(disk.Begun >= 3, $"Only {disk.Begun} checkpoints have begun.");
        Assert.All(disk.LastRoundSeconds, seconds => Assert.InRange(seconds, 0, 0.1));
        Assert.InRange(disk.LongestWal, 0, SimulatedStore.Limits.Max);
    }
}
