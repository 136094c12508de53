using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Planning;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Backups.Restore;

/// <summary>The arguments of <c>recover</c>: its own options, and the settings of the node.</summary>
/// <param name="Data">The directory to recover, or to restore the backup to.</param>
/// <param name="From">A backup, or a directory or bucket with backups; null to use the data in <paramref name="Data"/>.</param>
internal sealed record RecoverArguments(string Data, string? From, NodeName Name, ClusterOptions Cluster, BackupOptions Backups)
{
    public const string Help = """
        recover: creates a new cluster from one disk, when no majority of the disks is left, or from a backup.

        Stop all nodes first. This node becomes the only voter. Then move the other nodes' data directories aside, and start all nodes:
        the others get their votes back when they have caught up.

        A node from 'cluster init' needs no options: run this in its folder, or with sudo for its service. It takes the disk if that has
        a cluster, and otherwise Backups:To. Other nodes without data may keep running.

          --data DIR    the stopped node's data directory, or an empty one for --from; default: Node:DataDirectory
          --from FILE   a backup to restore instead of the directory's data; for a directory or s3://bucket/prefix, its newest backup
                        and the log after it
          --at TIME     with --from: the state before a time, 2026-12-22T18:26 (UTC) or 2026-12-22T18:26:30+01:00, or before a
                        position, 7.48213, as with .at
          --line ID     the cluster id to restore, if the backups do not show that it is the one in use; 'backups' lists the ids
          --of NAME     with --from: the Cluster:Name of the backups, to restore a copy under another name, as for a drill
          --name NAME   the node's name; default: Node:Name
          --dry-run     reads and checks everything, prints the plan, and changes nothing
          --force       recover even if another voter responds or its address is unknown, or if only damaged data is left
          --help        shows this help

        Settings are read as a node reads them (appsettings.json, environment, --Section:Key=value): Cluster:Name and Cluster:Voters,
        Backups:To, the S3 settings for s3://, and Backups:KeyFile. Give --Backups:KeyFile=FILE once for each further key.

        The exit code is 0 if all was restored that was asked for, 3 if the data was restored and is incomplete, and 1 if nothing was.

          dotnet RestReplicas.dll recover
          dotnet RestReplicas.dll recover --data /var/lib/restreplicas --name n1
          dotnet RestReplicas.dll recover --from backup.db --data /var/lib/restreplicas --name n1
          dotnet RestReplicas.dll recover --from /mnt/backups --data /var/lib/restreplicas --name n1 --Backups:KeyFile=backup.key
          dotnet RestReplicas.dll recover --from /mnt/backups --at 2026-12-22T18:26 --data /var/lib/restreplicas --name n1 --dry-run
          dotnet RestReplicas.dll recover --from /mnt/backups --of restreplicas --Cluster:Name=drill --data drill --name n1
        """;

    /// <summary>Recover even if another voter may be running, or if only damaged data is left.</summary>
    public bool Force { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>The backup location that is restored if the disk has no cluster; null if such a disk is refused.</summary>
    public string? Fallback { get; init; }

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

    /// <summary>Throws <see cref="StartupException"/> at the first error.</summary>
    public static RecoverArguments Read(IReadOnlyList<string> arguments, Invocation invocation)
    {
        string[] options = ["--data", "--from", "--name", "--at", "--line", "--of"];
        var given = new CommandArguments("recover", arguments, options, ["--force", "--dry-run"], invocation);
        var data = given["--data"] ?? given.Settings["Node:DataDirectory"];
        var name = given["--name"] ?? given.Settings["Node:Name"];
        if (string.IsNullOrEmpty(data) || string.IsNullOrEmpty(name))
        {
            throw new StartupException("--data and --name are required: the node's data directory, and its name.");
        }

        if (!NodeName.IsValid(name))
        {
            throw new StartupException($"'{name}' is not a node's name: a letter or digit, then letters, digits, '_', '-' or '.'.");
        }

        if (given["--at"] is { } at)
        {
            _ = ReadTarget(at, isTerm: _ => true);
        }

        // A mistyped --data must not restore the backups in place of a newer disk.
        var backups = given.ReadBackups();
        var fallback = backups.GuardBootstrap && given["--data"] is null ? backups.To : null;
        var needsBackups = (given["--at"] ?? given["--of"]) is not null;
        var from = given["--from"] ?? (needsBackups ? fallback : null);
        if (from == "" || (from is null && needsBackups))
        {
            throw new StartupException("--from needs a backup, or the directory or bucket with the backups. --at and --of need --from.");
        }

        var repeated = given.Without("--from", "--line", "--at", "--dry-run", "--force");
        return new(data, from, new NodeName(name), given.ReadCluster(), backups)
        {
            Fallback = fallback,
            Tls = given.ReadTls(),
            Force = given["--force"] is not null,
            IsDryRun = given["--dry-run"] is not null,
            At = given["--at"],
            ClusterId = given["--line"] is { } id ? ReadId(id) : null,
            Of = given.ReadOf(),
            KeyFiles = given.KeyFiles,
            Command = string.Join(' ', [invocation.Program, "recover", .. repeated]),
        };
    }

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
        return files.Where(file => !string.IsNullOrEmpty(file)).Select(file => SecretFile.Read(file!)).Distinct();
    }

    private static ClusterId ReadId(string text) => Guid.TryParse(text, out var id)
        ? new(id)
        : throw new StartupException($"'{text}' is not a cluster id, which has 32 hexadecimal digits. 'backups' lists the ids.");
}
