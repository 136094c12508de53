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

    /// <summary>Adds a proxy before a server.</summary>
    /// <param name="caller">The only caller; null for nodes, which name themselves in their first request.</param>
    /// <returns>The port to connect to instead of <paramref name="port"/>.</returns>
    public int AddProxy(string server, int port, string? caller = null)
    {
        if (RoundTrip is { Ticks: > 0 } roundTrip)
        {
            _delays.Add(new DelayProxy(port, _ => () => roundTrip));
            port = _delays[^1].Port;
        }

        var proxy = new TcpProxy(port, caller, from => (Between(from, server), Between(server, from)));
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
        private readonly string? _caller;
        private readonly Func<string, (Link There, Link Back)> _links;
        private readonly int _target;
        private readonly Task _accepting;

        public TcpProxy(int target, string? caller, Func<string, (Link There, Link Back)> links)
        {
            _target = target;
            _caller = caller;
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
        }

        private async Task Accept()
        {
            var running = new List<Task>();
            try
            {
                while (true)
                {
                    var client = await _listener.AcceptTcpClientAsync(_end.Token);
                    running.RemoveAll(t => t.IsCompleted);
                    running.Add(Task.Run(() => Forward(client)));
                }
            }
            catch (OperationCanceledException)
            {
                await Task.WhenAll(running);
            }
        }

        private async Task Forward(TcpClient client)
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
            using (client)
            using (var server = new TcpClient())
            {
                try
                {
                    var head = _caller is null ? await RequestHead.Receive(client.Client, end.Token) : new RequestHead(_caller, Bytes: []);
                    var (there, back) = _links(head.Caller);
                    await there.Pass(end.Token);
                    await server.ConnectAsync(IPAddress.Loopback, _target, end.Token);
                    client.NoDelay = server.NoDelay = true;
                    await server.Client.SendAsync(head.Bytes, end.Token);
                    await await Task.WhenAny(
                        Pump(client.Client, server.Client, there, end.Token),
                        Pump(server.Client, client.Client, back, end.Token));
                }
                catch (Exception error) when (error is SocketException or IOException or OperationCanceledException)
                {
                    // Either side went away: so does the other.
                }

                await end.CancelAsync();
                client.Client.Close(0); // reset, not a polite end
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
