namespace RestReplicas.Configuration;

/// <summary>Classifies the hosts of URLs and of <c>Host</c> headers. They have no port, and an IPv6 address may have brackets.</summary>
internal static class HostKinds
{
    /// <summary>Whether a browser takes the host for its own machine (RFC 6761 §6.3).</summary>
    public static bool IsLoopback(string host) => IPAddress.TryParse(host, out var address)
        ? IPAddress.IsLoopback(address)
        : $".{host}".EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether anybody could own the name in the public DNS, and let it resolve to this node (DNS rebinding).</summary>
    public static bool MayBeForeign(string host) =>
        host.Contains('.', StringComparison.Ordinal) && !IPAddress.TryParse(host, out _) && !IsLoopback(host);
}
