using Microsoft.Data.Sqlite;
using RestReplicas.Storage.Checkpoints;

namespace RestReplicas.Tests.Storage.Checkpoints;

[Tier(Tier.Full)]
public sealed class FilePreallocationTests
{
    private const int Mebibyte = 1 << 20;

    [Fact]
    public void Space_that_a_background_checkpoint_frees_during_a_commit_is_allocated_again()
    {
        using var disk = SmallDisk.TryMount(megabytes: 16);
        Needs.Root(disk is not null, "mount a file system");
        var file = CreateFile(disk);
        using var preallocation = new FilePreallocation(file);
        preallocation.Reserve(5 * Mebibyte);

        Truncate(file, Mebibyte);
        preallocation.Restore();

        Assert.True(AllocatedBytes(file) >= 5 * Mebibyte);
    }

    [Fact]
    public void The_first_commit_after_a_background_checkpoint_allocates_its_space_again()
    {
        using var disk = SmallDisk.TryMount(megabytes: 16);
        Needs.Root(disk is not null, "mount a file system");
        var file = CreateFile(disk);
        using var preallocation = new FilePreallocation(file);
        preallocation.Reserve(Mebibyte); // allocates the next chunk, too

        Truncate(file, Mebibyte);
        preallocation.Restore();
        preallocation.Reserve(Mebibyte + 500_000);

        Assert.True(AllocatedBytes(file) >= Mebibyte + 500_000);
    }

    [Fact]
    public void A_commit_that_does_not_fit_leaves_the_free_space_to_smaller_ones()
    {
        using var disk = SmallDisk.TryMount(megabytes: 16);
        Needs.Root(disk is not null, "mount a file system");
        var file = CreateFile(disk);
        using var preallocation = new FilePreallocation(file);

        Assert.Throws<SqliteException>(() => preallocation.Reserve(20 * Mebibyte));
        preallocation.Restore();

        Assert.True(AllocatedBytes(file) < 2 * Mebibyte);
    }

    private static string CreateFile(SmallDisk disk)
    {
        var file = Path.Combine(disk.Path, "database");
        File.WriteAllBytes(file, new byte[Mebibyte]);
        return file;
    }

    /// <summary>Truncates the file as a complete checkpoint does.</summary>
    private static void Truncate(string file, long bytes)
    {
        using var handle = File.OpenHandle(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.SetLength(handle, bytes);
        Assert.Equal(bytes, AllocatedBytes(file));
    }

    private static long AllocatedBytes(string file)
    {
        var blocks = Utility.Run("stat", "-c", "%b", file).Output;
        return long.Parse(blocks, CultureInfo.InvariantCulture) * 512;
    }
}
