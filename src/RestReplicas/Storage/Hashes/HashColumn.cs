using System.Buffers.Binary;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Hashes;

/// <summary>Converts hashes and sums of hashes to and from their column: 16 bytes, big-endian.</summary>
internal static class HashColumn
{
    public const int Size = 16;

    /// <summary>Returns zero, which matches no row, if the stored value is not 16 bytes.</summary>
    public static UInt128 Decode(ReadOnlySpan<byte> stored) =>
        stored.Length == Size ? BinaryPrimitives.ReadUInt128BigEndian(stored) : UInt128.Zero;

    public static SqliteStatement Bind(this SqliteStatement statement, int at, UInt128 sum)
    {
        Span<byte> bytes = stackalloc byte[Size];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, sum);
        return statement.Bind(at, bytes);
    }

    public static UInt128 Sum(this SqliteStatement statement, int column) => Decode(statement.Blob(column));
}
