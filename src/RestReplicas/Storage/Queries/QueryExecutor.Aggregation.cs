using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

// Counts and adds up the documents of a list.
internal sealed partial class QueryExecutor
{
    /// <summary>
    /// Adds up the documents that match. If an index finds them within the limits of a page, there is only one page. Otherwise pages are
    /// read in the order of ids.
    /// </summary>
    /// <param name="create">Creates an empty aggregation.</param>
    public AggregationPage<T> Aggregate<T>(Func<T> create)
        where T : IAggregation =>
        TryInTurn(_planner.PlansForAll(), _ => query.Limits.Time, (plan, _) => AddUp(create(), plan))!;

    /// <summary>Null if the plan uses an index and exceeds a page: the next page could not continue in the order of ids.</summary>
    private AggregationPage<T>? AddUp<T>(T aggregation, QueryPlan plan)
        where T : IAggregation
    {
        var rows = plan is QueryPlan.ByIds(var ranges) ? _rows.InRanges(ranges, isDescending: false, query.After?.Id) : AllRows(plan);
        if (rows is null)
        {
            return null;
        }

        var lastId = query.After?.Id;
        foreach (var row in rows)
        {
            if (_budget.IsSpent)
            {
                return Unfinished();
            }

            var document = Examine(row);
            var isNew = string.CompareOrdinal(document.Id, query.After?.Id) > 0;
            if (Matches(row, document) && isNew && !Add(aggregation, document))
            {
                return Unfinished();
            }

            lastId = document.Id;
        }

        return new(aggregation, Next: null, Cost);

        AggregationPage<T>? Unfinished() =>
            plan is QueryPlan.ByIds ? new(aggregation, lastId is null ? null : new([], lastId), Cost) : null;
    }

    private bool Add(IAggregation aggregation, in ListedDocument document)
    {
        _evaluator.Budget.Refill(query.DocumentWork);
        var isAdded = aggregation.Add(document, _evaluator.Budget);
        _budget.CountWork(query.DocumentWork - _evaluator.Budget.Remaining);
        return isAdded;
    }

    private QueryResult.Page WithCount(QueryResult.Page page)
    {
        var count = Count(page);
        return page with { Count = count, Cost = page.Cost with { Rows = _budget.Rows } };
    }

    private MatchCount Count(QueryResult.Page page)
    {
        if (query.After is null && page.Next is null)
        {
            return new(page.Items.Count, IsExact: true);
        }

        if (query.Filters is [] && view is null)
        {
            var expired = hidden.CountExpired(connection).GetValueOrDefault(query.Collection);
            return new(CollectionCounts.Read(connection, query.Collection) - expired, IsExact: true);
        }

        return TryInTurn(_planner.PlansForAll(), _ => query.Limits.Time, (plan, _) => AllRows(plan) is { } rows ? Count(rows) : null)!;
    }

    private MatchCount Count(IEnumerable<DocumentRow> rows)
    {
        long count = 0;
        foreach (var row in rows)
        {
            if (_budget.IsSpent)
            {
                return new(count, IsExact: false);
            }

            if (Matches(row, Examine(row)))
            {
                count++;
            }
        }

        return new(count, IsExact: true);
    }
}

/// <param name="Next">The position after which the next page begins; null if this is the last page.</param>
public sealed record AggregationPage<T>(T Aggregation, QueryPosition? Next, QueryCost Cost);
