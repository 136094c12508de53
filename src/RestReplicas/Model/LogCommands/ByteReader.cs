using System.Buffers.Binary;

namespace RestReplicas.Model.LogCommands;

/// <summary>Throws <see cref="InvariantBrokenException"/> for data that is truncated, too long or out of range.</summary>
internal sealed class ByteReader(ReadOnlyMemory<byte> bytes, bool isMessage = false)
{
    /// <summary>The maximum length of a varint, in bytes: enough for 63 bits.</summary>
    internal const int MaxVarint = 9;

    private ReadOnlyMemory<byte> _rest = bytes;

    public bool AtEnd => _rest.IsEmpty;

    public byte Byte() => Bytes(1).Span[0];

    public bool Flag()
    {
        var value = Byte();
        Ensure.That(value <= 1, "a flag is 0 or 1");
        return value == 1;
    }

    public int Int()
    {
        if (isMessage)
        {
            return BinaryPrimitives.ReadInt32LittleEndian(Bytes(sizeof(int)).Span);
        }

        var number = Varint();
        Ensure.That(number <= int.MaxValue, "a number fits in 32 bits");
        return (int)number;
    }

    public long Long() => isMessage ? BinaryPrimitives.ReadInt64LittleEndian(Bytes(sizeof(long)).Span) : Varint();

    /// <summary>Reads a term, an index or a size, which are never negative.</summary>
    public long Natural()
    {
        var value = Long();
        Ensure.That(value >= 0, "a term, an index or a size is not negative");
        return value;
    }

    /// <summary>The number of items that follow. Each takes a byte or more, so malformed data cannot cause a large allocation.</summary>
    public int Count()
    {
        var count = Int();
        Ensure.That(count >= 0 && count <= _rest.Length, "data is as long as its length says");
        return count;
    }

    /// <summary>Reads bytes with their length before them. Returns a slice of the data, not a copy.</summary>
    public ReadOnlyMemory<byte> Blob() => Bytes(Count());

    public string Text()
    {
        try
        {
            return ByteWriter.Utf8.GetString(Blob().Span);
        }
        catch (DecoderFallbackException)
        {
            throw new InvariantBrokenException("text is UTF-8");
        }
    }

    public KeyHash Key()
    {
        var hashes = Bytes(ByteWriter.KeyHashSize).Span;
        return new(BinaryPrimitives.ReadUInt128LittleEndian(hashes), BinaryPrimitives.ReadInt64LittleEndian(hashes[16..]), Long());
    }

    public Position Position() => new(new(Natural()), Natural());

    public ReadOnlyMemory<byte> Bytes(int count)
    {
        Ensure.That(count <= _rest.Length, "data is not truncated");
        var taken = _rest[..count];
        _rest = _rest[count..];
        return taken;
    }

    private long Varint()
    {
        var bytes = _rest.Span;
        long value = 0;
        for (var i = 0; i < Math.Min(bytes.Length, MaxVarint); i++)
        {
            value |= (long)(bytes[i] & 0x7F) << (i * 7);
            if (bytes[i] < 0x80)
            {
                Ensure.That(bytes[i] != 0 || i == 0, "a varint has no trailing zero bytes");
                _rest = _rest[(i + 1)..];
                return value;
            }
        }

        throw new InvariantBrokenException("a varint fits in 63 bits, and data is not truncated");
    }
}
