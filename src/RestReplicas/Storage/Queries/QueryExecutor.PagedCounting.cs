using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

// Counts the documents of an aggregation, whose cursor is an id.
internal sealed partial class QueryExecutor
{
    /// <summary>
    /// The part of its time that a count of several keys leaves to a scan, because only the scan can end with a cursor. It is small, since
    /// an index is nearly always faster, even from a cold disk.
    /// </summary>
    private const double ShareOfScan = 0.1;

    /// <summary>Returns whether the page is the last one.</summary>
    private bool CountPage(Aggregation aggregation)
    {
        _budget.Renew(_deadline);
        var count = CountOneKey() ?? CountAllKeys() ?? CountByReading();
        aggregation.SetCount(count.Documents);
        return count.IsExact;
    }

    /// <summary>Counts the entries of one key, which are in the order of ids. Returns null unless they are exactly the matches.</summary>
    private MatchCount? CountOneKey()
    {
        if (FindDecidingIndex() is not var (slice, certain) || _rows.ExpiredAt(_hidden.Now).Any())
        {
            return null;
        }

        var ranges = slice.Ranges.Where(range => _budget.Stop is not null || _counter.HasEntries(slice.Number, [range]));
        if (ranges.Take(2).ToList() is not [{ IsPoint: true } key] || !KeyRange.AnyContains(certain, key.From))
        {
            return null;
        }

        Begin(new QueryPlan.InOrder(slice));
        var (entries, lastId) = _counter.CountAfter(slice.Number, key, _after?.Id ?? "");
        _after = lastId is null ? null : new QueryPosition([], lastId);
        return new(entries, IsExact: lastId is null);
    }

    /// <summary>Returns null unless the whole count is known without a scan.</summary>
    private MatchCount? CountAllKeys()
    {
        var forScan = _query.MustBeWhole ? TimeSpan.Zero : _deadline.Remaining * ShareOfScan;
        return _after is null && CountWithoutDocuments(forScan) is { IsExact: true } count ? count : null;
    }

    private MatchCount CountByReading()
    {
        long matches = 0;
        var isWhole = ReadForAggregation(rows => CountUntilSpent(rows, ref matches));
        return new(matches, isWhole);
    }

    /// <summary>Returns false if the budget is spent before the last row. The count then ends exactly at the cursor.</summary>
    private bool CountUntilSpent(IEnumerable<DocumentRow> rows, ref long matches)
    {
        _budget.Reserve(null);
        _scanner.LetHelpersCount(_examiner.IsCounted);
        var isSpent = false;
        foreach (var row in rows)
        {
            if (isSpent)
            {
                return false;
            }

            matches += _scanner.TakeCounted() + (Matches(row) ? 1 : 0);
            isSpent = IsSpentAfter(row, document: default);
        }

        matches += _scanner.TakeCounted();
        return true;
    }
}
