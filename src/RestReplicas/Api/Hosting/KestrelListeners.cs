using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Peers;
using RestReplicas.Common.Credentials;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers;

namespace RestReplicas.Api.Hosting;

/// <summary>
/// Configures the listeners of a node, for clients and for peers, with TLS on those whose address is <c>https://</c>. Each connection is
/// marked with its listener, so that no header can make a client look like a peer.
/// </summary>
internal static class KestrelListeners
{
    public static void Bind(KestrelServerOptions kestrel, NodeOptions node, NodeCredentials credentials)
    {
        var connections = kestrel.ApplicationServices.GetRequiredService<ConnectionListenerFactory>();
        foreach (var address in node.PublicListener.Addresses)
        {
            Listen(kestrel, address, listener =>
            {
                connections.Clients.Configure(listener);
                ConfigureForClients(kestrel, listener, address, credentials);
            });
        }

        var refusals = new PeerRefusals();
        foreach (var address in node.PeerListener.Addresses)
        {
            Listen(kestrel, address, listener =>
            {
                connections.Peers.Configure(listener);
                ConfigureForPeers(kestrel.ApplicationServices, listener, address, credentials, refusals);
            });
        }
    }

    private static void ConfigureForClients(KestrelServerOptions kestrel, ListenOptions listener, Uri address, NodeCredentials credentials)
    {
        if (ListenAddress.IsTls(address))
        {
            listener.Use(WrongProtocol.RefuseWithoutTls);
            listener.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(credentials.FromClients()) });
        }
        else
        {
            listener.Use(WrongProtocol.RefuseHttp2(kestrel.Limits.KeepAliveTimeout));
        }

        HalfClosedConnections.Configure(listener);
    }

    private static void ConfigureForPeers(
        IServiceProvider services, ListenOptions listener, Uri address, NodeCredentials credentials, PeerRefusals refusals)
    {
        listener.Use(next => connection => ServePeer(connection, next, services.GetRequiredService<Node>()));
        listener.Protocols = HttpProtocols.Http1;
        if (ListenAddress.IsTls(address))
        {
            listener.UseHttps(new TlsHandshakeCallbackOptions
            {
                OnConnection = handshake =>
                {
                    var tls = credentials.FromPeers(refusal => Report(services, refusals, handshake.Connection.RemoteEndPoint, refusal));
                    return ValueTask.FromResult(tls);
                },
            });
        }
    }

    private static async Task ServePeer(ConnectionContext context, ConnectionDelegate next, Node node)
    {
        var connection = context.Features.GetRequiredFeature<OpenConnection>();
        connection.IsPeer = true;
        try
        {
            if (!connection.IsRefused)
            {
                await next(context);
            }
        }
        finally
        {
            if (connection.Leader is { } leader)
            {
                node.ConnectionEnded(leader);
            }
        }
    }

    /// <param name="refusal">Why the certificate of a peer is refused; null if it is accepted.</param>
    private static void Report(IServiceProvider services, PeerRefusals refusals, EndPoint? remote, string? refusal)
    {
        var peer = (remote as IPEndPoint)?.Address.ToString() ?? "unknown";
        if (refusal is null)
        {
            refusals.Remove(peer);
        }
        else if (refusals.Add(peer, refusal))
        {
            services.GetRequiredService<ILogger<PeerRequestHandler>>().CertificateRefused(peer, refusal);
            services.GetRequiredService<Node>().ReportError($"Refused a connection to the peer listener: {peer} {refusal}.");
        }
    }

    private static void Listen(KestrelServerOptions kestrel, Uri url, Action<ListenOptions> configure)
    {
        if (IPAddress.TryParse(url.DnsSafeHost, out var address))
        {
            kestrel.Listen(address, url.Port, configure);
        }
        else if (url.Host == "localhost")
        {
            kestrel.ListenLocalhost(url.Port, configure);
        }
        else
        {
            // Other machines resolve this name. Here it may map to any local address, so listen on all of them.
            kestrel.ListenAnyIP(url.Port, configure);
        }
    }
}
