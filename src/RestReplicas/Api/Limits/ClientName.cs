using Microsoft.AspNetCore.HttpOverrides;
using RestReplicas.Api.Access;
using IPNetwork = System.Net.IPNetwork;

namespace RestReplicas.Api.Limits;

/// <summary>Identifies a client for limits: by its key, or otherwise by its address, as trusted proxies report it.</summary>
public sealed class ClientName(AccessOptions access)
{
    private readonly IReadOnlyList<IPNetwork> _proxies = access.ReadProxies();

    /// <summary>
    /// Returns null if the client is unknown: it has no key, and either no proxy is trusted, or the proxy that sent the request did not
    /// report an address. Many clients may then seem to have one address, so only the limits for all clients together apply.
    /// </summary>
    public string? Of(HttpContext context)
    {
        if (ApiKey.Of(context) is { } key)
        {
            return $"key {key.Name}";
        }

        if (_proxies.Count == 0 || context.Connection.RemoteIpAddress is not { } remote)
        {
            return null;
        }

        var address = remote.IsIPv4MappedToIPv6 ? remote.MapToIPv4() : remote;
        return IsTold(remote, context) || !IsProxy(address) ? $"address {NetworkOf(address)}" : null;
    }

    private bool IsProxy(IPAddress address) => _proxies.Any(proxy => proxy.Contains(address));

    /// <summary>
    /// Whether a trusted proxy reported the address. Then the middleware has put the connection's own address into a header.
    /// </summary>
    private static bool IsTold(IPAddress address, HttpContext context) =>
        context.Request.Headers[ForwardedHeadersDefaults.XOriginalForHeaderName] is [{ } connection]
        && connection != new IPEndPoint(address, context.Connection.RemotePort).ToString();

    /// <summary>
    /// Returns the address; for IPv6 only its /64 network, because one client usually has all addresses of such a network.
    /// </summary>
    private static string NetworkOf(IPAddress address)
    {
        if (address.AddressFamily != AddressFamily.InterNetworkV6)
        {
            return address.ToString();
        }

        var bytes = address.GetAddressBytes();
        bytes.AsSpan(8).Clear();
        return $"{new IPAddress(bytes)}/64";
    }
}
