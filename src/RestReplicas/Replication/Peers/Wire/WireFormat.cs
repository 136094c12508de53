using System.Buffers.Binary;

namespace RestReplicas.Replication.Peers.Wire;

/// <summary>
/// The binary format of messages between nodes: <c>'R'</c>, version, kind, header, fields, and a CRC-32C of everything before it.
/// Entries contain the payload as the leader encoded it, and a checksum of their own.
/// </summary>
internal static partial class WireFormat
{
    public const int MaxResponseBytes = 64 * 1024;

    public const byte Magic = (byte)'R';

    /// <summary>
    /// The version of all releases. It must not change, because a node refuses messages of other versions. To add a field, see "Adding a
    /// message between replicas" in docs/contribute/extending-the-service.md.
    /// </summary>
    public const byte Version = 3;

    private enum Kind : byte
    {
        Append = 1,
        Vote = 2,
        ReadIndex = 3,
        Transfer = 4,
        Announce = 5,
        StreamedAppend = 6,
        Refused = 128,
        Appended = 129,
        Voted = 130,
        ReadAt = 131,
        Transferred = 132,
        Announced = 133,
        Entry = 134,
        StreamedResponse = 135,
    }

    public static uint Checksum(ReadOnlySpan<byte> bytes) => ~Entry.Crc32C(uint.MaxValue, bytes);

    private static ByteWriter Begin(Kind kind, int expectedSize = 256)
    {
        var writer = new ByteWriter(expectedSize, isMessage: true);
        writer.Byte(Magic);
        writer.Byte(Version);
        writer.Byte((byte)kind);
        return writer;
    }

    private static ReadOnlyMemory<byte> Seal(ByteWriter writer)
    {
        writer.Int((int)Checksum(writer.Written.Span));
        return writer.Written;
    }

    /// <summary>Every failure is a <see cref="WireFormatException"/>.</summary>
    private static T Decode<T>(ReadOnlyMemory<byte> message, Func<Kind, ByteReader, T> read)
    {
        const int Frame = 3 + sizeof(uint);
        if (message.Length < Frame || message.Span[0] != Magic)
        {
            throw new WireFormatException("not a message between replicas");
        }

        if (message.Span[1] != Version)
        {
            throw new WireFormatException($"a message of version {message.Span[1]}; this node speaks version {Version}");
        }

        var checkedPart = message[..^sizeof(uint)];
        if (BinaryPrimitives.ReadUInt32LittleEndian(message.Span[^sizeof(uint)..]) != Checksum(checkedPart.Span))
        {
            throw new WireFormatException("a message whose checksum is wrong");
        }

        try
        {
            var reader = new ByteReader(checkedPart[3..], isMessage: true);
            var result = read((Kind)message.Span[2], reader);
            Ensure.That(reader.AtEnd, "nothing follows a message");
            return result;
        }
        catch (InvariantBrokenException e)
        {
            throw new WireFormatException(e.Message);
        }
    }
}
