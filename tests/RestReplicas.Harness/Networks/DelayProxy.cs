namespace RestReplicas.Harness.Networks;

/// <summary>
/// A TCP proxy on 127.0.0.1 that delays all bytes, as distance does: later bytes do not wait until earlier ones have arrived. Each
/// direction of a connection has a thread, because .NET's timers are only accurate to a few milliseconds.
/// </summary>
internal sealed class DelayProxy : IDisposable
{
    /// <summary>The most bytes under way in one direction. As with TCP's window, the sender then waits.</summary>
    private const int MaxBytes = 16 << 20;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly int _target;
    private readonly Func<int, Func<TimeSpan>> _roundTripOf;

    /// <param name="target">The port of the server.</param>
    /// <param name="roundTripOf">Takes the port of a new caller, and returns the function for its current round trip.</param>
    public DelayProxy(int target, Func<int, Func<TimeSpan>> roundTripOf)
    {
        Needs.Linux("wait for fractions of a millisecond");
        _target = target;
        _roundTripOf = roundTripOf;
        _listener.Start();
        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        StartThread(Accept);
    }

    public int Port { get; }

    /// <summary>Accepts no more connections. Open ones end with their caller or the server.</summary>
    public void Dispose() => _listener.Dispose();

    private static void StartThread(Action run) => new Thread(() => run()) { IsBackground = true }.Start();

    private void Accept()
    {
        try
        {
            while (true)
            {
                var caller = _listener.AcceptSocket();
                StartThread(() => Serve(caller));
            }
        }
        catch (Exception error) when (error is SocketException or InvalidOperationException)
        {
            // The proxy was disposed.
        }
    }

    private void Serve(Socket caller)
    {
        using var server = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using (caller)
        {
            try
            {
                caller.NoDelay = true;
                var roundTrip = _roundTripOf(((IPEndPoint)caller.RemoteEndPoint!).Port);
                server.Connect(IPAddress.Loopback, _target);
                var back = new Thread(() => Pump(server, caller, roundTrip)) { IsBackground = true };
                back.Start();
                Pump(caller, server, roundTrip);
                back.Join();
            }
            catch (Exception error) when (error is SocketException or IOException)
            {
                // The server or the caller is gone.
            }
        }
    }

    /// <summary>Copies until either side has closed its connection, and then ends the other direction, too.</summary>
    private static void Pump(Socket from, Socket to, Func<TimeSpan> roundTrip)
    {
        try
        {
            CopyLate(from, to, roundTrip);
        }
        catch (SocketException)
        {
            // A reset connection loses the bytes that are under way.
        }

        TryShutDown(from);
        TryShutDown(to);
    }

    private static void CopyLate(Socket from, Socket to, Func<TimeSpan> roundTrip)
    {
        var clock = Stopwatch.StartNew();
        var buffer = new byte[64 * 1024];
        var underWay = new Queue<(TimeSpan Due, byte[] Bytes)>();
        var bytes = 0;
        var isOpen = true;
        while (isOpen || underWay.Count > 0)
        {
            TimeSpan? wait = underWay.TryPeek(out var next) ? next.Due - clock.Elapsed : null;
            if (wait <= TimeSpan.Zero)
            {
                bytes -= to.Send(underWay.Dequeue().Bytes);
            }
            else if (!isOpen || bytes >= MaxBytes)
            {
                PreciseWait.Sleep(wait!.Value);
            }
            else if (PreciseWait.UntilReadable(from, wait))
            {
                var length = from.Receive(buffer);
                underWay.Enqueue((clock.Elapsed + (roundTrip() / 2), buffer[..length]));
                bytes += length;
                isOpen = length > 0;
            }
        }
    }

    private static void TryShutDown(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // The connection has ended already.
        }
    }
}
