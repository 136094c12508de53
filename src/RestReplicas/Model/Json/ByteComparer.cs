namespace RestReplicas.Model.Json;

/// <summary>Compares bytes, and hashes them with the random seed of strings, so that nobody can prepare keys that collide.</summary>
internal sealed class ByteComparer : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
{
    public static readonly ByteComparer Instance = new();

    public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

    public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

    public int GetHashCode(byte[] obj) => GetHashCode(obj.AsSpan());

    public int GetHashCode(ReadOnlySpan<byte> alternate)
    {
        var hashOfPairs = string.GetHashCode(MemoryMarshal.Cast<byte, char>(alternate));
        return alternate.Length % 2 == 0 ? hashOfPairs : hashOfPairs + ((alternate[^1] + 1) * 0x01000193);
    }

    public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
}
