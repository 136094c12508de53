namespace RestReplicas.Configuration.Loading;

/// <summary>
/// Gives a node the name and the URLs that its settings leave out, so that all nodes can have the same settings. They follow from the
/// host name and <c>Cluster:Voters</c>.
/// </summary>
/// <param name="Values">The settings that were missing and were derived, in that order.</param>
public sealed record DerivedSettings(IReadOnlyList<KeyValuePair<string, string>> Values)
{
    private const string NameKey = "Node:Name";
    private const int PublicPort = 8081;

    /// <summary>Adds what can be derived to a configuration. A setting that is given stays, even if it is empty or wrong.</summary>
    /// <param name="hostName">The name of this machine or container; by default, the real one.</param>
    public static DerivedSettings AddTo(IConfiguration configuration, string? hostName = null)
    {
        var voters = SettingsReader.WithoutLineEnds(configuration).GetSection("Cluster:Voters").GetChildren().ToList();
        var name = configuration[NameKey];
        var own = name is null ? FindByHost(voters, hostName ?? Dns.GetHostName()) : voters.Find(voter => voter.Key == name);
        var derived = new List<KeyValuePair<string, string>>();
        if (own is not null)
        {
            Derive(NameKey, own.Key);
        }

        if (Uri.TryCreate(own?.Value, UriKind.Absolute, out var peerUrl))
        {
            Derive("Node:PeerUrl", own!.Value);
            Derive("Node:PublicUrl", $"{peerUrl.Scheme}://{peerUrl.Host}:{PublicPort}");
        }

        return new DerivedSettings(derived);

        void Derive(string key, string value)
        {
            if (configuration[key] is null)
            {
                configuration[key] = value;
                derived.Add(new(key, value));
            }
        }
    }

    /// <summary>Returns why a name that is still missing was not derived; null if there is a name, or no voters.</summary>
    public static string? ExplainMissingName(IConfiguration configuration) =>
        configuration[NameKey] is null && configuration.GetSection("Cluster:Voters").GetChildren().Any()
            ? $"{NameKey} is required, because Cluster:Voters does not list the host name '{Dns.GetHostName()}'."
            : null;

    public override string ToString() => string.Join(", ", Values.Select(setting => $"{setting.Key}={setting.Value}"));

    /// <summary>Host names ignore case. The whole name is tried first, and then its first label.</summary>
    private static IConfigurationSection? FindByHost(List<IConfigurationSection> voters, string hostName) =>
        new[] { hostName, hostName.Split('.')[0] }
            .Select(name => voters.Find(voter => voter.Key.Equals(name, StringComparison.OrdinalIgnoreCase)))
            .FirstOrDefault(voter => voter is not null);
}
