namespace RestReplicas.Harness.Disks;

/// <summary>Mounts XFS on a loop device. Unlike ext4 and tmpfs, it needs free space to allocate blocks that a file has already.</summary>
internal static class Xfs
{
    /// <summary>mkfs.xfs refuses a smaller image. Every image has this size in addition to its free space.</summary>
    private const long MinBytes = 300 << 20;

    /// <summary>Whether <see cref="SmallDisk"/> and <see cref="Disk"/> use XFS. tests/e2e/suites/xfs.sh sets the variable.</summary>
    public static bool IsSelected => Environment.GetEnvironmentVariable("RESTREPLICAS_TEST_FILE_SYSTEM") == "xfs";

    /// <summary>
    /// Mounts a new file system with this much free space; the file "ballast" takes the rest. Unmounting it also removes its image and
    /// its loop device. Skips the test if this machine cannot mount one.
    /// </summary>
    public static void Mount(string folder, int freeMegabytes)
    {
        Needs.Root(Environment.UserName == "root", "mount a file system");
        var freeBytes = (long)freeMegabytes << 20;
        var image = Path.GetTempFileName();
        try
        {
            Resize(image, MinBytes + freeBytes);
            Assert.Equal(0, Utility.Run("mkfs.xfs", "-q", image).ExitCode);
            var isMounted = Utility.Run("mount", "-t", "xfs", "-o", "loop", image, folder).ExitCode == 0;
            Assert.SkipUnless(isMounted, "This kernel has no XFS, or no loop devices.");
        }
        finally
        {
            File.Delete(image); // the loop device keeps it open
        }

        var excess = new DriveInfo(folder).AvailableFreeSpace - freeBytes;
        var ballast = Path.Combine(folder, "ballast");
        Assert.Equal(0, Utility.Run("fallocate", "--length", excess.ToString(CultureInfo.InvariantCulture), ballast).ExitCode);
    }

    private static void Resize(string file, long bytes)
    {
        using var handle = File.OpenHandle(file, FileMode.Open, FileAccess.Write);
        RandomAccess.SetLength(handle, bytes);
    }
}
