using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Idempotency;

/// <summary>
/// The outcomes of the latest requests with an Idempotency-Key, in order. Keys are looked up in memory, and saved in rows of some thousand
/// (<see cref="IdempotencyKeys"/>).
/// <para>
/// A key is forgotten when it is older than a limit, by the timestamps of entries, or when the maximum number of newer keys is known. Both
/// depend only on the applied entries, so all nodes know the same keys. They may save and delete rows at different times.
/// </para>
/// </summary>
internal sealed class RecentKeys
{
    private readonly TimeSpan _longest;
    private readonly int _most;
    private readonly SqliteStatement _row;
    private readonly SqliteStatement _save;
    private readonly SqliteStatement _delete;

    private readonly KeyIndex _index;

    /// <summary>The keys that are not saved yet, encoded as in the row that will contain them.</summary>
    private readonly ByteWriter _new = new();
    private long _forgotten;

    /// <summary>Loads the saved keys. Throws <see cref="DamagedStateException"/>.</summary>
    public RecentKeys(SqliteConnection connection, string table, TimeSpan longest, int most)
    {
        _longest = longest;
        _most = most;
        _index = new KeyIndex(most);
        _row = connection.Prepare(SelectFrom(table) + " WHERE last >= ?1 ORDER BY last LIMIT 1");
        _save = connection.Prepare($"INSERT INTO {table} (last, after, forgotten, hash, keys) VALUES (?1, ?2, ?3, ?4, ?5)");
        _delete = connection.Prepare($"DELETE FROM {table} WHERE last < ?1");
        using var rows = new SqliteStatement(connection, SelectFrom(table) + " ORDER BY last");
        while (rows.Step())
        {
            Load(new Row(rows).Verified());
        }
    }

    /// <summary>The index up to which the keys of all entries are saved.</summary>
    public long SavedThrough { get; private set; }

    /// <summary>The number of keys that are not saved yet.</summary>
    public int Unsaved { get; private set; }

    /// <summary>The size of the keys that are not saved yet.</summary>
    public long UnsavedBytes => _new.Written.Length;

    /// <summary>Whether the file has the row that was saved last. It lacks that row after a rollback.</summary>
    public bool IsLastSaveStored()
    {
        var isStored = SavedThrough == 0 || _row.Bind(1, SavedThrough).Step();
        _row.Reset();
        return isStored;
    }

    /// <summary>Forgets old keys. Returns the latest time at which a relay made one of the forgotten keys; 0 if there is none.</summary>
    public long ForgottenThrough(long now)
    {
        Forget(now);
        return _forgotten;
    }

    /// <summary>Returns the outcome for a key; null if the key is not known.</summary>
    public Outcome? Find(KeyHash key, long now)
    {
        Forget(now);
        if (_index.Find(key) is not { } index)
        {
            return null;
        }

        // Compare the whole name, because the index compares only half of it.
        var found = Read(index);
        if (found.Key.Name != key.Name)
        {
            return null;
        }

        if (found.Key.Request != key.Request)
        {
            return new Outcome.KeyMismatch();
        }

        return new Outcome.Replayed(found.At, OutcomeCodec.Decode(found.Outcome));
    }

    /// <summary>
    /// Returns whether a key that a relay has just made counts as forgotten by mistake: it is unknown, and a forgotten key was made at the
    /// same time or later. False if the maximum number of keys is known, because keys are then forgotten early.
    /// </summary>
    public bool ForgetsTooMuch(KeyHash key) => key.MadeAt <= _forgotten && _index.Count < _most && !Contains(key);

    /// <summary>Whether the key is known, or was until recently.</summary>
    public bool Contains(KeyHash key) => _index.Find(key) is not null;

    /// <summary>Adds a key for which <see cref="Find"/> returned null.</summary>
    public void Add(KeyHash key, Position at, long timestamp, ReadOnlyMemory<byte> outcome)
    {
        new Record(at, timestamp, key, outcome).Write(_new);
        _index.Add(key, at.Index, timestamp);
        Unsaved++;
    }

    /// <summary>
    /// Saves the keys that were added since the last call, and deletes rows whose keys are all forgotten. The caller commits.
    /// </summary>
    public void Save(long last)
    {
        if (last <= SavedThrough)
        {
            return;
        }

        var keys = _new.Written.Span;
        var hash = RowHash.OfKeys(last, SavedThrough, _forgotten, keys);
        _save.Bind(1, last).Bind(2, SavedThrough).Bind(3, _forgotten).Bind(4, hash).Bind(5, keys).Run();
        var firstNeeded = _index.Count > 0 ? Math.Min(_index.Oldest.Index, last) : last;
        _delete.Bind(1, firstNeeded).Run();
        _new.Clear();
        SavedThrough = last;
        Unsaved = 0;
    }

    /// <summary>The query for all rows of a table, with the columns of <see cref="Row"/>.</summary>
    public static string SelectFrom(string table) => $"SELECT {Row.Columns} FROM {table}";

    /// <summary>Returns the keys of a row with other outcomes.</summary>
    public static ReadOnlyMemory<byte> WithOutcomes(Row row, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> replace)
    {
        var keys = new ByteReader(row.Keys.ToArray());
        var replaced = new ByteWriter();
        while (!keys.AtEnd)
        {
            var record = Record.Read(keys);
            (record with { Outcome = replace(record.Outcome) }).Write(replaced);
        }

        return replaced.Written;
    }

    /// <summary>Disposes the statements, before another instance for the same table replaces this one.</summary>
    public void Close()
    {
        _row.Dispose();
        _save.Dispose();
        _delete.Dispose();
    }

    /// <summary>Adds the keys of a saved row to the index.</summary>
    private void Load(Row row)
    {
        SavedThrough = row.Last;
        _forgotten = Math.Max(_forgotten, row.Forgotten);
        var keys = new ByteReader(row.Keys.ToArray());
        while (!keys.AtEnd)
        {
            var record = Record.Read(keys);
            _index.Add(record.Key, record.At.Index, record.Timestamp);
        }
    }

    private void Forget(long now)
    {
        while (_index.Count > 0)
        {
            var oldest = _index.Oldest;
            var isExpired = now - oldest.Timestamp >= (long)_longest.TotalMilliseconds;
            if (!isExpired && _index.Count <= _most)
            {
                return;
            }

            _forgotten = Math.Max(_forgotten, oldest.MadeAt);
            _index.ForgetOldest();
        }
    }

    private Record Read(long index)
    {
        var rest = new ByteReader(index <= SavedThrough ? ReadSavedKeys(index) : _new.Written);
        while (!rest.AtEnd)
        {
            var record = Record.Read(rest);
            if (record.At.Index == index)
            {
                return record;
            }
        }

        throw DamageEvidence.Key(index);
    }

    /// <summary>Returns the keys of the row that contains an entry.</summary>
    private byte[] ReadSavedKeys(long index)
    {
        try
        {
            return _row.Bind(1, index).Step() ? new Row(_row).Verified().Keys.ToArray() : [];
        }
        finally
        {
            _row.Reset();
        }
    }

    /// <summary>The current row of a statement that selects <see cref="Columns"/>: the keys of a range of entries.</summary>
    public readonly struct Row(SqliteStatement row)
    {
        /// <summary>The first columns, which are enough for <see cref="Last"/> and <see cref="After"/>.</summary>
        public const string RangeColumns = "last, after";

        public const string Columns = $"{RangeColumns}, forgotten, hash, keys";

        /// <summary>The last index of the range.</summary>
        public long Last => row.Long(0);

        /// <summary>The index before the range.</summary>
        public long After => row.Long(1);

        /// <summary>The value of <see cref="ForgottenThrough"/> when the row was saved.</summary>
        public long Forgotten => row.Long(2);

        public UInt128 StoredHash => row.Sum(3);

        /// <summary>An encoded <see cref="Record"/> for each key, in order.</summary>
        public ReadOnlySpan<byte> Keys => row.Blob(4);

        public bool IsIntact => RowHash.OfKeys(Last, After, Forgotten, Keys) == StoredHash;

        /// <summary>Returns this row. Throws <see cref="DamagedStateException"/> if it does not match its hash.</summary>
        public Row Verified() => IsIntact ? this : throw DamageEvidence.Key(Last);
    }

    /// <param name="Outcome">The encoded outcome.</param>
    private readonly record struct Record(Position At, long Timestamp, KeyHash Key, ReadOnlyMemory<byte> Outcome)
    {
        public static Record Read(ByteReader keys) => new(keys.Position(), keys.Long(), keys.Key(), keys.Blob());

        public void Write(ByteWriter keys)
        {
            keys.Position(At);
            keys.Long(Timestamp);
            keys.Key(Key);
            keys.Blob(Outcome.Span);
        }
    }
}
