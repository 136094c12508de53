using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Lists;

// Sorts the documents of a list that no index has in the right order.
internal sealed partial class ListExecutor
{
    /// <summary>Sorts the rows and returns the first page, or null if they exceed the limits.</summary>
    /// <param name="rows">All candidates, in any order.</param>
    /// <param name="isNearlyInOrder">See <see cref="ListWay.NearlyInOrder"/>.</param>
    private ListResult.Page? Sort(IEnumerable<DocumentRow> rows, bool isNearlyInOrder)
    {
        // The queue removes the last document in list order first. It keeps one more than fits on a page, to see whether there is a next
        // page.
        var kept = new PriorityQueue<RowAddress, ListPosition>(Comparer<ListPosition>.Create((a, b) => query.Order.Compare(b, a)));
        foreach (var row in rows)
        {
            var isFull = kept.Count > query.Limits.Documents;
            if (isNearlyInOrder && isFull && kept.TryPeek(out _, out var last) && IsADayAfter(ListRows.IndexKeyOf(row), last))
            {
                break;
            }

            if (IsSpent)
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
    private ListPosition? PositionOnLaterPage(DocumentRow row)
    {
        var document = Examine(row);
        if (!Matches(row, document))
        {
            return null;
        }

        var position = query.Order.PositionOf(document);
        return query.After is null || query.Order.Compare(position, query.After) > 0 ? position : null;
    }

    private ListResult.Page Fetch(IReadOnlyList<(RowAddress Address, ListPosition Position)> sorted)
    {
        using var finder = new RowFinder(connection, isPast: past is not null);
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

    /// <summary>Returns where to continue in an index whose documents can be up to a day away from their place in the list.</summary>
    private ListPosition? ADayBefore(ListPosition? after)
    {
        if (after is null)
        {
            return null;
        }

        var key = query.Order.IsDescending ? InstantKey.DayAfter(after.Keys[0]) : InstantKey.DayBefore(after.Keys[0]);
        return after with { Keys = [key] };
    }

    /// <summary>
    /// Whether an index key is more than a day past a position in the list, so that all further documents belong after it.
    /// </summary>
    private bool IsADayAfter(ReadOnlySpan<byte> key, ListPosition last) => query.Order.IsDescending
        ? key.SequenceCompareTo(InstantKey.DayBefore(last.Keys[0])) < 0
        : key.SequenceCompareTo(InstantKey.DayAfter(last.Keys[0])) > 0;
}
