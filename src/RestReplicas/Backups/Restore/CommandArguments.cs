using RestReplicas.Configuration.Loading;

namespace RestReplicas.Backups.Restore;

/// <summary>The arguments of a command that has options of its own, and also reads the settings of a node.</summary>
internal sealed class CommandArguments
{
    private const string KeyFileSetting = "--Backups:KeyFile";

    private readonly Dictionary<string, string> _options = [];
    private readonly List<string> _overrides = [];
    private readonly List<string> _keyFiles = [];

    /// <summary>Throws <see cref="StartupException"/> at the first error.</summary>
    /// <param name="options">The options that take a value.</param>
    /// <param name="flags">The options that take none.</param>
    public CommandArguments(string command, IReadOnlyList<string> arguments, string[] options, string[] flags, Invocation invocation)
    {
        for (var i = 0; i < arguments.Count; i++)
        {
            switch (arguments[i].Split('=', 2))
            {
                case [var flag] when flags.Contains(flag):
                    _options[flag] = "";
                    break;
                case [var option, var value] when options.Contains(option):
                    _options[option] = value;
                    break;
                case [var option] when options.Contains(option):
                    i++;
                    if (i == arguments.Count)
                    {
                        throw new StartupException($"{option} needs a value. {command} --help shows the options.");
                    }

                    _options[option] = arguments[i];
                    break;
                case [var setting, var file] when setting.Equals(KeyFileSetting, StringComparison.OrdinalIgnoreCase):
                    _keyFiles.Add(file);
                    break;
                case [['-', '-', .. var setting], _] when setting.Contains(':', StringComparison.Ordinal):
                    _overrides.Add(arguments[i]);
                    break;
                default:
                    throw new StartupException($"'{arguments[i]}' is not an option of {command}. {command} --help shows them.");
            }
        }

        var configuration = new ConfigurationBuilder().AddJsonFile(Path.Combine(AppContext.BaseDirectory, "appsettings.json"));
        invocation.AddSettings(configuration);
        Settings = SettingsReader.WithoutLineEnds(configuration.AddEnvironmentVariables().AddCommandLine([.. _overrides]).Build());
    }

    public IConfiguration Settings { get; }

    /// <summary>The key files on the command line. <see cref="Settings"/> has that of the settings file or the environment.</summary>
    public IReadOnlyList<string> KeyFiles => _keyFiles;

    /// <summary>The value of an option, which is empty for a flag; null if the option is not given.</summary>
    public string? this[string option] => _options.GetValueOrDefault(option);

    public ClusterOptions ReadCluster() =>
        Settings.GetSection(nameof(Configuration.Loading.Settings.Cluster)).Get<ClusterOptions>() ?? new();

    public TlsOptions ReadTls() => Settings.GetSection(nameof(Configuration.Loading.Settings.Tls)).Get<TlsOptions>() ?? new();

    public BackupOptions ReadBackups()
    {
        var reader = new SettingsReader(Settings);
        var backups = (BackupOptions)reader.Section(typeof(BackupOptions), nameof(Configuration.Loading.Settings.Backups));
        return reader.Errors is [var first, ..] ? throw new StartupException(first) : backups;
    }

    /// <summary>The cluster name in <c>--of</c>; null if the option is not given.</summary>
    public string? ReadOf() => this["--of"] is { } name && !NodeName.IsValid(name)
        ? throw new StartupException($"'{name}' is not a cluster's name. --of takes what the names of the backups begin with.")
        : this["--of"];

    /// <summary>The arguments as a shell takes them, without some options.</summary>
    public IEnumerable<string> Without(params string[] omitted)
    {
        var options = _options.Where(option => !omitted.Contains(option.Key))
            .SelectMany(option => option.Value == "" ? [option.Key] : new[] { option.Key, option.Value });
        return options.Concat(_overrides).Concat(_keyFiles.Select(file => $"{KeyFileSetting}={file}")).Select(ShellWord.Of);
    }
}
