using RestReplicas.CommandLine.Keys;
using RestReplicas.Operations.Common;
using RestReplicas.Protocol;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>The content of <c>cluster.json</c>, from which the settings of all nodes are made.</summary>
internal sealed class ClusterDescription
{
    private static readonly JsonSerializerOptions Format = new(KeyEntries.Readable)
    {
        AllowDuplicateProperties = false,
        AllowTrailingCommas = true,
        PropertyNameCaseInsensitive = true,
        RespectNullableAnnotations = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    private static readonly JsonNodeOptions IgnoreCase = new() { PropertyNameCaseInsensitive = true };

    public required Dictionary<string, NodeDescription> Nodes { get; init; }

    /// <summary>The balancer, or null. The field is then left out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public BalancerDescription? Balancer { get; set; }

    /// <summary>True while the secret is being changed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AcceptsPreviousSecret { get; set; }

    /// <summary>The settings that all nodes have, as in <c>appsettings.json</c>.</summary>
    public required JsonObject Settings { get; init; }

    [JsonIgnore]
    public IEnumerable<string> Voters => Nodes.Where(node => node.Value.Voter).Select(node => node.Key);

    /// <summary>Whether <c>Reads:Current</c> is set for all nodes, to either value.</summary>
    [JsonIgnore]
    public bool HasChosenReads => Nodes.Keys.All(name => JsonNode.Parse(SettingsOf(name), IgnoreCase)!["Reads"] is JsonObject reads
        && reads.ContainsKey("Current"));

    public static ClusterDescription Read(string file)
    {
        try
        {
            var description = JsonSerializer.Deserialize<ClusterDescription>(File.ReadAllText(file), Format);
            return description is { Nodes.Count: > 0 } && description.Nodes.Values.All(node => node is not null)
                ? description
                : throw new JsonException("It needs Nodes, each with an Address.");
        }
        catch (JsonException e)
        {
            throw new UserErrorException($"{file} is not valid, so nothing was done: {e.Message}");
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, Format) + "\n";

    /// <summary>Returns the content of a node's <c>appsettings.json</c>. Its paths are relative, so the folder can be anywhere.</summary>
    public string SettingsOf(string name)
    {
        var node = Nodes[name];
        var voters = Voters.Select(voter => KeyValuePair.Create(voter, (JsonNode?)Nodes[voter].Endpoint.PeerUrl));
        var settings = new JsonObject(IgnoreCase)
        {
            ["Node"] = new JsonObject
            {
                ["Name"] = name,
                ["PublicUrl"] = node.Endpoint.PublicUrl,
                ["PeerUrl"] = node.Endpoint.PeerUrl,
                ["DataDirectory"] = FileNames.Data,
            },
            ["Cluster"] = new JsonObject { [nameof(Voters)] = new JsonObject(voters), ["SecretFile"] = FileNames.Secret },
            ["Access"] = new JsonObject(IgnoreCase) { ["KeysFile"] = FileNames.Keys },
            ["Tls"] = new JsonObject { ["Certificate"] = FileNames.Certificate, ["Authority"] = FileNames.Authority },
        };
        if (AcceptsPreviousSecret)
        {
            settings["Cluster"]!["PreviousSecretFile"] = FileNames.PreviousSecret;
        }

        if (Balancer is not null)
        {
            settings["Writes"] = new JsonObject(IgnoreCase) { ["OnFollower"] = "Forward" };
        }

        Merge(settings, Settings);
        Merge(settings, node.Settings);
        if (Balancer is not null && settings["Access"] is JsonObject access)
        {
            Admit(Balancer, access);
        }

        return settings.ToJsonString(Format) + "\n";
    }

    /// <summary>Refuses what a node would refuse at its start, and nodes that would share a folder or a port.</summary>
    public void Validate()
    {
        var taken = new HashSet<string>(FileNames.InClusterFolder, StringComparer.OrdinalIgnoreCase);
        var listeners = new Dictionary<string, string>();
        foreach (var (name, node) in Nodes)
        {
            if (!NodeName.IsValid(name))
            {
                throw new UserErrorException($"'{name}' is not a node's name: a letter or digit, then letters, digits, '_', '-' or '.'.");
            }

            if (!taken.Add(name))
            {
                throw new UserErrorException($"'{name}' is the name of another node, or of a file in the cluster's folder.");
            }

            foreach (var url in new[] { node.Endpoint.PublicUrl, node.Endpoint.PeerUrl })
            {
                if (!listeners.TryAdd(url, name))
                {
                    throw new UserErrorException($"{listeners[url]} and {name} would both listen at {url}. Give one another port.");
                }
            }
        }

        Balancer?.Validate(Nodes);
        var paths = NodePaths.Of(Nodes.Values);
        foreach (var name in Nodes.Keys)
        {
            NodeFolder.ValidateSettings(SettingsOf(name), $"The settings of {name}", paths);
        }
    }

    /// <summary>
    /// Adds the balancer to the access settings. Proxies can only be IP addresses, and an empty list of hosts allows all hosts.
    /// </summary>
    private void Admit(BalancerDescription balancer, JsonObject access)
    {
        var nodes = Nodes.Values.Select(node => node.Endpoint.Host).Where(host => IPAddress.TryParse(host, out _));
        access["Proxies"] ??= new JsonArray();
        var proxies = access["Proxies"] as JsonArray
            ?? throw new UserErrorException($"Access:Proxies in {FileNames.Description} must be an array. Nothing was changed.");
        foreach (var address in balancer.From.Union(nodes))
        {
            proxies.Add((JsonNode)address);
        }

        if (access["Hosts"] is JsonArray { Count: > 0 } hosts)
        {
            hosts.Add((JsonNode)balancer.Endpoint.UrlHost);
        }
    }

    private static void Merge(JsonObject target, JsonObject source)
    {
        foreach (var (name, value) in source)
        {
            if (target[name] is JsonObject section && value is JsonObject changes)
            {
                Merge(section, changes);
            }
            else
            {
                target[name] = value?.DeepClone();
            }
        }
    }
}

internal sealed class NodeDescription
{
    public required string Address { get; set; }

    /// <summary>The machine's destination for <c>ssh</c>; null for the host of <see cref="Address"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Ssh { get; init; }

    public bool Voter { get; set; }

    /// <summary>True from <c>cluster add --voter</c> until the cluster has given the node its vote.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AwaitsVote { get; set; }

    /// <summary>The settings that only this node has.</summary>
    public JsonObject Settings { get; init; } = [];

    [JsonIgnore]
    public NodeEndpoint Endpoint => NodeEndpoint.Parse(Address);

    [JsonIgnore]
    public string SshDestination => Ssh ?? Endpoint.Host;
}
