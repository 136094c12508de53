using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;
using RestReplicas.Api.Limits;

namespace RestReplicas.Api.Hosting;

/// <summary>
/// Accepts connections, as many as their limit allows, and drains them on shutdown. Kestrel alone reads no further request once it stops. A
/// request that is under way is then lost, and its client cannot know whether it was executed. This class first refuses new connections,
/// which tells clients that nothing was done, and that they should use another node. For a short time, it then still serves requests on
/// open connections and sends <c>Connection: close</c> with each response.
/// </summary>
public sealed class ConnectionListenerFactory : IConnectionListenerFactory
{
    /// <summary>The time is longer than a busy client's pause between requests, but too short to delay a restart noticeably.</summary>
    internal static readonly TimeSpan MinDrainTime = TimeSpan.FromMilliseconds(300);

    /// <summary>The longest wait for expected requests. It leaves them half of <see cref="ShutdownTimeout.OfRequests"/>.</summary>
    internal static readonly TimeSpan MaxDrainTime = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan DrainCheckInterval = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentDictionary<EndPoint, Socket> _listenSockets = [];
    private readonly SocketTransportFactory _transport;
    private readonly Func<object, Task> _addCloseHeader;
    private volatile bool _isDraining;

    public ConnectionListenerFactory(
        IOptions<SocketTransportOptions> options, LimitOptions limits, WriteOptions writes, ILoggerFactory logs)
    {
        options.Value.CreateBoundListenSocket = CreateListenSocket;
        _transport = new SocketTransportFactory(options, logs);
        _addCloseHeader = AddCloseHeader;
        Clients = new ConnectionLimit(limits.Connections > 0 ? limits.Connections : OpenFiles.MaxConnections(writes.RelayConnections));
    }

    public ConnectionLimit Clients { get; }

    /// <summary>The connections of peers. These are few, so the limit is far above what they need.</summary>
    public ConnectionLimit Peers { get; } = new(OpenFiles.MaxPeerConnections());

    /// <summary>The clock that times the draining.</summary>
    internal TimeProvider Time { get; set; } = TimeProvider.System;

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var listener = await _transport.BindAsync(endpoint, cancellationToken);
        var limit = Peers.HasListener(endpoint) ? Peers : Clients;
        return new Listener(this, limit, listener, new ListenSocket(_listenSockets[endpoint]));
    }

    /// <summary>
    /// Adds <c>Connection: close</c> if the node refuses new connections when the response starts. If it did so earlier, clients would
    /// reconnect to this node.
    /// </summary>
    public void CloseWhenDraining(HttpResponse response) => response.OnStarting(_addCloseHeader, response);

    private Task AddCloseHeader(object response)
    {
        if (_isDraining)
        {
            ((HttpResponse)response).Headers.Connection = "close";
        }

        return Task.CompletedTask;
    }

    private Socket CreateListenSocket(EndPoint endpoint)
    {
        var socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
        _listenSockets[endpoint] = socket;
        return socket;
    }

    private async Task Drain(Func<bool> expectsRequests, CancellationToken cancellationToken)
    {
        var began = Time.GetTimestamp();
        _isDraining = true;
        while (!cancellationToken.IsCancellationRequested && !IsDrained(Time.GetElapsedTime(began)))
        {
            await Task.Delay(DrainCheckInterval, CancellationToken.None);
        }

        bool IsDrained(TimeSpan elapsed) => elapsed >= MaxDrainTime || (elapsed >= MinDrainTime && !expectsRequests());
    }

    private sealed class Listener(ConnectionListenerFactory factory, ConnectionLimit limit, IConnectionListener inner, ListenSocket socket)
        : IConnectionListener
    {
        /// <summary>With a turn for each connection, a client behind a burst would wait for the thread pool hundreds of times.</summary>
        private const int ConnectionsPerTurn = 32;

        private long _accepted;

        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (limit.IsExhausted && !socket.IsClosed)
            {
                await Task.Delay(1, cancellationToken); // until there is room, new connections wait in the kernel's queue
            }

            // A new connection is read at once. A thousand of them must not all come before the cluster's messages.
            if (++_accepted % ConnectionsPerTurn == 0)
            {
                await Task.Yield();
            }

            var connection = await inner.AcceptAsync(cancellationToken);
            if (connection is not null)
            {
                limit.Accept();
            }

            return connection;
        }

        /// <summary>Kestrel closes idle connections when this has completed for all listeners.</summary>
        public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            socket.RefuseNewConnections();
            await factory.Drain(() => socket.HasQueuedConnections || limit.ExpectsRequests, cancellationToken);
            await inner.UnbindAsync(cancellationToken);
        }

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
