using RestReplicas.CommandLine;
using RestReplicas.Local.Common;
using RestReplicas.Protocol;

namespace RestReplicas.Local.ClusterFolders;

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

    public required Dictionary<string, NodeDescription> Nodes { get; init; }

    /// <summary>The settings that all nodes have, as in <c>appsettings.json</c>.</summary>
    public required JsonObject Settings { get; init; }

    [JsonIgnore]
    public IEnumerable<string> Voters => Nodes.Where(node => node.Value.Voter).Select(node => node.Key);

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
        var settings = new JsonObject(new JsonNodeOptions { PropertyNameCaseInsensitive = true })
        {
            ["Node"] = new JsonObject
            {
                ["Name"] = name,
                ["PublicUrl"] = node.Endpoint.PublicUrl,
                ["PeerUrl"] = node.Endpoint.PeerUrl,
                ["DataDirectory"] = FileNames.Data,
            },
            ["Cluster"] = new JsonObject { [nameof(Voters)] = new JsonObject(voters), ["SecretFile"] = FileNames.Secret },
            ["Access"] = new JsonObject { ["KeysFile"] = FileNames.Keys },
            ["Tls"] = new JsonObject { ["Certificate"] = FileNames.Certificate, ["Authority"] = FileNames.Authority },
        };
        Merge(settings, Settings);
        Merge(settings, node.Settings);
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

        foreach (var name in Nodes.Keys)
        {
            NodeFolder.ParseSettings(SettingsOf(name), $"The settings of {name}");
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

    public bool Voter { get; set; }

    /// <summary>The settings that only this node has.</summary>
    public JsonObject Settings { get; init; } = [];

    [JsonIgnore]
    public NodeEndpoint Endpoint => NodeEndpoint.Parse(Address);
}
