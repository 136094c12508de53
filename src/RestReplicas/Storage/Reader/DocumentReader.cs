using Dapper;
using RestReplicas.Model.Values;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Reader;

/// <summary>
/// Reads committed state. Can be used from any thread, concurrently with writes. Each method reads a single state and returns its applied
/// position. Throws <see cref="DamagedStateException"/> if data is damaged or cannot be read.
/// </summary>
public sealed partial class DocumentReader(DataDirectory directory, StorageOptions options) : IDisposable
{
    private readonly ReadConnectionPool _pool = new(directory, options.PooledReaders);

    /// <summary>Returns a time by which documents count as expired, even if the log has not reached it, in Unix milliseconds.</summary>
    public Func<long> ExpiryTime { get; init; } = () => 0;

    /// <summary>The last entry that readers see.</summary>
    public Position Applied => ReadLog((_, applied) => applied);

    /// <summary>The timestamp of the last entry that readers see. The states of all earlier restore points are final.</summary>
    public long Time => Read((_, state) => state.Hidden.Now);

    /// <summary>The index of the last entry that forgot versions; 0 if there is none. It rises before readers see that entry.</summary>
    public long LastErasure => directory.States.Newest.LastErasure;

    /// <summary>The collation of the newest state.</summary>
    public Collation Collation => directory.States.Newest.Format.Collation;

    public (Position Applied, StoredDocument? Document) Get(string collection, string id)
    {
        var cache = directory.States.Cache;
        var cachedState = cache.Current;
        if (cache.Find(cachedState, collection, id) is { } cached)
        {
            return (cachedState!.Position, Visible(cachedState, collection, cached));
        }

        var (state, document) = Use(reader => reader.FindDocument(collection, id));
        if (document is not null)
        {
            cache.Add(cachedState, state.Position, collection, document);
        }

        return (state.Position, Visible(state, collection, document));
    }

    /// <summary>Returns a document as long as it has a row, also if it has expired or its collection was emptied.</summary>
    public StoredDocument? GetEvenIfHidden(string collection, string id) => Use(reader => reader.FindDocument(collection, id)).Document;

    /// <summary>Returns the versions of documents in a single state; null for a document that does not exist.</summary>
    public (Position Applied, IReadOnlyList<Position?> Versions) Versions(IEnumerable<(string Collection, string Id)> names) =>
        Read((reader, state) => (state.Position, ReadVersions(reader.Connection, HiddenIn(state), names)));

    /// <summary>Collections that have documents, indexes or a schema, ordered by name.</summary>
    public (Position Applied, IReadOnlyList<(string Collection, long Count)> Collections) Collections() =>
        Read((reader, state) => (state.Position, ReadCollections(reader.Connection, state)));

    /// <summary>The indexes of a collection, ordered by name, with the progress of building them on this node.</summary>
    public (Position Applied, IReadOnlyList<StoredIndex> Indexes) Indexes(string collection) => Read((reader, state) =>
    {
        var size = CollectionCounts.Read(reader.Connection, collection);
        var indexes = LocalIndex.ReadAll(reader.Connection, collection);
        return (state.Position, indexes.ConvertAll(index => Describe(reader.Connection, index, size)));
    });

    /// <summary>Emptied collections that still have rows: the change feed reports these as deleted after the applied position.</summary>
    public (Position Applied, IEnumerable<string> Collections) Emptied() =>
        Read((_, state) => (state.Position, state.Hidden.Emptied.Keys));

    /// <inheritdoc cref="DueRemovals.Read"/>
    public DueRemovals ReadDue(long now, DueRemovals? before, int most) =>
        Read((reader, state) => DueRemovals.Read(reader.Connection, now, before, most, state.Constraints));

    /// <inheritdoc cref="PositionReader.MayHaveTerm"/>
    public bool MayHaveTerm(Term term) => ReadLog((reader, _) => PositionReader.MayHaveTerm(reader.Connection, term));

    /// <summary>Whether so many expired documents still have rows that counting documents takes long.</summary>
    public bool HasManyExpired() => Read((reader, state) => HiddenIn(state).HasManyExpired(reader.Connection));

    /// <summary>
    /// Whether the log or a document shows a write from before a time, in Unix milliseconds. Elections are no writes. May scan all
    /// documents.
    /// </summary>
    public bool HasWriteBefore(long time) => ReadLog((reader, applied) => reader.Connection.QuerySingle<bool>(
        """
        SELECT CASE
            WHEN (SELECT timestamp FROM log WHERE kind = @kind AND idx <= @index ORDER BY idx LIMIT 1) < @time THEN TRUE
            ELSE EXISTS (SELECT 1 FROM documents WHERE updated_at < @time)
        END
        """,
        new { time, kind = (int)EntryKind.Command, index = applied.Index }));

    public PositionState StateOf(Position position) => ReadState(position).State;

    public (Position Applied, PositionState State) ReadState(Position position) =>
        ReadLog((reader, applied) => (applied, PositionReader.StateOf(reader.Connection, applied, position)));

    /// <summary>Reads an entry for a peer whose copy is damaged. Null if this node has not applied it, or has no intact copy.</summary>
    public Entry? AppliedEntry(Position position)
    {
        if (StateOf(position) is not PositionState.Committed)
        {
            return null;
        }

        var entry = Use(reader => reader.Entries.ReadIntact(position.Index));
        return entry?.Position == position ? entry : null;
    }

    /// <summary>Whether the log has an applied entry at this position that empties a collection.</summary>
    public bool IsEmptying(Position position) =>
        AppliedEntry(position) is { Kind: EntryKind.Command } entry && CommandCodec.Decode(entry.Payload).Changes is [Change.DeleteAll];

    /// <summary>
    /// Reads the changes after a position: at most <paramref name="most"/> entries and <paramref name="maxBytes"/>, but at least one entry
    /// if there is one.
    /// </summary>
    public ChangeLogPage ReadChanges(Position since, int most, int maxBytes) => Use(reader =>
    {
        using var transaction = reader.Connection.BeginTransaction(deferred: true);
        var changes = reader.Changes.Read(since, most, maxBytes);
        transaction.Commit();
        return changes;
    });

    public void Dispose() => _pool.Dispose();

    private static List<Position?> ReadVersions(
        SqliteConnection connection, HiddenDocuments hidden, IEnumerable<(string Collection, string Id)> names)
    {
        using var find = new SqliteStatement(
            connection, $"SELECT {DocumentRow.Header.Columns} FROM documents WHERE collection = ?1 AND id = ?2");
        var versions = new List<Position?>();
        foreach (var (collection, id) in names)
        {
            var found = DocumentRow.Header.Find(find.Bind(1, collection).Bind(2, id));
            versions.Add(found is { } row && !hidden.Contains(collection, row.Version, row.ExpiresAt) ? row.Version : null);
        }

        return versions;
    }

    private List<(string Collection, long Count)> ReadCollections(SqliteConnection connection, CommittedState state)
    {
        var ofConstraints = state.Format.HasConstraints ? "UNION SELECT collection FROM rules" : "";
        var stored = connection.Query<(string Name, long Rows, bool IsDefined)>(
            $"""
            WITH defined AS (SELECT DISTINCT collection FROM indexes {ofConstraints})
            SELECT name, documents, name IN defined FROM collections
            UNION ALL SELECT collection, 0, 1 FROM defined WHERE collection NOT IN (SELECT name FROM collections)
            ORDER BY 1
            """);
        var expired = HiddenIn(state).CountExpired(connection);
        var collections = new List<(string, long)>();
        foreach (var (name, rows, isDefined) in stored)
        {
            var count = rows - expired.GetValueOrDefault(name);
            if (count > 0 || isDefined)
            {
                collections.Add((name, count));
            }
        }

        return collections;
    }

    private T Read<T>(Func<ReadConnection, CommittedState, T> read) => ReadLog((reader, applied) => read(reader, reader.StateAt(applied)));

    /// <summary>Reads with only the applied position, which works even if the state is damaged.</summary>
    private T ReadLog<T>(Func<ReadConnection, Position, T> read) => Use(reader => reader.InTransaction(read));

    private T Use<T>(Func<ReadConnection, T> read)
    {
        try
        {
            return _pool.Use(read);
        }
        catch (SqliteException e) when (DamageEvidence.Evidence(e) is { } damage)
        {
            throw new DamagedStateException(damage, e);
        }
    }

    /// <summary>Returns the document; null if it is hidden.</summary>
    private StoredDocument? Visible(CommittedState state, string collection, StoredDocument? document)
    {
        var hidden = document?.ExpiresAt is null ? state.Hidden : HiddenIn(state); // most reads need no clock
        return document is not null && hidden.Contains(collection, document.Version, document.ExpiresAt) ? null : document;
    }

    private HiddenDocuments HiddenIn(CommittedState state) =>
        ExpiryTime() is var time && time > state.Hidden.Now ? state.Hidden with { Now = time } : state.Hidden;
}
