namespace RestReplicas.Harness.Networks;

/// <summary>
/// Ports of 127.0.0.1 for servers that start later, stop, and start again. Each is held by a socket that is bound and does
/// not listen: the kernel gives it to nobody who wants just any port, be it to listen or to connect, while whoever names it
/// may listen there (with SO_REUSEADDR, as servers do). Until one does, connections to it are refused.
/// </summary>
internal static class Ports
{
    /// <summary>The oldest are let go first; no test needs so many.</summary>
    private const int MostHeld = 1000;

    private static readonly ConcurrentQueue<Socket> Held = new();
    private static int _locals = Random.Shared.Next(1500);

    public static int Free()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Held.Enqueue(socket);
        if (Held.Count > MostHeld && Held.TryDequeue(out var oldest))
        {
            oldest.Dispose();
        }

        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }

    public static int[] Free(int count) => [.. Enumerable.Range(0, count).Select(_ => Free())];

    /// <summary>
    /// The first of three for the one command: those 1000 above are free too. No test gets those of another, which may be about to start
    /// again on them.
    /// </summary>
    public static int FreeForLocal()
    {
        while (true)
        {
            var (thousand, three) = Math.DivRem(Interlocked.Increment(ref _locals) % 1500, 300);
            var first = 20_000 + (thousand * 2000) + (three * 3);
            try
            {
                foreach (var port in Enumerable.Range(first, 3).SelectMany(p => new[] { p, p + 1000 }))
                {
                    using var listener = new TcpListener(IPAddress.Loopback, port);
                    listener.Start();
                }

                return first;
            }
            catch (SocketException)
            {
                // Taken; there are many others.
            }
        }
    }
}
