using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Idempotency;

/// <summary>
/// The outcomes of requests with an Idempotency-Key (PROTOCOL.md, The life of a write). Every decision, including removal, depends only on
/// the applied entry and the state before it. So all nodes have the same records. From <see cref="ClusterLevel.KeysInMemory"/> on, no
/// record is added (<see cref="IdempotencyKeys"/>).
/// </summary>
internal sealed class IdempotencyTable(SqliteConnection connection, RunningDigest digest, int most = IdempotencyTable.MaxRecords)
{
    /// <summary>
    /// How long a key is stored, by the timestamps of entries. It must be the same on every node, so it is not a setting.
    /// </summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(24);

    /// <summary>Limits the disk space for keys: the oldest is removed first. Must be equal on all nodes, so it is not a setting.</summary>
    public const int MaxRecords = 1_000_000;

    /// <summary>
    /// An entry adds at most one record, so removing two is enough to catch up, and no entry has to remove a whole day's records.
    /// </summary>
    private const int RemovedPerEntry = 2;

    private readonly SqliteStatement _find = connection.Prepare(IdempotencyRow.Query + " WHERE owner = ?1 AND key = ?2");
    private readonly SqliteStatement _record = connection.Prepare("""
        INSERT INTO idempotency (idx, term, timestamp, hash, owner, key, fingerprint, outcome)
        VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)
        """);
    private readonly SqliteStatement _oldest = connection.Prepare(OldestRecord.Query);
    private readonly SqliteStatement _remove = connection.Prepare("DELETE FROM idempotency WHERE idx = ?1 RETURNING hash");
    private readonly SqliteStatement _count = connection.Prepare("SELECT count(*) FROM idempotency");

    /// <summary>The oldest record, or null without records. Cached to save a query per entry.</summary>
    private OldestRecord? _first;
    private long _records;
    private bool _isLoaded;

    public bool IsEmpty
    {
        get
        {
            Load();
            return _records == 0;
        }
    }

    /// <summary>
    /// Discards the cached values. The table is read only when needed, because damage to it must not prevent reading the log.
    /// </summary>
    public void Forget() => _isLoaded = false;

    /// <summary>
    /// Removes some expired records. The one with the lowest index is the oldest, because timestamps never decrease along the log.
    /// </summary>
    public void Forget(long now)
    {
        Load();
        for (var i = 0; i < RemovedPerEntry; i++)
        {
            if (_first is not { } oldest || !IsExpired(oldest.Timestamp, now))
            {
                return;
            }

            Remove(oldest.Index);
        }
    }

    /// <summary>
    /// Returns the outcome for a request whose key was used before, or null if the key can be used. <see cref="Forget(long)"/> must be
    /// called first. Throws <see cref="DamagedStateException"/>.
    /// </summary>
    public Outcome? Find(IdempotencyKey key, long now)
    {
        if (_records == 0 || !_find.Bind(1, key.Owner).Bind(2, key.Value).Step())
        {
            _find.Reset();
            return null;
        }

        var row = new IdempotencyRow(_find);
        var index = row.Index;
        var timestamp = row.Timestamp;
        var outcome = row.IsIntact ? OutcomeOfRepeat(row, key) : null;
        _find.Reset();
        if (outcome is null)
        {
            throw DamageEvidence.Key(index);
        }

        if (!IsExpired(timestamp, now))
        {
            return outcome;
        }

        Remove(index);
        return null;
    }

    /// <summary>Stores the outcome of a key for which <see cref="Find"/> returned null.</summary>
    public void Record(IdempotencyKey key, Entry entry, ReadOnlySpan<byte> outcome)
    {
        var hash = RowHash.OfKey(key.Owner, key.Value, entry.Position, entry.Timestamp, key.Fingerprint.Span, outcome);
        _record.Bind(1, entry.Index).Bind(2, entry.Term.Value).Bind(3, entry.Timestamp).Bind(4, hash)
            .Bind(5, key.Owner).Bind(6, key.Value).Bind(7, key.Fingerprint.Span).Bind(8, outcome).Run();
        digest.Add(DigestTable.Keys, entry.Index, hash);
        _records++;
        _first ??= new OldestRecord(entry.Index, entry.Timestamp);
        if (_records > most)
        {
            Remove(_first.Value.Index);
        }
    }

    /// <summary>Returns the stored outcome if the request is the same as the first one with this key; otherwise a mismatch.</summary>
    private static Outcome OutcomeOfRepeat(IdempotencyRow row, IdempotencyKey key)
    {
        if (!row.Fingerprint.SequenceEqual(key.Fingerprint.Span))
        {
            return new Outcome.KeyMismatch();
        }

        return new Outcome.Replayed(row.Position, OutcomeCodec.Decode(row.EncodedOutcome.ToArray()));
    }

    private void Load()
    {
        if (!_isLoaded)
        {
            _count.Step();
            _records = _count.Long(0);
            _count.Reset();
            _first = OldestRecord.Read(_oldest);
            _isLoaded = true;
        }
    }

    private void Remove(long index)
    {
        _remove.Bind(1, index).Step();
        digest.Remove(DigestTable.Keys, index, _remove.Sum(0));
        _remove.Run();
        _records--;
        if (index == _first?.Index)
        {
            _first = OldestRecord.Read(_oldest);
        }
    }

    private static bool IsExpired(long timestamp, long now) => now - timestamp >= (long)Lifetime.TotalMilliseconds;

    private readonly record struct OldestRecord(long Index, long Timestamp)
    {
        public const string Query = "SELECT idx, timestamp FROM idempotency ORDER BY idx LIMIT 1";

        /// <summary>Runs the query. Returns null if the table is empty.</summary>
        public static OldestRecord? Read(SqliteStatement query)
        {
            OldestRecord? oldest = query.Step() ? new OldestRecord(Index: query.Long(0), Timestamp: query.Long(1)) : null;
            query.Reset();
            return oldest;
        }
    }
}
