using Microsoft.Extensions.Configuration;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Client.Hosting;

/// <summary>Reads the options of a store from a program's configuration, without reflection.</summary>
internal static class ConfigurationReader
{
    private static readonly string[] Settings =
    [
        nameof(ReplicaStoreOptions.Nodes), nameof(ReplicaStoreOptions.ApiKey), nameof(ReplicaStoreOptions.Actor),
        nameof(ReplicaStoreOptions.Timeout), nameof(ReplicaStoreOptions.NodeTimeout), nameof(ReplicaStoreOptions.Consistency),
        nameof(ReplicaStoreOptions.ThrowOnDroppedValues), nameof(ReplicaStoreOptions.PreserveStoredValues),
    ];

    /// <summary>Reads the store's section, and then its connection string, which wins as in Aspire's integrations.</summary>
    /// <param name="connectionName">
    /// Null if the program names none. The connection string <c>RestReplicas</c> is then read only if the store has no nodes: a program
    /// that sets them may have such a string for a purpose of its own.
    /// </param>
    /// <exception cref="FormatException">A setting cannot be read. The message names it.</exception>
    public static void Read(IConfiguration configuration, StoreName name, string? connectionName, ReplicaStoreOptions options)
    {
        var section = configuration.GetSection(name.Section);
        NoteUnknownSettings(section, options);
        options.Nodes = ReadNodes(configuration, section.GetSection(nameof(options.Nodes)), options) ?? options.Nodes;
        options.ApiKey = section[nameof(options.ApiKey)] ?? options.ApiKey;
        options.Actor = section[nameof(options.Actor)] ?? options.Actor;
        options.Timeout = ReadTime(section.GetSection(nameof(options.Timeout))) ?? options.Timeout;
        options.NodeTimeout = ReadTime(section.GetSection(nameof(options.NodeTimeout))) ?? options.NodeTimeout;
        if (section.GetSection(nameof(options.Consistency)) is { Value: { Length: > 0 } consistency, Path: var path })
        {
            options.Consistency = ReadConsistency.Parse(consistency, path);
        }

        options.ThrowOnDroppedValues = ReadSwitch(section.GetSection(nameof(options.ThrowOnDroppedValues))) ?? options.ThrowOnDroppedValues;
        options.PreserveStoredValues = ReadSwitch(section.GetSection(nameof(options.PreserveStoredValues))) ?? options.PreserveStoredValues;
        if (connectionName is null && !string.IsNullOrWhiteSpace(options.Nodes))
        {
            return;
        }

        options.ConnectionSetting = FindConnectionSetting(configuration, connectionName ?? StoreName.Product);
        var connectionString = configuration[options.ConnectionSetting];
        if (!string.IsNullOrWhiteSpace(connectionString))
        {
            ConnectionString.Apply(connectionString, options.ConnectionSetting, options);
        }
    }

    /// <summary>Aspire passes <c>shop-db</c> as <c>shop_db</c>, because shells refuse other characters in variables' names.</summary>
    private static string FindConnectionSetting(IConfiguration configuration, string name)
    {
        var exact = $"ConnectionStrings:{name}";
        var portable = $"ConnectionStrings:{string.Concat(name.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_'))}";
        var sources = (configuration as IConfigurationRoot)?.Providers.ToList() ?? [];
        return new[] { exact, portable }
            .Where(setting => !string.IsNullOrWhiteSpace(configuration[setting]))
            .MaxBy(setting => sources.FindLastIndex(source => source.TryGet(setting, out _))) ?? exact;
    }

    /// <summary>Records unknown settings. Skips objects, because an object may be the section of a named store.</summary>
    private static void NoteUnknownSettings(IConfigurationSection section, ReplicaStoreOptions options)
    {
        var values = section.GetChildren().Where(setting => !string.IsNullOrEmpty(setting.Value ?? setting["0"]));
        foreach (var unknown in values.Where(setting => !Settings.Contains(setting.Key, StringComparer.OrdinalIgnoreCase)))
        {
            var advice = unknown.Key.ToUpperInvariant() switch
            {
                "KEY" => $"Name it {section.Path}:{nameof(options.ApiKey)}.",
                "ENDPOINT" => $"Name it {section.Path}:{nameof(options.Nodes)}.",
                _ => $"The settings are {string.Join(", ", Settings)}.",
            };
            options.IgnoredSettings.Enqueue(new(unknown.Path, advice));
        }
    }

    /// <summary>
    /// Reads the nodes from a string or an array, whichever has the later source. If the order is unknown, the string wins.
    /// </summary>
    private static string? ReadNodes(IConfiguration configuration, IConfigurationSection nodes, ReplicaStoreOptions options)
    {
        var elements = nodes.GetChildren().ToList();
        if (!string.IsNullOrEmpty(nodes.Value) && elements.Count > 0)
        {
            var sources = (configuration as IConfigurationRoot)?.Providers.ToList() ?? [];
            var ofText = sources.FindLastIndex(source => source.TryGet(nodes.Path, out _));
            var laterKeys = sources.Skip(ofText + 1).SelectMany(source => source.GetChildKeys([], nodes.Path)).ToList();
            if (laterKeys is [] && (ofText < 0 || sources[ofText].GetChildKeys([], nodes.Path).Any()))
            {
                options.IgnoredSettings.Enqueue(new(elements[0].Path, $"{nodes.Path} is also set as a string. Remove one of the two."));
            }

            elements.RemoveAll(element => !laterKeys.Contains(element.Key, StringComparer.OrdinalIgnoreCase));
        }

        if (elements.Count == 0)
        {
            return nodes.Value;
        }

        if (elements.Find(element => element.GetChildren().Any()) is { } nested)
        {
            throw new FormatException($"{nested.Path} is not a string. Each element is a node's address, such as http://n1:8081.");
        }

        return string.Join(',', elements.Select(element => element.Value));
    }

    private static bool? ReadSwitch(IConfigurationSection setting) => setting.Value switch
    {
        null or "" => null,
        var text when bool.TryParse(text, out var isOn) => isOn,
        _ => throw new FormatException($"{setting.Path} must be true or false."),
    };

    private static TimeSpan? ReadTime(IConfigurationSection setting)
    {
        if (setting.Value is not { } text)
        {
            return null;
        }

        return DurationText.Read(text) ?? throw new FormatException($"{setting.Path} {DurationText.Rule}");
    }
}
