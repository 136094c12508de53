using Microsoft.Data.Sqlite;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.DataDirectories;

/// <summary>A store that has no space left, not even a reserve, stays open and continues when there is some.</summary>
[Tier(Tier.Full)]
public sealed class OutOfSpaceTests
{
    /// <summary>Space for three large documents or entries, but not for four.</summary>
    private static readonly StorageOptions _small = new() { MaxDatabaseBytes = 3_600_000, Reserve = 0 };

    private static readonly string _large = new('x', 1_000_000);

    [Fact]
    public async Task Applying_an_entry_waits_for_disk_space_while_votes_are_still_saved()
    {
        using var world = new StoreWorld(_small);
        await world.Run(Put("a", _large));
        await world.Save(CommandEntry(1, 2, Put("b", _large)));
        world.Storage.Apply(2);
        await Eventually.Holds(() => world.IsOutOfSpace || world.Failure is not null);

        await world.WaitUntilSaved(world.Enqueue(new(new(2), world.State.Disk), null));
        Assert.Null(world.Body("b"));

        await world.Trim(1);
        await Eventually.Holds(() => !world.IsOutOfSpace);
        Assert.Equal(_large, world.Body("b"));
        Assert.Equal([1, 2], world.Applied.Select(applied => applied.Position.Index));
        Assert.Empty(world.Damage);
    }

    [Fact]
    public async Task Saves_waiting_for_disk_space_complete_in_order_and_archive_discarded_entries_only_once()
    {
        using var world = new StoreWorld(_small) { SavesWaitForSpace = true };
        await world.Run(Put("a", _large));
        await world.Save(CommandEntry(1, 2, Put("rolled-back")));
        world.Enqueue(null, removeFrom: 2, CommandEntry(2, 2, Put("b", _large + _large)));
        var last = world.Enqueue(null, null, Noop(2, 3));
        await Eventually.Holds(() => world.IsOutOfSpace || world.Failure is not null);
        Assert.Equal(2, world.Saved.Count);

        await world.Trim(1);
        await world.WaitUntilSaved(last);
        Assert.Single(Directory.GetFiles(world.Data.RolledBack));
        Assert.Equal(new Position(new(2), 3), world.ReopenAndGetState().Log.Last);
    }

    /// <summary>At the newest level, a trim also saves the keys. They need more space than one short transaction frees.</summary>
    [Theory]
    [InlineData(ClusterLevel.HashedVotes)]
    [InlineData(ClusterLevel.Newest)]
    public async Task Trimming_frees_space_in_a_full_database_whose_entries_have_idempotency_keys(int level)
    {
        const int Keys = 2000;
        using var world = new StoreWorld(new() { MaxDatabaseBytes = 1 << 20, Reserve = 0 }, new AutoAdvancingClock(), level: level);
        world.SavesWaitForSpace = true;
        await world.SaveAndApply([.. Enumerable.Range(1, Keys).Select(i => CommandEntry(1, i, Put("a", key: Key($"k{i}")), level: level))]);
        long ticket = 0;
        for (var index = Keys + 1; !world.IsOutOfSpace; index++)
        {
            ticket = world.Enqueue(null, null, CommandEntry(1, index, Put("b", new string('x', 20_000))));
            await Eventually.Holds(() => world.Saved.Contains(ticket) || world.IsOutOfSpace);
        }

        await world.Trim(Keys);

        await world.WaitUntilSaved(ticket);
        world.Close();
        using var restarted = new StoreWorld(root: world.CopyAsIfCrashed()); // without the limit
        Assert.IsType<Outcome.Replayed>(await restarted.Run(Put("a", key: Key("k1"))));
    }

    [Fact]
    public async Task The_store_stops_with_an_error_if_a_save_that_must_not_wait_is_queued_behind_one_waiting_for_space()
    {
        using var world = new StoreWorld(_small) { SavesWaitForSpace = true };
        await world.Run(Put("a", _large));
        world.Enqueue(null, null, CommandEntry(1, 2, Put("b", _large + _large)));
        await Eventually.Holds(() => world.IsOutOfSpace);

        world.SavesWaitForSpace = false;
        world.Enqueue(new(new(2), world.State.Disk), null);

        await Eventually.Holds(() => world.Failure is SqliteException);
        Assert.Equal(1, world.ReopenAndGetState().Log.LastIndex);
    }

    [Fact]
    public async Task A_large_save_that_fits_only_by_using_the_reserved_disk_space_succeeds()
    {
        using var world = new StoreWorld(new() { MaxDatabaseBytes = 3_600_000, Reserve = 1_000_000 });

        await world.Save(CommandEntry(1, 1, Put("a", _large + _large + _large)));

        Assert.False(world.IsOutOfSpace);
    }

    [Fact]
    public async Task Saving_applying_and_trimming_the_log_all_wait_for_space_on_a_full_file_system()
    {
        using var disk = SmallDisk.TryMount(megabytes: 32);
        Needs.Root(disk is not null, "mount a file system");
        var root = Directory.CreateDirectory(Path.Combine(disk.Path, "store")).FullName;
        using var world = new StoreWorld(new() { Reserve = 1 << 20 }, root: root) { SavesWaitForSpace = true };
        await world.Run(Put("a", "1"));
        disk.Fill();
        var body = new string('x', 4_000_000);
        world.Enqueue(null, null, CommandEntry(1, 2, Put("b", body)));
        await Eventually.Holds(() => world.IsOutOfSpace || world.Failure is not null);
        world.Storage.Apply(2);
        world.Store.Trim(1);
        Assert.Equal("1", world.Body("a"));

        disk.FreeSpace();

        await world.ApplyThrough(2);
        await world.Trim(1);
        await Eventually.Holds(() => !world.IsOutOfSpace && !world.IsLowOnSpace);
        Assert.Equal(body, world.Body("b"));
    }
}
