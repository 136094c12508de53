using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Restore;

/// <summary>The arguments of <c>recover</c> and <c>open</c>: their own options, and the settings of the node.</summary>
/// <param name="Data">The directory to recover, or to restore the backup to.</param>
/// <param name="From">A backup, or a directory or bucket with backups; null to use the data in <paramref name="Data"/>.</param>
internal sealed record RestoreArguments(string Data, string? From, NodeName Name, ClusterOptions Cluster, BackupOptions Backups)
{
    /// <summary>Recover even if another voter may be running, or if only damaged data is left.</summary>
    public bool Force { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>The backup location that is restored if the disk has no cluster; null if such a disk is refused.</summary>
    public string? Fallback { get; init; }

    /// <summary><c>Access:KeysFile</c>; null if it is not set.</summary>
    public string? ApiKeysFile { get; init; }

    public TlsOptions Tls { get; init; } = new();

    /// <summary>The time or position before which the restore ends, as it was typed; null for the newest state.</summary>
    public string? At { get; init; }

    /// <summary>The cluster id that is restored; null for the one that has replaced all others.</summary>
    public ClusterId? ClusterId { get; init; }

    /// <summary>The name of the cluster that made the backups; null if it is that of the new cluster.</summary>
    public string? Of { get; init; }

    /// <summary>The key files on the command line. <see cref="Backups"/> has that of the settings file or the environment.</summary>
    public IReadOnlyList<string> KeyFiles { get; init; } = [];

    /// <summary>The command without the options that choose a source, and without <c>--force</c>, for advice.</summary>
    public string Command { get; init; } = "recover";

    /// <summary>The scheduled backup that <see cref="From"/> names; null if it names none.</summary>
    public BackupName? NamedBackup => From is null ? null : BackupName.Parse(Path.GetFileName(From));

    /// <summary>The <c>Cluster:Name</c> of the backups.</summary>
    public string SourceName => NamedBackup?.Cluster ?? Of ?? Cluster.Name;

    /// <summary>Whether the new cluster has another name. It then runs beside the original, and has none of its nodes.</summary>
    public bool IsCopy => SourceName != Cluster.Name;

    /// <summary>Reads what <c>.at</c> takes, and also times as the names of backups and log files have them.</summary>
    /// <param name="isTerm">Whether a cluster has had a term. It decides whether <c>1766400000.25</c> is a position or Unix time.</param>
    public static RestoreTarget ReadTarget(string text, Func<Term, bool> isTerm)
    {
        string[] formats = ["yyyyMMdd'T'HHmmss'Z'", "yyyyMMdd'T'HHmmssfff'Z'"];
        if (DateTimeOffset.TryParseExact(text, formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
        {
            return RestoreTarget.Before(time.UtcDateTime);
        }

        return PointInTime.Parse(text, isTerm) switch
        {
            { Position: { } position } => RestoreTarget.Before(position),
            { Time: var milliseconds } => RestoreTarget.Before(Times.Of(milliseconds)),
            null => throw new StartupException(
                $"'{text}' is not a time or a position: 2026-12-22T18:26 (UTC), 2026-12-22T18:26:30+01:00, or 7.48213."),
        };
    }

    /// <summary>The keys at hand. If the command line names key files, the configured one need not exist on this machine.</summary>
    public IEnumerable<string> ReadKeys()
    {
        var files = KeyFiles.Count == 0 || File.Exists(Backups.KeyFile) ? KeyFiles.Append(Backups.KeyFile) : KeyFiles;
        return files.Where(file => !string.IsNullOrEmpty(file)).Select(file => SecretFile.Read("Backups:KeyFile", file!)).Distinct();
    }
}
