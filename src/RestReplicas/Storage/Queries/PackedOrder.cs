using System.Buffers.Binary;

namespace RestReplicas.Storage.Queries;

/// <summary>
/// Packs each position of an order into one array, which takes a third of the memory: each key after its length, and then the id.
/// Packed positions compare as in <see cref="QueryOrder.Compare"/>.
/// </summary>
internal sealed class PackedOrder(QueryOrder order) : IComparer<byte[]>
{
    /// <summary>The bytes of an array's header, and of the reference to it.</summary>
    private const int Overhead = 36;

    private readonly bool[] _isDescending = [.. order.Paths.Select(by => by.Descending)];
    private readonly bool _isIdDescending = order.IsDescending;

    public static long SizeOf(byte[] packed) => Overhead + packed.Length;

    public static byte[] Pack(QueryPosition position)
    {
        var length = Encoding.UTF8.GetByteCount(position.Id);
        for (var i = 0; i < position.Keys.Count; i++)
        {
            length += sizeof(ushort) + position.Keys[i].Length;
        }

        var packed = new byte[length];
        var rest = packed.AsSpan();
        for (var i = 0; i < position.Keys.Count; i++)
        {
            var key = position.Keys[i];
            BinaryPrimitives.WriteUInt16LittleEndian(rest, (ushort)key.Length);
            key.CopyTo(rest[sizeof(ushort)..]);
            rest = rest[(sizeof(ushort) + key.Length)..];
        }

        Encoding.UTF8.GetBytes(position.Id, rest);
        return packed;
    }

    public QueryPosition Unpack(ReadOnlySpan<byte> packed)
    {
        var keys = new byte[_isDescending.Length][];
        for (var i = 0; i < keys.Length; i++)
        {
            keys[i] = TakeKey(ref packed).ToArray();
        }

        return order.PositionOf(keys, Encoding.UTF8.GetString(packed));
    }

    /// <summary>Returns the id, in UTF-8.</summary>
    public ReadOnlySpan<byte> IdOf(ReadOnlySpan<byte> packed)
    {
        for (var i = 0; i < _isDescending.Length; i++)
        {
            TakeKey(ref packed);
        }

        return packed;
    }

    public int Compare(byte[]? x, byte[]? y)
    {
        ReadOnlySpan<byte> one = x;
        ReadOnlySpan<byte> other = y;
        foreach (var isDescending in _isDescending)
        {
            if (TakeKey(ref one).SequenceCompareTo(TakeKey(ref other)) is not 0 and var byKey)
            {
                return isDescending ? -byKey : byKey;
            }
        }

        return _isIdDescending ? other.SequenceCompareTo(one) : one.SequenceCompareTo(other);
    }

    private static ReadOnlySpan<byte> TakeKey(scoped ref ReadOnlySpan<byte> packed)
    {
        var key = packed.Slice(sizeof(ushort), BinaryPrimitives.ReadUInt16LittleEndian(packed));
        packed = packed[(sizeof(ushort) + key.Length)..];
        return key;
    }
}
