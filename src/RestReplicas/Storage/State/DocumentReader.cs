using Dapper;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Past;

namespace RestReplicas.Storage.State;

/// <summary>
/// Reads committed state. Can be used from any thread, concurrently with writes. Each method reads a single state and
/// returns its applied position. Throws <see cref="DamagedStateException"/> if data is damaged or cannot be read.
/// </summary>
public sealed class DocumentReader(DataDirectory directory, StorageOptions options) : IDisposable
{
    private readonly ReadConnectionPool _pool = new(directory, options.PooledReaders);

    /// <summary>Called on the reading thread with the number of an index that does not match the documents.</summary>
    public Action<long>? IndexDamaged { get; init; }

    /// <summary>Called on the reading thread if a former version is damaged, with its collection and the index of the entry that ended it.</summary>
    public Action<string, long>? VersionDamaged { get; init; }

    /// <summary>The last entry that readers see.</summary>
    public Position Applied => Read((_, applied) => applied);

    /// <summary>The timestamp of the last entry that readers see. The states of all earlier moments are final.</summary>
    public long Time => Read((connection, _) => HiddenDocuments.Read(connection).Now);

    public (Position Applied, StoredDocument? Document) Get(string collection, string id)
    {
        var state = directory.Cache.Current;
        if (directory.Cache.Find(state, collection, id) is { } cached)
        {
            return (state!.Position, Visible(collection, cached));
        }

        var (applied, document) = ReadDocument(collection, id);
        if (document is not null)
        {
            directory.Cache.Add(state, applied, collection, document);
        }

        return (applied, Visible(collection, document));
    }

    /// <summary>Returns a document as it was at a moment.</summary>
    public (Position Applied, PastMoment At, StoredDocument? Document) Get(string collection, string id, PastBound at, CancellationToken cancelled)
    {
        var (applied, found) = List(new(collection, [Filter.Parse(".id", $"\"{id}\"", out _)!], new([]), null) { At = at, Limits = new(1, 1, 1) }, cancelled);
        return (applied, found.At!, found is ListResult.Page { Items: [var then] } ? then : null);
    }

    /// <summary>Returns the time of a bound. For a position, that is the first millisecond after the last moment before the position.</summary>
    public long TimeOf(PastBound at) => at.Position is null ? at.Time : Read((connection, _) => PastMoment.Find(connection, at, "").Time + 1);

    /// <summary>Returns the time when a missing document was deleted; 0 if it is unknown.</summary>
    public long DeletedAt(string collection, string id) => Read((connection, _) => connection.QueryFirstOrDefault<long>(
        """
        SELECT deleted_at FROM versions WHERE deleted_at IS NOT NULL AND collection = @collection AND id = @id
        UNION ALL SELECT e.timestamp FROM documents d JOIN emptied e ON e.collection = d.collection AND e.idx > d.idx WHERE d.collection = @collection AND d.id = @id ORDER BY 1
        """,
        new { collection, id }));

    /// <summary>Returns the versions of documents in a single state; null for a document that does not exist.</summary>
    public (Position Applied, IReadOnlyList<Position?> Versions) Versions(IEnumerable<(string Collection, string Id)> names) =>
        Read<(Position, IReadOnlyList<Position?>)>((connection, applied) => (applied,
        [
            .. names.Select(name => connection.Query<(long Term, long Index, byte[] Hash)>(
                "SELECT term, idx, hash FROM documents WHERE collection = @Collection AND id = @Id", new { name.Collection, name.Id })
                .Select(row => (Version: new Position(new(row.Term), row.Index), HashColumn.DecodeHashAndExpiry(row.Hash).ExpiresAt))
                .Where(row => !directory.Hidden.Contains(name.Collection, row.Version, row.ExpiresAt))
                .Select(row => (Position?)row.Version).FirstOrDefault()),
        ]));

    /// <summary>
    /// Reads one page of a list. If the bodies would exceed <see cref="StorageOptions.MaxPageBytes"/>, the page has fewer documents than its limit,
    /// but at least one.
    /// </summary>
    /// <exception cref="HistoryGoneException">The query is for a moment that is no longer stored.</exception>
    public (Position Applied, ListResult Result) List(ListQuery query, CancellationToken cancelled)
    {
        var (applied, at, result) = Execute(query, executor => executor.Read(), cancelled);
        return (applied, result with { At = at });
    }

    /// <summary>Adds up one page of the documents that match. The query must be in the order of ids.</summary>
    /// <param name="create">Creates an empty summary.</param>
    /// <exception cref="HistoryGoneException">The query is for a moment that is no longer stored.</exception>
    public (Position Applied, PastMoment? At, SummaryPage Result) Summarize(ListQuery query, Func<Summary> create, CancellationToken cancelled) =>
        Execute(query, executor => executor.Summarize(create), cancelled);

    private (Position Applied, PastMoment? At, T Result) Execute<T>(ListQuery query, Func<ListExecutor, T> execute, CancellationToken cancelled) => ReadState((reader, applied) =>
    {
        var connection = reader.Connection;
        query = query is not { Filters: [], Order.Paths: [] } && reader.HasInstants ? query.WithInstants() : query;
        var past = query.At is { } at ? PastMoment.Find(connection, at, query.Collection) : null;
        var distrusted = new HashSet<long>();
        while (true)
        {
            try
            {
                var pageBytes = Math.Min(options.MaxPageBytes, query.Limits.PageBytes);
                return (applied, past, execute(new(connection, query, directory.Hidden, distrusted, pageBytes, cancelled) { At = past }));
            }
            catch (DamagedVersionException e)
            {
                VersionDamaged?.Invoke(query.Collection, e.Through);
                throw new HistoryGoneException(null);
            }
            catch (DamagedIndexException e)
            {
                // The documents are intact, so read the list without this index.
                distrusted.Add(e.Number);
                IndexDamaged?.Invoke(e.Number);
            }
        }
    });

    /// <summary>Collections that have documents or indexes, ordered by name.</summary>
    public (Position Applied, IReadOnlyList<(string Collection, long Count)> Collections) Collections() =>
        Read<(Position, IReadOnlyList<(string, long)>)>((connection, applied) =>
        {
            var collections = connection.Query<(string Name, long Rows, bool HasIndex)>(
                """
                SELECT name, documents, name IN (SELECT collection FROM indexes) FROM collections
                UNION ALL SELECT DISTINCT collection, 0, 1 FROM indexes WHERE collection NOT IN (SELECT name FROM collections) ORDER BY 1
                """).AsList();
            var expired = directory.Hidden.CountExpired(connection);
            return (applied, [.. collections.Select(c => (c.Name, Count: c.Rows - expired.GetValueOrDefault(c.Name), c.HasIndex)).Where(c => c.Count > 0 || c.HasIndex).Select(c => (c.Name, c.Count))]);
        });

    /// <summary>
    /// Returns the collections that had documents at a moment, ordered by name. A count is null if it is no longer known, or if counting would exceed the
    /// limits.
    /// </summary>
    public (Position Applied, PastMoment At, IReadOnlyList<(string Collection, long? Count)> Collections) Collections(PastBound at, ListLimits limits, CancellationToken cancelled) =>
        Read((connection, applied) =>
        {
            var (past, left, found) = (PastMoment.Find(connection, at, ""), limits.Rows, new List<(string, long?)>());
            var names = connection.Query<(string, long)>("""
                SELECT name, max(first) FROM (
                    SELECT name, 0 AS first FROM collections UNION ALL SELECT collection, 0 FROM emptied
                    UNION ALL SELECT collection, first FROM histories WHERE collection <> '' AND collection NOT LIKE '%/%')
                GROUP BY name ORDER BY name
                """).AsList();
            foreach (var (name, first) in names)
            {
                if (first > past.Before.Index)
                {
                    found.Add((name, null));
                    continue;
                }

                var query = new ListQuery(name, [], new([]), null) { At = at, IsCounted = true, Limits = limits with { Documents = 1, Rows = Math.Max(1, left) } };
                var page = (ListResult.Page)new ListExecutor(connection, query, directory.Hidden, new HashSet<long>(), long.MaxValue, cancelled) { At = past }.Read();
                left -= (int)page.Cost.Rows;
                if (page.Count is not { Documents: 0, IsExact: true })
                {
                    found.Add((name, page.Count is { IsExact: true, Documents: var count } ? count : null));
                }
            }

            return (applied, past, (IReadOnlyList<(string, long?)>)found);
        });

    /// <summary>Returns the known names and paths of indexes that a collection had at a moment and does not have at present.</summary>
    public IEnumerable<(string Name, string Path)> FormerIndexes(string collection, PastBound at)
    {
        try
        {
            var present = Indexes(collection).Indexes.Select(index => index.Name).ToHashSet();
            var then = List(new(PastMoment.IndexesOf(collection), [], new([]), null) { At = at, Limits = new(IndexTable.MaxIndexes, 100_000, 1 << 20) }, CancellationToken.None).Result;
            return ((ListResult.Page)then).Items.Where(index => !present.Contains(index.Id)).Select(index => (index.Id, Encoding.UTF8.GetString(index.Body)));
        }
        catch (HistoryGoneException)
        {
            return [];
        }
    }

    /// <summary>Emptied collections that still have rows: the change feed reports these as deleted after the applied position.</summary>
    public (Position Applied, IEnumerable<string> Collections) Emptied() =>
        Read((connection, applied) => (applied, HiddenDocuments.Read(connection).Emptied.Keys));

    /// <summary>
    /// Returns the hidden documents that the leader has to remove next: first those of emptied collections, then those that had expired at
    /// <paramref name="now"/>.
    /// </summary>
    /// <param name="before">The previous result, if all its documents have been removed; otherwise null.</param>
    public DueRemovals ReadDue(long now, DueRemovals? before, int most) => Read((connection, _) =>
    {
        if (Schema.LevelOf(connection) < ClusterLevel.Expiry)
        {
            return new DueRemovals([], null, null);
        }

        if (connection.QueryFirstOrDefault<(string? Collection, long Index)>("SELECT collection, idx FROM removals WHERE at = 0") is { Collection: { } collection } emptied)
        {
            var note = new Change.RemoveHidden(collection, "", new(new(0), emptied.Index));
            var after = before?.Emptied == note ? before.Due[^1].Id : "";
            var rows = connection.Query<(string Id, long Term, long Index)>(
                "SELECT id, term, idx FROM documents WHERE collection = @collection AND id > @after AND idx < @Index ORDER BY id LIMIT @most",
                new { collection, after, emptied.Index, most }).Select(row => new Change.RemoveHidden(collection, row.Id, new(new(row.Term), row.Index))).ToList();
            return new DueRemovals(rows is [] ? [note] : rows, note, 0);
        }

        var expired = connection.Query<(string Collection, string Id, long Term, long Index)>(
            """
            SELECT r.collection, r.id, d.term, d.idx FROM (SELECT * FROM removals WHERE at <= @now ORDER BY at LIMIT @most) r
            JOIN documents d ON d.collection = r.collection AND d.id = r.id
            """,
            new { now, most }).Select(row => new Change.RemoveHidden(row.Collection, row.Id, new(new(row.Term), row.Index))).ToList();
        return new DueRemovals(expired, null, connection.QuerySingle<long?>("SELECT min(at) FROM removals"));
    });

    /// <summary>The indexes of a collection, ordered by name, with the progress of building them on this node.</summary>
    public (Position Applied, IReadOnlyList<StoredIndex> Indexes) Indexes(string collection) =>
        Read<(Position, IReadOnlyList<StoredIndex>)>((connection, applied) => (applied, ReadIndexes(connection, collection)));

    public PositionState StateOf(Position position) => ReadState(position).State;

    public (Position Applied, PositionState State) ReadState(Position position) =>
        Read((connection, applied) => (applied, StateOf(connection, applied, position)));

    /// <summary>Reads an entry for a peer whose copy is damaged. Null if this node has not applied it, or has no intact copy.</summary>
    public Entry? AppliedEntry(Position position) =>
        StateOf(position) is PositionState.Committed && Use(reader => reader.Entries.ReadIntact(position.Index)) is { } entry && entry.Position == position
            ? entry
            : null;

    /// <summary>
    /// Reads the changes after a position: at most <paramref name="most"/> entries and <paramref name="maxBytes"/>, but at
    /// least one entry if there is one.
    /// </summary>
    public ChangeHistory ReadHistory(Position since, int most, int maxBytes) => Use(reader =>
    {
        using var transaction = reader.Connection.BeginTransaction(deferred: true);
        var history = reader.History.Read(since, most, maxBytes);
        transaction.Commit();
        return history;
    });

    public void Dispose() => _pool.Dispose();

    private (Position Applied, StoredDocument? Document) ReadDocument(string collection, string id) => Use(reader =>
    {
        var row = reader.FindDocument.Bind(1, collection).Bind(2, id);
        row.Step();
        var applied = new Position(new(row.Long(0)), row.Long(1));
        var stored = row.HashAndExpiry(5);
        var document = row.IsNull(3)
            ? null
            : new StoredDocument(id, new(new(row.Long(2)), row.Long(3)), row.Long(4), row.Blob(6).ToArray()) { ExpiresAt = stored.ExpiresAt };
        row.Reset();
        return document is null || stored.Fits(collection, id, document.Version, document.UpdatedAt, document.Body)
            ? (applied, document)
            : throw DamageEvidence.Document(collection, id);
    });

    private static List<StoredIndex> ReadIndexes(SqliteConnection connection, string collection)
    {
        using var rows = new SqliteStatement(
            connection,
            $"""
            SELECT {IndexDefinition.Columns}, c.state, c.documents, d.documents FROM indexes i
            LEFT JOIN index_contents c USING (number) LEFT JOIN collections d ON d.name = i.collection WHERE i.collection = ?1 ORDER BY i.name
            """);
        rows.Bind(1, collection);
        var indexes = new List<StoredIndex>();
        while (rows.Step())
        {
            var index = IndexDefinition.Read(rows);
            double? progress = rows.Long(7) is (long)IndexState.Complete or (long)IndexState.Moving
                ? null
                : Math.Min(0.99, (double)rows.Long(8) / Math.Max(1, rows.Long(9)));
            indexes.Add(new(index.Name, index.Path.Text, index.Version, progress));
        }

        return indexes;
    }

    private static PositionState StateOf(SqliteConnection connection, Position applied, Position position)
    {
        var hasTerm = connection.QuerySingleOrDefault<long>(
            "SELECT term FROM terms WHERE first <= @Index ORDER BY first DESC LIMIT 1", new { position.Index }) == position.Term.Value;
        if (position.Index <= applied.Index)
        {
            return !hasTerm ? new PositionState.Lost()
                : position.Index > 0 && position.Index <= connection.QuerySingle<long>("SELECT idx FROM base") ? new PositionState.Forgotten()
                : new PositionState.Committed(ReadOutcome(connection, position.Index));
        }

        if (position.Term < applied.Term)
        {
            return new PositionState.Lost(); // entries above the applied one have its term or a later one
        }

        var last = connection.QuerySingle<long>("SELECT ifnull(max(idx), 0) FROM log");
        return hasTerm && position.Index <= last ? new PositionState.Pending() : new PositionState.Unknown();
    }

    private static Outcome? ReadOutcome(SqliteConnection connection, long index)
    {
        var run = connection.QueryFirstOrDefault<(long Last, long First, byte[] Outcomes)>(OutcomeRow.Query + " LIMIT 1", new { index });
        var outcomes = new Dictionary<long, Outcome>();
        OutcomeRow.Read(run.First, run.Outcomes, outcomes);
        return outcomes.GetValueOrDefault(index);
    }

    /// <summary>Reads in a deferred transaction, whose first query determines the state that all its queries see.</summary>
    private T Read<T>(Func<SqliteConnection, Position, T> read) => ReadState((reader, applied) => read(reader.Connection, applied));

    private T ReadState<T>(Func<ReadConnection, Position, T> read) => Use(reader =>
    {
        using var transaction = reader.Connection.BeginTransaction(deferred: true);
        var (term, index) = reader.Connection.QuerySingle<(long, long)>("SELECT term, idx FROM applied");
        var result = read(reader, new(new(term), index));
        transaction.Commit();
        return result;
    });

    private T Use<T>(Func<ReadConnection, T> read)
    {
        try
        {
            return _pool.Use(read);
        }
        catch (SqliteException e) when (DamageEvidence.Evidence(e) is { } reason)
        {
            throw new DamagedStateException(reason, e);
        }
    }

    /// <summary>Returns null for a hidden document. Must be called after the database was read.</summary>
    private StoredDocument? Visible(string collection, StoredDocument? document) =>
        document is not null && directory.Hidden.Contains(collection, document.Version, document.ExpiresAt) ? null : document;
}

/// <summary>The hidden documents that a leader has to remove next.</summary>
/// <param name="Emptied">The change that removes the marker of their emptied collection, after all its documents. Null if the documents have
/// expired.</param>
/// <param name="Next">The time when the next removal is due, in Unix milliseconds, perhaps in the past; null if there is nothing to remove.</param>
public sealed record DueRemovals(IReadOnlyList<Change.RemoveHidden> Due, Change.RemoveHidden? Emptied, long? Next);
