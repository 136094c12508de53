using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

// Sorts the documents of a list that no index has in the right order.
internal sealed partial class QueryExecutor
{
    /// <summary>Reads the groups of documents with the same values at the first paths of the sort, until the page is complete.</summary>
    private QueryResult.Page? SortGroups(QueryPlan.PartlyInOrder plan)
    {
        var (slice, sorted) = plan;
        var paths = query.Order.Paths;

        // What follows the group's values may come in any order. One direction for all of it takes the fewest searches.
        var directions = Enumerable.Range(0, slice.FreePaths.Count() + 1).Select(i => paths[Math.Min(i, sorted - 1)].Descending);
        var start = query.After is { } after ? new IndexStart([.. after.Keys.Take(sorted)], Id: null) : null;
        var rows = new IndexRows(connection, slice, [.. directions]).From(start);
        return Sort(slice.Paths.HasEach ? rows.DistinctBy(row => row.Number) : rows, IsInLaterGroup);

        bool IsInLaterGroup(DocumentRow row, QueryPosition last)
        {
            for (var i = 0; i < sorted; i++)
            {
                if (slice.Paths.ValueIn(IndexRows.KeyOf(row), slice.Fixed + i).SequenceCompareTo(last.Keys[i]) is not 0 and var order)
                {
                    return paths[i].Descending ? order < 0 : order > 0;
                }
            }

            return false;
        }
    }

    /// <summary>Reads from a day before the page to a day after it, because documents can be so far away from their place.</summary>
    private QueryResult.Page? SortDays(IndexSlice slice)
    {
        var isDescending = query.Order.Paths[0].Descending;
        var start = query.After is { Keys: [var first, ..] }
            ? new IndexStart([isDescending ? InstantKey.DayAfter(first) : InstantKey.DayBefore(first)], Id: null)
            : null;
        return Sort(new IndexRows(connection, slice, [isDescending, isDescending]).From(start), IsADayAfter);

        bool IsADayAfter(DocumentRow row, QueryPosition last) => isDescending
            ? IndexRows.KeyOf(row).SequenceCompareTo(InstantKey.DayBefore(last.Keys[0])) < 0
            : IndexRows.KeyOf(row).SequenceCompareTo(InstantKey.DayAfter(last.Keys[0])) > 0;
    }

    /// <summary>Sorts the rows and returns the first page, or null if they exceed the limits.</summary>
    /// <param name="rows">All candidates, in any order.</param>
    /// <param name="isBeyond">Whether a row and all rows that follow it belong after a position in the list.</param>
    private QueryResult.Page? Sort(IEnumerable<DocumentRow> rows, Func<DocumentRow, QueryPosition, bool> isBeyond)
    {
        // The queue removes the last document in list order first. It keeps one more than fits on a page, to see whether there is a next
        // page.
        var kept = new PriorityQueue<RowAddress, QueryPosition>(Comparer<QueryPosition>.Create((a, b) => query.Order.Compare(b, a)));
        foreach (var row in rows)
        {
            var isFull = kept.Count > query.Limits.Documents;
            if (isFull && kept.TryPeek(out _, out var last) && isBeyond(row, last))
            {
                break;
            }

            if (_budget.IsSpent)
            {
                return null;
            }

            if (PositionOnLaterPage(row) is { } position)
            {
                kept.Enqueue(row.Address, position);
                if (isFull)
                {
                    kept.Dequeue();
                }
            }
        }

        return Fetch([.. kept.UnorderedItems.OrderBy(item => item.Priority, query.Order)]);
    }

    /// <summary>Returns a row's position in the list; null if it does not match, or was on an earlier page.</summary>
    private QueryPosition? PositionOnLaterPage(DocumentRow row)
    {
        var document = Examine(row);
        if (!Matches(row, document))
        {
            return null;
        }

        var position = query.Order.PositionOf(document);
        return query.After is null || query.Order.Compare(position, query.After) > 0 ? position : null;
    }

    private QueryResult.Page Fetch(IReadOnlyList<(RowAddress Address, QueryPosition Position)> sorted)
    {
        using var finder = new RowFinder(connection, readsHistory: view is not null);
        var items = new List<StoredDocument>();
        long bytes = 0;
        foreach (var (address, position) in sorted)
        {
            var row = finder.Read(address);
            bytes += row.Body.Length;
            if (items.Count == query.Limits.Documents || (items.Count > 0 && bytes > maxPageBytes))
            {
                return new(items, sorted[items.Count - 1].Position, Cost);
            }

            items.Add(row.ToDocument(row.ToListed(position.Id)));
        }

        return new(items, Next: null, Cost);
    }
}
