namespace RestReplicas.Harness.Networks;

/// <summary>
/// Ports of 127.0.0.1 for servers that start later, stop, and start again. They are below the ports that any system gives to a socket that
/// wants just any port. A test process claims them in blocks, by listening on a block's first port, so that no other one takes them.
/// </summary>
internal static class Ports
{
    /// <summary>Browsers and Node refuse to connect to 10080.</summary>
    private const int First = 10_100;

    private const int BlockSize = 100;
    private const int Blocks = 79;

    /// <summary>The oldest block is given up first; no test needs so many.</summary>
    private const int MaxClaims = 15;

    private static readonly Lock Gate = new();
    private static readonly Queue<TcpListener> Claims = new();
    private static readonly Queue<int> Unused = new();
    private static int _block = Random.Shared.Next(Blocks);
    private static int _locals = Random.Shared.Next(1500);

    public static int Free()
    {
        lock (Gate)
        {
            while (true)
            {
                if (!Unused.TryDequeue(out var port))
                {
                    ClaimBlock();
                }
                else if (IsFree(port))
                {
                    return port;
                }
            }
        }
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
            if (Enumerable.Range(first, 3).All(port => IsFree(port) && IsFree(port + 1000)))
            {
                return first;
            }
        }
    }

    private static void ClaimBlock()
    {
        if (Claims.Count == MaxClaims)
        {
            Claims.Dequeue().Dispose();
        }

        for (var attempt = 0; attempt < Blocks; attempt++)
        {
            _block = (_block + 1) % Blocks;
            var start = First + (_block * BlockSize);
            if (TryListen(start) is { } claim)
            {
                Claims.Enqueue(claim);
                Enumerable.Range(start + 1, BlockSize - 1).ToList().ForEach(Unused.Enqueue);
                return;
            }
        }

        throw new InvalidOperationException($"Other test runs have claimed all ports from {First} to {First + (Blocks * BlockSize) - 1}.");
    }

    /// <summary>Only binds. A process that starts meanwhile has a copy of the socket for a moment, and would keep it listening.</summary>
    private static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static TcpListener? TryListen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
