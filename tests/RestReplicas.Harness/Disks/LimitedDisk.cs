namespace RestReplicas.Harness.Disks;

/// <summary>What a disk has written.</summary>
internal readonly record struct DiskWrites(long Operations, long Bytes)
{
    public DiskWrites Since(DiskWrites earlier) => new(Operations - earlier.Operations, Bytes - earlier.Bytes);
}

/// <summary>
/// A loop device with ext4, which can be limited like a cloud's standard disk. The limits are set in the top control group, so that they
/// also cover the kernel's own write-back. It needs root, and version 1 of control groups.
/// </summary>
internal sealed class LimitedDisk : IAsyncDisposable
{
    public const long OperationsPerSecond = 3000;
    public const long BytesPerSecond = 125L << 20;

    private const string Throttle = "/sys/fs/cgroup/blkio/blkio.throttle";
    private const int SectorBytes = 512;

    private readonly string _home = Directory.CreateTempSubdirectory("restreplicas-disk-").FullName;
    private string? _device;
    private bool _isMounted;

    /// <summary>Why this machine cannot make such a disk; null if it can.</summary>
    public static string? Obstacle => File.Exists($"{Throttle}.write_iops_device") && Environment.IsPrivilegedProcess
        ? null
        : "This takes root, and control groups of version 1 in /sys/fs/cgroup/blkio.";

    public string Folder => Path.Combine(_home, "mounted");

    /// <summary>The writes since the disk was created (https://docs.kernel.org/block/stat.html).</summary>
    public DiskWrites Writes
    {
        get
        {
            var fields = ReadAttribute("stat").Split(' ', StringSplitOptions.RemoveEmptyEntries);
            return new(Operations: Number(fields[4]), Bytes: Number(fields[6]) * SectorBytes);
        }
    }

    public async Task Create()
    {
        var image = Path.Combine(_home, "image");
        await Cli.Output(["truncate", "--size", "32G", image]);
        await Cli.Output(["mkfs.ext4", "-q", "-E", "lazy_itable_init=0,lazy_journal_init=0", image]);
        _device = (await Cli.Output(["losetup", "--find", "--show", "--direct-io=on", image])).Trim();
        await Cli.Output(["blockdev", "--setra", "256", _device]); // the usual read-ahead of 128 KiB
        Directory.CreateDirectory(Folder);
        await Cli.Output(["mount", _device, Folder]);
        _isMounted = true;
    }

    /// <param name="share">The part of a standard disk's speed; 0 removes the limits.</param>
    public void Limit(double share)
    {
        foreach (var direction in (string[])["read", "write"])
        {
            SetRule($"{direction}_iops_device", share * OperationsPerSecond);
            SetRule($"{direction}_bps_device", share * BytesPerSecond);
        }
    }

    public Task Flush() => Cli.Output(["sync", "--file-system", Folder]);

    /// <summary>Drops the files' pages from the page cache. Files that vanish meanwhile are skipped.</summary>
    public Task MakeCold() => Cli.Output(
        ["find", Folder, "-ignore_readdir_race", "-type", "f", "-exec", "dd", "if={}", "iflag=nocache", "count=0", "status=none", ";"]);

    /// <summary>Gives the space of deleted files back to the machine's own disk.</summary>
    public Task Trim() => Cli.Output(["fstrim", Folder]);

    /// <summary>All processes that use the disk must have ended.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isMounted)
        {
            Limit(0);
            await Cli.Output(["umount", Folder]);
        }

        if (_device is not null)
        {
            await Cli.Output(["losetup", "--detach", _device]);
        }

        Directory.Delete(_home, recursive: true);
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private void SetRule(string name, double limit) =>
        File.WriteAllText($"{Throttle}.{name}", string.Create(CultureInfo.InvariantCulture, $"{ReadAttribute("dev")} {limit:0}"));

    private string ReadAttribute(string name) => File.ReadAllText($"/sys/block/{Path.GetFileName(_device)}/{name}").Trim();
}
