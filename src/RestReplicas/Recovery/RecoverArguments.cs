using RestReplicas.Configuration.Loading;

namespace RestReplicas.Recovery;

/// <summary>The arguments of <c>recover</c>: its own options, and the settings of the node.</summary>
/// <param name="Data">The directory to recover, or to restore the backup to.</param>
/// <param name="From">A backup, or a directory or bucket with backups; null to use the data in <paramref name="Data"/>.</param>
/// <param name="Force">Recover even if another voter may be running.</param>
internal sealed record RecoverArguments(string Data, string? From, NodeName Name, bool Force, ClusterOptions Cluster, BackupOptions Backups)
{
    /// <summary>The time whose state is restored; null for the newest.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The cluster id whose log is restored; null for the most recently written log.</summary>
    public string? Line { get; init; }

    public DateTimeOffset Until => At ?? DateTimeOffset.MaxValue;

    public const string Help = """
        recover: creates a new cluster from one disk, when no majority of the disks is left, or from a backup.

        The node becomes the only voter. Writes that only the other disks had are lost. Stop all nodes first; afterwards start this one, then
        the others with empty data directories: they catch up as learners, and PUT /cluster/voters/{name} makes them voters again.

          --data DIR    the stopped node's data directory, or an empty one for --from; default: Node:DataDirectory
          --from FILE   a backup to restore instead of the directory's data; for a directory or s3://bucket/prefix, its newest backup
                        and the log after it
          --at TIME     with --from: the state at that time, 2026-12-22T18:26 (UTC) or 2026-12-22T18:26:30+01:00
          --line ID     with --from: the log of that cluster, if several were restored from the same data
          --name NAME   the node's name; default: Node:Name
          --force       recover even if another voter responds, or its address is unknown
          --help        shows this help

        Settings are read as a node reads them (appsettings.json, environment, --Section:Key=value): Cluster:Name and Cluster:Voters,
        Backups:KeyFile for backups that are encrypted, and the S3 settings of section Backups for s3://.

          dotnet RestReplicas.dll recover --data /var/lib/restreplicas --name n1
          dotnet RestReplicas.dll recover --from backup.db --data /var/lib/restreplicas --name n1
          dotnet RestReplicas.dll recover --from /mnt/backups --data /var/lib/restreplicas --name n1 --Backups:KeyFile=backup.key
          dotnet RestReplicas.dll recover --from /mnt/backups --at 2026-12-22T18:26 --data /var/lib/restreplicas --name n1
        """;

    /// <summary>Throws <see cref="StartupException"/> at the first error.</summary>
    public static RecoverArguments Read(IReadOnlyList<string> arguments, Invocation invocation)
    {
        var (own, settings, force) = (new Dictionary<string, string>(), new List<string>(), false);
        for (var i = 0; i < arguments.Count; i++)
        {
            var parts = arguments[i].Split('=', 2);
            if (parts is ["--force"])
            {
                force = true;
            }
            else if (parts[0] is "--data" or "--from" or "--name" or "--at" or "--line")
            {
                own[parts[0]] = parts.Length == 2 ? parts[1]
                    : ++i < arguments.Count ? arguments[i]
                    : throw new StartupException($"{parts[0]} needs a value. recover --help shows the options.");
            }
            else if (parts[0].StartsWith("--", StringComparison.Ordinal) && parts[0].Contains(':', StringComparison.Ordinal) && parts.Length == 2)
            {
                settings.Add(arguments[i]);
            }
            else
            {
                throw new StartupException($"'{arguments[i]}' is not an option of recover. recover --help shows them.");
            }
        }

        var configuration = new ConfigurationBuilder().AddJsonFile(Path.Combine(AppContext.BaseDirectory, "appsettings.json"));
        invocation.AddSettings(configuration);
        return With(own, force, SettingsReader.WithoutLineEnds(configuration.AddEnvironmentVariables().AddCommandLine([.. settings]).Build()));
    }

    private static RecoverArguments With(Dictionary<string, string> own, bool force, IConfiguration settings)
    {
        var data = own.GetValueOrDefault("--data") ?? settings["Node:DataDirectory"];
        var name = own.GetValueOrDefault("--name") ?? settings["Node:Name"];
        var at = own.GetValueOrDefault("--at");
        var reader = new SettingsReader(settings);
        var backups = (BackupOptions)reader.Section(typeof(BackupOptions), nameof(Settings.Backups));
        if (string.IsNullOrEmpty(data) || string.IsNullOrEmpty(name))
        {
            throw new StartupException("--data and --name are required: the node's data directory, and its name.");
        }

        var error = at switch
        {
            _ when !NodeName.IsValid(name) => $"'{name}' is not a node's name: a letter or digit, then letters, digits, '_', '-' or '.'.",
            { } time when TimePeriod.Read(time) is null => $"'{time}' is not a time: 2026-12-22T18:26 (UTC), or 2026-12-22T18:26:30+01:00.",
            _ when (at ?? own.GetValueOrDefault("--line")) is not null && !own.ContainsKey("--from") =>
                "--at and --line need --from: the directory or bucket with the backups.",
            _ => reader.Errors is [var first, ..] ? first : null,
        };
        return error is not null ? throw new StartupException(error)
            : new(
                data,
                own.GetValueOrDefault("--from"),
                new(name),
                force,
                settings.GetSection(nameof(Settings.Cluster)).Get<ClusterOptions>() ?? new(),
                backups)
            {
                At = at is null ? null : TimePeriod.Read(at)!.Value.From,
                Line = own.GetValueOrDefault("--line"),
            };
    }
}
