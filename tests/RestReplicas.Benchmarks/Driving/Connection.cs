namespace RestReplicas.Benchmarks.Driving;

/// <summary>One connection that waits for each answer before it sends the next request: as little work as a client can do.</summary>
internal sealed class Connection : IDisposable
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly byte[] _buffer = new byte[64 * 1024];

    public Connection(Uri member)
    {
        _socket.ReceiveTimeout = _socket.SendTimeout = (int)AnswerLimit.TotalMilliseconds;
        _socket.Connect(member.Host, member.Port);
    }

    /// <exception cref="Refusal">The answer is no success, or none that this client understands, or the connection broke off.</exception>
    public void Ask(ReadOnlySpan<byte> request) => RequireSuccess(Send(request));

    /// <summary>Like <see cref="Ask"/>, but returns whether the response has a string in it, and false for a 404.</summary>
    public bool Finds(ReadOnlySpan<byte> request, ReadOnlySpan<byte> text)
    {
        var response = Send(request);
        if (response.StartsWith("HTTP/1.1 404"u8))
        {
            return false;
        }

        RequireSuccess(response);
        return response.IndexOf(text) >= 0;
    }

    public void Dispose() => _socket.Dispose();

    private void RequireSuccess(ReadOnlySpan<byte> response)
    {
        if (!response.StartsWith("HTTP/1.1 2"u8))
        {
            throw new Refusal($"{_socket.RemoteEndPoint} answers:\n{Encoding.UTF8.GetString(response)}");
        }
    }

    /// <summary>Returns the response with its headers. It is valid until the next request.</summary>
    private ReadOnlySpan<byte> Send(ReadOnlySpan<byte> request)
    {
        try
        {
            _socket.Send(request);
            var (have, head) = (0, -1);
            while (head < 0)
            {
                have += Receive(have);
                head = _buffer.AsSpan(0, have).IndexOf("\r\n\r\n"u8);
            }

            var text = Encoding.ASCII.GetString(_buffer, 0, head + 2);
            var isChunked = text.Contains("\r\nTransfer-Encoding: chunked", StringComparison.OrdinalIgnoreCase);
            while (isChunked ? !_buffer.AsSpan(0, have).EndsWith("\r\n0\r\n\r\n"u8) : have < head + 4 + BodyLength(text))
            {
                have += Receive(have);
            }

            return _buffer.AsSpan(0, have);
        }
        catch (SocketException error)
        {
            throw new Refusal($"{_socket.RemoteEndPoint} does not answer: {error.Message}");
        }
    }

    private static int BodyLength(string head)
    {
        const string name = "\r\nContent-Length: ";
        var at = head.IndexOf(name, StringComparison.OrdinalIgnoreCase);
        var (from, to) = (at + name.Length, head.IndexOf('\r', at + name.Length));
        return at < 0
            ? throw new Refusal($"An answer without a length:\n{head}")
            : int.Parse(head.AsSpan(from, to - from), NumberStyles.None, CultureInfo.InvariantCulture);
    }

    private int Receive(int have) =>
        _socket.Receive(_buffer.AsSpan(have)) is > 0 and var more ? more : throw new Refusal("A member closed the connection.");
}
