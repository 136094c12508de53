namespace RestReplicas.Replication.Peers.Wire;

/// <summary>Reads a connection with blocking calls, like a <see cref="BufferedStream"/>, but can tell what has arrived.</summary>
/// <param name="connection">The socket's stream, or TLS on top of it.</param>
/// <param name="available">Returns the number of bytes that wait in the socket.</param>
internal sealed class ReceiveBuffer(Stream connection, Func<int> available)
{
    private readonly byte[] _buffer = new byte[64 * 1024];
    private int _start;
    private int _end;

    private int Buffered => _end - _start;

    /// <summary>Whether this many bytes have arrived. With TLS, the rest of their last record may still be under way.</summary>
    public bool HasArrived(long bytes) => Buffered >= bytes || Buffered + available() >= bytes;

    /// <summary>Returns the next few bytes, and leaves them to be read again. Throws <see cref="IOException"/>.</summary>
    public ReadOnlySpan<byte> Peek(int bytes)
    {
        if (Buffered < bytes)
        {
            _buffer.AsSpan(_start.._end).CopyTo(_buffer);
            _end = Buffered;
            _start = 0;
            _end += connection.ReadAtLeast(_buffer.AsSpan(_end), bytes - _end);
        }

        return _buffer.AsSpan(_start, bytes);
    }

    /// <summary>Fills the destination. Throws <see cref="IOException"/>.</summary>
    public void Read(Span<byte> destination)
    {
        var buffered = destination.Length <= _buffer.Length ? destination.Length : Buffered;
        Peek(buffered).CopyTo(destination);
        _start += buffered;
        connection.ReadExactly(destination[buffered..]);
    }
}
