namespace RestReplicas.Harness.Networks;

/// <summary>Stands before a port. As with a firewall or a host name that moves, a change affects only new connections.</summary>
internal sealed class PortRelay : IDisposable
{
    private readonly TcpListener _listener;

    public PortRelay(int port, int target)
    {
        Target = target;
        _listener = new TcpListener(IPAddress.Loopback, port);
        Open();
    }

    public int Target { get; set; }

    public void Open()
    {
        _listener.Start();
        _ = Accept();
    }

    /// <summary>Ends the listener, whose task then fails unobserved.</summary>
    public void Close() => _listener.Stop();

    public void Dispose() => _listener.Dispose();

    private async Task Accept()
    {
        while (true)
        {
            _ = Forward(await _listener.AcceptSocketAsync());
        }
    }

    private async Task Forward(Socket caller)
    {
        await using var from = new NetworkStream(caller, ownsSocket: true);
        caller.NoDelay = true;
        using var server = new TcpClient { NoDelay = true };
        await server.ConnectAsync(IPAddress.Loopback, Target);
        var to = server.GetStream();
        await Task.WhenAny(from.CopyToAsync(to), to.CopyToAsync(from));
    }
}
