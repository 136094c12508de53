using RestReplicas.Common;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>
/// Reads one page of a list. If a plan reads documents in the order of the list, it stops when the page is full or a limit is reached, and
/// the page says where to continue. Otherwise all matching documents are read and sorted. Every document that is read is verified against
/// its hash.
/// </summary>
/// <param name="view">Null if only present documents are read.</param>
/// <param name="distrusted">Numbers of damaged indexes, which are not used.</param>
internal sealed partial class QueryExecutor(
    SqliteConnection connection,
    DocumentQuery query,
    HistoryView? view,
    HiddenDocuments hidden,
    IReadOnlySet<long> distrusted,
    long maxPageBytes,
    CancellationToken cancelled) : IDisposable
{
    private readonly QueryRows _rows = new(connection, query.Collection, view);
    private readonly QueryPlanner _planner = new(connection, query, distrusted);
    private readonly QueryBudget _budget = new(query, cancelled);
    private readonly FilterEvaluator _evaluator = new() { FitsSchema = query.FitsSchema };

    /// <summary>The plan that is being executed.</summary>
    private QueryPlan _plan = new QueryPlan.ByIds([KeyRange.All]);

    private QueryCost Cost => new(_budget.Rows, _plan.IndexNames);

    /// <summary>
    /// Throws <see cref="DamagedIndexException"/>, <see cref="DamagedVersionException"/>, <see cref="DamagedStateException"/> or
    /// <see cref="CostlyDocumentException"/>.
    /// </summary>
    public QueryResult Read()
    {
        if (query.VersionsOf is { } id)
        {
            Begin(_plan, Deadline.After(query.Limits.Time));
            return Walk(_rows.VersionsOf(id, query.After), isLastPlan: true)!;
        }

        if (query.After is { } after && !query.Order.Includes(after))
        {
            return new QueryResult.OtherOrder();
        }

        if (TryInTurn(_planner.Plans(), TimeOfPage, Execute) is { } page)
        {
            return query.IsCounted ? WithCount(page) : page;
        }

        return new QueryResult.NeedsIndex(_planner.FindUnfinishedIndex(), new QueryCost(_budget.Rows, Index: null))
        {
            IsOutOfTime = _budget.IsOutOfTime,
        };
    }

    public void Dispose() => _evaluator.Dispose();

    /// <summary>Returns the result of the first plan that has one. The plans before the last share the time of one page.</summary>
    /// <param name="timeOfLast">Returns how long the last plan may take.</param>
    /// <param name="execute">Gets a plan, and whether it is the last one.</param>
    private T? TryInTurn<T>(List<QueryPlan> plans, Func<QueryPlan, TimeSpan> timeOfLast, Func<QueryPlan, bool, T?> execute)
        where T : class
    {
        var shared = Deadline.After(query.Limits.Time);
        for (var i = 0; i < plans.Count; i++)
        {
            var isLast = i == plans.Count - 1;
            Begin(plans[i], isLast ? Deadline.After(timeOfLast(plans[i])) : shared);
            if (execute(plans[i], isLast) is { } result)
            {
                return result;
            }
        }

        return null;
    }

    /// <summary>A sort cannot end early with a cursor, so it has more time.</summary>
    private TimeSpan TimeOfPage(QueryPlan plan) =>
        plan is QueryPlan.InOrder || (plan is QueryPlan.ByIds && query.Order.IsById) ? query.Limits.Time : query.Limits.SortTime;

    private void Begin(QueryPlan plan, Deadline deadline)
    {
        _plan = plan;
        _budget.Begin(plan, deadline);
    }

    /// <summary>Returns null if the plan exceeds its limits.</summary>
    private QueryResult.Page? Execute(QueryPlan plan, bool isLast)
    {
        var order = query.Order;
        switch (plan)
        {
            case QueryPlan.ByIds(var ranges) when order.IsById:
                return Walk(_rows.InRanges(ranges, order.IsDescending, query.After?.Id), isLast);
            case QueryPlan.Search search when order.IsById:
                var found = new KeySearch(connection, query, _budget).Find(search, order.IsDescending, query.After?.Id);
                return found is null ? null : Walk(found, isLastPlan: true);
            case QueryPlan.InOrder(var slice):
                var paths = order.ValuePaths.Count();
                var start = query.After is { } after ? new IndexStart([.. after.Keys.Take(paths)], after.Id) : null;
                bool[] descending = [.. order.Paths.Take(paths).Select(by => by.Descending), order.IsDescending];
                return Walk(new IndexRows(connection, slice, descending).From(start), isLast);
            case QueryPlan.PartlyInOrder partly:
                return SortGroups(partly);
            case QueryPlan.NearlyInOrder(var slice):
                return SortDays(slice);
            default:
                return AllRows(plan) is { } rows ? Sort(rows, isBeyond: (_, _) => false) : null;
        }
    }

    /// <summary>Reads the documents that may match, each once, in any order. Returns null if the plan exceeds its limits.</summary>
    private IEnumerable<DocumentRow>? AllRows(QueryPlan plan) => plan switch
    {
        QueryPlan.ByIds(var ranges) => _rows.InRanges(ranges, isDescending: false, afterId: null),
        QueryPlan.Unordered(var slice) => IndexRows.All(connection, slice),
        QueryPlan.Search search => new KeySearch(connection, query, _budget).Find(search, isDescending: false, afterId: null),
        _ => throw new InvariantBrokenException("a plan that reads all documents is of a known kind"),
    };

    /// <summary>Returns null if a limit is reached before the page is full, and another plan follows.</summary>
    /// <param name="rows">Rows in the order of the list, starting at the page.</param>
    private QueryResult.Page? Walk(IEnumerable<DocumentRow> rows, bool isLastPlan)
    {
        var items = new List<StoredDocument>();
        long bytes = 0;
        QueryPosition? reached = null;
        foreach (var row in rows)
        {
            if (items.Count == query.Limits.Documents)
            {
                return new(items, PositionOf(items[^1]), Cost);
            }

            if (reached is not null)
            {
                return isLastPlan ? new(items, reached, Cost) : null;
            }

            var document = Examine(row);
            if (Matches(row, document))
            {
                bytes += document.Body.Length;
                if (items.Count > 0 && bytes > maxPageBytes)
                {
                    return new(items, PositionOf(items[^1]), Cost);
                }

                items.Add(row.ToDocument(document));
            }

            reached = _budget.IsSpent ? query.Order.PositionOf(document) : null;
        }

        return new(items, Next: null, Cost);
    }

    private QueryPosition PositionOf(StoredDocument item) => query.Order.PositionOf(item.ToListed());

    /// <summary>Counts a row as read, and verifies it against its hash and against the index entry that led to it.</summary>
    private ListedDocument Examine(DocumentRow row)
    {
        var document = row.ToListed();
        _budget.CountDocument(document.Body.Length);
        row.Verify(query.Collection, document);
        if (_plan.Scanned is { } slice && !HasKey(document, slice.Paths, IndexRows.KeyOf(row)))
        {
            throw new DamagedIndexException(slice.Number);
        }

        return document;
    }

    /// <summary>An index that is being converted can still have a time under the key of its text.</summary>
    private bool HasKey(in ListedDocument document, IndexPaths paths, ReadOnlySpan<byte> key) =>
        IsAmong(key, paths.KeysOf(document, query.Order.Instants)) || IsAmong(key, paths.KeysOf(document, InstantForms.None));

    private bool Matches(DocumentRow row, in ListedDocument document)
    {
        if (!IsVisible(row, document.Version))
        {
            return false;
        }

        _evaluator.Budget.Refill(query.DocumentWork);
        var matches = _evaluator.MeetsAll(query.Filters, document);
        _budget.CountWork(query.DocumentWork - _evaluator.Budget.Remaining);
        return _evaluator.Budget.IsSpent ? throw CostlyDocumentException.OfFilter(document.Id) : matches;
    }

    private bool IsVisible(DocumentRow row, Position version) =>
        view?.Shows(row) ?? !hidden.Contains(query.Collection, version, row.Meta.ExpiresAt);

    private static bool IsAmong(ReadOnlySpan<byte> key, IReadOnlyList<byte[]> keys)
    {
        for (var i = 0; i < keys.Count; i++)
        {
            if (key.SequenceEqual(keys[i]))
            {
                return true;
            }
        }

        return false;
    }
}
