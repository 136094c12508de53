namespace RestReplicas.Configuration;

/// <summary>Section <c>Access</c>: the keys, host names and web pages that may use this node.</summary>
public sealed record AccessOptions
{
    public IReadOnlyList<string> Hosts { get; init; } = [];

    public IReadOnlyList<string> Origins { get; init; } = [];

    public IReadOnlyList<string> Proxies { get; init; } = [];

    internal IReadOnlyList<IPNetwork> ReadProxies() => [.. Proxies.Select(ReadNetwork).OfType<IPNetwork>()];

    public IReadOnlyDictionary<string, KeyOptions> Keys { get; init; } = new Dictionary<string, KeyOptions>();

    public string? KeysFile { get; init; }

    public bool Anonymous { get; init; }

    /// <summary>True even if the keys file is empty, so that removing the last key does not let everybody in.</summary>
    public bool NeedsKey => Keys.Count > 0 || KeysFile is not null;

    /// <summary>Whether only some web pages may use documents. With keys, a foreign page gets nothing without one.</summary>
    internal bool LimitsPages => !NeedsKey || Origins.Count > 0;

    internal bool LimitsHosts => !NeedsKey || Hosts.Count > 0;

    /// <summary>Returns null if the text is neither an address, written in full, nor a network.</summary>
    internal static IPNetwork? ReadNetwork(string text)
    {
        if (IPNetwork.TryParse(text, out var network))
        {
            return network;
        }

        if (!IPAddress.TryParse(text, out var address))
        {
            return null;
        }

        if (address.AddressFamily == AddressFamily.InterNetworkV6)
        {
            return new IPNetwork(address, 128);
        }

        return address.ToString() == text ? new IPNetwork(address, 32) : null;
    }
}
