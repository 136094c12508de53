namespace RestReplicas.Platform;

/// <summary>
/// A free port on the loopback address. A node needs its addresses before it listens. Meanwhile a socket that is bound, but does not
/// listen, keeps the kernel from giving the port to another server that starts.
/// </summary>
internal sealed class ReservedPort : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ReservedPort()
    {
        _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Number = ((IPEndPoint)_socket.LocalEndPoint!).Port;
    }

    public int Number { get; }

    public string Url => $"http://{IPAddress.Loopback}:{Number}";

    /// <summary>Call this just before the node listens. Only Linux lets it listen on a port that is still reserved.</summary>
    public void AllowListening()
    {
        if (!CurrentSystem.IsLinux)
        {
            _socket.Dispose();
        }
    }

    public void Dispose() => _socket.Dispose();
}
