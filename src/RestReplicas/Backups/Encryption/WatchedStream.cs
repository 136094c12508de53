using Org.BouncyCastle.Utilities.IO;

namespace RestReplicas.Backups.Encryption;

/// <summary>
/// Records what happened while a stream was read. BouncyCastle throws the same exceptions for a damaged file, a file that was cut, and a
/// storage that fails. Leaves the source open.
/// </summary>
internal sealed class WatchedStream(Stream source, CancellationToken cancellation) : BaseInputStream
{
    private ReadOnlyMemory<byte> _peeked;

    public long BytesRead { get; private set; }

    /// <summary>Whether more was asked for than the source has.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>The exception that the source has thrown, or the cancellation.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Returns the next bytes without consuming them; fewer if the source ends before.</summary>
    public ReadOnlySpan<byte> Peek(int count)
    {
        var head = new byte[Math.Max(count, _peeked.Length)];
        var length = ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
        _peeked = head.AsMemory(0, length);
        return _peeked.Span[..Math.Min(count, length)];
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int ReadByte()
    {
        Span<byte> one = stackalloc byte[1];
        return Read(one) == 0 ? -1 : one[0];
    }

    public override int Read(Span<byte> buffer)
    {
        if (!_peeked.IsEmpty || buffer.IsEmpty)
        {
            var count = Math.Min(buffer.Length, _peeked.Length);
            _peeked.Span[..count].CopyTo(buffer);
            _peeked = _peeked[count..];
            return count;
        }

        try
        {
            cancellation.ThrowIfCancellationRequested();
            var read = source.Read(buffer);
            BytesRead += read;
            HasEnded |= read == 0;
            return read;
        }
        catch (Exception e)
        {
            Failure ??= e;
            throw;
        }
    }
}
