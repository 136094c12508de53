using System.Buffers.Binary;

namespace RestReplicas.Documents;

/// <summary>
/// Generates the ids of one request in ascending order. They are UUIDs of version 7 whose 12 bits after the time are a counter (RFC 9562,
/// §6.2). If the counter overflows, or the clock steps back, the time runs ahead of the clock. 62 bits stay random.
/// </summary>
internal sealed class IdSequence
{
    private const int CounterBits = 12;
    private const long Version = 7;

    /// <summary>The time in Unix milliseconds, followed by the counter.</summary>
    private long _last;

    public string Next()
    {
        _last = Math.Max(_last + 1, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() << CounterBits);
        var (time, counter) = Math.DivRem(_last, 1 << CounterBits);
        Span<byte> id = stackalloc byte[16];
        Guid.NewGuid().TryWriteBytes(id, bigEndian: true, out _);
        BinaryPrimitives.WriteInt64BigEndian(id, (time << 16) | (Version << CounterBits) | counter);
        return new Guid(id, bigEndian: true).ToString();
    }
}
