using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Idempotency;

/// <summary>The current row of a statement that begins with <see cref="Query"/>. Valid until the statement steps or is reset.</summary>
internal readonly struct IdempotencyRow(SqliteStatement row)
{
    public const string Query = "SELECT idx, owner, key, term, timestamp, hash, fingerprint, outcome FROM idempotency";

    /// <summary>The index of the first entry with this key.</summary>
    public long Index => row.Long(0);

    public string Owner => row.Text(1);

    public string Key => row.Text(2);

    public Term Term => new(row.Long(3));

    /// <summary>The entry's timestamp, in Unix milliseconds.</summary>
    public long Timestamp => row.Long(4);

    public UInt128 StoredHash => row.Sum(5);

    public ReadOnlySpan<byte> Fingerprint => row.Blob(6);

    public ReadOnlySpan<byte> EncodedOutcome => row.Blob(7);

    public Position Position => new(Term, Index);

    public bool IsIntact => ComputeHash() == StoredHash;

    public UInt128 ComputeHash() => RowHash.OfKey(Owner, Key, Position, Timestamp, Fingerprint, EncodedOutcome);
}
