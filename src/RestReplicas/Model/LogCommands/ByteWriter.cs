using System.Buffers.Binary;

namespace RestReplicas.Model.LogCommands;

/// <summary>
/// Writes the format that <see cref="ByteReader"/> reads. In stored data, numbers and lengths are LEB128 varints; in messages, they have a
/// fixed size and little-endian order. Text and blobs follow their length.
/// </summary>
internal sealed class ByteWriter(int capacity = 64, bool isMessage = false)
{
    /// <summary>The size of a <see cref="KeyHash"/> without its time.</summary>
    internal const int KeyHashSize = 16 + sizeof(long);

    internal static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly ArrayBufferWriter<byte> _buffer = new(capacity);

    public ReadOnlyMemory<byte> Written => _buffer.WrittenMemory;

    public void Clear() => _buffer.ResetWrittenCount();

    public void Byte(byte value)
    {
        _buffer.GetSpan(1)[0] = value;
        _buffer.Advance(1);
    }

    public void Flag(bool value) => Byte(value ? (byte)1 : (byte)0);

    public void Int(int value)
    {
        if (isMessage)
        {
            BinaryPrimitives.WriteInt32LittleEndian(_buffer.GetSpan(sizeof(int)), value);
            _buffer.Advance(sizeof(int));
        }
        else
        {
            Long(value);
        }
    }

    /// <summary>Only messages can contain negative numbers.</summary>
    public void Long(long value)
    {
        if (isMessage)
        {
            BinaryPrimitives.WriteInt64LittleEndian(_buffer.GetSpan(sizeof(long)), value);
            _buffer.Advance(sizeof(long));
            return;
        }

        Ensure.That(value >= 0, "stored numbers are not negative");
        if (value < 0x80)
        {
            Byte((byte)value);
            return;
        }

        var bytes = _buffer.GetSpan(ByteReader.MaxVarint);
        var length = 0;
        for (; value >= 0x80; value >>= 7)
        {
            bytes[length++] = (byte)(value | 0x80);
        }

        bytes[length++] = (byte)value;
        _buffer.Advance(length);
    }

    /// <summary>Writes the bytes without their length.</summary>
    public void Bytes(ReadOnlySpan<byte> value) => _buffer.Write(value);

    public void Key(KeyHash value)
    {
        var hashes = _buffer.GetSpan(KeyHashSize);
        BinaryPrimitives.WriteUInt128LittleEndian(hashes, value.Name);
        BinaryPrimitives.WriteInt64LittleEndian(hashes[16..], value.Request);
        _buffer.Advance(KeyHashSize);
        Long(value.MadeAt);
    }

    public void Blob(ReadOnlySpan<byte> value)
    {
        Int(value.Length);
        Bytes(value);
    }

    /// <summary>Throws <see cref="EncoderFallbackException"/> for invalid UTF-16, which would be decoded to another text.</summary>
    public void Text(string value)
    {
        var length = Utf8.GetByteCount(value);
        Int(length);
        Utf8.GetBytes(value, _buffer.GetSpan(length));
        _buffer.Advance(length);
    }

    public void Position(Position value)
    {
        Long(value.Term.Value);
        Long(value.Index);
    }
}
