using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

// Sorts the documents of a list that no index has in the right order.
internal sealed partial class QueryExecutor
{
    /// <summary>The part of its time for which a sort may be slowed down by the rows that it keeps for later pages.</summary>
    private const double ShareForKeeping = 1.0 / 3;

    /// <summary>A sort that keeps one of this many rows drops nearly all others by their first value, and so is hardly slower.</summary>
    private const int RowsPerCheaplyKept = 32;

    /// <summary>The number of matches on all pages, if a sort has read them all.</summary>
    private long? _sortedMatches;

    /// <summary>The memory that is reserved for a sort that will be kept.</summary>
    private long? _sortBytes;

    private bool SortAll()
    {
        var first = BeginSort();
        _scanner.Best = _query.IsCounted ? null : first;
        if (!ReadAll(rows => Collect(rows, first, isBeyond: null)))
        {
            return false;
        }

        _sortedMatches = first.Offered;
        Fetch(first, first.Bound);
        return true;
    }

    /// <summary>Reads the groups of documents with the same values at the first paths of the sort, until the page is complete.</summary>
    private bool SortGroups(QueryPlan.PartlyInOrder plan)
    {
        var (slice, sorted) = plan;
        var paths = _query.Order.Paths;

        // What follows the group's values may come in any order. One direction for all of it takes the fewest searches.
        var directions = Enumerable.Range(0, slice.FreePaths.Count() + 1).Select(i => paths[Math.Min(i, sorted - 1)].Descending);
        var start = _after is { } after ? new IndexStart([.. after.Keys.Take(sorted)], Id: null) : null;
        var rows = new IndexRows(_connection, slice, [.. directions]).From(start);
        return Sort(slice.Paths.HasEach ? RowSet.Distinct(rows) : rows, IsInLaterGroup);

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
    private bool SortDays(IndexSlice slice)
    {
        var isDescending = _query.Order.Paths[0].Descending;
        var start = _after is { Keys: [var first, ..] }
            ? new IndexStart([isDescending ? InstantKey.DayAfter(first) : LowestFormOf(first)], Id: null)
            : null;
        var rows = new IndexRows(_connection, slice, [.. Enumerable.Repeat(isDescending, slice.FreePaths.Count() + 1)]).From(start);
        return Sort(slice.Paths.HasEach ? RowSet.Distinct(rows) : rows, IsADayAfter);

        bool IsADayAfter(DocumentRow row, QueryPosition last)
        {
            var key = slice.Paths.ValueIn(IndexRows.KeyOf(row), slice.Fixed);
            return isDescending
                ? key.SequenceCompareTo(LowestFormOf(last.Keys[0])) < 0
                : key.SequenceCompareTo(InstantKey.DayAfter(last.Keys[0])) > 0;
        }

        // A document with an array on the way of the path may still be under "missing".
        static byte[] LowestFormOf(byte[] key) =>
            key is [(byte)ValueKey.Kind.InArray] ? [(byte)ValueKey.Kind.Missing] : InstantKey.DayBefore(key);
    }

    private bool Sort(IEnumerable<DocumentRow> rows, Func<DocumentRow, QueryPosition, bool> isBeyond)
    {
        var first = BeginSort();
        if (!Collect(rows, first, isBeyond))
        {
            return false;
        }

        Fetch(first, first.Last);
        return true;
    }

    private FirstRows BeginSort()
    {
        _sortBytes ??= Keeping?.Sorts.Reserve(Keeping.List);
        return new(_query.Order, _after, _page.Missing + 1, _sortBytes ?? 0);
    }

    /// <summary>Finds the first matches, and one more, which shows that there is a next page. False if the budget is spent.</summary>
    /// <param name="isBeyond">Whether a row and all rows that follow it belong after a position in the list.</param>
    private bool Collect(IEnumerable<DocumentRow> rows, FirstRows first, Func<DocumentRow, QueryPosition, bool>? isBeyond)
    {
        var keepsMany = _sortBytes > 0;
        var timeLeftAfterKeeping = _deadline.Remaining * (1 - ShareForKeeping);
        foreach (var row in rows)
        {
            if (keepsMany && _deadline.Remaining <= timeLeftAfterKeeping)
            {
                first.Limit(_budget.Rows / RowsPerCheaplyKept);
                keepsMany = false;
            }

            if (isBeyond is not null && first.Last is { } last && isBeyond(row, last))
            {
                break;
            }

            if (_budget.IsSpent)
            {
                return false;
            }

            var document = _examiner.Read(row);
            if (_examiner.Matches(row, document))
            {
                first.Offer(row, document);
            }
        }

        return true;
    }

    /// <param name="last">The position up to which all matches were found; null for the end of the list.</param>
    private void Fetch(FirstRows first, QueryPosition? last)
    {
        var (addresses, positions) = first.TakeSorted(_budget);
        using var finder = new RowFinder(_connection, readsHistory: _view is not null);
        foreach (var address in addresses.TakeWhile(_ => !_page.EndsBeforeNext()))
        {
            if (_page.IsSkipping)
            {
                _page.Skip();
                continue;
            }

            var row = finder.Read(address);
            _page.TryAdd(row, _examiner.Verify(row));
        }

        KeepSort(positions, last);
    }
}
