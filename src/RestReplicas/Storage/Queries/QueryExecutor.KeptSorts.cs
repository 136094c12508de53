using RestReplicas.Storage.Log;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>The kept sorts of a node, with the list and the state that a query reads.</summary>
/// <param name="Applied">The position of the state that the query reads.</param>
/// <param name="Log">The log in that state.</param>
internal sealed record SortKeeping(KeptSorts Sorts, ListName List, Position Applied, ChangeLogReader Log);

// Reads later pages from the sort of an earlier one. The log tells which documents have changed since, and each document is read again.
// So a page has the same documents as after a new sort.
internal sealed partial class QueryExecutor
{
    /// <summary>Sorting a document takes about as long as reading this many bytes of the log.</summary>
    private const int LogBytesPerRow = 1024;

    private const int LogEntriesPerRead = 1024;
    private const int LogBytesPerRead = 1 << 20;

    /// <summary>The work to find out that a position is outdated.</summary>
    private const int WorkPerPosition = 256;

    /// <summary>Null if each page needs a new sort.</summary>
    public SortKeeping? Keeping { get; init; }

    /// <summary>Fills the page from a kept sort. Returns whether the page is complete; null if the plans must fill the rest.</summary>
    private bool? ReadKeptSort()
    {
        if (Keeping is null || _after is null)
        {
            return null;
        }

        var cursor = PackedOrder.Pack(_after);
        if (Keeping.Sorts.Find(Keeping.List, cursor, Keeping.Applied) is not { } found)
        {
            return null;
        }

        _budget.Renew(_deadline);
        if (CatchUp(found, Keeping) is not { } sort)
        {
            Keeping.Sorts.Remove(found);
            return null;
        }

        Keeping.Sorts.Keep(sort);
        if (!Walk(RowsAt(sort.PositionsAfter(cursor), sort.Order)))
        {
            return false;
        }

        if (_page.Next is not null || sort.Last is null)
        {
            return true;
        }

        _after = sort.Last;
        return null;
    }

    /// <summary>Adds the documents that have changed since. Returns null if a new sort is quicker, or the log lacks the changes.</summary>
    private KeptSort? CatchUp(KeptSort sort, SortKeeping keeping)
    {
        var bytesLeft = sort.RowsRead * LogBytesPerRow;
        while (sort.Through != keeping.Applied)
        {
            if (bytesLeft < 0 || ReadLog(keeping.Log, sort.Through) is not ChangeLogPage.Held log)
            {
                return null;
            }

            var bytes = log.Changes.Sum(entry => entry.Bytes) + ((log.Through.Index - sort.Through.Index) * WorkPerPosition);
            bytesLeft -= bytes;
            _budget.CountWork(bytes);
            var changes = log.Changes.SelectMany(entry => entry.Changes);
            var ids = changes.Where(change => change.Collection == _query.Collection && change.Id != "").Select(change => change.Id);
            foreach (var row in ids.Distinct().SelectMany(id => _rows.WithId(Encoding.UTF8.GetBytes(id))))
            {
                sort = WithMatch(sort, row);
                if (_budget.IsSpent)
                {
                    return null;
                }
            }

            sort = sort with { Through = log.Through };
        }

        return sort;
    }

    private static ChangeLogPage? ReadLog(ChangeLogReader log, Position since)
    {
        try
        {
            return log.Read(since, LogEntriesPerRead, LogBytesPerRead);
        }
        catch (DamagedEntryException)
        {
            return null; // a new sort needs no log
        }
    }

    private KeptSort WithMatch(KeptSort sort, DocumentRow row)
    {
        if (!_examiner.Matches(row, _examiner.Read(row)))
        {
            return sort;
        }

        var position = _query.Order.PositionOf(row.ToListed());
        return _query.Order.IsBetween(position, sort.After, sort.Last) ? sort.With(PackedOrder.Pack(position)) : sort;
    }

    /// <summary>Returns the rows of the documents that are still at these positions.</summary>
    private IEnumerable<DocumentRow> RowsAt(IEnumerable<byte[]> positions, PackedOrder order)
    {
        foreach (var position in positions)
        {
            _budget.CountWork(WorkPerPosition);
            foreach (var row in _rows.WithId(order.IdOf(position).ToArray()).Where(row => IsAt(row, position)))
            {
                yield return row;
            }
        }
    }

    private bool IsAt(DocumentRow row, byte[] position)
    {
        var document = row.ToListed();
        if (PackedOrder.Pack(_query.Order.PositionOf(document)).AsSpan().SequenceEqual(position))
        {
            return true;
        }

        _examiner.Verify(row, document); // a damaged document must not pass for a changed one
        return false;
    }

    /// <summary>Keeps a sort that has read several pages' worth of documents, and has found more than its own page.</summary>
    /// <param name="last">The position up to which it has found all matches; null for the end of the list.</param>
    private void KeepSort(byte[][] positions, QueryPosition? last)
    {
        if (Keeping is null || _after is null || _page.Next is null || _budget.Rows <= 2 * (_query.Limits.Documents + 1))
        {
            return;
        }

        var sort = new KeptSort(Keeping.List, new(_query.Order), _after, last, positions)
        {
            Through = Keeping.Applied,
            RowsRead = _budget.Rows,
        };
        Keeping.Sorts.Keep(sort);
    }
}
