using System.CommandLine;
using RestReplicas.Backups.Restore;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.CommandLine.Restore;

/// <summary>The options of <c>recover</c>. <c>open</c> and <c>backups</c> have some of them.</summary>
internal static class RestoreOptions
{
    public const string From = "--from";
    public const string Of = "--of";
    public const string Data = "--data";
    public const string Name = "--name";
    public const string DryRun = "--dry-run";
    private const string At = "--at";
    private const string Line = "--line";
    private const string Force = "--force";

    /// <summary>Creates the options that choose what is restored.</summary>
    public static List<Option> ForSource() =>
    [
        ServerOption.Text(From, "FILE", "A backup; for a directory or s3://bucket/prefix, its newest backup and the log after it"),
        ServerOption.Text(
            At,
            "TIME",
            "With --from: the state before a time, 2026-12-22T18:26 (UTC) or 2026-12-22T18:26:30+01:00, or before a position, 7.48213"),
        ServerOption.Text(Line, "ID", "The cluster id to restore, if the backups do not show that it is in use; 'backups' lists the ids"),
        ServerOption.Text(Of, "NAME", "The Cluster:Name of the backups, to restore a copy under another name, as for a drill"),
        ServerOption.Flag(DryRun, "Read and check everything, print the plan, and change nothing"),
        ServerOption.Flag(Force, "Accept damaged data if no other is left; for recover, also voters that respond or are unknown"),
    ];

    /// <summary>Creates the options that name the restored node.</summary>
    public static List<Option> ForNode() =>
    [
        ServerOption.Text(Data, "DIR", "The stopped node's data directory, or an empty one for --from; by default, Node:DataDirectory"),
        ServerOption.Text(Name, "NAME", "The node's name; by default, Node:Name"),
    ];

    /// <summary>Throws <see cref="StartupException"/> at the first error.</summary>
    public static RestoreArguments Read(ParseResult parsed, Invocation invocation) =>
        Read(parsed, invocation, parsed.ValueOf<string>(Data), parsed.ValueOf<string>(Name));

    /// <param name="givenData">The data directory; null for that of the settings.</param>
    /// <param name="givenName">The node's name; null for that of the settings.</param>
    public static RestoreArguments Read(ParseResult parsed, Invocation invocation, string? givenData, string? givenName)
    {
        var settings = new CommandSettings(parsed, invocation);
        var data = givenData ?? settings["Node:DataDirectory"];
        var name = givenName ?? settings["Node:Name"];
        if (string.IsNullOrEmpty(data) || string.IsNullOrEmpty(name))
        {
            throw new StartupException("--data and --name are required: the node's data directory, and its name.");
        }

        if (!NodeName.IsValid(name))
        {
            throw new StartupException($"'{name}' is not a node's name: a letter or digit, then letters, digits, '_', '-' or '.'.");
        }

        var at = parsed.ValueOf<string>(At);
        if (at is not null)
        {
            _ = RestoreArguments.ReadTarget(at, isTerm: _ => true);
        }

        // A mistyped --data must not restore the backups in place of a newer disk. A copy under another name replaces no disk.
        var cluster = settings.ReadCluster();
        var backups = settings.ReadBackups();
        var of = ReadOf(parsed);
        var isCopy = of is not null && of != cluster.Name;
        var fallback = backups.IsGuarded && (givenData is null || isCopy) ? backups.To : null;
        var needsBackups = at is not null || of is not null;
        var from = parsed.ValueOf<string>(From) ?? (needsBackups ? fallback : null);
        if (needsBackups && string.IsNullOrEmpty(from))
        {
            throw new StartupException("--at and --of need --from: a backup, or the directory or bucket with the backups.");
        }

        string[] repeated = [.. Words(Data, givenData), .. Words(Name, givenName), .. Words(Of, of), .. parsed.UnmatchedTokens];
        return new RestoreArguments(data, from, new NodeName(name), cluster, backups)
        {
            Fallback = fallback,
            ApiKeysFile = settings["Access:KeysFile"],
            Tls = settings.ReadTls(),
            Force = parsed.ValueOf<bool>(Force),
            IsDryRun = parsed.ValueOf<bool>(DryRun),
            At = at,
            ClusterId = parsed.ValueOf<string>(Line) is { } id ? ReadId(id) : null,
            Of = of,
            KeyFiles = settings.KeyFiles,
            Command = string.Join(' ', [invocation.Program, "recover", .. repeated.Select(ShellWord.Of)]),
        };
    }

    /// <summary>Returns the cluster name in <c>--of</c>; null if the option is not given.</summary>
    public static string? ReadOf(ParseResult parsed)
    {
        var name = parsed.ValueOf<string>(Of);
        return name is null || NodeName.IsValid(name)
            ? name
            : throw new StartupException($"'{name}' is not a cluster's name. --of takes what the names of the backups begin with.");
    }

    private static string[] Words(string option, string? value) => value is null ? [] : [option, value];

    private static ClusterId ReadId(string text) => Guid.TryParse(text, out var id)
        ? new ClusterId(id)
        : throw new StartupException($"'{text}' is not a cluster id, which has 32 hexadecimal digits. 'backups' lists the ids.");
}
