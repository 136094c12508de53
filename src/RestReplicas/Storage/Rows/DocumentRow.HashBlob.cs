using System.Buffers.Binary;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Hashes;

namespace RestReplicas.Storage.Rows;

// The column "hash" holds three things, so that the same queries work with files of all levels:
//
//   bytes 0 to 15    the hash
//   bytes 16 to 23   the expiry time. It is left out if there is none and no trail follows; before a trail, 0 means none
//   the rest         the trail
internal readonly partial struct DocumentRow
{
    private const int ExpiryOffset = HashColumn.Size;
    private const int TrailOffset = ExpiryOffset + sizeof(long);

    private static UInt128 HashOf(ReadOnlySpan<byte> blob) => HashColumn.Decode(blob.Length >= TrailOffset ? blob[..ExpiryOffset] : blob);

    private static long? ExpiryOf(ReadOnlySpan<byte> blob)
    {
        if (blob.Length < TrailOffset)
        {
            return null;
        }

        var time = BinaryPrimitives.ReadInt64BigEndian(blob[ExpiryOffset..]);
        return time == 0 && blob.Length > TrailOffset ? null : time;
    }

    private static ReadOnlySpan<byte> TrailOf(ReadOnlySpan<byte> blob) => blob.Length > TrailOffset ? blob[TrailOffset..] : [];

    private static void BindHashBlob(SqliteStatement statement, int at, UInt128 hash, long? expiresAt, ReadOnlySpan<byte> trail)
    {
        Span<byte> blob = stackalloc byte[TrailOffset + trail.Length];
        BinaryPrimitives.WriteUInt128BigEndian(blob, hash);
        BinaryPrimitives.WriteInt64BigEndian(blob[ExpiryOffset..], expiresAt ?? 0);
        trail.CopyTo(blob[TrailOffset..]);
        statement.Bind(at, expiresAt is null && trail.IsEmpty ? blob[..ExpiryOffset] : blob);
    }
}
