using System.Collections.Immutable;
using RestReplicas.Storage.BulkChanges;
using RestReplicas.Storage.Constraints;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Revocations;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.State;

/// <summary>
/// Applies entries to the state. An outcome depends only on the entry and the state before it, so it is the same on every
/// node. Used inside transactions of the writer thread, which also save the applied position.
/// </summary>
internal sealed class StateMachine
{
    private readonly RunningDigest _digest = new();
    private readonly RemovalTable _removals;
    private readonly CollectionCounts _counts;
    private readonly DocumentTable _documents;
    private readonly IndexTable _indexes;
    private readonly ConstraintTable _constraints;
    private readonly UniqueEntryTable _uniqueEntries;
    private readonly RevocationTable _revocations;
    private readonly BulkRecordTable _bulkRecords;
    private readonly UniqueIndexBuilder _uniqueIndexes;
    private readonly OutcomeRow _outcomeRow = new();
    private readonly List<(string Collection, string Id)> _changed = [];
    private readonly SqliteConnection _connection;
    private readonly SqliteStatement _outcomes;
    private readonly SqliteStatement _position;
    private readonly SqliteStatement _applied;
    private FileFormat _format;

    /// <param name="skipsKeptValues">See <see cref="UniqueEntryTable.SkipsKeptValues"/>.</param>
    public StateMachine(SqliteConnection connection, HistoryOptions? history = null, bool skipsKeptValues = true)
    {
        _connection = connection;
        Indexes = new(connection);
        _removals = new(connection);
        _counts = new(connection);
        Erasures = new(connection);
        var rows = new DocumentRow.Writer(connection);
        History = new(connection, history ?? new HistoryOptions(), rows, _removals);
        _constraints = new(connection, _digest);
        _uniqueEntries = new(connection, _digest, _constraints, _removals) { SkipsKeptValues = skipsKeptValues };
        _documents = new(connection, rows, _digest, Indexes, _uniqueEntries, _removals, History, _counts, Erasures);
        _indexes = new(connection, _digest, Indexes);
        _uniqueIndexes = new(connection, _indexes, _constraints, _uniqueEntries, _removals);
        Keys = new(connection, _digest);
        _revocations = new(connection, _digest);
        _bulkRecords = new(connection, _digest);
        _outcomes = connection.Prepare("INSERT INTO outcomes (last, first, outcomes) VALUES (?1, ?2, ?3)");
        _position = connection.Prepare("UPDATE applied SET idx = ?1, term = ?2, digest = ?3");
        _applied = connection.Prepare("SELECT term, idx, digest FROM applied");
        Load();
    }

    public Position Last { get; private set; }

    public long LastIndex => Last.Index;

    /// <summary>Documents changed since <see cref="Begin"/>.</summary>
    public IReadOnlyList<(string Collection, string Id)> Changed => _changed;

    /// <summary>The contents of indexes, updated with each applied entry.</summary>
    public IndexContents Indexes { get; }

    /// <summary>Size of the last entry's outcome in the file, in bytes.</summary>
    public int OutcomeBytes { get; private set; }

    /// <summary>The weight of the last entry.</summary>
    public WriteWeight Weight { get; private set; }

    /// <summary>The digest of the state at <see cref="LastIndex"/>.</summary>
    public StateDigest Digest => new(LastIndex, _digest.Value);

    /// <summary>The state at <see cref="Last"/>, as readers see it after the commit. Throws <see cref="DamagedStateException"/>.</summary>
    public CommittedState State => new(Last, _format, _removals.Hidden, Constraints, Revocations, Erasures.LastIndex);

    public IdempotencyKeys Keys { get; }

    public HistoryWriter History { get; }

    public ErasureTable Erasures { get; }

    /// <inheritdoc cref="RevocationTable.Keys"/>
    public ImmutableHashSet<string> Revocations => _revocations.Keys;

    private ConstraintSet Constraints => _constraints.Constraints;

    /// <summary>Tells the state check about every change.</summary>
    public void Attach(RowChanges changes) => _digest.Changes = changes;

    /// <summary>Starts a batch of entries inside a transaction.</summary>
    public void Begin()
    {
        _outcomeRow.Begin(LastIndex + 1);
        _changed.Clear();
    }

    // Step 7 of a write (PROTOCOL.md, The life of a write): evaluates the conditions, and applies the changes.
    public AppliedEntry Apply(Entry entry)
    {
        Ensure.That(entry.Index == LastIndex + 1, "entries are applied without gaps");
        _digest.Index = entry.Index;
        var before = _removals.Hidden.Now;
        _removals.Advance(entry.Timestamp);
        if (entry.Kind == EntryKind.Configuration)
        {
            Raise(entry);
            SaveKeysAtRestore(entry);
        }
        else if (entry.Kind == EntryKind.Noop)
        {
            Keys.Prepare(entry.Timestamp);
        }

        if (_format.HasBulkRecords)
        {
            _bulkRecords.RemoveExpired(entry.Timestamp);
        }

        var command = entry.Kind == EntryKind.Command ? CommandCodec.Decode(entry.Payload) : null;
        History.Begin(entry, before, command);
        var (outcome, encoded) = entry.Kind switch
        {
            EntryKind.Noop or EntryKind.Configuration => default,
            EntryKind.Command => Apply(command!, entry),
            _ => throw new InvariantBrokenException($"the entry at {entry.Position} is of a known kind"),
        };
        _outcomeRow.Add(encoded.Span);
        Last = entry.Position;
        OutcomeBytes = encoded.Length;
        Weight = command is null ? WriteWeight.Least : WriteWeight.Of(command.Changes, entry.Payload.Length);
        return new(entry.Position, entry.Kind, outcome);
    }

    /// <summary>Ends a batch: writes the counts, keys, outcomes and position of all its entries. The caller commits.</summary>
    public void Finish()
    {
        _counts.Write();
        History.Finish();
        Keys.Write(LastIndex);
        _outcomeRow.Write(_outcomes, LastIndex);
        _position.Bind(1, LastIndex).Bind(2, Last.Term.Value).Bind(3, _digest.Sum).Run();
    }

    /// <summary>Loads the applied position and the digest from the database, at the start and after a rollback.</summary>
    public void Load()
    {
        _applied.Step();
        Last = new Position(new Term(_applied.Long(0)), _applied.Long(1));
        var digest = _applied.Sum(2);
        _applied.Reset();
        var hasLostEntries = _digest.Index != LastIndex;
        _digest.Load(LastIndex, digest);
        _format = FileFormat.Of(_connection);
        _counts.Discard();
        _removals.Load();
        History.Load();
        Erasures.Load();
        _constraints.Reset();
        _revocations.Reset();
        _bulkRecords.Reset();
        Indexes.Reset();

        // Reload the keys only if the rollback affected them: there may be a million, and a leader must know them while a job finds no
        // space every second.
        if (hasLostEntries || !Keys.AreSavesStored())
        {
            Keys.Reload(LastIndex);
        }
    }

    /// <summary>
    /// Writes a row of keys after a restore, so that a missing earlier row is detected. Without this row, <see cref="SavedKeys"/> accepts
    /// keys that end before the restore.
    /// </summary>
    private void SaveKeysAtRestore(Entry configuration)
    {
        if (configuration.Term.Value - Last.Term.Value >= LogTable.RestoreTermGap)
        {
            Keys.SaveThrough(configuration.Index, configuration.Index);
        }
    }

    private void Raise(Entry entry)
    {
        if (DatabaseFormat.Raise(_connection, ClusterConfiguration.Decode(entry.Payload.Span, OfferedLevel.Value).Level))
        {
            if (!_format.HasKeysInMemory)
            {
                Keys.Begin(entry.Index);
            }

            _format = FileFormat.Of(_connection);
            History.Load();
            Erasures.Load();
            Indexes.Reset();
        }
    }

    private (Outcome Outcome, ReadOnlyMemory<byte> Encoded) Apply(Command command, Entry entry)
    {
        var known = Keys.Find(command.Key, entry.Timestamp);
        var outcome = known ?? ApplyChanges(command, entry);
        var encoded = OutcomeCodec.Encode(outcome);
        if (command.Key is { } key && IdempotencyKeys.IsFirst(outcome))
        {
            Keys.Record(key, entry, encoded);
        }

        return (outcome, encoded);
    }

    private Outcome ApplyChanges(Command command, Entry entry) => command.Changes switch
    {
        [Change.RevokeKey, ..] => _revocations.Apply(command.Changes),
        [Change.PutIndex put] => _uniqueIndexes.Apply(put, entry),
        [Change.DeleteIndex deletion] => DeleteIndex(deletion, entry),
        [Change.DeleteAll empty] => Empty(empty, entry),
        [ConstraintChange.PutUniqueIndex put] => _uniqueIndexes.Apply(put, entry),
        [ConstraintChange.CheckUniqueIndex step] => _uniqueIndexes.Apply(step),
        [ConstraintChange.RemoveUniqueEntries removal] => _uniqueEntries.Apply(removal),
        [ConstraintChange schema] => _constraints.ChangeSchema(schema, entry),
        [.., Change.AdvanceRecord advance] => ApplyStep(command, advance, entry),
        _ => ApplyDocuments(command, entry),
    };

    /// <summary>Changes the documents of a bulk change's step and advances its record: both, or neither.</summary>
    private Outcome ApplyStep(Command command, Change.AdvanceRecord advance, Entry entry)
    {
        var documents = command.Changes.SkipLast(1).ToList();
        if (!_bulkRecords.Allows(advance, entry.Timestamp))
        {
            return new Outcome.Stale(documents.Count);
        }

        var outcome = ApplyDocuments(command with { Changes = documents }, entry);
        if (outcome is Outcome.Done)
        {
            _bulkRecords.Apply(advance, entry, hasChanges: documents.Count > 0);
        }

        return outcome;
    }

    /// <summary>Deletes an index. The history has only plain indexes, because a restore must not bring a constraint back.</summary>
    private Outcome DeleteIndex(Change change, Entry entry)
    {
        if (Constraints[change.Collection].Find(change.Id) is null)
        {
            History.KeepIndex(change);
        }
        else
        {
            _constraints.Remove(change.Collection, change.Id);
        }

        return _indexes.Apply(change, entry);
    }

    private Outcome.Done Empty(Change.DeleteAll empty, Entry entry)
    {
        var removed = _documents.Empty(empty.Collection, entry);
        var names = empty.KeepsIndexes ? [] : _indexes.NamesIn(empty.Collection);
        foreach (var name in names.Where(name => Constraints[empty.Collection].Find(name) is null))
        {
            DeleteIndex(new Change.DeleteIndex(empty.Collection, name), entry);
        }

        return Outcome.Done.OfEmptying(removed);
    }

    /// <summary>Applies all changes or none: every change is checked before the first one is applied.</summary>
    private Outcome ApplyDocuments(Command command, Entry entry)
    {
        var changes = command.Changes;
        var found = new DocumentRow.Header?[changes.Count];
        for (var i = 0; i < found.Length; i++)
        {
            var change = changes[i];
            found[i] = _documents.Find(change);
            if (Check(change, i, _documents.VisibleVersion(change, found[i])) is { } refusal)
            {
                return refusal;
            }
        }

        // The leader leaves conflicts out of a bulk change's step. If the step still has a conflict, the leader has to compute the step
        // again.
        if (_uniqueEntries.Update(command, found) is { } conflict)
        {
            return command.Kind == CommandKind.BulkChange ? new Outcome.Stale(0) : conflict;
        }

        var results = new ChangeResult[found.Length];
        var ids = new string[found.Length];
        for (var i = 0; i < results.Length; i++)
        {
            var change = changes[i];
            results[i] = _documents.Apply(change, found[i], entry, command.Author.Span);
            ids[i] = change.Id;
            _changed.Add((change.Collection, change.Id));
        }

        return new Outcome.Done(results, ids);
    }

    /// <summary>Returns the refusal of a change; null if the change can be applied.</summary>
    private Outcome? Check(Change change, int number, Position? version)
    {
        if (!Condition.Holds(change.Condition, version))
        {
            var isOfLeader = change.Condition is Condition.Unchanged or Condition.ValueIsFree;
            return isOfLeader ? new Outcome.Stale(number) : new Outcome.PreconditionFailed(number, version);
        }

        return change switch
        {
            { Condition: Condition.ValueIsFree value } when !_uniqueEntries.IsFree(change, value) => new Outcome.Stale(number),
            Change.Put put when put.Schema != Constraints[put.Collection].Schema => new Outcome.Stale(number),
            Change.Invalid invalid when invalid.Schema != Constraints[invalid.Collection].Schema => new Outcome.Stale(number),
            Change.Invalid invalid => new Outcome.SchemaViolation(number, invalid.Violations),
            Change.Delete when version is null => new Outcome.NotFound(number),
            Change.Check { Refusal: Refusal.NotFound } => new Outcome.NotFound(number),
            Change.Check { Refusal: Refusal.PreconditionFailed } => new Outcome.PreconditionFailed(number, version),
            Change.Check { Refusal: Refusal.PatchFailed(var error) } => new Outcome.PatchFailed(number, version!.Value, error),
            _ => null,
        };
    }
}
