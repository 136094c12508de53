using Dapper;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Idempotency;

/// <summary>
/// Decides whether a request with an Idempotency-Key was applied before (PROTOCOL.md, The life of a write). From
/// <see cref="ClusterLevel.KeysInMemory"/> on, the keys of clients and those of relays each have their <see cref="RecentKeys"/>, so that
/// neither kind displaces the other. Keys that were recorded at earlier levels are in the <see cref="IdempotencyTable"/> until they expire.
/// <para>
/// The latest keys and their outcomes are only in the log, and are read from there after a start. They are saved in bulk: before the log is
/// trimmed, and before there are so many that reading them after a start would take too long.
/// </para>
/// </summary>
internal sealed class IdempotencyKeys(
    SqliteConnection connection, RunningDigest digest, int most = IdempotencyTable.MaxRecords, int savedAtOnce = 4096)
{
    /// <summary>The tables of the keys of clients and of relays.</summary>
    public static readonly IReadOnlyList<string> Tables = ["client_keys", "relay_keys"];

    /// <summary>
    /// How long the key of a relay is stored. A relay repeats a request for at most a minute; the rest allows for a wrong clock.
    /// </summary>
    public static readonly TimeSpan RelayLifetime = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How far a relay's clock may be ahead, in milliseconds. Keys with a later time are stored with the keys of clients, because
    /// forgetting a relay's key makes all unknown keys with an earlier time count as forgotten, too.
    /// </summary>
    private const long MaxAhead = 10_000;

    private readonly IdempotencyTable _table = new(connection, digest, most);

    /// <summary>
    /// Any thread may call <see cref="Knows"/> and <see cref="IsExpiredByClockSkew"/>; everything else runs on the writer thread.
    /// </summary>
    private readonly Lock _lock = new();
    private RecentKeys? _clients;
    private RecentKeys? _relays;
    private long _applied;
    private bool _isLoaded;

    /// <summary>
    /// Whether all keys are in memory, so that entries need only a key's hash. Once true, it stays true. Can be read from any thread.
    /// </summary>
    public bool AreInMemory { get; private set; }

    /// <summary>
    /// If this is set, a damaged entry whose key is not saved is reported here and skipped. Otherwise the state is damaged.
    /// </summary>
    public Action<long>? EntrySkipped { get; set; }

    /// <summary>The index up to which both tables are saved; null below <see cref="ClusterLevel.KeysInMemory"/>.</summary>
    private long? SavedThrough => _clients is null ? null : Math.Min(_clients.SavedThrough, _relays!.SavedThrough);

    /// <summary>Throws <see cref="DamagedStateException"/> unless the keys of all applied entries can be read.</summary>
    public static void CheckReadable(SqliteConnection connection)
    {
        var keys = new IdempotencyKeys(connection, new RunningDigest());
        keys.Reload(connection.QuerySingle<long>("SELECT idx FROM applied"));
        keys.Load();
    }

    /// <summary>
    /// Saves the keys of all applied entries in a backup or a recovered database. Returns false if a damaged entry may have lost its key.
    /// </summary>
    public static bool SaveReadable(SqliteConnection connection)
    {
        var hasAllKeys = true;
        var applied = connection.QuerySingle<long>("SELECT idx FROM applied");
        var keys = new IdempotencyKeys(connection, new RunningDigest()) { EntrySkipped = _ => hasAllKeys = false };
        keys.Reload(applied);
        keys.SaveThrough(applied, applied);
        return hasAllKeys;
    }

    /// <inheritdoc cref="SavedKeys.Check"/>
    public void CheckSaved() => SavedKeys.Check(connection);

    /// <summary>Whether the keys are in memory, and no transaction that saved some of them was rolled back.</summary>
    public bool AreSavesStored() => _isLoaded && _clients?.IsLastSaveStored() == true && _relays!.IsLastSaveStored();

    /// <summary>
    /// Discards the cached keys. The tables are read only when needed, because damage to them must not prevent reading the log.
    /// </summary>
    /// <param name="applied">The last applied entry.</param>
    public void Reload(long applied)
    {
        _table.Forget();
        lock (_lock)
        {
            _clients?.Close();
            _relays?.Close();
            _clients = null;
            _relays = null;
            _applied = applied;
            _isLoaded = false;
        }
    }

    /// <summary>
    /// Called when the cluster is raised to <see cref="ClusterLevel.KeysInMemory"/>. Keys of later entries are kept in memory.
    /// </summary>
    public void Begin(long index)
    {
        SavedKeys.BeginAfter(connection, index);
        Reload(applied: index);
        lock (_lock)
        {
            Load();
        }
    }

    /// <summary>
    /// Called with a leader's first entry. Loads the keys, so that the leader can tell which requests were applied before.
    /// </summary>
    public void Prepare(long now)
    {
        lock (_lock)
        {
            Load();
            _relays?.ForgottenThrough(now);
        }
    }

    /// <summary>The outcome for a request whose key was used before; otherwise null. Throws <see cref="DamagedStateException"/>.</summary>
    public Outcome? Find(IdempotencyKey? key, long now)
    {
        _table.Forget(now);
        lock (_lock)
        {
            Load();
            return key is null ? null : FindLoaded(key, now);
        }
    }

    /// <summary>Returns whether a relay's key is known. Can be called from any thread.</summary>
    public bool Knows(IdempotencyKey key)
    {
        lock (_lock)
        {
            return _relays?.Contains(key.Hash) == true || _clients?.Contains(key.Hash.AsClients) == true;
        }
    }

    /// <summary>
    /// Returns whether a key that a relay has just made counts as forgotten by mistake. If clocks were ahead for a while, newer keys of
    /// relays count as forgotten until real time has caught up. Can be called from any thread.
    /// </summary>
    public bool IsExpiredByClockSkew(IdempotencyKey key)
    {
        lock (_lock)
        {
            return AreInMemory && _relays?.ForgetsTooMuch(key.Hash) == true;
        }
    }

    /// <summary>Stores the outcome of a key for which <see cref="Find"/> returned null.</summary>
    public void Record(IdempotencyKey key, Entry entry, ReadOnlyMemory<byte> outcome)
    {
        if (_clients is null)
        {
            _table.Record(key, entry, outcome.Span);
            return;
        }

        lock (_lock)
        {
            Add(key.Hash, entry, outcome);
        }
    }

    /// <summary>Ends each transaction: saves the keys if many are unsaved, or if the log has grown long since the last save.</summary>
    public void Write(long last)
    {
        var unsavedKeys = _clients?.Unsaved + _relays?.Unsaved;
        var entriesSinceSave = last - SavedThrough;
        if (unsavedKeys >= savedAtOnce || entriesSinceSave >= 4 * savedAtOnce)
        {
            SaveThrough(last, last);
        }
    }

    /// <summary>
    /// Reads the keys that are only in the log, so that the entries up to an index can be removed. Returns the bytes of the keys that
    /// <see cref="SaveThrough"/> will save.
    /// </summary>
    public long PrepareTrim(long index)
    {
        lock (_lock)
        {
            Load();
            return index > SavedThrough ? _clients!.UnsavedBytes + _relays!.UnsavedBytes : 0;
        }
    }

    /// <summary>Saves the keys of entries that are trimmed in this transaction.</summary>
    /// <param name="last">The last applied entry.</param>
    public void SaveThrough(long index, long last)
    {
        lock (_lock)
        {
            Load();
        }

        if (index > SavedThrough)
        {
            _clients!.Save(last);
            _relays!.Save(last);
        }
    }

    /// <summary>Searches the keys of clients, then those of relays, then those from earlier levels. The caller holds the lock.</summary>
    private Outcome? FindLoaded(IdempotencyKey key, long now)
    {
        if (_clients?.Find(key.Hash, now) is { } ofClient)
        {
            return ofClient;
        }

        if (key.Hash.IsRelays && _relays?.Find(key.Hash, now) is { } ofRelay)
        {
            return ofRelay;
        }

        if (_table.Find(key, now) is { } ofEarlierLevel)
        {
            return ofEarlierLevel;
        }

        var mayBeForgotten = key.Hash.IsRelays && key.Hash.MadeAt <= _relays?.ForgottenThrough(now);
        return mayBeForgotten ? new Outcome.KeyForgotten() : null;
    }

    /// <summary>Loads the keys. The caller holds the lock, so that no other thread sees half of the keys.</summary>
    private void Load()
    {
        if (!_isLoaded && FileFormat.Of(connection).HasKeysInMemory)
        {
            SavedKeys.Check(connection);
            _clients = new(connection, Tables[0], IdempotencyTable.Lifetime, most);
            _relays = new(connection, Tables[1], RelayLifetime, most);
            ReadLog(Math.Max(SavedThrough!.Value, LogTable.BaseOf(connection)) + 1);
        }

        _isLoaded = true;
        AreInMemory = _clients is not null && _table.IsEmpty;
    }

    /// <summary>
    /// Reads the keys of applied entries from the log. Throws <see cref="DamagedStateException"/> if that may lose a key.
    /// </summary>
    private void ReadLog(long first)
    {
        if (first > _applied)
        {
            return;
        }

        using var entries = new EntryReader(connection);
        using var rows = new SqliteStatement(connection, OutcomeRow.Query);
        var outcomes = new Dictionary<long, Outcome>();
        rows.Bind(1, first);
        while (rows.Step())
        {
            OutcomeRow.Read(rows, outcomes);
        }

        for (var index = first; index <= _applied; index++)
        {
            var outcome = outcomes.GetValueOrDefault(index);
            if (outcome is not null && !IsFirst(outcome))
            {
                continue;
            }

            var entry = entries.ReadIntact(index);
            var key = entry?.Kind == EntryKind.Command ? CommandCodec.Decode(entry.Payload).Key : null;
            if (entry is null || (key is not null && outcome is null))
            {
                Skip(index);
            }
            else if (key is not null)
            {
                Add(key.Hash, entry, OutcomeCodec.Encode(outcome!));
            }
        }
    }

    private void Skip(long index)
    {
        if (EntrySkipped is null)
        {
            throw new DamagedStateException($"The log entry at index {index} is damaged, so its idempotency record is unknown.");
        }

        EntrySkipped(index);
    }

    /// <summary>Returns whether this is the outcome of the first request with a key. Only that outcome is stored.</summary>
    public static bool IsFirst(Outcome outcome) =>
        outcome is not (Outcome.Stale or Outcome.Replayed or Outcome.KeyMismatch or Outcome.KeyForgotten);

    private void Add(KeyHash key, Entry entry, ReadOnlyMemory<byte> outcome)
    {
        var belongsToRelays = key.IsRelays && key.MadeAt <= entry.Timestamp + MaxAhead;
        var keys = belongsToRelays ? _relays! : _clients!;
        if (entry.Index > keys.SavedThrough)
        {
            keys.Add(key, entry.Position, entry.Timestamp, outcome);
        }
    }
}
