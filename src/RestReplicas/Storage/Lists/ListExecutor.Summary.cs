using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Lists;

// Counts and adds up the documents of a list.
internal sealed partial class ListExecutor
{
    /// <summary>
    /// Adds up the documents that match. If an index finds them within the limits of a page, there is only one page. Otherwise pages are
    /// read in the order of ids.
    /// </summary>
    /// <param name="create">Creates an empty summary.</param>
    public SummaryPage<T> Summarize<T>(Func<T> create)
        where T : IAggregation =>
        TryInTurn(_planner.PlansForAll(), _ => query.Limits.Time, (plan, _) => AddUp(create(), plan))!;

    /// <summary>Null if the plan uses an index and exceeds a page: the next page could not continue in the order of ids.</summary>
    private SummaryPage<T>? AddUp<T>(T summary, ListPlan plan)
        where T : IAggregation
    {
        var rows = plan is ListPlan.ByIds(var ranges) ? _rows.InRanges(ranges, isDescending: false, query.After?.Id) : AllRows(plan);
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
            if (Matches(row, document) && isNew && !Add(summary, document))
            {
                return Unfinished();
            }

            lastId = document.Id;
        }

        return new(summary, Next: null, Cost);

        SummaryPage<T>? Unfinished() => plan is ListPlan.ByIds ? new(summary, lastId is null ? null : new([], lastId), Cost) : null;
    }

    private bool Add(IAggregation summary, in ListedDocument document)
    {
        _evaluator.Budget.Refill(query.DocumentWork);
        var isAdded = summary.Add(document, _evaluator.Budget);
        _budget.CountWork(query.DocumentWork - _evaluator.Budget.Remaining);
        return isAdded;
    }

    private ListResult.Page WithCount(ListResult.Page page)
    {
        var count = Count(page);
        return page with { Count = count, Cost = page.Cost with { Rows = _budget.Rows } };
    }

    private ListCount Count(ListResult.Page page)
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

    private ListCount Count(IEnumerable<DocumentRow> rows)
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
public sealed record SummaryPage<T>(T Summary, ListPosition? Next, ListCost Cost);
