namespace RestReplicas.Cluster.Tests.Balancing;

/// <summary>Stands before a node's client port. It can be closed like a firewall, and delays requests as if the node worked long.</summary>
internal sealed partial class ClientPortRelay : IDisposable
{
    private readonly int _port;
    private readonly int _target = Ports.Free();
    private readonly ConcurrentBag<IDisposable> _sockets = [];

    /// <param name="node">A node that has not started.</param>
    public ClientPortRelay(ReplicaProcess node)
    {
        _port = new Uri(node.Url).Port;
        node.Settings["Node__PublicListen"] = $"http://127.0.0.1:{_target}";
        Open();
    }

    /// <summary>Returns the header with which each attempt of a request takes this time.</summary>
    public static (string, string?) WorkFor(TimeSpan time) => ("X-Hold", $"for {time.TotalMilliseconds:F0}");

    /// <summary>Returns the header with which all attempts of a request wait until this time has passed.</summary>
    public static (string, string?) StallFor(TimeSpan time) => ("X-Hold", $"until {Environment.TickCount64 + time.TotalMilliseconds:F0}");

    public void Open()
    {
        var listener = new TcpListener(IPAddress.Loopback, _port);
        listener.Start();
        _sockets.Add(listener);
        _ = Accept(listener);
    }

    /// <summary>Ends the listener and all connections, whose tasks then fail unobserved.</summary>
    public void Close()
    {
        while (_sockets.TryTake(out var socket))
        {
            socket.Dispose();
        }
    }

    public void Dispose() => Close();

    private static async Task CopyRequests(Stream from, Stream to)
    {
        var buffer = new byte[64 << 10];
        for (int length; (length = await from.ReadAsync(buffer)) > 0;)
        {
            if (Hold().Match(Encoding.Latin1.GetString(buffer, 0, length)) is { Success: true } hold)
            {
                var origin = hold.Groups[1].Value == "until" ? Environment.TickCount64 : 0;
                var milliseconds = long.Parse(hold.Groups[2].Value, CultureInfo.InvariantCulture) - origin;
                await Task.Delay(TimeSpan.FromMilliseconds(Math.Max(0, milliseconds)));
                buffer[hold.Index] = (byte)'y'; // a forwarded request is not held again
            }

            await to.WriteAsync(buffer.AsMemory(0, length));
        }
    }

    [GeneratedRegex(@"x-hold: (for|until) (\d+)", RegexOptions.IgnoreCase)]
    private static partial Regex Hold();

    private async Task Accept(TcpListener listener)
    {
        while (true)
        {
            _ = Serve(await listener.AcceptTcpClientAsync());
        }
    }

    private async Task Serve(TcpClient accepted)
    {
        using var client = accepted;
        using var node = new TcpClient();
        _sockets.Add(client);
        await node.ConnectAsync(IPAddress.Loopback, _target);
        var toClient = client.GetStream();
        var toNode = node.GetStream();
        await Task.WhenAny(CopyRequests(toClient, toNode), toNode.CopyToAsync(toClient));
    }
}
