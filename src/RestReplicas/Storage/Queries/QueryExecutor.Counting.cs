using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

// Counts the documents of a list.
internal sealed partial class QueryExecutor
{
    private QueryResult.Page WithCount(QueryResult.Page page)
    {
        var known = _query.After is null && page.Next is null ? _page.Matches : _sortedMatches;
        if (known is { } matches)
        {
            return page with { Count = new MatchCount(matches, IsExact: true) };
        }

        _budget.Renew(_deadline);
        var count = CountWithoutDocuments(reserved: TimeSpan.Zero) ?? CountDocuments();
        return page with
        {
            Count = count with { Documents = Math.Max(count.Documents, _page.Matches) },
            Cost = page.Cost with { OfCount = new QueryCost(_budget.Rows - page.Cost.Rows, _plan.IndexNames) },
            Stop = count.IsExact ? page.Stop : page.Stop ?? _budget.Stop,
        };
    }

    /// <summary>Returns null unless the size of the collection, or the keys of an index, tell the count.</summary>
    private MatchCount? CountWithoutDocuments(TimeSpan reserved)
    {
        if (_query.Filters is [] && _view is null)
        {
            Begin(new QueryPlan.ByIds([KeyRange.All]));
            var expired = _hidden.CountExpired(_connection).GetValueOrDefault(_query.Collection);
            return new(CollectionCounts.Read(_connection, _query.Collection) - expired, IsExact: true);
        }

        if (FindDecidingIndex() is not var (slice, certain))
        {
            return null;
        }

        Begin(new QueryPlan.Unordered(slice));
        _budget.Reserve(() => reserved);
        return CountByIndex(slice, certain);
    }

    /// <summary>Returns null after an emptying, because only its row tells whether a document is from before that.</summary>
    private (IndexSlice Slice, IReadOnlyList<KeyRange> Certain)? FindDecidingIndex() =>
        _hidden.Emptied.ContainsKey(_query.Collection) ? null : _planner.FindDecidingIndex();

    /// <summary>Counts the certain entries, without those of expired documents, and reads the documents of the other entries.</summary>
    private MatchCount CountByIndex(IndexSlice slice, IReadOnlyList<KeyRange> certain)
    {
        long expired = 0;
        if (!TryCount(_rows.ExpiredAt(_hidden.Now), IsExpiredEntry, ref expired))
        {
            return new(0, IsExact: false);
        }

        var matches = _counter.Count(slice.Number, certain, most: long.MaxValue) - expired;
        var doubtful = IndexRows.All(_connection, slice, KeyRange.Subtract(KeyRange.Merge(slice.Ranges), certain));
        var isExact = _budget.Stop is null && TryCount(doubtful, row => Matches(row) && !IsCertain(row.ToListed()), ref matches);
        return new(Math.Max(0, matches), isExact);

        bool IsExpiredEntry(DocumentRow row) => _budget.TryCountKey(bytes: 0) && row.Exists && IsCertain(_examiner.Read(row));

        bool IsCertain(ListedDocument document) =>
            slice.Paths.KeysOf(document, _query.Order.Collation).Any(key => KeyRange.AnyContains(certain, key));
    }

    private MatchCount CountDocuments()
    {
        Begin(_planner.PlanAll());
        _scanner.LetHelpersCount(_examiner.IsCounted);
        long matches = 0;
        var isExact = ReadAll(rows => TryCount(rows, Matches, ref matches));
        return new(matches + _scanner.TakeCounted(), isExact);
    }

    private bool Matches(DocumentRow row)
    {
        var document = _examiner.Read(row);
        if (!_examiner.Matches(row, document))
        {
            return false;
        }

        _examiner.Verify(row, document);
        return true;
    }

    /// <summary>Returns false if the budget is spent before the last row.</summary>
    private bool TryCount(IEnumerable<DocumentRow> rows, Func<DocumentRow, bool> counts, ref long count)
    {
        foreach (var row in rows)
        {
            if (_budget.IsSpent)
            {
                return false;
            }

            count += counts(row) ? 1 : 0;
        }

        return true;
    }
}
