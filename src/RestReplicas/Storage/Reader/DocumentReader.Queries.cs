using RestReplicas.Common;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Reader;

// Lists and aggregations, of the present or of an earlier state.
public sealed partial class DocumentReader
{
    // The limits of MeetStoredTimes.
    private const int MetTimes = 20;
    private const long MaxRowsForTimes = 10_000;

    /// <summary>Called on the reading thread with the number of an index that does not match the documents.</summary>
    public Action<long>? IndexDamaged { get; init; }

    /// <summary>
    /// Called on the reading thread if a former version is damaged, with its collection and the index of the entry that ended it.
    /// </summary>
    public Action<string, long>? VersionDamaged { get; init; }

    internal KeptSorts Sorts { get; set; } = new(KeptSorts.DefaultBytes);

    /// <summary>
    /// Reads one page of a list. If the bodies would exceed <see cref="StorageOptions.MaxPageBytes"/>, the page has fewer documents than
    /// its limit, but at least one.
    /// </summary>
    /// <exception cref="HistoryGoneException">The query is for a state that is no longer stored.</exception>
    public (Position Applied, QueryResult Result) List(DocumentQuery query, CancellationToken cancelled) =>
        List(query, queryKey: default, cancelled);

    /// <inheritdoc cref="List(DocumentQuery, CancellationToken)"/>
    /// <param name="queryKey">The parts of the request that all its pages share, under which a sort is kept; empty to keep none.</param>
    public (Position Applied, QueryResult Result) List(DocumentQuery query, ReadOnlyMemory<byte> queryKey, CancellationToken cancelled)
    {
        var deadline = Deadline.After(query.Limits.Time);
        MeetStoredTimes(query, cancelled);
        var (applied, view, result) = Execute(query, executor => executor.Read(), cancelled, queryKey);
        if (query.VersionsOf is not null && result is QueryResult.Page page)
        {
            return (applied, page with { Items = Read((reader, _) => WithEmptiers(reader.Connection, page.Items)) });
        }

        if (!query.Order.IsById && result is QueryResult.Page sorted)
        {
            var collated = query with { Order = query.Order with { Collation = Collation } };
            var ties = new SortTies(collated, other => ReadMore(other, key: default))
            {
                ReadList = queryKey.IsEmpty || query.After is null ? null : next => ReadMore(next, queryKey),
            };
            result = ties.Check(sorted);
        }

        return (applied, result with { At = view?.State });

        QueryResult ReadMore(DocumentQuery more, ReadOnlyMemory<byte> key)
        {
            var inTime = more with { Limits = more.Limits with { Time = deadline.Remaining } };
            return Execute(inTime, executor => executor.Read(), cancelled, key).Result;
        }
    }

    /// <summary>Adds up one page of the documents that match. The query must be in the order of ids.</summary>
    /// <param name="create">Creates an empty aggregation.</param>
    /// <exception cref="HistoryGoneException">The query is for a state that is no longer stored.</exception>
    public (Position Applied, PastState? At, AggregationPage<T> Result) Aggregate<T>(
        DocumentQuery query, Func<T> create, CancellationToken cancelled)
        where T : IAggregation
    {
        MeetStoredTimes(query, cancelled);
        var (applied, view, page) = Execute(query, executor => executor.Aggregate(create()), cancelled);
        return (applied, view?.State, page);
    }

    /// <summary>
    /// Compares each <see cref="ForeignTimeBound"/> with some stored values, so that it throws if they are times. With an index, the query
    /// itself might read none of them.
    /// </summary>
    private void MeetStoredTimes(DocumentQuery query, CancellationToken cancelled)
    {
        foreach (var field in ForeignTimeBound.ProbesOf(query.At is null ? query.Filters : []))
        {
            var mayBeTime = field with { Test = new ValueTest.InRanges([InstantKey.Candidates]) };
            var limits = query.Limits with { Documents = MetTimes, Rows = Math.Min(query.Limits.Rows ?? MaxRowsForTimes, MaxRowsForTimes) };
            var sample = new DocumentQuery(query.Collection, [Filter.Any([field, mayBeTime])], new([]), After: null) { Limits = limits };
            Execute(sample, executor => executor.Read(), cancelled);
        }
    }

    private (Position Applied, HistoryView? View, T Result) Execute<T>(
        DocumentQuery query, Func<QueryExecutor, T> execute, CancellationToken cancelled, ReadOnlyMemory<byte> queryKey = default) =>
        Read((reader, state) =>
        {
            var comparesValues = query is not { Filters: [], Order.Paths: [] };
            var atLevel = comparesValues ? query.WithCollation(state.Format.Collation) : query;
            var hidden = HiddenIn(state);
            var view = HistoryView.Of(reader.Connection, query, LastEntryOf(state), hidden.Now);
            var withSchema = WithSchema(reader.Connection, atLevel);
            using var siblings = new SiblingConnections(_pool, reader, state.Position);
            var pageBytes = Math.Min(options.MaxPageBytes, query.Limits.PageBytes);
            var list = NameOfSort(withSchema, queryKey.Span, view);
            var keeping = list is null ? null : new SortKeeping(Sorts, list, state.Position, reader.Changes);
            return (state.Position, view, AvoidDamage(query.Collection, CreateExecutor, execute));

            QueryExecutor CreateExecutor(IReadOnlySet<long> distrusted) =>
                new(reader.Connection, siblings.Open, withSchema, view, hidden, distrusted, pageBytes, cancelled) { Keeping = keeping };
        });

    /// <summary>
    /// Returns the name under which the sort of a later page is kept; null if none is. The log shows no change of a document that a new
    /// schema makes invalid, or that lies in a gap of the history.
    /// </summary>
    private static ListName? NameOfSort(DocumentQuery query, ReadOnlySpan<byte> queryKey, HistoryView? view)
    {
        var isLaterSortedPage = query is { After: not null, Order.IsById: false, VersionsOf: null };
        if (queryKey.IsEmpty || !isLaterSortedPage || query.UsesSchema || view is { State.Gap: not null } or { Steps: not null })
        {
            return null;
        }

        return new(Convert.ToHexString(SHA256.HashData(queryKey)), query.Order.Collation, view?.State?.Name);
    }

    /// <summary>Executes a query, and again without each index that proves to be damaged.</summary>
    /// <param name="create">Gets the numbers of the damaged indexes.</param>
    private T AvoidDamage<T>(string collection, Func<IReadOnlySet<long>, QueryExecutor> create, Func<QueryExecutor, T> execute)
    {
        var distrusted = new HashSet<long>();
        while (true)
        {
            try
            {
                using var executor = create(distrusted);
                return execute(executor);
            }
            catch (DamagedVersionException e)
            {
                VersionDamaged?.Invoke(collection, e.Through);
                throw new HistoryGoneException(first: null);
            }
            catch (DamagedIndexException e)
            {
                distrusted.Add(e.Number);
                IndexDamaged?.Invoke(e.Number);
            }
        }
    }
}
