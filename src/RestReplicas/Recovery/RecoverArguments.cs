using RestReplicas.Backups;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Recovery;

/// <summary>The arguments of <c>recover</c>: its own options, and the settings of the node.</summary>
/// <param name="Data">The directory to recover, or to restore the backup to.</param>
/// <param name="From">A backup, or a directory or bucket with backups; null to use the data in <paramref name="Data"/>.</param>
/// <param name="Force">Recover even if another voter may be running.</param>
internal sealed record RecoverArguments(string Data, string? From, NodeName Name, bool Force, ClusterOptions Cluster, BackupOptions Backups)
{
    public const string Help = """
        recover: creates a new cluster from one disk, when no majority of the disks is left, or from a backup.

        The node becomes the only voter. Writes that only the other disks had are lost. Stop all nodes first; afterwards start this one, then
        the others with empty data directories: they catch up as learners, and PUT /cluster/voters/{name} makes them voters again.

          --data DIR    the stopped node's data directory, or an empty one for --from; default: Node:DataDirectory
          --from FILE   a backup to restore instead of the directory's data; for a directory or s3://bucket/prefix, its newest backup
                        and the log after it
          --at TIME     with --from: the state at that time, 2026-12-22T18:26 (UTC) or 2026-12-22T18:26:30+01:00
          --line ID     with --from: the cluster id to restore, if several have their backups there; 'recover' lists them if it must ask
          --of NAME     with --from: the Cluster:Name of the backups, to restore them under another name, as for a drill
          --name NAME   the node's name; default: Node:Name
          --force       recover even if another voter responds, or its address is unknown
          --help        shows this help

        Settings are read as a node reads them (appsettings.json, environment, --Section:Key=value): Cluster:Name and Cluster:Voters,
        the S3 settings of section Backups for s3://, and Backups:KeyFile. Give --Backups:KeyFile=FILE once for each further key.

        The exit code is 0 if all was restored that was asked for, 3 if the data was restored and is incomplete, and 1 if nothing was.

          dotnet RestReplicas.dll recover --data /var/lib/restreplicas --name n1
          dotnet RestReplicas.dll recover --from backup.db --data /var/lib/restreplicas --name n1
          dotnet RestReplicas.dll recover --from /mnt/backups --data /var/lib/restreplicas --name n1 --Backups:KeyFile=backup.key
          dotnet RestReplicas.dll recover --from /mnt/backups --at 2026-12-22T18:26 --data /var/lib/restreplicas --name n1
          dotnet RestReplicas.dll recover --from /mnt/backups --of restreplicas --Cluster:Name=drill --data drill --name n1 --force
        """;

    private const string KeyFileSetting = "Backups:KeyFile";

    /// <summary>The time whose state is restored; null for the newest.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The cluster id that is restored; null for the one that has replaced all others.</summary>
    public ClusterId? ClusterId { get; init; }

    /// <summary>The name of the cluster that made the backups; null if it is that of the new cluster.</summary>
    public string? Of { get; init; }

    /// <summary>The key files on the command line. <see cref="Backups"/> has that of the settings file or the environment.</summary>
    public IReadOnlyList<string> KeyFiles { get; init; } = [];

    /// <summary>Throws <see cref="StartupException"/> at the first error.</summary>
    public static RecoverArguments Read(IReadOnlyList<string> arguments, Invocation invocation)
    {
        var own = new Dictionary<string, string>();
        var overrides = new List<string>();
        var keyFiles = new List<string>();
        for (var i = 0; i < arguments.Count; i++)
        {
            switch (arguments[i].Split('=', 2))
            {
                case ["--force"]:
                    own["--force"] = "";
                    break;
                case [var option, var value] when TakesValue(option):
                    own[option] = value;
                    break;
                case [var option] when TakesValue(option):
                    i++;
                    if (i == arguments.Count)
                    {
                        throw new StartupException($"{option} needs a value. recover --help shows the options.");
                    }

                    own[option] = arguments[i];
                    break;
                case [var setting, var file] when setting.Equals($"--{KeyFileSetting}", StringComparison.OrdinalIgnoreCase):
                    keyFiles.Add(file);
                    break;
                case [['-', '-', .. var setting], _] when setting.Contains(':', StringComparison.Ordinal):
                    overrides.Add(arguments[i]);
                    break;
                default:
                    throw new StartupException($"'{arguments[i]}' is not an option of recover. recover --help shows them.");
            }
        }

        var configuration = new ConfigurationBuilder().AddJsonFile(Path.Combine(AppContext.BaseDirectory, "appsettings.json"));
        invocation.AddSettings(configuration);
        var settings = SettingsReader.WithoutLineEnds(configuration.AddEnvironmentVariables().AddCommandLine([.. overrides]).Build());
        return With(own, settings) with { KeyFiles = keyFiles };
    }

    /// <summary>The keys at hand. If the command line names key files, the configured one need not exist on this machine.</summary>
    public IEnumerable<string> ReadKeys()
    {
        var files = KeyFiles.Count == 0 || File.Exists(Backups.KeyFile) ? KeyFiles.Append(Backups.KeyFile) : KeyFiles;
        return files.Where(file => !string.IsNullOrEmpty(file)).Select(file => SecretFile.Read(file!)).Distinct();
    }

    private static bool TakesValue(string option) => option is "--data" or "--from" or "--name" or "--at" or "--line" or "--of";

    private static RecoverArguments With(Dictionary<string, string> own, IConfiguration settings)
    {
        var data = own.GetValueOrDefault("--data") ?? settings["Node:DataDirectory"];
        var name = own.GetValueOrDefault("--name") ?? settings["Node:Name"];
        if (string.IsNullOrEmpty(data) || string.IsNullOrEmpty(name))
        {
            throw new StartupException("--data and --name are required: the node's data directory, and its name.");
        }

        if (!NodeName.IsValid(name))
        {
            throw new StartupException($"'{name}' is not a node's name: a letter or digit, then letters, digits, '_', '-' or '.'.");
        }

        var at = own.TryGetValue("--at", out var time) ? ReadTime(time) : (DateTimeOffset?)null;
        if (!own.ContainsKey("--from") && own.Keys.Any(option => option is "--at" or "--line" or "--of"))
        {
            throw new StartupException("--at, --line and --of need --from: the directory or bucket with the backups.");
        }

        if (own.TryGetValue("--of", out var of) && !NodeName.IsValid(of))
        {
            throw new StartupException($"'{of}' is not a cluster's name. --of takes what the names of the backups begin with.");
        }

        var reader = new SettingsReader(settings);
        var backups = (BackupOptions)reader.Section(typeof(BackupOptions), nameof(Settings.Backups));
        if (reader.Errors is [var first, ..])
        {
            throw new StartupException(first);
        }

        var cluster = settings.GetSection(nameof(Settings.Cluster)).Get<ClusterOptions>() ?? new();
        return new(data, own.GetValueOrDefault("--from"), new NodeName(name), own.ContainsKey("--force"), cluster, backups)
        {
            At = at,
            ClusterId = own.TryGetValue("--line", out var line) ? ReadId(line) : null,
            Of = of,
        };
    }

    /// <summary>Also reads times as the names of backups and log files have them.</summary>
    private static DateTimeOffset ReadTime(string text)
    {
        string[] formats = ["yyyyMMdd'T'HHmmss'Z'", "yyyyMMdd'T'HHmmssfff'Z'"];
        if (DateTimeOffset.TryParseExact(text, formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
        {
            return time;
        }

        return TimePeriod.Parse(text) is { } period
            ? DateTimeOffset.FromUnixTimeMilliseconds(period.From)
            : throw new StartupException($"'{text}' is not a time: 2026-12-22T18:26 (UTC), or 2026-12-22T18:26:30+01:00.");
    }

    private static ClusterId ReadId(string text) => Guid.TryParse(text, out var id)
        ? new(id)
        : throw new StartupException(
            $"'{text}' is not a cluster id, which has 32 hexadecimal digits. Without --line, recover lists the ids.");
}
