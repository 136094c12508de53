using RestReplicas.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Local.Common;

namespace RestReplicas.Local.Systemd;

/// <summary>Prepares a directory in <c>Backups:To</c> for the service.</summary>
internal sealed record BackupDirectory(string Root)
{
    private static readonly TimeSpan ResponseLimit = TimeSpan.FromSeconds(20);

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
