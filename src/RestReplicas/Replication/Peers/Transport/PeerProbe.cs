using RestReplicas.Common;

namespace RestReplicas.Replication.Peers.Transport;

/// <summary>Tries to open a TCP connection to a peer's port.</summary>
internal static class PeerProbe
{
    /// <summary>Throws nothing. Only a refused connection shows that no process listens; a timeout may have many causes.</summary>
    public static async Task<SocketError> Connect(Uri url, TimeSpan limit)
    {
        try
        {
            using var timeout = new CancellationTokenSource(limit);
            using var socket = await HostNames.Connect(new DnsEndPoint(url.DnsSafeHost, url.Port), timeout.Token);
            return SocketError.Success;
        }
        catch (Exception e)
        {
            return (e as SocketException)?.SocketErrorCode ?? SocketError.TimedOut;
        }
    }
}
