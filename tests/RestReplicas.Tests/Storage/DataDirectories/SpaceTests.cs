using Microsoft.Data.Sqlite;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.DataDirectories;

[Tier(Tier.Full)]
public sealed class SpaceTests
{
    private const long Reserve = 1 << 20;

    private static readonly Command _index = new(null, [new Change.PutIndex("things", "by-n", "n")]);

    [Fact]
    public void The_file_that_reserves_emergency_disk_space_is_fully_allocated()
    {
        using var world = new StoreWorld(new() { Reserve = Reserve });
        var file = Path.Combine(world.Path, "reserve");
        Assert.Equal(Reserve, new FileInfo(file).Length);
        Assert.True(AllocatedBytes(file) >= Reserve);
        Assert.False(world.IsLowOnSpace);
    }

    [Fact]
    public async Task The_file_that_reserves_emergency_disk_space_is_recreated_if_deleted()
    {
        using var world = new StoreWorld(new() { Reserve = Reserve });
        File.Delete(Path.Combine(world.Path, "reserve"));
        await Eventually.Holds(() => world.LowSpaceReports is [.., true, false] && File.Exists(Path.Combine(world.Path, "reserve")));
    }

    [Fact]
    public async Task A_database_at_its_size_limit_uses_its_reserved_space_for_votes_and_deletes_and_log_trimming()
    {
        using var world = new StoreWorld(new() { MaxDatabaseBytes = 6 << 20, Reserve = Reserve });
        var entries = await FillUntilLow(world);
        Assert.Null(world.Failure);
        Assert.False(File.Exists(Path.Combine(world.Path, "reserve")));
        Assert.Equal(entries, world.Saved.Count);

        // What the reserve is for: votes, deletes, trimming. An index is defined, and filled when there is room again.
        await world.WaitUntilSaved(world.Enqueue(new(new(2), world.State.Disk), null));
        world.Store.Trim(entries);
        var last = entries;
        await world.Save(CommandEntry(2, ++last, _index));
        for (var i = 1; i <= entries; i++)
        {
            await world.SaveAndApply(CommandEntry(2, ++last, Delete($"d{i}")));
        }

        world.Store.Trim(last);
        await Eventually.Holds(() => !world.IsLowOnSpace);
        Assert.True(File.Exists(Path.Combine(world.Path, "reserve")));
        await Eventually.Holds(() => IsFilled(world));
        Assert.Null(world.Failure);
    }

    [Fact]
    public async Task An_index_build_that_ran_out_of_disk_space_completes_once_space_is_freed_also_without_writes()
    {
        const long Most = 1 << 20;
        using var world = new StoreWorld(new() { MaxDatabaseBytes = Most, Reserve = 0 });
        var documents = 0;
        while (world.Query("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size").Single() < Most - (100 << 10))
        {
            await world.RunAll([.. Enumerable.Range(0, 100).Select(_ => Put($"d{++documents}", $$"""{"n":"{{documents:D200}}"}"""))]);
        }

        await world.Run(_index with { Key = Key("index") });
        world.WaitUntilIdle();
        Assert.False(IsFilled(world));
        Assert.True(world.Store.Knows(Key("index")), "The rollback of a job leaves the idempotency keys in memory.");

        world.Store.Trim(documents);
        await Eventually.Holds(() => world.Query("SELECT count(*) FROM log").Single() < 10);

        await Eventually.Holds(() => IsFilled(world));
        Assert.Null(world.Failure);
    }

    [Fact]
    public async Task A_save_fails_without_a_partial_write_once_the_reserved_disk_space_is_used_up()
    {
        using var world = new StoreWorld(new() { MaxDatabaseBytes = 6 << 20, Reserve = Reserve });
        var entries = await FillUntilLow(world);
        while (world.Failure is null && entries < 2000)
        {
            await world.TrySave(CommandEntry(1, ++entries, Put("more", new string('x', 100_000))));
        }

        Assert.IsType<SqliteException>(world.Failure);
        var saved = world.Saved.Count;
        world.Reopen();
        Assert.Equal(saved, world.State.Log.LastIndex);
        await Eventually.Holds(() => world.IsLowOnSpace);
    }

    /// <summary>The same on a file system that is full, where the machine lets the test mount one.</summary>
    [Fact]
    public async Task A_full_file_system_is_reported_as_low_on_space_and_writes_use_the_reserved_disk_space()
    {
        using var disk = SmallDisk.TryMount(megabytes: 16);
        Needs.Root(disk is not null, "mount a file system");
        using var world = new StoreWorld(new() { Reserve = 2 << 20 }, root: Directory.CreateDirectory(Path.Combine(disk.Path, "store")).FullName);
        await world.Run(Put("a", "1"));
        disk.Fill();
        await Eventually.Holds(() => world.IsLowOnSpace);
        await world.SaveAndApply([.. Enumerable.Range(2, 10).Select(i => CommandEntry(1, i, Put($"d{i}", new string('x', 50_000))))]);
        await world.WaitUntilSaved(world.Enqueue(new(new(7), world.State.Disk), null));
        Assert.Equal((null, "1"), (world.Failure, world.Body("a")));
        Assert.False(File.Exists(Path.Combine(world.Path, "reserve")));

        // A start on the full disk, too.
        world.Reopen();
        Assert.Equal((new Term(7), 11L), (world.State.Term, world.State.Applied.Index));
        await Eventually.Holds(() => world.IsLowOnSpace);
        disk.FreeSpace();
        await Eventually.Holds(() => !world.IsLowOnSpace && File.Exists(Path.Combine(world.Path, "reserve")));
    }

    /// <summary>The disk says that there is room, and takes nothing.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_store_that_hits_a_disk_quota_keeps_saving_in_its_reserved_space_and_restores_the_reserve_once_space_is_freed(
        bool joins)
    {
        using var disk = SmallDisk.TryMount(megabytes: 32);
        Needs.Root(disk is not null, "mount a file system");
        using var world = new StoreWorld(
            new() { Reserve = 4 << 20, JoinWalWrites = joins }, root: Directory.CreateDirectory(Path.Combine(disk.Path, "store")).FullName);
        world.Storage.Dispose();
        world.Data.Copies.FreeBytes = () => long.MaxValue;
        world.OpenStore();
        disk.Fill();
        await world.SaveAndApply([.. Enumerable.Range(1, 10).Select(i => CommandEntry(1, i, Put($"d{i}", new string('x', 50_000))))]);
        await Eventually.Holds(() => world.IsLowOnSpace);

        // Looked at every second, and each time the room is tried.
        var reserve = Path.Combine(world.Path, "reserve");
        for (var (watch, term) = (Stopwatch.StartNew(), 2); term < 200 || watch.Elapsed < TimeSpan.FromSeconds(1); term++)
        {
            await world.WaitUntilSaved(world.Enqueue(new(new(term), world.State.Disk), null));
            Assert.True(world.IsLowOnSpace);
        }

        Assert.Equal((null, 10L), (world.Failure, world.Applied[^1].Position.Index));
        disk.FreeSpace();
        await Eventually.Holds(() => !world.IsLowOnSpace && new FileInfo(reserve) is { Exists: true, Length: 4 << 20 });
    }

    /// <summary>Nothing is kept in reserve, and all that was written is in the WAL: its room in the file was taken before.</summary>
    [Fact]
    public async Task A_checkpoint_and_a_restart_succeed_on_a_full_disk()
    {
        using var disk = SmallDisk.TryMount(megabytes: 48);
        using var world = new StoreWorld(
            new() { Reserve = 0, CheckpointBytes = 64 << 20, MaxWalBytes = 128 << 20 },
            root: disk is null ? null : Directory.CreateDirectory(Path.Combine(disk.Path, "store")).FullName);
        await world.SaveAndApply([.. Enumerable.Range(1, 100).Select(i => CommandEntry(1, i, Put($"d{i}", new string('x', 50_000))))]);
        Assert.True(new FileInfo(world.Data.Database).Length < 1 << 20);
        Assert.True(AllocatedBytes(world.Data.Database) > 9 << 20);
        Needs.Root(disk is not null, "mount a file system");

        disk.Fill();
        world.Reopen();
        Assert.Equal(100, world.State.Applied.Index);
        Assert.True(new FileInfo(world.Data.Database).Length > 9 << 20);
        await world.SaveAndApply(CommandEntry(1, 101, Delete("d1")));
        Assert.Null(world.Failure);
    }

    private static bool IsFilled(StoreWorld world) => world.Reader.Indexes("things").Indexes.Single().Progress is null;

    private static async Task<int> FillUntilLow(StoreWorld world)
    {
        var entries = 0;
        while (!world.IsLowOnSpace && entries < 1000)
        {
            await world.SaveAndApply(CommandEntry(1, ++entries, Put($"d{entries}", new string('x', 20_000))));
        }

        Assert.InRange(entries, 50, 999);
        return entries;
    }

    /// <summary>Returns the allocated size from the kernel, so that the holes of a sparse file do not count.</summary>
    private static long AllocatedBytes(string file) => long.Parse(Utility.Run("stat", "-c", "%b", file).Output, CultureInfo.InvariantCulture) * 512;
}
