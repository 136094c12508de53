namespace RestReplicas.Storage.Lists;

// Plans searches for a part of a text in the keys of indexes.
internal sealed partial class ListPlanner
{
    /// <summary>Reading a document takes about as long as reading so many keys.</summary>
    private const int KeysPerDocument = 10;

    /// <summary>If a search finds documents for so many pages, reading in order probably fills a page sooner.</summary>
    private const int ManyPages = 20;

    /// <summary>Returns the search for the longest part that indexes can find; null if there is none.</summary>
    private ListPlan.Search? PlanSearch()
    {
        if (_slicer.IdRanges() is not null)
        {
            return null; // those documents may be far fewer than the keys
        }

        var search = query.Filters.Where(filter => filter.SearchedText is not null)
            .OrderByDescending(filter => filter.SearchedText!.Length)
            .Select(PlanSearch)
            .FirstOrDefault(plan => plan is not null);
        return search is not null && HasFewEnoughKeys(search) ? search : null;
    }

    /// <summary>Returns null unless there is an index for each path of the filter.</summary>
    private ListPlan.Search? PlanSearch(Filter filter)
    {
        var findsMembers = Narrowest.Exists(slice => slice.Paths.Paths.Take(slice.Fixed).Contains(filter.Path));
        if (filter is { Like: null, Or: null } && findsMembers)
        {
            return null; // an index has the members that 'contains' looks for as keys
        }

        var sources = filter.Alternatives.Select(FindSource).ToList();
        return sources.Contains(null) ? null : new ListPlan.Search(sources!);
    }

    /// <summary>
    /// Filters narrow only the paths before the searched one: another filter on an array may match another of its members.
    /// </summary>
    private SearchSource? FindSource(Filter filter)
    {
        var sources =
            from slices in Slices
            let part = slices[0].Paths.Paths.ToList().FindIndex(path => path.Each.Equals(filter.Path))
            where part >= 0
            let slice = slices[Math.Min(part, slices.Count - 1)]
            select new SearchSource(slice.Fixed == part ? slice with { Next = null } : slice, part, filter);
        return sources.OrderByDescending(source => source.Slice.Narrowed).ThenBy(source => source.Slice.Paths.Count).FirstOrDefault();
    }

    private bool HasFewEnoughKeys(ListPlan.Search search) =>
        search.Sources.Count(source => source.Slice.Narrowed == 0) * Documents <= query.Limits.Keys;

    /// <summary>
    /// A search reads all keys for each page. If it finds many documents, reading in order is tried, for as long as the keys would take.
    /// That fails if the documents are close to each other, as the newest are.
    /// </summary>
    private List<ListPlan> SearchPlans(ListPlan.Search search, ListPlan? inOrder) => inOrder is null
        ? [search]
        :
        [
            search with { MaxRows = (long)ManyPages * query.Limits.Documents },
            inOrder with { MaxRows = Documents / KeysPerDocument },
            search,
        ];
}
