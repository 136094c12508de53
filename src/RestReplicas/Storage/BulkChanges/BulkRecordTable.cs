using Dapper;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.BulkChanges;

/// <summary>
/// Writes the table <c>bulk_changes</c>. Every decision, including removal, depends only on the applied entry and the state before it, so
/// all nodes have the same records. Used inside transactions of the writer thread. Throws <see cref="DamagedStateException"/>.
/// </summary>
internal sealed class BulkRecordTable(SqliteConnection connection, RunningDigest digest, int most = BulkRecordTable.MaxRecords)
{
    /// <summary>The record with the oldest last step is removed first. Must be equal on all nodes, so it is not a setting.</summary>
    public const int MaxRecords = 1_000_000;

    /// <summary>An entry adds at most one record, so removing two catches up, and no entry has to remove a whole day's records.</summary>
    private const int RemovedPerEntry = 2;

    /// <summary>The number of rows; null until it is needed.</summary>
    private long? _count;

    /// <summary>The record with the oldest last step, which saves a query for each entry; null until it is needed.</summary>
    private BulkRecord? _oldest;

    private long Count => _count ??= connection.QuerySingle<long>("SELECT count(*) FROM bulk_changes");

    private BulkRecord Oldest => _oldest ??= ReadOldest();

    /// <summary>Deletes the damaged rows, because a wrong record is worse than none. Returns the sum of the other rows' hashes.</summary>
    public static UInt128 DeleteDamaged(SqliteConnection connection)
    {
        var sum = UInt128.Zero;
        var damaged = new List<long>();
        using var rows = new SqliteStatement(connection, BulkRecord.Query);
        while (rows.Step())
        {
            if (BulkRecord.ReadIntact(rows) is { } record)
            {
                sum += record.ComputeHash();
            }
            else
            {
                damaged.Add(rows.Long(0));
            }
        }

        damaged.ForEach(number => Delete(connection, number));
        return sum;
    }

    /// <summary>Discards what is in memory, after a rollback.</summary>
    public void Reset()
    {
        _count = null;
        _oldest = null;
    }

    /// <summary>Removes some expired records. Called for each entry.</summary>
    public void RemoveExpired(long now)
    {
        for (var i = 0; i < RemovedPerEntry && Count > 0 && Oldest.IsExpired(now); i++)
        {
            Remove(Oldest);
        }
    }

    /// <summary>Whether the record is where a step began. A first step requires that its key leads to no record.</summary>
    public bool Allows(Change.AdvanceRecord advance, long now)
    {
        var stored = Find(advance);
        RecordVersion? version = stored is null || stored.IsExpired(now) ? null : stored.Version;
        return version == advance.From;
    }

    /// <summary>Applies a change that <see cref="Allows"/> has accepted.</summary>
    /// <param name="hasChanges">Whether the entry has changed documents, too.</param>
    public void Apply(Change.AdvanceRecord advance, Entry entry, bool hasChanges)
    {
        if (Find(advance) is { } stored)
        {
            Remove(stored);
        }

        if (Count >= most)
        {
            Remove(Oldest);
        }

        var version = RecordVersion.After(advance.From, entry.Position);
        var progress = hasChanges ? advance.To.WithStepAt(entry.Position) : advance.To;
        Add(new BulkRecord(advance.Collection, advance.Kind, advance.Key, version, entry.Timestamp, progress));
    }

    private static void Delete(SqliteConnection connection, long number)
    {
        using var delete = connection.Rent("DELETE FROM bulk_changes WHERE number = ?1");
        delete.Bind(1, number).Run();
    }

    private BulkRecord? Find(Change.AdvanceRecord advance) => advance switch
    {
        { From: { } from } => BulkRecord.Find(connection, from.Created.Index),
        { Key: { } key } => BulkRecord.Find(connection, key),
        _ => null,
    };

    private BulkRecord ReadOldest()
    {
        using var first = connection.Rent($"{BulkRecord.Query} ORDER BY idx LIMIT 1");
        return first.Step() ? BulkRecord.Read(first) : throw new DamagedStateException("The records of bulk changes are incomplete.");
    }

    private void Add(BulkRecord record)
    {
        _count = Count + 1;
        digest.Add(DigestTable.BulkRecords, record.Number, record.Insert(connection));
    }

    private void Remove(BulkRecord record)
    {
        _count = Count - 1;
        Delete(connection, record.Number);
        digest.Remove(DigestTable.BulkRecords, record.Number, record.ComputeHash());
        if (record.Number == _oldest?.Number)
        {
            _oldest = null;
        }
    }
}
