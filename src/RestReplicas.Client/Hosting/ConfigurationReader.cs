using Microsoft.Extensions.Configuration;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Client.Hosting;

/// <summary>Reads the options of a store from a program's configuration, without reflection.</summary>
internal static class ConfigurationReader
{
    /// <summary>Reads the store's section, and then its connection string, which wins as in Aspire's integrations.</summary>
    /// <param name="connectionName">
    /// Null if the program names none. The connection string <c>RestReplicas</c> is then read only if the store has no nodes: a program
    /// that sets them may have such a string for a purpose of its own.
    /// </param>
    /// <exception cref="FormatException">A setting cannot be read. The message names it.</exception>
    public static void Read(IConfiguration configuration, StoreName name, string? connectionName, ReplicaStoreOptions options)
    {
        var section = configuration.GetSection(name.Section);
        options.Nodes = ReadNodes(section.GetSection(nameof(options.Nodes))) ?? options.Nodes;
        options.ApiKey = section[nameof(options.ApiKey)] ?? options.ApiKey;
        options.Actor = section[nameof(options.Actor)] ?? options.Actor;
        options.Timeout = ReadTime(section.GetSection(nameof(options.Timeout))) ?? options.Timeout;
        options.NodeTimeout = ReadTime(section.GetSection(nameof(options.NodeTimeout))) ?? options.NodeTimeout;

        if (connectionName is null && !string.IsNullOrWhiteSpace(options.Nodes))
        {
            return;
        }

        options.ConnectionSetting = $"ConnectionStrings:{connectionName ?? StoreName.Product}";
        var connectionString = configuration[options.ConnectionSetting];
        if (!string.IsNullOrWhiteSpace(connectionString))
        {
            ConnectionString.Apply(connectionString, options.ConnectionSetting, options);
        }
    }

    /// <summary>A text wins over an array, so that one environment variable can replace the array of a file.</summary>
    private static string? ReadNodes(IConfigurationSection nodes)
    {
        var elements = nodes.GetChildren().ToList();
        if (!string.IsNullOrEmpty(nodes.Value) || elements.Count == 0)
        {
            return nodes.Value;
        }

        if (elements.Find(element => element.GetChildren().Any()) is { } nested)
        {
            throw new FormatException($"{nested.Path} is not a text. Each element is a node's address, such as http://n1:8081.");
        }

        return string.Join(',', elements.Select(element => element.Value));
    }

    private static TimeSpan? ReadTime(IConfigurationSection setting)
    {
        if (setting.Value is not { } text)
        {
            return null;
        }

        return DurationText.Read(text) ?? throw new FormatException($"{setting.Path} {DurationText.Rule}");
    }
}
