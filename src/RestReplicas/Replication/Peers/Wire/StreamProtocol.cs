using System.Buffers.Binary;

namespace RestReplicas.Replication.Peers.Wire;

/// <summary>
/// The stream on which a leader sends batches to a follower (PROTOCOL.md, The stream of batches). A frame is a message of
/// <see cref="WireFormat"/> after its length. The follower answers each frame with one frame, in order. The first ones are empty.
/// </summary>
internal static class StreamProtocol
{
    /// <summary>The value of the header <c>Upgrade</c>. It must not change; a header offers each new kind of frame.</summary>
    public const string Name = "restreplicas-batches/1";

    /// <summary>The header with which a leader invites a follower to open a stream, and with which the follower accepts.</summary>
    public const string InvitationHeader = "Replica-Stream";

    /// <summary>The header of an upgrade with which a follower offers to take batches that only bring a commit index.</summary>
    public const string EmptyBatchesHeader = "Replica-Empty-Batches";

    /// <summary>The time after which a leader closes an unused stream, before a firewall silently drops its connection.</summary>
    public static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(60);

    private const int PrefixBytes = sizeof(int);

    public static byte[] Frame(ReadOnlySpan<byte> message)
    {
        var frame = GC.AllocateUninitializedArray<byte>(PrefixBytes + message.Length);
        BinaryPrimitives.WriteInt32LittleEndian(frame, message.Length);
        message.CopyTo(frame.AsSpan(PrefixBytes));
        return frame;
    }

    /// <summary>Returns the message of the next frame. Throws <see cref="IOException"/> or <see cref="WireFormatException"/>.</summary>
    public static byte[] Read(ReceiveBuffer input, int maxBytes)
    {
        Span<byte> prefix = stackalloc byte[PrefixBytes];
        input.Read(prefix);
        var message = Allocate(prefix, maxBytes);
        input.Read(message);
        return message;
    }

    /// <summary>Whether all of the next frame has arrived, so that <see cref="Read"/> does not wait for the network.</summary>
    public static bool HasFrame(ReceiveBuffer input) =>
        input.HasArrived(PrefixBytes)
        && input.HasArrived(PrefixBytes + (long)BinaryPrimitives.ReadUInt32LittleEndian(input.Peek(PrefixBytes)));

    /// <inheritdoc cref="Read"/>
    public static async ValueTask<byte[]> ReadAsync(Stream stream, int maxBytes)
    {
        var prefix = new byte[PrefixBytes];
        await stream.ReadExactlyAsync(prefix);
        var message = Allocate(prefix, maxBytes);
        await stream.ReadExactlyAsync(message);
        return message;
    }

    private static byte[] Allocate(ReadOnlySpan<byte> prefix, int maxBytes)
    {
        var length = BinaryPrimitives.ReadUInt32LittleEndian(prefix);
        return length <= maxBytes
            ? GC.AllocateUninitializedArray<byte>((int)length)
            : throw new WireFormatException($"a frame of {length} bytes, where at most {maxBytes} are allowed");
    }
}
