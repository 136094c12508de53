namespace RestReplicas.Common;

/// <summary>
/// Connects to hosts by name. If a DNS server does not respond, <c>getaddrinfo</c> blocks for 20 s and more. Docker's server does this for
/// a container that has ended. .NET would then block thread-pool threads, which requests need. Here each lookup has a thread of its own,
/// and the last known addresses are used meanwhile.
/// </summary>
public static class HostNames
{
    /// <summary>How long to wait for a lookup if earlier addresses are known.</summary>
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromMilliseconds(100);

    private static readonly ConcurrentDictionary<string, Host> Hosts = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>A <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    public static async ValueTask<Stream> Connect(SocketsHttpConnectionContext context, CancellationToken cancellationToken) =>
        new NetworkStream(await Connect(context.DnsEndPoint, cancellationToken), ownsSocket: true);

    /// <summary>
    /// Connects to a host. Tries its addresses one after the other. Throws the <see cref="SocketException"/> of the last one.
    /// </summary>
    public static async Task<Socket> Connect(EndPoint host, CancellationToken cancellationToken)
    {
        var addresses = await Find(host, cancellationToken);
        for (var i = 0; ; i++)
        {
            var socket = new Socket(addresses[i].AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                await socket.ConnectAsync(addresses[i], cancellationToken);
                return socket;
            }
            catch (Exception e)
            {
                socket.Dispose();
                if (e is not SocketException || i == addresses.Length - 1)
                {
                    throw;
                }
            }
        }
    }

    /// <summary>The addresses of a host, at least one. Throws a <see cref="SocketException"/> if it has none.</summary>
    public static async ValueTask<EndPoint[]> Find(EndPoint host, CancellationToken cancellationToken)
    {
        if (host is not DnsEndPoint { Host: var name, Port: var port })
        {
            return [host];
        }

        if (IPAddress.TryParse(name, out var literal))
        {
            return [new IPEndPoint(literal, port)];
        }

        var known = Hosts.GetOrAdd(name, name => new Host(() => Dns.GetHostAddresses(name)));
        var addresses = await known.Addresses(cancellationToken);
        return [.. addresses.Select(address => new IPEndPoint(address, port))];
    }

    internal sealed class Host(Func<IPAddress[]> ask)
    {
        private readonly Lock _searching = new();
        private Task<IPAddress[]> _search = Task.FromResult<IPAddress[]>([]);
        private volatile IPAddress[]? _last;

        public async Task<IPAddress[]> Addresses(CancellationToken cancellationToken)
        {
            var search = Search();
            try
            {
                return await search.WaitAsync(_last is null ? Timeout.InfiniteTimeSpan : LookupTimeout, cancellationToken);
            }
            catch (Exception e)
                when (_last is not null && e is TimeoutException or SocketException { SocketErrorCode: SocketError.TryAgain })
            {
                return _last;
            }
        }

        /// <summary>Starts a lookup, unless one is in progress. Its result is stored even if no caller waits for it any more.</summary>
        private Task<IPAddress[]> Search()
        {
            lock (_searching)
            {
                if (_search.IsCompleted)
                {
                    _search = Task.Factory.StartNew(
                        () => _last = ask(), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
                }

                return _search;
            }
        }
    }
}
