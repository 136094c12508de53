using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;
using RestReplicas.Api.Limits;

namespace RestReplicas.Api.Hosting;

/// <summary>
/// Accepts connections, as many as their limit allows, and drains them on shutdown. Kestrel alone closes idle connections immediately. A request that
/// is being sent on one is then lost, and its client cannot know whether it was executed. This class first stops accepting connections: a refused
/// connection tells clients that nothing was done, and that they should use another node. For a short time, it then still serves requests on open
/// connections and sends <c>Connection: close</c> with each response.
/// </summary>
public sealed class ConnectionListenerFactory(IOptions<SocketTransportOptions> options, LimitOptions limits, WriteOptions writes, ILoggerFactory logs)
    : IConnectionListenerFactory
{
    /// <summary>The time is longer than a busy client's pause between requests, but too short to delay a restart noticeably.</summary>
    private static readonly TimeSpan DrainTime = TimeSpan.FromMilliseconds(300);

    private readonly SocketTransportFactory _sockets = new(options, logs);

    private volatile bool _isDraining;

    public ConnectionLimit Clients { get; } = new(limits.Connections > 0 ? limits.Connections : OpenFiles.MaxConnections(writes.RelayConnections));

    /// <summary>The connections of peers. These are few, so the limit is far above what they need.</summary>
    public ConnectionLimit Peers { get; } = new(OpenFiles.MaxPeerConnections());

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(this, Peers.HasListener(endpoint) ? Peers : Clients, await _sockets.BindAsync(endpoint, cancellationToken));

    /// <summary>Adds <c>Connection: close</c> once the node accepts no new connections. If it did so earlier, clients would reconnect to this node.</summary>
    public void AddCloseHeader(HttpContext context)
    {
        if (_isDraining)
        {
            context.Response.OnStarting(() =>
            {
                context.Response.Headers.Connection = "close"; // set here, because clearing the response would remove an earlier value
                return Task.CompletedTask;
            });
        }
    }

    private sealed class Listener(ConnectionListenerFactory factory, ConnectionLimit limit, IConnectionListener sockets) : IConnectionListener
    {
        public EndPoint EndPoint => sockets.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (limit.IsExhausted && !factory._isDraining)
            {
                await Task.Delay(1, cancellationToken); // until there is room, new connections wait in the kernel's queue
            }

            var connection = await sockets.AcceptAsync(cancellationToken);
            if (connection is not null)
            {
                limit.Accept();
            }

            return connection;
        }

        public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            await sockets.UnbindAsync(cancellationToken);
            factory._isDraining = true;
            await Task.WhenAny(Task.Delay(DrainTime, cancellationToken));
        }

        public ValueTask DisposeAsync() => sockets.DisposeAsync();
    }
}
