using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace RestReplicas.Api.Limits;

/// <summary>
/// Limits the connections of clients or those of peers, so that the process keeps file descriptors for its disk, the other nodes and Redis.
/// A connection beyond the limit takes the place of the one that has been idle for the longest time.
/// </summary>
public sealed class ConnectionLimit(int most)
{
    /// <summary>The number of connections that may be open above the limit, until they are refused or another one has closed.</summary>
    private const int Spare = 64;

    /// <summary>How long a refused connection waits for a request, to answer it with the reason.</summary>
    private static readonly TimeSpan RefusalTime = TimeSpan.FromSeconds(1);

    private readonly HashSet<(IPAddress Address, int Port)> _listeners = [];
    private readonly Lock _lock = new();
    private readonly HashSet<OpenConnection> _open = [];
    private int _accepted;

    /// <summary>
    /// Whether to pause accepting. A busy node closes connections slowly, and the process would crash if it ran out of file descriptors.
    /// </summary>
    public bool IsExhausted => Volatile.Read(ref _accepted) >= most + Spare;

    /// <summary>Whether a request is expected on any connection, including those that were accepted and are not served yet.</summary>
    public bool ExpectsRequests
    {
        get
        {
            lock (_lock)
            {
                return Volatile.Read(ref _accepted) > _open.Count || _open.Any(connection => connection.ExpectsRequest);
            }
        }
    }

    public void Accept() => Interlocked.Increment(ref _accepted);

    /// <summary>Must be the first middleware: a connection takes its descriptor before any TLS handshake.</summary>
    public void Configure(ListenOptions listener)
    {
        AddListener(listener.EndPoint);
        listener.Use(next => connection => Serve(connection, next));
    }

    /// <param name="endpoint">
    /// The configured endpoint. Listeners for clients and peers may have the same port at different addresses.
    /// </param>
    public bool HasListener(EndPoint endpoint) => _listeners.Contains(Normalize(endpoint));

    internal void AddListener(EndPoint endpoint) => _listeners.Add(Normalize(endpoint));

    internal async Task Serve(ConnectionContext context, ConnectionDelegate next)
    {
        var connection = new OpenConnection(context);
        Add(connection);
        context.Features.Set(connection);
        using var patience = connection.IsRefused ? new Timer(_ => context.Abort(), null, RefusalTime, Timeout.InfiniteTimeSpan) : null;
        try
        {
            await next(context);
        }
        finally
        {
            lock (_lock)
            {
                _open.Remove(connection);
            }

            Interlocked.Decrement(ref _accepted);
        }
    }

    private void Add(OpenConnection connection)
    {
        OpenConnection? replaced = null;
        lock (_lock)
        {
            if (_open.Count >= most && _open.Count(other => !other.IsClosing) >= most)
            {
                replaced = _open.Where(other => !other.IsClosing && other.IdleSince is not null)
                    .MinBy(other => (other.IsUsed, other.IdleSince));
                connection.IsRefused = replaced is null;
                replaced?.IsClosing = true; // inside the lock, so that no two new connections replace the same one
            }

            _open.Add(connection);
        }

        replaced?.Close();
    }

    /// <summary>Makes IPv4 and IPv6 equal: Kestrel binds <c>localhost</c> to both, and falls back to IPv4 for any address.</summary>
    private static (IPAddress Address, int Port) Normalize(EndPoint endpoint) => endpoint switch
    {
        IPEndPoint ip when IPAddress.IsLoopback(ip.Address) => (IPAddress.Loopback, ip.Port),
        IPEndPoint ip when ip.Address.Equals(IPAddress.IPv6Any) => (IPAddress.Any, ip.Port),
        IPEndPoint ip => (ip.Address, ip.Port),
        _ => (IPAddress.None, 0),
    };
}
