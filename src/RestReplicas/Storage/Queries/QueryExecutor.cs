using RestReplicas.Common;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>
/// Reads one page of a list. If a plan reads documents in the order of the list, it ends when the page is full or the query must stop, and
/// the page says where to continue. Otherwise all matching documents are read and sorted. An instance executes its query once.
/// </summary>
internal sealed partial class QueryExecutor : IDisposable
{
    private readonly SqliteConnection _connection;
    private readonly DocumentQuery _query;
    private readonly HistoryView? _view;
    private readonly HiddenDocuments _hidden;
    private readonly RangeScanner _scanner;
    private readonly QueryRows _rows;
    private readonly QueryBudget _budget;
    private readonly EntryCounter _counter;
    private readonly QueryPlanner _planner;
    private readonly RowExaminer _examiner;
    private readonly PageBuilder _page;
    private readonly Deadline _deadline;

    /// <summary>The plan that is being executed.</summary>
    private QueryPlan _plan = new QueryPlan.ByIds([KeyRange.All]);

    /// <summary>The position up to which earlier pages and plans have dealt with all documents.</summary>
    private QueryPosition? _after;

    /// <summary>The indexes of the last plan that made progress with an index, and then gave way.</summary>
    private string? _earlierIndexes;

    /// <summary>The documents that the plan has found by their keys.</summary>
    private Candidate[] _candidates = [];

    /// <param name="view">Null if only present documents are read.</param>
    /// <param name="distrusted">Numbers of damaged indexes, which are not used.</param>
    /// <param name="siblings">See <see cref="RangeScanner"/>.</param>
    public QueryExecutor(
        SqliteConnection connection,
        Func<int, IReadOnlyList<SqliteConnection>>? siblings,
        DocumentQuery query,
        HistoryView? view,
        HiddenDocuments hidden,
        IReadOnlySet<long> distrusted,
        long maxPageBytes,
        CancellationToken cancelled)
    {
        cancelled.ThrowIfCancellationRequested();
        _connection = connection;
        _query = query;
        _view = view;
        _hidden = hidden;
        _after = query.After;
        _deadline = Deadline.After(query.Limits.Time);
        _budget = new(query, cancelled);
        _scanner = new(connection, query, _budget, siblings);
        _rows = new(connection, query.Collection, view, _scanner);
        _counter = new(connection, query.Collection, _budget);
        _planner = new(query, FactsOf(query.Collection, distrusted));
        _examiner = new(query, view, hidden, _budget);
        _page = new(query, maxPageBytes);
    }

    private QueryCost Cost => new(_budget.Rows, _plan.IndexNames ?? _earlierIndexes);

    /// <summary>
    /// Throws <see cref="DamagedIndexException"/>, <see cref="DamagedVersionException"/>, <see cref="DamagedStateException"/> or
    /// <see cref="RefusedQueryException"/>.
    /// </summary>
    public QueryResult Read()
    {
        if (_query.After is { } after && !_query.Order.Includes(after))
        {
            return new QueryResult.OtherOrder();
        }

        if (ReadKeptSort() is { } isComplete)
        {
            return PageRead(isComplete);
        }

        var plans = _query.VersionsOf is null ? _planner.PlanPage() : new QueryPlans([_plan], _plan);
        var isWhole = TryInTurn(plans, FillPage);
        if (!isWhole && (plans.Resumable is null || _page.IsSkipping))
        {
            return new QueryResult.NeedsIndex(_planner.FindUnfinishedIndex(), Cost)
            {
                Stop = _budget.Stop,
                WasSkipping = plans.Resumable is not null,
            };
        }

        return PageRead(isWhole);
    }

    public void Dispose()
    {
        _examiner.Dispose();
        Keeping?.Sorts.Release(_sortBytes ?? 0);
    }

    private QueryResult.Page PageRead(bool isWhole)
    {
        var page = new QueryResult.Page(_page.Items, isWhole ? _page.Next : _after, Cost)
        {
            Stop = isWhole ? null : _budget.Stop,
            CandidateIds = _page.Next is { } next && _query.IdsAhead > 0 ? CandidatesAfter(next) : [],
        };
        return _query.IsCounted ? WithCount(page) : page;
    }

    private CollectionFacts FactsOf(string collection, IReadOnlySet<long> distrusted) => new()
    {
        Indexes = new(() => LocalIndex.ReadAll(_connection, collection), isThreadSafe: false),
        Distrusted = distrusted,
        Documents = new(() => CollectionCounts.Read(_connection, collection), isThreadSafe: false),
        Table = new(() => ScanRange.OfNumbers.OfTable(_connection, collection), isThreadSafe: false),
        Count = _counter.Count,
        HasEntries = _counter.HasEntries,
    };

    /// <summary>
    /// Executes plans until one completes the answer, or the query must stop. If a part is of use, a plan that has nothing to show
    /// until its end leaves half of the time to the resumable one, so that each request gets further than the one before it.
    /// </summary>
    /// <param name="execute">Executes the current plan, and returns whether the answer is complete.</param>
    private bool TryInTurn(QueryPlans plans, Func<bool> execute)
    {
        _budget.Renew(_deadline);
        foreach (var plan in plans.InTurn)
        {
            var before = _after;
            var reserved = plans.Resumable is null || _query.MustBeWhole ? TimeSpan.Zero : _deadline.Remaining / 2;
            Begin(plan);
            _budget.Reserve(() => reserved);
            if (execute())
            {
                return true;
            }

            if (_budget.Stop is null)
            {
                _earlierIndexes = _after == before ? _earlierIndexes : Cost.Index;
                continue;
            }

            if (plans.Resumable is null || _after != before || _budget.Stop == QueryStop.Memory)
            {
                return false;
            }

            _budget.Renew(_deadline);
            Begin(plans.Resumable);
            return execute();
        }

        throw new InvariantBrokenException("the last plan of a query does not give way");
    }

    private List<byte[]> CandidatesAfter(QueryPosition position)
    {
        var last = Encoding.UTF8.GetBytes(position.Id);
        var ids = _candidates.Select(candidate => candidate.Id);
        return [.. ids.SkipWhile(id => id.AsSpan().SequenceCompareTo(last) <= 0).Take(_query.IdsAhead)];
    }

    private void Begin(QueryPlan plan)
    {
        _plan = plan;
        _candidates = [];
        _scanner.Best = null;
        _examiner.Slice = plan.Scanned;
        _budget.Begin(plan.MaxRows);
    }

    private bool FillPage() => _plan switch
    {
        _ when _query.VersionsOf is { } id => Walk(_rows.VersionsOf(id, _after)),
        QueryPlan.InOrder => ReadInOrder(Walk),
        QueryPlan.ByIds or QueryPlan.Search when _query.Order.IsById => ReadInOrder(Walk),
        QueryPlan.PartlyInOrder partly => SortGroups(partly),
        QueryPlan.NearlyInOrder(var slice) => SortDays(slice),
        _ => SortAll(),
    };

    /// <summary>Passes on the plan's rows in the order of the list. Returns whether the answer is complete.</summary>
    /// <param name="take">Returns false if it has ended before the last row, and needs more.</param>
    private bool ReadInOrder(Func<IEnumerable<DocumentRow>, bool> take)
    {
        var order = _query.Order;
        switch (_plan)
        {
            case QueryPlan.ByIds(var ranges):
                return take(_rows.InRanges(ranges, order.IsDescending, _after?.Id));
            case QueryPlan.InOrder(var slice):
                var paths = order.ValuePaths.Count();
                var start = _after is { } after ? new IndexStart([.. after.Keys.Take(paths)], after.Id) : null;
                bool[] descending = [.. order.Paths.Take(paths).Select(by => by.Descending), order.IsDescending];
                return take(new IndexRows(_connection, slice, descending).From(start));
            default:
                return SearchInOrder(new KeySearch(_connection, _query.Collection, (QueryPlan.Search)_plan, _budget), take);
        }
    }

    private bool SearchInOrder(KeySearch search, Func<IEnumerable<DocumentRow>, bool> take)
    {
        if (search.FindFirst(_query.Order.IsDescending, _after?.Id) is not { } candidates)
        {
            return false;
        }

        _candidates = candidates;
        if (!take(search.Read(candidates)))
        {
            return false;
        }

        if (!search.HasMore || _page.EndsBeforeNext())
        {
            return true;
        }

        _after = _query.Order.PositionOf(new ListedDocument(Encoding.UTF8.GetString(candidates[^1].Id), default, updatedAt: 0, body: []));
        return false;
    }

    /// <summary>Passes on the documents that may match, each once, in any order. Returns whether all were taken.</summary>
    private bool ReadAll(Func<IEnumerable<DocumentRow>, bool> take)
    {
        switch (_plan)
        {
            case QueryPlan.ByIds(var ranges):
                return take(_rows.InRanges(ranges, isDescending: false, afterId: null));
            case QueryPlan.WholeTable(var table):
                return take(_scanner.Read(table)) && !_scanner.WasStopped;
            case QueryPlan.Unordered(var slice):
                return take(IndexRows.All(_connection, slice, slice.Ranges));
            default:
                // A search that may give way does so before it reads a document.
                var plan = (QueryPlan.Search)_plan;
                var search = new KeySearch(_connection, _query.Collection, plan, _budget);
                var found = plan.MaxRows <= plan.MaxIds ? search.FindFirst(isDescending: false, afterId: null) : search.FindAll();
                return found is not null && take(search.Read(found)) && !search.WasStopped;
        }
    }

    /// <summary>Fills the page from rows. Returns false if the budget is spent before the page is full.</summary>
    /// <param name="rows">Rows in the order of the list.</param>
    private bool Walk(IEnumerable<DocumentRow> rows)
    {
        _budget.Reserve(null);
        var isSpent = false;
        foreach (var row in rows)
        {
            if (_page.EndsBeforeNext() || isSpent)
            {
                return _page.Next is not null;
            }

            var document = _examiner.Read(row);
            var matches = _examiner.Matches(row, document);
            if (matches && _page.IsSkipping)
            {
                _page.Skip();
            }
            else if (matches && !_page.TryAdd(row, _examiner.Verify(row, document)))
            {
                return true;
            }

            isSpent = IsSpentAfter(row, document);
        }

        return true;
    }

    /// <summary>If the budget is spent, records where the next plan or page continues.</summary>
    private bool IsSpentAfter(DocumentRow row, in ListedDocument document)
    {
        if (!_budget.IsSpent)
        {
            return false;
        }

        _after = _query.Order.PositionOf(_examiner.Verify(row, document));
        return true;
    }
}
