using RestReplicas.Common;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Reader;

// Questions about the history. Most are lists of an earlier state.
public sealed partial class DocumentReader
{
    private static readonly QueryLimits OneDocument = new(Documents: 1, Rows: 1, Bytes: 1);
    private static readonly QueryLimits AllIndexes = new(Documents: IndexTable.MaxIndexes, Rows: 100_000, Bytes: 1 << 20);

    /// <summary>Returns a document as it was exactly at a time or position.</summary>
    /// <returns>With the document, a bound at which it was the same; null if none is known.</returns>
    /// <exception cref="HistoryGapException">The document may have had a version that is not stored.</exception>
    public (Position Applied, string? At, StoredDocument? Document) Get(
        string collection, string id, PointInTime at, CancellationToken cancelled)
    {
        var (applied, found) = List(OnlyId(ListAt(collection, at, OneDocument), id) with { AllowsGap = true }, cancelled);
        var document = found is QueryResult.Page { Items: [var only] } ? only : null;
        if (found.At!.Gap is not { } gap)
        {
            return (applied, found.At.Name, document);
        }

        var wasGone = document is null && FindEnd(collection, id, applied) is { } end && gap.Follows(end.LastChange);
        if (document is null && !wasGone)
        {
            throw new HistoryGapException(gap);
        }

        Position? sameAt = document?.Version < gap.Previous.Before ? gap.Previous.Before : null;
        return (applied, (at.Position ?? sameAt)?.ToString(), document);
    }

    /// <summary>Returns the document with an id if a query has it, on any of its pages.</summary>
    public StoredDocument? FindMatch(DocumentQuery query, string id) =>
        List(OnlyId(query, id), CancellationToken.None).Result is QueryResult.Page { Items: [var document] } ? document : null;

    /// <inheritdoc cref="PastState.Find"/>
    /// <summary>Finds an earlier state, of no collection in particular.</summary>
    public PastState FindState(PointInTime at) =>
        Read((reader, state) => PastState.Find(reader.Connection, at, collection: "", LastEntryOf(state)));

    /// <summary>Whether this node can read a collection as it was at a bound.</summary>
    public bool HasState(string collection, PointInTime at) => Read((reader, state) =>
        state.Format.HasHistory && PastState.TryFind(reader.Connection, at, collection, LastEntryOf(state)) is not null);

    /// <summary>Whether the entry at an index is known to belong to a request.</summary>
    public bool IsStepOf(RequestName request, long index) =>
        Read((reader, _) => new RequestSteps(reader.Connection, request).Include(index));

    /// <inheritdoc cref="VersionSearch.Read"/>
    public (VersionPage Page, IReadOnlyList<StoredDocument> Versions) SearchVersions(DocumentQuery query, VersionPosition after) =>
        Read((reader, state) =>
        {
            var prepared = WithSchema(reader.Connection, query.WithCollation(state.Format.Collation));
            using var search = new VersionSearch(reader.Connection, reader.Changes, state.Hidden, prepared);
            return search.Read(after);
        });

    /// <inheritdoc cref="HistoryStatus.Read"/>
    public HistoryStatus ReadHistoryStatus(long since) =>
        Read((reader, state) => HistoryStatus.Read(reader.Connection, since, lastEntry: state.Hidden.Now));

    /// <inheritdoc cref="HistoryReader.FindEnd"/>
    public DocumentEnd? FindEnd(string collection, string id, Position version) => Read((reader, state) =>
    {
        using var history = new HistoryReader(reader.Connection, collection);
        return history.FindEnd(id, version, state.Hidden.Now);
    });

    /// <inheritdoc cref="HistoryReader.IsIdReusedAfter"/>
    public bool IsIdReusedAfter(string collection, StoredDocument former) => Read((reader, _) =>
    {
        using var history = new HistoryReader(reader.Connection, collection);
        return history.IsIdReusedAfter(former);
    });

    /// <summary>Returns the collections that had documents in an earlier state.</summary>
    public (Position Applied, FormerCollections Result) Collections(PointInTime at, QueryLimits limits, CancellationToken cancelled) =>
        Read((reader, state) =>
        {
            var point = PastState.Find(reader.Connection, at, collection: "", LastEntryOf(state));
            if (point.Gap is { } gap)
            {
                throw new HistoryGapException(gap);
            }

            var hidden = HiddenIn(state);
            var deadline = Deadline.After(limits.Time);
            var rowsLeft = limits.Rows ?? long.MaxValue;
            var found = new List<(string, long?)>();
            QueryStop? firstStop = null;
            var isCut = false;
            foreach (var (name, first) in HistoryReader.Collections(reader.Connection))
            {
                if (first > point.FirstNeeded)
                {
                    found.Add((name, null));
                    continue;
                }

                var left = limits with { Documents = 1, Rows = Math.Max(1, rowsLeft), Time = deadline.Remaining };
                var query = ListAt(name, at, left) with { IsCounted = true };
                var view = HistoryView.Of(reader.Connection, query, LastEntryOf(state), hidden.Now);
                using var executor = new QueryExecutor(
                    reader.Connection, siblings: null, query, view, hidden, new HashSet<long>(), long.MaxValue, cancelled);
                var page = (QueryResult.Page)executor.Read();
                var stop = page.Stop ?? limits.Pause?.Invoke(deadline.Remaining);
                firstStop ??= stop;
                rowsLeft = stop is null ? rowsLeft - page.Cost.Rows - (page.Cost.OfCount?.Rows ?? 0) : 0;
                if (page.Count is not { Documents: 0, IsExact: true })
                {
                    found.Add((name, page.Count is { IsExact: true } exact ? exact.Documents : null));
                }

                isCut |= page.Count is not { IsExact: true };
            }

            return (state.Position, new FormerCollections(point, found, isCut ? firstStop : null));
        });

    /// <summary>
    /// Returns the known indexes that a collection had at a bound and does not have at present. The id of each is its name, and its
    /// body is its path.
    /// </summary>
    public IEnumerable<StoredDocument> FormerIndexes(string collection, PointInTime at)
    {
        try
        {
            var present = Indexes(collection).Indexes.Select(index => index.Name).ToHashSet();
            var query = ListAt(RestorePoint.IndexesOf(collection), at, AllIndexes) with { AllowsGap = true };
            var former = (QueryResult.Page)List(query, CancellationToken.None).Result;
            return former.Items.Where(index => !present.Contains(index.Id));
        }
        catch (HistoryGoneException)
        {
            return [];
        }
    }

    /// <summary>
    /// Adds the author to versions that ended when their collection was emptied. An emptying stores its author once, and not in each
    /// version that it ended.
    /// </summary>
    private static List<StoredDocument> WithEmptiers(SqliteConnection connection, IReadOnlyList<StoredDocument> versions) =>
    [
        .. versions.Select(version => version is { DeletedBy: null, End.Index: var end }
            ? version with { DeletedBy = HistoryReader.EmptierAt(connection, end) }
            : version),
    ];

    private static LogPoint LastEntryOf(CommittedState state) => new(state.Position.Index, state.Hidden.Now);

    private static DocumentQuery OnlyId(DocumentQuery query, string id) =>
        query with { Filters = [Filter.IdIs(id), .. query.Filters], After = null, Limits = OneDocument };

    private static DocumentQuery ListAt(string collection, PointInTime at, QueryLimits limits) =>
        new(collection, Filters: [], new QueryOrder([]), After: null) { At = at, Limits = limits };
}
