using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.BulkChanges;

/// <summary>A row of the table <c>bulk_changes</c>: the replicated record of one bulk change (PROTOCOL.md, Bulk changes).</summary>
/// <param name="Key">The idempotency key that leads to the record; null if only cursors do.</param>
/// <param name="UpdatedAt">The timestamp of the entry that advanced the record last, in Unix milliseconds.</param>
public sealed record BulkRecord(
    string Collection, BulkKind Kind, KeyHash? Key, RecordVersion Version, long UpdatedAt, BulkProgress Progress)
{
    internal const string Query = "SELECT number, idx, key, hash, record FROM bulk_changes";

    /// <summary>The number of the row.</summary>
    internal long Number => Version.Created.Index;

    /// <summary>Whether the record counts as absent at a time in Unix milliseconds, even if its row still exists.</summary>
    internal bool IsExpired(long now) => now - UpdatedAt >= IdempotencyTable.Lifetime.TotalMilliseconds;

    /// <summary>Returns the row with a number, even if it has expired. Throws <see cref="DamagedStateException"/>.</summary>
    internal static BulkRecord? Find(SqliteConnection connection, long number)
    {
        using var find = connection.Rent($"{Query} WHERE number = ?1");
        return find.Bind(1, number).Step() ? Read(find) : null;
    }

    /// <summary>Returns the row with a key's name, even if it has expired. Throws <see cref="DamagedStateException"/>.</summary>
    internal static BulkRecord? Find(SqliteConnection connection, KeyHash key)
    {
        using var find = connection.Rent($"{Query} WHERE key = ?1");
        return find.Bind(1, key.Name).Step() ? Read(find) : null;
    }

    /// <summary>Reads a row of <see cref="Query"/>. Throws <see cref="DamagedStateException"/> if it does not match its hash.</summary>
    internal static BulkRecord Read(SqliteStatement row) =>
        ReadIntact(row) ?? throw new DamagedStateException($"The record of the bulk change {row.Long(0)} does not match its hash.");

    /// <summary>Reads a row of <see cref="Query"/>. Returns null if it is damaged.</summary>
    internal static BulkRecord? ReadIntact(SqliteStatement row)
    {
        if (RowHash.OfBulkRecord(row.Blob(4)) != row.Sum(3))
        {
            return null;
        }

        var record = Decode(row.Blob(4).ToArray());
        var columns = (Number: row.Long(0), Advanced: row.Long(1), Key: row.IsNull(2) ? default(UInt128?) : row.Sum(2));
        return columns == (record.Number, record.Version.Advanced.Index, record.Key?.Name) ? record : null;
    }

    internal UInt128 ComputeHash() => RowHash.OfBulkRecord(Encode().Span);

    /// <summary>Inserts the row, and returns its hash.</summary>
    internal UInt128 Insert(SqliteConnection connection)
    {
        var encoded = Encode().Span;
        var hash = RowHash.OfBulkRecord(encoded);
        using var insert = connection.Rent(
            "INSERT INTO bulk_changes (number, idx, key, hash, record) VALUES (?1, ?2, iif(?3, ?4, NULL), ?5, ?6)");
        insert.Bind(1, Number).Bind(2, Version.Advanced.Index);
        insert.Bind(3, Key is null ? 0 : 1).Bind(4, Key?.Name ?? UInt128.Zero);
        insert.Bind(5, hash).Bind(6, encoded).Run();
        return hash;
    }

    private static BulkRecord Decode(byte[] encoded)
    {
        var reader = new ByteReader(encoded);
        return new(
            Collection: reader.Text(),
            BulkCodec.ReadKind(reader),
            BulkCodec.ReadKey(reader),
            BulkCodec.ReadVersion(reader),
            UpdatedAt: reader.Natural(),
            BulkCodec.ReadProgress(reader));
    }

    private ReadOnlyMemory<byte> Encode()
    {
        var writer = new ByteWriter(capacity: 256);
        writer.Text(Collection);
        writer.Byte((byte)Kind);
        BulkCodec.Write(writer, Key);
        BulkCodec.Write(writer, Version);
        writer.Long(UpdatedAt);
        BulkCodec.Write(writer, Progress);
        return writer.Written;
    }
}
