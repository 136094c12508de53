using RestReplicas.Model.Json;
using RestReplicas.Storage.Indexes;

namespace RestReplicas.Storage.Queries.Planning;

/// <summary>
/// Chooses how to find the documents of a list: through indexes, or by reading the collection in the order of ids. It reads no database,
/// and executes no plan: the same query and facts always give the same sequence of plans.
/// </summary>
internal sealed partial class QueryPlanner(DocumentQuery query, CollectionFacts facts)
{
    /// <summary>Up to this many documents are read through an index even if they are most of the collection.</summary>
    private const int FewDocuments = 10_000;

    /// <summary>Reading a document through an index takes about as long as scanning this many documents.</summary>
    private const int ScannedPerLookup = 3;

    /// <summary>An aggregation repeats a search at most this many times, because each time it reads all keys again.</summary>
    private const int MaxSearches = 4;

    private readonly IndexSlicer _slicer = new(facts.HasEntries, query.Order.Collation);
    private readonly Filter _filter = Filter.All(query.Filters);

    /// <summary>The ranges of ids that the filters allow, in order; null if no filter limits them.</summary>
    private readonly IReadOnlyList<KeyRange>? _ids = AllowedKeys.OfIds(Filter.All(query.Filters), new WorkBudget(AllowedKeys.MaxWork));

    private List<List<IndexSlice>>? _slices;

    /// <summary>A list of the history has no indexes, because indexes contain only present documents.</summary>
    private List<LocalIndex> Indexes => query.At is null ? facts.Indexes.Value : [];

    /// <summary>The slices of each usable index (<see cref="IndexSlicer.SlicesOf"/>).</summary>
    private List<List<IndexSlice>> Slices => _slices ??=
        [.. Indexes.Where(index => index.IsUsable && !facts.Distrusted.Contains(index.Definition.Number)).Select(SlicesOf)];

    /// <summary>The narrowest slice of each index that a filter applies to.</summary>
    private List<IndexSlice> Narrowest => [.. Slices.Select(slices => slices[^1]).Where(slice => slice.Narrowed > 0)];

    private long Documents => facts.Documents.Value;

    /// <summary>The number of documents above which scanning the collection is faster than an index.</summary>
    private long MaxLookups => Math.Max(FewDocuments, Documents / ScannedPerLookup);

    /// <summary>The slices and the ids that each contain all matches.</summary>
    private List<SearchSource> Sources =>
    [
        .. Narrowest.Select(slice => new SearchSource.OfIndex(slice, Text: null)),
        .. _ids is null ? [] : (SearchSource[])[new SearchSource.OfIds(_ids)],
    ];

    private bool NeedsNoIndex => query.At is not null || AllowedKeys.AreSingle(_ids) || (query.Order.IsById && query.Filters is []);

    public QueryPlans PlanPage()
    {
        if (NeedsNoIndex)
        {
            return new([PlanIds()], query.Order.IsById ? PlanIds() : null);
        }

        var inOrder = PlansInOrder();
        return inOrder is [var best, ..]
            ? new(Race(best), inOrder.Find(plan => plan is QueryPlan.InOrder or QueryPlan.ByIds))
            : new([PlanAll()], Resumable: null);
    }

    /// <summary>
    /// Plans an aggregation. If a cursor may be needed, all plans read in the order of ids, so that the cursor can continue with any plan.
    /// </summary>
    public QueryPlans PlanAggregation() =>
        query is { MustBeWhole: true, After: null } && Narrowest is [] && PlanAll() is QueryPlan.WholeTable table
            ? new([table], Resumable: null)
            : new(NeedsNoIndex ? [PlanIds()] : PlansOfAggregation(), PlanIds());

    /// <summary>Returns the plan that finds all documents that match, in any order.</summary>
    public QueryPlan PlanAll()
    {
        if (NeedsNoIndex || (_ids is not null && Narrowest is []))
        {
            return PlanScan();
        }

        // With a limit on the documents that are read, the plan that reads fewer is better than the faster one.
        var most = Math.Max(MaxLookups, Math.Min(query.Limits.Rows ?? 0, Documents));
        return FindSmallest(Sources, most) is var (source, _) ? PlanAll(source) : PlanSearch() ?? PlanScan();
    }

    /// <summary>Returns a slice that has all matches, and those of its keys that decide the filter; null if no keys do.</summary>
    public (IndexSlice Slice, IReadOnlyList<KeyRange> Certain)? FindDecidingIndex()
    {
        foreach (var slice in Narrowest.OrderByDescending(slice => slice.Paths.HasEach).ThenBy(slice => slice.Paths.Count))
        {
            if (_slicer.CertainIn(slice, _filter) is [_, ..] certain)
            {
                return (slice, certain);
            }
        }

        return null;
    }

    /// <summary>The name of the index that can sort the list once it is complete; null if there is none.</summary>
    public string? FindUnfinishedIndex() => Indexes
        .Where(index => index.State != IndexState.Complete)
        .FirstOrDefault(index => SlicesOf(index).Exists(HasOrder))?.Definition.Name;

    private List<IndexSlice> SlicesOf(LocalIndex index) => _slicer.SlicesOf(index, _filter);

    private QueryPlan.ByIds PlanIds() => new(_ids ?? [KeyRange.All]);

    /// <summary>Returns the plan that reads without an index, in any order. The table's order pays if half its rows are wanted.</summary>
    private QueryPlan PlanScan()
    {
        if (query.At is not null || _ids is not null)
        {
            return PlanIds();
        }

        // Scan in the direction of the sort. Many values grow with time, as row numbers do. A sort is quickest if it meets its best rows
        // first.
        var isDescending = query.Order.Paths is [{ Descending: true }, ..];
        var table = facts.Table.Value with { IsDescending = isDescending };
        return 2 * Documents >= table.Length ? new QueryPlan.WholeTable(table) : PlanIds();
    }

    /// <summary>Returns the plan that reads all documents of a source, in any order.</summary>
    private QueryPlan PlanAll(SearchSource source) =>
        source is SearchSource.OfIndex(var slice, _) ? new QueryPlan.Unordered(slice) : PlanIds();

    private IEnumerable<QueryPlan> PlansOfAggregation()
    {
        var search = PlanSearch();
        var sources = Narrowest is [] ? [] : Sources;
        var smallest = FindSmallest(sources, FewDocuments);
        if (smallest is null && sources is not [] && MaxLookups > FewDocuments)
        {
            // Scan some rows first, so that a short timeout still makes progress. Counting more entries takes long.
            yield return PlansInOrder()[0] with { MaxRows = FewDocuments };
            smallest = FindSmallest(sources, Math.Min(MaxLookups, MaxSearches * QueryPlan.Search.MaxIdsInMemory));
        }

        if (smallest is (SearchSource.OfIndex index, _))
        {
            search = new([index]);
            if (PlanInOrder(index.Slice) is { } inOrder)
            {
                yield return inOrder;
            }
        }

        for (var i = 0; search is not null && i < MaxSearches; i++)
        {
            yield return search;
        }

        yield return PlanIds();
    }

    /// <summary>
    /// The plans that read in the order of the list, or nearly so. Those that apply more filters come first. The list ends with the first
    /// plan that cannot fail.
    /// </summary>
    private List<QueryPlan> PlansInOrder()
    {
        var plans = Slices.SelectMany(slices => slices).Select(PlanInOrder).OfType<QueryPlan>()
            .OrderByDescending(plan => plan.Scanned!.Narrowed).ThenByDescending(plan => plan is QueryPlan.InOrder)
            .ToList();
        if (plans.FindIndex(plan => plan is QueryPlan.InOrder) is >= 0 and var last)
        {
            return plans[..(last + 1)];
        }

        return query.Order.IsById ? [PlanIds()] : plans;
    }

    /// <summary>Returns the plan that reads a slice in order; null if the slice does not even begin with the order of the list.</summary>
    private QueryPlan? PlanInOrder(IndexSlice slice)
    {
        if (slice.Prefixes.Count > IndexSlicer.MaxCombinations)
        {
            return null; // merging takes an open statement for each
        }

        var sorted = slice.FreePaths.Zip(query.Order.ValuePaths).TakeWhile(pair => pair.First.Equals(pair.Second)).Count();
        if (sorted > 0 && MayBeOutOfOrder(slice))
        {
            return new QueryPlan.NearlyInOrder(slice);
        }

        if (HasOrder(slice))
        {
            return new QueryPlan.InOrder(slice);
        }

        return sorted > 0 ? new QueryPlan.PartlyInOrder(slice, sorted) : null;
    }

    private bool HasOrder(IndexSlice slice) => slice.FreePaths.SequenceEqual(query.Order.ValuePaths);

    /// <summary>Whether the index may have keys of an earlier collation. Only those of a single path can be looked for.</summary>
    private bool MayBeOutOfOrder(IndexSlice slice)
    {
        var mayHideArrays = slice.Paths.IsNested && !slice.Index.IsFlat;
        return slice.Index.State == IndexState.Converting
            && (slice.Paths.Count > 1 || mayHideArrays || facts.HasEntries(slice.Number, [InstantKey.Candidates]));
    }

    /// <summary>
    /// Returns the source with the fewest entries, or the last of several; null if all have more than <paramref name="most"/>. The bound
    /// grows in steps, so that a large source is not counted before a small one is found.
    /// </summary>
    private (SearchSource Source, long Entries)? FindSmallest(List<SearchSource> sources, long most)
    {
        most = Math.Min(most, query.Limits.Keys);
        if (sources.Count > 1 && most > FewDocuments && FindSmallest(sources, most / 16) is { } small)
        {
            return small;
        }

        (SearchSource Source, long Entries)? best = null;
        foreach (var source in sources)
        {
            if (facts.Count(source, best?.Entries ?? most) is { } entries)
            {
                best = (source, entries);
            }
        }

        return best;
    }
}
