using RestReplicas.Storage.Checkpoints;
using static RestReplicas.Tests.Storage.StoreWorld;

namespace RestReplicas.Tests.Storage.DataDirectories;

/// <summary>XFS needs the whole length of a <c>fallocate</c> free, even where the file has those blocks.</summary>
[Tier(Tier.Full)]
public sealed class XfsTests
{
    [Fact]
    public async Task A_database_that_is_larger_than_the_free_space_accepts_writes_and_deletes()
    {
        using var disk = SmallDisk.MountXfs(megabytes: 64);
        var options = new StorageOptions { Reserve = 1 << 20, CheckpointBytes = 1 << 20 };
        using var world = new StoreWorld(options, root: Directory.CreateDirectory(Path.Combine(disk.Path, "store")).FullName);
        var body = new string('x', 200_000);

        // Each document is also in the log, so these take 40 MB.
        for (var i = 0; i < 100; i++)
        {
            await AssertHasSpaceFor(Put($"d{i}", body));
        }

        world.Reopen();
        Assert.True(FreeBytes(disk) < new FileInfo(world.Data.Database).Length);
        await AssertHasSpaceFor(Delete("d0"));
        await AssertHasSpaceFor(Put("new", body));

        Assert.Null(world.Body("d0"));
        Assert.Equal(body, world.Body("new"));

        async Task AssertHasSpaceFor(Command command)
        {
            var run = world.Run(command);
            await Eventually.Holds(() => run.IsCompleted || world.IsOutOfSpace);
            Assert.False(world.IsOutOfSpace, $"The store is out of space, but {FreeBytes(disk) >> 20} MiB are free.");
            await run;
        }
    }

    /// <summary>A checkpoint that readers hold back does not truncate the file.</summary>
    [Fact]
    public void Space_that_a_checkpoint_has_not_freed_is_not_needed_a_second_time()
    {
        using var disk = SmallDisk.MountXfs(megabytes: 32);
        var file = Path.Combine(disk.Path, "database");
        File.WriteAllBytes(file, new byte[4096]);
        using var preallocation = new FilePreallocation(file);
        preallocation.Reserve(24 << 20);

        preallocation.Reset();
        preallocation.Reserve(26 << 20);

        Assert.InRange(FreeBytes(disk), 0, 6 << 20);
    }

    private static long FreeBytes(SmallDisk disk) => new DriveInfo(disk.Path).AvailableFreeSpace;
}
