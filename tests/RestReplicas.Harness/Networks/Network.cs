namespace RestReplicas.Harness.Networks;

/// <summary>
/// The links between processes, as TCP proxies that can be cut and slowed in either direction. A cut link swallows nothing
/// and closes nothing: bytes wait, as they do in a network that is away for a while, and arrive when it is healed.
/// </summary>
internal sealed class Network : IAsyncDisposable
{
    private readonly ConcurrentDictionary<(string From, string To), Link> _links = new();
    private readonly List<TcpProxy> _proxies = [];
    private readonly List<DelayProxy> _delays = [];

    /// <summary>The round trip of all links that are added later. Faults come on top of it.</summary>
    public TimeSpan RoundTrip { get; set; }

    /// <summary>
    /// A proxy before a server; <paramref name="caller"/> says by its port, and the proxy's, who is on the other end of a
    /// connection. Whom it does not know is not let through: no cut would hold him.
    /// </summary>
    /// <returns>The port to connect to instead of <paramref name="port"/>.</returns>
    public int AddProxy(string server, int port, Func<int, int, string?> caller)
    {
        if (RoundTrip is { Ticks: > 0 } roundTrip)
        {
            _delays.Add(new DelayProxy(port, _ => () => roundTrip));
            port = _delays[^1].Port;
        }

        var proxy = new TcpProxy(port, (remote, local) => caller(remote, local) is { } from ? (Between(from, server), Between(server, from)) : null);
        _proxies.Add(proxy);
        return proxy.Port;
    }

    public void Cut(string from, string to) => Between(from, to).Close();

    public void CutBothWays(string a, string b)
    {
        Cut(a, b);
        Cut(b, a);
    }

    public void Reconnect(string from, string to) => Between(from, to).Open();

    public void Heal()
    {
        foreach (var link in _links.Values)
        {
            link.Open();
        }
    }

    public void Set(string from, string to, LinkState state)
    {
        var link = Between(from, to);
        (link.Delay, link.LossPercent) = (state.Delay, state.LossPercent);
        if (state.Cut)
        {
            link.Close();
        }
        else
        {
            link.Open();
        }
    }

    public async ValueTask DisposeAsync()
    {
        Heal();
        foreach (var proxy in _proxies)
        {
            await proxy.DisposeAsync();
        }

        _delays.ForEach(delay => delay.Dispose());
    }

    private Link Between(string from, string to) => _links.GetOrAdd((from, to), _ => new Link());

    private sealed class Link
    {
        private readonly Lock _lock = new();
        private TaskCompletionSource? _closed;

        /// <summary>What TCP makes of a lost packet: it comes again, this much later, or twice as much.</summary>
        private static readonly TimeSpan Resent = TimeSpan.FromMilliseconds(200);

        public TimeSpan Delay { get; set; }

        public int LossPercent { get; set; }

        public void Close()
        {
            lock (_lock)
            {
                _closed ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }

        public void Open()
        {
            lock (_lock)
            {
                _closed?.SetResult();
                _closed = null;
            }
        }

        public async ValueTask Pass(CancellationToken cancellationToken)
        {
            if (Delay > TimeSpan.Zero)
            {
                await Task.Delay(Delay, cancellationToken);
            }

            for (var again = Resent; Random.Shared.Next(100) < LossPercent; again *= 2)
            {
                await Task.Delay(again, cancellationToken);
            }

            Task? closed;
            lock (_lock)
            {
                closed = _closed?.Task;
            }

            await (closed ?? Task.CompletedTask).WaitAsync(cancellationToken);
        }
    }

    private sealed class TcpProxy : IAsyncDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly CancellationTokenSource _end = new();
        private readonly SemaphoreSlim _lookups = new(1);
        private readonly ConcurrentStack<TcpClient> _waiting = new();
        private readonly Func<int, int, (Link There, Link Back)?> _links;
        private readonly int _target;
        private readonly Task _accepting;

        public TcpProxy(int target, Func<int, int, (Link There, Link Back)?> links)
        {
            _target = target;
            _links = links;
            _listener.Start();
            _accepting = Accept();
        }

        public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

        public async ValueTask DisposeAsync()
        {
            await _end.CancelAsync();
            await _accepting;
            _listener.Dispose();
            _end.Dispose();
            _lookups.Dispose();
        }

        private async Task Accept()
        {
            var running = new List<Task>();
            try
            {
                while (true)
                {
                    _waiting.Push(await _listener.AcceptTcpClientAsync(_end.Token));
                    running.RemoveAll(t => t.IsCompleted);
                    running.Add(Task.Run(ForwardNewest)); // to find out who calls takes time: meanwhile others connect
                }
            }
            catch (OperationCanceledException)
            {
                await Task.WhenAll(running);
            }
        }

        private async Task ForwardNewest()
        {
            var (client, links) = await LookUpNewest();
            using var end = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
            using (client)
            using (var server = new TcpClient())
            {
                try
                {
                    if (links is var (there, back))
                    {
                        await there.Pass(end.Token);
                        await server.ConnectAsync(IPAddress.Loopback, _target, end.Token);
                        client.NoDelay = server.NoDelay = true;
                        await await Task.WhenAny(
                            Pump(client.Client, server.Client, there, end.Token),
                            Pump(server.Client, client.Client, back, end.Token));
                    }
                }
                catch (Exception error) when (error is SocketException or IOException or OperationCanceledException)
                {
                    // Either side went away: so does the other.
                }

                await end.CancelAsync();
                client.Client.Close(0); // reset, not a polite end
            }
        }

        /// <summary>
        /// Looks up one caller at a time, the newest first, and none that has given up meanwhile. On a busy machine, callers time out and
        /// connect again faster than they are looked up, so the oldest would always give up during its own lookup.
        /// </summary>
        private async Task<(TcpClient Client, (Link There, Link Back)? Links)> LookUpNewest()
        {
            await _lookups.WaitAsync(CancellationToken.None);
            var client = _waiting.TryPop(out var newest) ? newest : throw new UnreachableException();
            try
            {
                var isWaiting = !_end.IsCancellationRequested && Sockets.IsEstablished(client.Client);
                return (client, isWaiting ? _links(((IPEndPoint)client.Client.RemoteEndPoint!).Port, Port) : null);
            }
            catch (Exception error) when (error is SocketException or IOException)
            {
                return (client, null);
            }
            finally
            {
                _lookups.Release();
            }
        }

        /// <summary>Takes sockets, because <see cref="TcpClient.GetStream"/> throws once the other direction has met a reset.</summary>
        private static async Task Pump(Socket from, Socket to, Link link, CancellationToken cancellationToken)
        {
            var buffer = new byte[64 * 1024];
            for (int count; (count = await from.ReceiveAsync(buffer, cancellationToken)) > 0;)
            {
                await link.Pass(cancellationToken);
                await to.SendAsync(buffer.AsMemory(0, count), cancellationToken);
            }

            await link.Pass(cancellationToken);
        }
    }
}
