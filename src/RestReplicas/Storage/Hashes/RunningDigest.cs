namespace RestReplicas.Storage.Hashes;

/// <summary>The tables of the replicated state, in the order of the state check. ClientKeys and RelayKeys are not in the digest.</summary>
internal enum DigestTable
{
    Documents = 0,
    Keys = 1,
    Indexes = 2,
    ClientKeys = 3,
    RelayKeys = 4,
    Constraints = 5,
    UniqueEntries = 6,
    Revocations = 7,
    BulkRecords = 8,
}

/// <summary>Adds the hash of each inserted row to the digest, and subtracts that of each deleted one.</summary>
internal sealed class RunningDigest
{
    /// <summary>Notified of every change.</summary>
    public RowChanges? Changes { get; set; }

    public UInt128 Sum { get; private set; }

    public Digest Value => new(RowHash.Version, Sum);

    /// <summary>The index of the entry that is being applied.</summary>
    public long Index { get; set; }

    /// <summary>Sets the digest to the stored one, at the start and after a rollback.</summary>
    public void Load(long index, UInt128 stored)
    {
        Index = index;
        Sum = stored;
        Changes?.Withdraw(index);
    }

    /// <param name="row">The number of the row in its table.</param>
    public void Add(DigestTable table, long row, UInt128 hash)
    {
        Sum += hash;
        Changes?.Add(new(Index, table, row, hash));
    }

    public void Remove(DigestTable table, long row, UInt128 hash) => Add(table, row, UInt128.Zero - hash);
}
