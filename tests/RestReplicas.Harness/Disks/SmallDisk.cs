namespace RestReplicas.Harness.Disks;

/// <summary>A real file system of a few megabytes, and a file that fills it. Only root can mount one.</summary>
internal sealed class SmallDisk : IDisposable
{
    private readonly string _mount;

    private SmallDisk(string mount)
    {
        _mount = mount;
        Path = Directory.CreateDirectory(System.IO.Path.Combine(mount, "files")).FullName;
    }

    /// <summary>An empty folder on the file system.</summary>
    public string Path { get; }

    private string Filler => System.IO.Path.Combine(Path, "filler");

    /// <summary>Returns null if this user or machine cannot mount a file system. Skips the test on other systems than Linux.</summary>
    public static SmallDisk? TryMount(int megabytes)
    {
        Needs.Linux("mount a file system");
        if (Xfs.IsSelected)
        {
            return MountXfs(megabytes);
        }

        var path = Directory.CreateTempSubdirectory("disk-").FullName;
        if (Environment.UserName == "root" && Utility.Run("mount", "-t", "tmpfs", "-o", $"size={megabytes}m", "restreplicas-test", path).ExitCode == 0)
        {
            return new(path);
        }

        Directory.Delete(path);
        return null;
    }

    /// <summary>Skips the test if this machine cannot mount XFS.</summary>
    public static SmallDisk MountXfs(int megabytes)
    {
        var path = Directory.CreateTempSubdirectory("disk-").FullName;
        Xfs.Mount(path, megabytes);
        return new(path);
    }

    /// <summary>Fills the disk to the last byte.</summary>
    public void Fill()
    {
        using var file = new FileStream(Filler, FileMode.Append, FileAccess.Write, FileShare.None, bufferSize: 0);
        for (var chunk = new byte[1 << 20]; chunk.Length >= 512;)
        {
            try
            {
                file.Write(chunk);
            }
            catch (IOException)
            {
                chunk = new byte[chunk.Length / 2];
            }
        }
    }

    public void FreeSpace() => File.Delete(Filler);

    public void Dispose()
    {
        Assert.Equal(0, Utility.Run("umount", "--lazy", _mount).ExitCode);
        Directory.Delete(_mount);
    }
}
