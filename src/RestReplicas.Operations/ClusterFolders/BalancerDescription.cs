using RestReplicas.Configuration;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>The load balancer in <c>cluster.json</c>.</summary>
internal sealed class BalancerDescription
{
    private const string Usage =
        "Write the host that clients use, with an optional port, and the IP addresses or networks from which the balancer connects to the "
        + "nodes: db.example.org=10.0.0.5, db.example.org:8443=10.0.0.5,10.1.0.0/24, or only 10.0.0.5. Nothing was changed.";

    /// <summary>The host and the port that clients use.</summary>
    public required string Address { get; init; }

    /// <summary>The IP addresses and networks from which the balancer connects to the nodes.</summary>
    public required IReadOnlyList<string> From { get; init; }

    [JsonIgnore]
    public NodeEndpoint Endpoint => ParseEndpoint(Address);

    /// <summary>The entries of <see cref="From"/> that are not networks.</summary>
    [JsonIgnore]
    public IEnumerable<string> Machines => From.Where(source => IPAddress.TryParse(source, out _));

    /// <summary>The hosts for which the balancer's certificate is issued.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> Hosts => [.. Machines.Prepend(Endpoint.Host).Distinct()];

    /// <summary>Whether the balancer also listens on IPv6. A machine without IPv6 would refuse that.</summary>
    [JsonIgnore]
    public bool UsesIPv6 => From.Append(Endpoint.Host).Any(address => address.Contains(':', StringComparison.Ordinal));

    /// <summary>Reads an argument such as <c>db.example.org=10.0.0.5</c>.</summary>
    public static BalancerDescription Parse(string text)
    {
        var parts = text.Split('=', 2);
        var endpoint = ParseEndpoint(parts[0]);
        var sources = parts is [_, var list] ? list.Split(',', StringSplitOptions.TrimEntries) : [endpoint.Host];
        var balancer = new BalancerDescription { Address = endpoint.ToString(), From = [.. sources.Select(s => s.Trim('[', ']'))] };
        balancer.ValidateSources();
        return balancer;
    }

    public void Validate(Dictionary<string, NodeDescription> nodes)
    {
        ValidateSources();
        var urls = Hosts.Select(host => (Endpoint with { Host = host }).PublicUrl).ToList();
        foreach (var (name, node) in nodes)
        {
            if (name.Equals(FileNames.Balancer, StringComparison.OrdinalIgnoreCase))
            {
                throw new UserErrorException($"The node '{name}' would share its folder with the balancer. Nothing was changed.");
            }

            if (urls.Find(url => url == node.Endpoint.PublicUrl || url == node.Endpoint.PeerUrl) is { } shared)
            {
                throw new UserErrorException($"The balancer and {name} would both listen at {shared}. Give one another port.");
            }
        }
    }

    private static NodeEndpoint ParseEndpoint(string text) =>
        NodeEndpoint.Read(text, defaultPort: 443) is { Port: >= 1 and <= ushort.MaxValue } endpoint
            ? endpoint
            : throw new UserErrorException($"'{text}' is not a balancer's address. {Usage}");

    private void ValidateSources()
    {
        foreach (var source in From.DefaultIfEmpty(""))
        {
            var network = source is null || source.AsSpan().ContainsAny("[]%") ? null : AccessOptions.ReadNetwork(source);
            if (network?.BaseAddress is not { } address || address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
            {
                throw new UserErrorException($"'{source}' is not the balancer's IP address or network. {Usage}");
            }
        }
    }
}
