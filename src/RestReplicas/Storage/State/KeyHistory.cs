using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Hashes;

namespace RestReplicas.Storage.State;

/// <summary>
/// The outcomes of the latest requests with an Idempotency-Key, in order. Keys are looked up in memory, and saved in rows of some thousand
/// (<see cref="IdempotencyKeys"/>).
/// <para>
/// A key is forgotten when it is older than a limit, by the timestamps of entries, or when the maximum number of newer keys is known. Both depend
/// only on the applied entries, so all nodes know the same keys. They may save and delete rows at different times.
/// </para>
/// </summary>
internal sealed class KeyHistory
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

    /// <summary>Throws <see cref="DamagedStateException"/>.</summary>
    public KeyHistory(SqliteConnection connection, string table, TimeSpan longest, int most)
    {
        (_longest, _most, _index) = (longest, most, new(most));
        _row = connection.Prepare(SelectFrom(table) + " WHERE last >= ?1 ORDER BY last LIMIT 1");
        _save = connection.Prepare($"INSERT INTO {table} (last, after, forgotten, hash, keys) VALUES (?1, ?2, ?3, ?4, ?5)");
        _delete = connection.Prepare($"DELETE FROM {table} WHERE last < ?1");
        using var rows = new SqliteStatement(connection, SelectFrom(table) + " ORDER BY last");
        while (rows.Step())
        {
            Check(rows);
            if (SavedThrough > 0 && rows.Long(1) != SavedThrough)
            {
                throw new DamagedStateException($"The idempotency records of the entries from index {SavedThrough + 1} to {rows.Long(1)} are missing.");
            }

            (SavedThrough, _forgotten) = (rows.Long(0), Math.Max(_forgotten, rows.Long(2)));
            for (var keys = new ByteReader(rows.Blob(4).ToArray()); !keys.AtEnd;)
            {
                var record = Record.Read(keys);
                _index.Add(record.Key, record.At.Index, record.Timestamp);
            }
        }
    }

    /// <summary>The index up to which the keys of all entries are saved.</summary>
    public long SavedThrough { get; private set; }

    /// <summary>The number of keys that are not saved yet.</summary>
    public int Unsaved { get; private set; }

    /// <summary>Forgets old keys. Returns the latest time at which a relay made one of the forgotten keys; 0 if there is none.</summary>
    public long ForgottenThrough(long now)
    {
        Forget(now);
        return _forgotten;
    }

    /// <summary>Returns null if the key is not known.</summary>
    public Outcome? Find(KeyHash key, long now)
    {
        Forget(now);
        Record? stored = _index.Find(key) is { } index ? Read(index) : null;
        if (stored is not { } found || found.Key.Name != key.Name)
        {
            return null;
        }

        return found.Key.Request == key.Request ? new Outcome.Replayed(found.At, OutcomeCodec.Decode(found.Outcome)) : new Outcome.KeyMismatch();
    }

    /// <summary>
    /// Returns whether a key that a relay has just made counts as forgotten by mistake: it is unknown, and a forgotten key was made at the same time
    /// or later. False if the history is full, because keys are then forgotten early.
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

    /// <summary>Saves the keys that were added since the last call, and deletes rows whose keys are all forgotten. The caller commits.</summary>
    public void Save(long last)
    {
        _save.Bind(1, last).Bind(2, SavedThrough).Bind(3, _forgotten).Bind(4, RowHash.OfKeys(last, SavedThrough, _forgotten, _new.Written.Span)).Bind(5, _new.Written.Span).Run();
        _delete.Bind(1, _index.Count > 0 ? Math.Min(_index.Oldest.Index, last) : last).Run();
        _new.Clear();
        (SavedThrough, Unsaved) = (last, 0);
    }

    /// <summary>The columns that <see cref="IsIntact"/> needs, in its order.</summary>
    public static string SelectFrom(string table) => $"SELECT last, after, forgotten, hash, keys FROM {table}";

    public static bool IsIntact(SqliteStatement row) => RowHash.OfKeys(row.Long(0), row.Long(1), row.Long(2), row.Blob(4)) == row.Sum(3);

    /// <summary>Throws <see cref="DamagedStateException"/> if a row does not match its hash.</summary>
    public static void Check(SqliteStatement row)
    {
        if (!IsIntact(row))
        {
            throw DamageEvidence.Key(row.Long(0));
        }
    }

    /// <summary>Disposes the statements, before another history of the same table replaces this one.</summary>
    public void Close()
    {
        _row.Dispose();
        _save.Dispose();
        _delete.Dispose();
    }

    private void Forget(long now)
    {
        while (_index.Count > 0 && _index.Oldest is var oldest && (_index.Count > _most || now - oldest.Timestamp >= (long)_longest.TotalMilliseconds))
        {
            _forgotten = Math.Max(_forgotten, oldest.MadeAt);
            _index.ForgetOldest();
        }
    }

    private Record Read(long index)
    {
        var keys = _new.Written;
        if (index <= SavedThrough)
        {
            if (_row.Bind(1, index).Step())
            {
                Check(_row);
                keys = _row.Blob(4).ToArray();
            }

            _row.Reset();
        }

        for (var rest = new ByteReader(keys); !rest.AtEnd;)
        {
            if (Record.Read(rest) is var record && record.At.Index == index)
            {
                return record;
            }
        }

        throw DamageEvidence.Key(index);
    }

    /// <param name="Outcome">Encoded.</param>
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
