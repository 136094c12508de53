using RestReplicas.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Systemd;

/// <summary>Prepares a directory in <c>Backups:To</c> for the service.</summary>
internal sealed record BackupDirectory(string Root)
{
    private static readonly TimeSpan ResponseLimit = TimeSpan.FromSeconds(20);

    /// <summary>The longest delay of a deployment that may bring an urgent key.</summary>
    private static readonly TimeSpan QuickLimit = TimeSpan.FromSeconds(3);

    /// <summary>Returns null if the backups go to no directory.</summary>
    public static BackupDirectory? Of(Settings settings) =>
        settings.Backups.To is { } to && !to.StartsWith(BackupOptions.S3Scheme, StringComparison.Ordinal)
            ? new BackupDirectory(Path.GetFullPath(to, SystemdService.SettingsDirectory))
            : null;

    public void Validate()
    {
        if (SystemdService.Hides(Root) || SystemdService.IsWithin(Root, SystemdService.DataDirectory) || Root.Any(char.IsControl))
        {
            throw new UserErrorException(
                $"The service cannot keep backups in {Root}: not in home folders, temporary folders or its data directory. Nothing was "
                + "changed. Set \"To\" in cluster.json to a path such as /mnt/backups, run 'cluster renew', and copy the folder again.");
        }
    }

    /// <summary>Returns a mount point that /etc/fstab has for this directory, and that is not mounted; null if there is none.</summary>
    public string? FindMissingMount() => MountPoints("--fstab").Except(MountPoints("--kernel")).FirstOrDefault();

    /// <summary>Only warns if the directory cannot be used, because a node must be able to join its cluster without it.</summary>
    public void Prepare()
    {
        const string User = SystemdService.Name;
        if (FindMissingMount() is { } mountPoint)
        {
            ProgressBar.Say($"This node makes no backups until you mount their disk: sudo mount {ShellWord.Of(mountPoint)}");
            return;
        }

        if (!Responds())
        {
            ProgressBar.Say($"This node makes no backups while {Root} fails or hangs. Check its server, and mount its disk again.");
            return;
        }

        // A directory with files may belong to other programs, too.
        if (!IsWritable() && SystemCommand.Read("ls", "--almost-all", "--ignore=lost+found", Root) == "")
        {
            _ = SystemCommand.Succeeds("install", "-d", "-o", User, "-g", User, "-m", "700", Root);
        }

        if (!IsWritable())
        {
            var id = SystemCommand.Read("id", "-u", User);
            ProgressBar.Say(
                $"This node makes no backups until the user {User} can write to {Root}. If the directory is only for them, run here or "
                + $"on its server: sudo chown -R {id} {ShellWord.Of(Root)}");
        }
        else if (MountPoints("--kernel").Count == 0)
        {
            ProgressBar.Say($"Note: {Root} is on this machine's system disk, so its backups are lost with the machine.");
        }
    }

    /// <summary>Whether the service's user cannot write here. False for a mount that hangs, which no installation repairs.</summary>
    public bool NeedsPreparing()
    {
        var isWritable = Task.Run(IsWritable);
        return isWritable.Wait(QuickLimit) && !isWritable.Result;
    }

    /// <summary>Prepares a known directory only on a disk of its own. Without its mount, backups would fill another disk.</summary>
    public void PrepareAgain()
    {
        if (!NeedsPreparing())
        {
            return;
        }

        string[] ownDisks = [FileSystemOf("/"), FileSystemOf("/var"), FileSystemOf(SystemdService.DataDirectory)];
        if (FindMissingMount() is null && Responds() && ownDisks.Contains(FileSystemOf(Root)))
        {
            var create = $"sudo install -d -o {SystemdService.Name} -m 700 {ShellWord.Of(Root)}";
            ProgressBar.Say(
                $"This node makes no backups, because it cannot write to {Root}. Its mount may be missing: mount the disk, and run this "
                + $"again. To keep backups on this machine's own disk instead: {create}");
            return;
        }

        Prepare();
    }

    /// <summary>Returns the device of the file system on which a directory is, or would be created.</summary>
    private static string FileSystemOf(string path) => Directory.Exists(path)
        ? SystemCommand.Read("findmnt", "--noheadings", "--output", "MAJ:MIN", "--target", path).Split('\n')[^1].Trim()
        : FileSystemOf(Path.GetDirectoryName(path)!);

    /// <summary>Returns false for a mount that is stale or hangs.</summary>
    private bool Responds()
    {
        try
        {
            return Task.Run(() => File.GetAttributes(Root)).Wait(ResponseLimit);
        }
        catch (AggregateException e)
        {
            return e.InnerException is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException;
        }
    }

    private bool IsWritable() => SystemCommand.Succeeds("runuser", "-u", SystemdService.Name, "--", "test", "-w", Root);

    private List<string> MountPoints(string table) =>
    [
        .. SystemCommand.Read("findmnt", table, "--list", "--noheadings", "--output", "TARGET")
            .Split('\n', StringSplitOptions.TrimEntries)
            .Select(target => target.TrimEnd('/'))
            .Where(target => target.Length > 0 && SystemdService.IsWithin(Root, target)),
    ];
}
