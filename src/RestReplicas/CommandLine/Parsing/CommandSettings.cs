using System.CommandLine;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.CommandLine.Parsing;

/// <summary>The settings of a node, for a command that reads only some sections.</summary>
internal sealed class CommandSettings
{
    private const string KeyFileSetting = "Backups:KeyFile";

    private readonly IConfiguration _settings;

    public CommandSettings(ParseResult parsed, Invocation invocation)
    {
        RefuseMisspelledSections(parsed);
        var configuration = new ConfigurationBuilder().AddJsonFile(Path.Combine(AppContext.BaseDirectory, "appsettings.json"));
        invocation.AddSettings(configuration);
        var overrides = parsed.UnmatchedTokens.Where(argument => !Sets(argument, KeyFileSetting));
        _settings = SettingsReader.WithoutLineEnds(configuration.AddEnvironmentVariables().AddCommandLine([.. overrides]).Build());
        DerivedSettings.AddTo(_settings);
        KeyFiles = [.. parsed.UnmatchedTokens.Where(argument => Sets(argument, KeyFileSetting)).Select(file => file.Split('=', 2)[1])];
    }

    /// <summary>The key files on the command line. <see cref="ReadBackups"/> has that of the settings file or the environment.</summary>
    public IReadOnlyList<string> KeyFiles { get; }

    public string? this[string key] => _settings[key];

    public static bool IsOnCommandLine(ParseResult parsed, string key) => parsed.UnmatchedTokens.Any(argument => Sets(argument, key));

    public ClusterOptions ReadCluster() => _settings.GetSection(nameof(Settings.Cluster)).Get<ClusterOptions>() ?? new();

    public TlsOptions ReadTls() => _settings.GetSection(nameof(Settings.Tls)).Get<TlsOptions>() ?? new();

    public BackupOptions ReadBackups()
    {
        var reader = new SettingsReader(_settings);
        var backups = (BackupOptions)reader.Section(typeof(BackupOptions), nameof(Settings.Backups));
        return reader.Errors is [var first, ..] ? throw new StartupException(first) : backups;
    }

    /// <summary>With <c>--Clustr:Name=drill</c>, a drill would restore the cluster under its real name.</summary>
    private static void RefuseMisspelledSections(ParseResult parsed)
    {
        var known = typeof(Settings).GetProperties().Select(section => section.Name).ToList();
        var given = parsed.UnmatchedTokens.Where(CommandWithSettings.IsSetting).Select(setting => setting.Split(':')[0].TrimStart('-'));
        foreach (var section in given.Except(known, StringComparer.OrdinalIgnoreCase))
        {
            if (SpellingSuggestion.Suggest(section, known, " Did you mean {0}?") is { Length: > 0 } hint)
            {
                throw new StartupException($"{section} is not a section of the settings.{hint} Nothing was done.");
            }
        }
    }

    private static bool Sets(string argument, string key) => argument.StartsWith($"--{key}=", StringComparison.OrdinalIgnoreCase);
}
