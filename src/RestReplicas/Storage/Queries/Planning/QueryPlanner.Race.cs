namespace RestReplicas.Storage.Queries.Planning;

// Decides between reading in the order of the list, and reading what an index finds for a filter. Nobody knows where in that order the
// matches are: the newest documents are all at its end. So reading in order gives way when it has cost as much as the other plan will.
internal sealed partial class QueryPlanner
{
    /// <summary>Reading a document takes about as long as reading so many keys.</summary>
    private const int KeysPerDocument = 8;

    /// <summary>If a search finds documents for so many pages, reading in order probably fills a page sooner.</summary>
    private const int ManyPages = 20;

    /// <summary>Reading in order is first questioned after so many pages of documents, and then each time its cost has doubled.</summary>
    private const int FirstPages = 4;

    private long Wanted => query.Offset + query.Limits.Documents;

    /// <summary>The entries that a rival reads in the time of one document. For the order of ids, it needs only their keys.</summary>
    private int EntriesPerDocument => query.Order.IsById ? KeysPerDocument : 1;

    private IEnumerable<QueryPlan> Race(QueryPlan inOrder)
    {
        var search = PlanSearch();
        var rivals = RivalsOf(inOrder, search);
        if (rivals.Count > 0 && FindSmallest(rivals, FewMatches(inOrder, search)) is var (smallest, entries))
        {
            yield return PlanRival(smallest, entries, maxIds: entries, inOrder);
        }
        else if (search is not null)
        {
            yield return search with { MaxRows = ManyPages * Wanted };
        }

        for (var rows = FirstPages * Wanted; rivals.Count > 0 || search is not null; rows *= 2)
        {
            yield return inOrder with { MaxRows = rows };

            // An index that has most documents saves too little.
            var spent = 2 * rows;
            var affordable = Math.Min(spent * EntriesPerDocument, Documents / 2);
            var maxIds = Math.Max(rows, query.IdsAhead);
            if (FindSmallest(rivals, affordable) is var (rival, keys))
            {
                yield return PlanRival(rival, keys, maxIds, inOrder);
            }
            else if (search is not null && HasAtMost(search, spent * KeysPerDocument))
            {
                yield return query.Order.IsById ? search with { MaxIds = maxIds } : search with { MaxRows = rows };
            }
            else if (affordable == Documents / 2)
            {
                rivals = [];
            }
        }

        yield return inOrder;
    }

    /// <summary>Returns the sources that apply other filters than the plan. Its own source comes last, so that it wins a tie.</summary>
    private List<SearchSource> RivalsOf(QueryPlan inOrder, QueryPlan.Search? search)
    {
        var applied = inOrder.Scanned?.NarrowedPaths ?? [];
        var appliesIds = _ids is null || inOrder is QueryPlan.ByIds;
        if (search is null && appliesIds && Narrowest.TrueForAll(slice => slice.NarrowedPaths.All(applied.Contains)))
        {
            return [];
        }

        return inOrder.Scanned is { Narrowed: > 0 } own ? [.. Sources, new SearchSource.OfIndex(own, Text: null)] : Sources;
    }

    /// <summary>
    /// Returns up to how many candidates reading in order is not even tried. If m of n documents match and are spread evenly, it reads
    /// about wanted × n ÷ m documents, and a sort reads m. The sort is cheaper while m is below the square root of wanted × n.
    /// </summary>
    private long FewMatches(QueryPlan inOrder, QueryPlan.Search? search)
    {
        if (query.Order.IsById && query.After is { Id.Length: > 0 } && search is null)
        {
            return Wanted; // a later page begins at a match, and counting for each of many pages would cost more than trying
        }

        var breakEven = (long)Math.Sqrt((double)Wanted * Documents * EntriesPerDocument);

        // That plan also reads all documents with the same first value, and cannot continue after it has given way.
        return inOrder is QueryPlan.PartlyInOrder ? Math.Max(breakEven, FewDocuments) : breakEven;
    }

    private QueryPlan PlanRival(SearchSource source, long entries, long maxIds, QueryPlan inOrder) => source switch
    {
        SearchSource.OfIndex(var slice, _) when slice == inOrder.Scanned => inOrder,
        SearchSource.OfIndex(var slice, _) when PlanInOrder(slice) is QueryPlan.InOrder sorted => sorted,
        SearchSource.OfIndex when query.Order.IsById && entries > Wanted => new QueryPlan.Search([source]) { MaxIds = maxIds },
        _ => PlanAll(source),
    };

    private bool HasAtMost(QueryPlan.Search search, long keys)
    {
        foreach (var source in search.Sources)
        {
            var entries = source is SearchSource.OfIndex { Slice.Narrowed: 0 } ? Documents : facts.Count(source, keys);
            if (entries is null || entries > keys)
            {
                return false;
            }

            keys -= entries.Value;
        }

        return true;
    }
}
