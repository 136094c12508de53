using RestReplicas.Common;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// Searches the documents by which the filters of a bulk change are judged: the first matches, the newest and the oldest. The searches
/// use indexes and take turns, like other queries. The sample is limited in documents and bytes. A search that must end sooner throws
/// <see cref="NoTurnException"/>, so that a busy node never judges by a part of the sample.
/// </summary>
/// <param name="firstPage">The first page of the query, which may have ended before its first match.</param>
public sealed class GuardSample(
    DocumentReader reader, QueryRunner queries, ClientId client, DocumentQuery query, QueryResult.Page firstPage, Deadline ofRequest)
{
    private static readonly QueryLimits Newest = new(Documents: 1, Rows: 10_000, Bytes: 32L << 20);
    private static readonly QueryLimits Oldest = new(Documents: 1, Rows: 100_000, Bytes: 256L << 20);
    private static readonly QueryLimits Matching = new(Documents: 1, Rows: 1_000_000, Bytes: 1L << 30);
    private static readonly QueryOrder NewestFirst = new([new SortPath(FieldPath.Id, Descending: true)]);

    /// <summary>A request with a shorter timeout still learns of its mistake.</summary>
    private static readonly TimeSpan MinTime = TimeSpan.FromSeconds(1);

    /// <summary>The longest wait for a seat among the queries, because other bulk changes of the collection wait meanwhile.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly Deadline _deadline = ofRequest.Remaining < MinTime ? Deadline.After(MinTime) : ofRequest;

    /// <summary>Whether the first page has all documents that the bulk change selects.</summary>
    public bool HasAllMatches => firstPage.Next is null;

    /// <summary>The first document that the bulk change selects; null if the first page has ended before it.</summary>
    public StoredDocument? FirstMatch => FirstOf(firstPage);

    /// <summary>The cost of the latest search of the newest or the oldest documents.</summary>
    public QueryCost Cost { get; private set; } = new(Rows: 0, Index: null);

    /// <summary>Returns a document of the sample that meets a filter; null if none does.</summary>
    public async ValueTask<StoredDocument?> Find(Filter filter)
    {
        if (await FindOnFirstPage(filter) is { } onPage)
        {
            return onPage;
        }

        // The length of the first page depends on the request's limit, and on the node's load.
        var page = await SearchEnds([filter], Oldest);
        var isDecided = page.Items.Count > 0 || page.Next is null || HasAllMatches;
        return FirstOf(isDecided ? page : await Search([filter, .. query.Filters], query.Order, Matching));
    }

    /// <summary>Like <see cref="Find"/>, without reading a document.</summary>
    public ValueTask<StoredDocument?> FindOnFirstPage(Filter filter) => Run(pause =>
    {
        using var evaluator = new FilterEvaluator();
        foreach (var document in firstPage.Items)
        {
            if (evaluator.MeetsAll([filter], document.ToListed()))
            {
                return document;
            }

            pause(MaxWait);
        }

        return null;
    });

    /// <summary>Like <see cref="Find"/>, among the documents that the bulk change selects.</summary>
    /// <param name="isThorough">Whether to search between the oldest and the newest, too. That pays if the request takes them all.</param>
    public async ValueTask<StoredDocument?> FindMatch(Filter filter, bool isThorough)
    {
        var onPage = await FindOnFirstPage(filter);
        return onPage is not null || HasAllMatches
            ? onPage
            : FirstOf(await SearchEnds([filter, .. query.Filters], isThorough ? Matching : Oldest));
    }

    /// <summary>Does other work of the guard in one turn.</summary>
    public ValueTask<T> InTurn<T>(Func<T> work) => Run(_ => work());

    private static StoredDocument? FirstOf(QueryResult.Page page) => page.Items is [var first, ..] ? first : null;

    /// <summary>Searches the newest documents, and the oldest unless that has decided.</summary>
    private async ValueTask<QueryResult.Page> SearchEnds(IReadOnlyList<Filter> filters, QueryLimits oldest)
    {
        var page = await Search(filters, NewestFirst, Newest);
        if (page is { Items: [], Next: not null })
        {
            page = await Search(filters, query.Order, oldest);
        }

        Cost = page.Cost;
        return page;
    }

    private ValueTask<QueryResult.Page> Search(IReadOnlyList<Filter> filters, QueryOrder order, QueryLimits most) => Run(pause =>
    {
        var limits = most with { Rows = query.Limits.Rows ?? most.Rows, Bytes = query.Limits.Bytes ?? most.Bytes, Pause = pause };
        var search = query with { Filters = filters, Order = order, After = null, Limits = limits };
        return (QueryResult.Page)reader.List(search, CancellationToken.None).Result;
    });

    private ValueTask<T> Run<T>(Func<QueryPause, T> read) => _deadline.IsOver
        ? throw new NoTurnException()
        : queries.Run(client, _deadline, pause => read(_ => PauseOrThrow(pause)), CancellationToken.None);

    private QueryStop? PauseOrThrow(QueryPause pause) =>
        pause(_deadline.AtMost(MaxWait)) is null && !_deadline.IsOver ? null : throw new NoTurnException();
}
