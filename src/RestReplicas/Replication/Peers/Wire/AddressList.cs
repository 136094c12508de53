namespace RestReplicas.Replication.Peers.Wire;

/// <summary>Peer URLs as text, such as <c>n2=http://10.0.0.2:9081</c>, one on each line.</summary>
internal static class AddressList
{
    /// <summary>The header of a status, and of the response to an announcement, with the addresses that the sender knows.</summary>
    public const string Header = "Replica-Peers";

    /// <summary>A proxy in front of a peer port may accept only 4 KiB of response headers.</summary>
    private const int MaxHeaderLength = 3000;

    public static string Format(IEnumerable<PeerAddress> addresses) => string.Concat(addresses.Select(LineOf));

    /// <summary>Ignores lines that do not begin with a node's name.</summary>
    public static IReadOnlyList<PeerAddress> Parse(string text) =>
    [
        .. text.Split('\n')
            .Select(line => line.Split('=', count: 2))
            .Where(parts => parts.Length == 2 && NodeName.IsValid(parts[0]))
            .Select(parts => new PeerAddress(new NodeName(parts[0]), parts[1])),
    ];

    /// <summary>Leaves out the last addresses if they do not fit. Returns null if there are none.</summary>
    public static string? FormatHeader(IEnumerable<PeerAddress> addresses)
    {
        var header = new StringBuilder();
        foreach (var address in addresses)
        {
            var escaped = Uri.EscapeDataString(LineOf(address));
            if (header.Length + escaped.Length > MaxHeaderLength)
            {
                break;
            }

            header.Append(escaped);
        }

        return header.Length > 0 ? header.ToString() : null;
    }

    public static IReadOnlyList<PeerAddress> ParseHeader(string? header) => header is null ? [] : Parse(Uri.UnescapeDataString(header));

    private static string LineOf(PeerAddress address) => $"{address.Name}={address.Url}\n";
}
