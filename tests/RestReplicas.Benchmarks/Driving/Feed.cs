namespace RestReplicas.Benchmarks.Driving;

/// <summary>An open change feed of one node, which is read on the caller's thread.</summary>
internal sealed class Feed : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly byte[] _buffer = new byte[64 * 1024];
    private readonly Uri _member;
    private string _unread = "";

    public Feed(Exchange watch, Uri member)
    {
        _member = member;
        _socket.Connect(member.Host, member.Port);
        _socket.Send(Encoding.ASCII.GetBytes(watch.Wire(member)));
        WaitFor("HTTP/1.1 200");
        WaitFor(watch.Answered);
    }

    /// <summary>Reads up to the end of a string. Returns false if the string had arrived before the call.</summary>
    /// <exception cref="Refusal">The feed ends, or the string does not arrive in time.</exception>
    public bool WaitFor(string text)
    {
        var start = Stopwatch.GetTimestamp();
        var hasWaited = false;
        int at;
        while ((at = _unread.IndexOf(text, StringComparison.Ordinal)) < 0)
        {
            hasWaited |= _socket.Available == 0;
            var left = Limit - Stopwatch.GetElapsedTime(start);
            var length = left > TimeSpan.Zero && _socket.Poll(left, SelectMode.SelectRead) ? Receive() : 0;
            if (length == 0)
            {
                throw new Refusal($"The feed of {_member} did not send {text}. It last sent:\n{_unread}");
            }

            _unread += Encoding.ASCII.GetString(_buffer, 0, length);
        }

        _unread = _unread[(at + text.Length)..];
        return hasWaited;
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>Returns 0 if the connection has ended or broken.</summary>
    private int Receive() => _socket.Receive(_buffer, SocketFlags.None, out _);
}
