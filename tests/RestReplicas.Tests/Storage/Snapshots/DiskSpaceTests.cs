using Dapper;
using RestReplicas.Common;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Sqlite;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.Snapshots;

/// <summary>How copies, the WAL and the log share a disk.</summary>
public sealed class DiskSpaceTests
{
    private const long MiB = 1 << 20;

    private static readonly string Large = new('x', 500_000);

    [Fact, Tier(Tier.Full)]
    public async Task An_idle_store_gives_the_space_of_its_WAL_back()
    {
        using var world = new StoreWorld(new() { IdleTime = TimeSpan.FromMilliseconds(200) }, isChecked: false);
        await world.Save(CommandEntry(1, 1, Put("a", new string('x', 9_000_000))));

        await Eventually.Holds(() => WalBytes(world) < MiB);

        Assert.Equal(1, world.ReopenAndGetState().Log.LastIndex);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_WAL_that_a_long_copy_has_let_grow_prevents_no_snapshot_and_shrinks_again()
    {
        using var world = new StoreWorld(new() { CheckpointBytes = MiB, MaxWalBytes = 2 * MiB }, isChecked: false);
        using var snapshots = world.NewSnapshotCreator();
        using (var backup = SqliteConnections.OpenReader(world.Data.Database))
        {
            backup.Execute("BEGIN; SELECT count(*) FROM documents");
            await world.RunAll([.. Enumerable.Range(0, 20).Select(i => Put($"d{i}", Large))]);
            Assert.True(WalBytes(world) > 16 * MiB);
            Assert.NotNull(await CreateSnapshot(snapshots));
        }

        await Eventually.Holds(async () =>
        {
            await world.Run(Put("small"));
            return WalBytes(world) <= 2 * MiB;
        });
    }

    [Fact]
    public async Task A_second_snapshot_needs_no_room_beside_the_first()
    {
        using var world = new StoreWorld(new() { Reserve = 0 });
        await world.Run(Put("a", Large));
        using var snapshots = world.NewSnapshotCreator();
        var room = (await CreateSnapshot(snapshots))!.Bytes * 3 / 2;
        world.Data.Copies.FreeBytes = () => room - new DirectoryInfo(world.Data.Snapshots).EnumerateFiles().Sum(file => file.Length);

        Assert.NotNull(await CreateSnapshot(snapshots));
    }

    [Fact]
    public async Task Writes_are_overdrawn_while_a_copy_leaves_the_WAL_little_room()
    {
        using var world = new StoreWorld(isChecked: false);
        using (var run = world.Data.Copies.Begin(CopyPurposes.Backup, reserve: 0, Cancelled))
        {
            run.Begin(CopySteps.Copying, totalBytes: world.Data.Copies.FreeBytes());
            await world.Run(Put("a", new string('x', 9_000_000)));
            Assert.Equal(IoWork.LargeWrites, world.Disk.Load.Overdrawn);
        }

        await Eventually.Holds(() => world.Disk.Load.Overdrawn == IoWork.None, limit: TimeSpan.FromSeconds(30));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Room_for_copies_counts_as_scarce_while_the_next_one_still_fits()
    {
        using var world = new StoreWorld(new() { Reserve = MiB });
        await world.RunAll([.. Enumerable.Range(0, 10).Select(i => Put($"d{i}", Large))]); // 10 MB with the log
        world.Storage.Dispose();
        var free = 15 * MiB;
        world.Data.Copies.FreeBytes = () => Volatile.Read(ref free);
        world.OpenStore();

        await Eventually.Holds(() => world.Store.IsRoomForCopiesScarce);
        using var snapshots = world.NewSnapshotCreator();
        Assert.NotNull(await CreateSnapshot(snapshots));

        Volatile.Write(ref free, 20 * MiB);
        await Eventually.Holds(() => !world.Store.IsRoomForCopiesScarce);
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_log_for_others_yields_when_the_disk_fills_although_nothing_is_written()
    {
        using var world = new StoreWorld(new() { Reserve = MiB, LogWindowBytes = MiB, LogBytes = 64 * MiB });
        await world.RunAll([.. Enumerable.Range(0, 10).Select(i => Put($"d{i}", Large))]);
        world.Storage.Dispose();
        var free = 1000 * MiB;
        world.Data.Copies.FreeBytes = () => Volatile.Read(ref free);
        world.OpenStore();
        await Eventually.Holds(() => world.Bounds is [.., { Spare: 0, Idle: 7 }]);

        Volatile.Write(ref free, 3 * MiB);

        await Eventually.Holds(() => world.Bounds[^1] is { Spare: 7, Away: 7 });
    }

    [Theory]
    [InlineData(1024, 7000, 50_000, 7000, 7000, 25_000)] // as much as a snapshot
    [InlineData(500, 7000, 50_000, 500, 500, 25_000)] // an explicit LogBytes holds
    [InlineData(1024, 10, 50_000, 64, 1024, 25_000)] // a snapshot is smaller than the window
    [InlineData(1024, 7000, 13_000, 1000, 1024, 6500)] // room for a copy stays
    [InlineData(1024, 7000, -100, 64, 1024, 64)]
    public void The_limits_of_the_log_follow_the_state_and_the_disk(long setting, long state, long spare, long away, long full, long hard)
    {
        var limits = LogLimits.For(new() { LogBytes = setting * MiB }, log: default, new LogSpace(state * MiB, spare * MiB));

        Assert.Equal((away * MiB, full * MiB, hard * MiB), (limits.Away, limits.Full, limits.Hard));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(700)]
    [InlineData(1_020)]
    [InlineData(3_100)]
    public async Task The_log_for_an_absent_node_takes_about_as_many_pages_as_the_data(int bytes)
    {
        const long DataBytes = MiB / 4;
        var options = new StorageOptions { LogWindowBytes = 1 << 16, LogBytes = 8 * MiB };
        using var world = new StoreWorld(options, isChecked: false, level: ClusterLevel.First); // without a history
        using var connection = SqliteConnections.OpenReader(world.Data.Database);
        var empty = DatabaseSize.Of(connection).Used;
        var entries = (int)(1.5 * DataBytes / (bytes + 50));
        await world.RunAll([.. Enumerable.Repeat(Put("a", new string('x', bytes)), entries)]);
        var logBytes = DatabaseSize.Of(connection).Used - empty;
        var sizes = LogSizeTracker.Read(connection, options, start: 0, applied: entries);

        sizes.Space = new LogSpace(Used: DataBytes + logBytes, Spare: 1000 * MiB);

        var keptBytes = logBytes * (entries - sizes.Bounds.Away) / entries;
        Assert.InRange(keptBytes, DataBytes / 2, DataBytes * 5 / 4);
    }

    private static long WalBytes(StoreWorld world) => new FileInfo($"{world.Data.Database}-wal").Length;
}
