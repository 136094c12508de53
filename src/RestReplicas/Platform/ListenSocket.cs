namespace RestReplicas.Platform;

/// <summary>
/// A listening socket that can refuse new connections and still accept those in the kernel's queue. Closing the socket would reset them,
/// although their clients have connected and may have sent a write.
/// </summary>
internal sealed class ListenSocket(Socket socket)
{
    /// <summary>SOL_SOCKET of Linux.</summary>
    private const int SocketLevel = 1;

    /// <summary>
    /// SO_BINDTOIFINDEX of Linux: the socket gets only the packets of one network interface. Since 5.7 it needs no privilege.
    /// </summary>
    private const int BindToInterface = 62;

    /// <summary>The kernel counts interfaces from 1, and does not check that the index exists.</summary>
    private const int NoSuchInterface = int.MaxValue;

    public bool IsClosed => socket.SafeHandle.IsClosed;

    public bool HasQueuedConnections => !IsClosed && socket.Poll(TimeSpan.Zero, SelectMode.SelectRead);

    /// <summary>Closes the socket where the system offers no other way.</summary>
    public void RefuseNewConnections()
    {
        if (!CurrentSystem.IsLinux || !TryBindToNoInterface())
        {
            socket.Dispose();
        }
    }

    /// <summary>A new connection then finds no listener, and is refused. Handshakes that have begun are completed.</summary>
    private bool TryBindToNoInterface()
    {
        try
        {
            socket.SetRawSocketOption(SocketLevel, BindToInterface, BitConverter.GetBytes(NoSuchInterface));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
