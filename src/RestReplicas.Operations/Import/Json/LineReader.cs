namespace RestReplicas.Operations.Import.Json;

/// <summary>Splits a stream into lines without decoding it. As for <see cref="StreamReader"/>, a line ends with LF, CR or CR LF.</summary>
internal sealed class LineReader(Stream stream, int bufferBytes = 256 * 1024) : IDisposable
{
    private byte[] _buffer = new byte[bufferBytes];
    private Memory<byte> _unread;
    private bool _isAfterCarriageReturn;

    /// <summary>Returns the next line without its end; null after the last. The line is valid only until the next call.</summary>
    public ReadOnlyMemory<byte>? Read()
    {
        if (_isAfterCarriageReturn && (!_unread.IsEmpty || TryFill()) && _unread.Span[0] == '\n')
        {
            _unread = _unread[1..];
        }

        var end = FindEnd();
        while (end < 0 && TryFill())
        {
            end = FindEnd();
        }

        if (_unread.IsEmpty)
        {
            return null;
        }

        var line = end < 0 ? _unread : _unread[..end];
        _isAfterCarriageReturn = end >= 0 && _unread.Span[end] == '\r';
        _unread = end < 0 ? default : _unread[(end + 1)..];
        return line;
    }

    public void Dispose() => stream.Dispose();

    private int FindEnd() => _unread.Span.IndexOfAny((byte)'\n', (byte)'\r');

    /// <summary>Appends to the unread bytes, in a larger buffer if they fill it. Returns false at the end of the stream.</summary>
    private bool TryFill()
    {
        if (_unread.Length == _buffer.Length)
        {
            _buffer = new byte[Math.Min(2L * _buffer.Length, Array.MaxLength)];
        }

        _unread.CopyTo(_buffer);
        var free = _buffer.AsSpan(_unread.Length);
        var read = stream.ReadAtLeast(free, free.Length, throwOnEndOfStream: false);
        _unread = _buffer.AsMemory(0, _unread.Length + read);
        return read > 0;
    }
}
