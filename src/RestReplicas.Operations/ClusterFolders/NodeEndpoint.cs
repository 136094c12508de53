using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>The host and the public port of a node, or of the balancer.</summary>
/// <param name="Host">A host name in ASCII, or an IP address without brackets.</param>
internal sealed partial record NodeEndpoint(string Host, int Port)
{
    private const int DefaultPort = 8081;
    private const int PeerPortOffset = 1000;
    private const int MaxPort = ushort.MaxValue - PeerPortOffset;

    public string PublicUrl => $"https://{this}";

    public string PeerUrl => $"https://{UrlHost}:{Port + PeerPortOffset}";

    public string UrlHost => Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host;

    public bool IsLoopback => IPAddress.TryParse(Host, out var address)
        ? IPAddress.IsLoopback(address)
        : Host == "localhost" || Host.EndsWith(".localhost", StringComparison.Ordinal);

    /// <exception cref="UserErrorException">Other machines cannot connect to such an address.</exception>
    public static NodeEndpoint Parse(string text)
    {
        var endpoint = Read(text, DefaultPort) ?? throw new UserErrorException(
            $"'{text}' is not a node's address. Write a host name or an IP address, with an optional port: "
            + "10.0.0.1, db1.example.org:8443, [fd00::1]:8081.");
        return endpoint.Port is >= 1 and <= MaxPort
            ? endpoint
            : throw new UserErrorException($"The port of '{text}' must be from 1 to {MaxPort}: the peer port is {PeerPortOffset} higher.");
    }

    /// <summary>Returns null if the text has no usable host. Does not check the port's range.</summary>
    public static NodeEndpoint? Read(string text, int defaultPort)
    {
        var parts = Parts().Match(text).Groups;
        var port = parts["port"].Success ? int.Parse(parts["port"].Value, CultureInfo.InvariantCulture) : defaultPort;
        return Normalize(parts["host"].Value) is { } host ? new NodeEndpoint(host, port) : null;
    }

    /// <summary>Reads arguments such as <c>n1=10.0.0.1</c>.</summary>
    public static Dictionary<string, NodeEndpoint> ParseNamed(IEnumerable<string> arguments)
    {
        var nodes = new Dictionary<string, NodeEndpoint>();
        foreach (var argument in arguments)
        {
            if (argument.StartsWith('-') || argument.Split('=') is not [var name, var address])
            {
                throw new UserErrorException(
                    $"'{argument.Split('=')[0]}' is neither an option nor NAME=ADDRESS, such as n1=10.0.0.1. --help shows the options.");
            }

            if (!nodes.TryAdd(name, Parse(address)))
            {
                throw new UserErrorException($"{name} is named twice. Each node needs a name of its own.");
            }
        }

        return nodes;
    }

    public override string ToString() => $"{UrlHost}:{Port}";

    private static string? Normalize(string host)
    {
        if (IPAddress.TryParse(host, out var address))
        {
            var isAny = address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
            var isAbbreviated = address.AddressFamily == AddressFamily.InterNetwork && address.ToString() != host; // such as 10.0.1
            return isAny || isAbbreviated ? null : address.ToString();
        }

        var isName = Uri.CheckHostName(host) == UriHostNameType.Dns && host.Split('.')[^1].Any(char.IsLetter);
        return isName ? new Uri($"https://{host}").IdnHost : null;
    }

    [GeneratedRegex(@"\A(?:(?:\[(?<host>[0-9A-Fa-f:.]+)\]|(?<host>[\w.-]+))(?::(?<port>[0-9]{1,6}))?|(?<host>[0-9A-Fa-f:]+))\z")]
    private static partial Regex Parts();
}
