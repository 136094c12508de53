using RestReplicas.Json;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>Chooses how to find the documents of a list: through indexes, or by reading the collection in the order of ids.</summary>
/// <param name="distrusted">Numbers of damaged indexes, which are not used.</param>
internal sealed partial class QueryPlanner(SqliteConnection connection, DocumentQuery query, IReadOnlySet<long> distrusted)
{
    private readonly IndexSlicer _slicer = new(connection, query.Order.Instants);
    private readonly Filter _filter = Filter.All(query.Filters);

    /// <summary>The ranges of ids that the filters allow, in order; null if no filter limits them.</summary>
    private readonly IReadOnlyList<KeyRange>? _ids = AllowedKeys.OfIds(Filter.All(query.Filters), new WorkBudget(AllowedKeys.MaxWork));

    private List<List<IndexSlice>>? _slices;

    /// <summary>The slices of each usable index (<see cref="IndexSlicer.SlicesOf"/>).</summary>
    private List<List<IndexSlice>> Slices => _slices ??=
        [.. ReadIndexes().Where(index => index.IsUsable && !distrusted.Contains(index.Definition.Number)).Select(SlicesOf)];

    /// <summary>The narrowest slice of each index that a filter applies to.</summary>
    private List<IndexSlice> Narrowest => [.. Slices.Select(slices => slices[^1]).Where(slice => slice.Narrowed > 0)];

    private long Documents => CollectionCounts.Read(connection, query.Collection);

    /// <summary>
    /// The plans to try, best first. If one would read too much, the next is tried. If all fail, the list needs an index.
    /// </summary>
    public List<QueryPlan> Plans()
    {
        if (AllowedKeys.AreSingle(_ids) || (query.Order.IsById && query.Filters is []))
        {
            return [PlanIds()];
        }

        var plans = PlansInOrder();
        var inOrder = plans.FirstOrDefault();
        if (_ids is not null && inOrder?.Scanned is not null)
        {
            plans.Insert(0, PlanIds() with { MaxRows = MaxSorted(canScan: true) }); // an index cannot apply a filter on ids
        }

        plans.InsertRange(0, Shortcuts(inOrder));
        if (plans is not [.., QueryPlan.InOrder or QueryPlan.ByIds] && CanSortAll())
        {
            plans.Add(PlanIds());
        }

        return plans;
    }

    /// <summary>The plans that find all documents that match, in any order, best first. The last one reads in the order of ids.</summary>
    public List<QueryPlan> PlansForAll()
    {
        if (AllowedKeys.AreSingle(_ids))
        {
            return [PlanIds()];
        }

        if (MostSelective(Narrowest, query.Limits.Rows) is { } selective)
        {
            return [new QueryPlan.Unordered(selective), PlanIds()];
        }

        return PlanSearch() is { } search ? [search, PlanIds()] : [PlanIds()];
    }

    /// <summary>The name of the index that can sort the list once it is complete; null if there is none.</summary>
    public string? FindUnfinishedIndex() => ReadIndexes()
        .Where(index => index.State != IndexState.Complete)
        .FirstOrDefault(index => SlicesOf(index).Exists(HasOrder))?.Definition.Name;

    private List<IndexSlice> SlicesOf(LocalIndex index) => _slicer.SlicesOf(index, _filter);

    private QueryPlan.ByIds PlanIds() => new(_ids ?? [KeyRange.All]);

    private bool CanSortAll() => _ids is not null || query.At is not null || Documents <= query.Limits.Rows;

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

    /// <summary>Returns null if the slice does not even begin with the order of the list.</summary>
    private QueryPlan? PlanInOrder(IndexSlice slice)
    {
        if (slice.Prefixes.Count > IndexSlicer.MaxCombinations)
        {
            return null; // merging takes an open statement for each
        }

        var sorted = slice.FreePaths.Zip(query.Order.ValuePaths).TakeWhile(pair => pair.First.Equals(pair.Second)).Count();
        if (sorted > 0 && MayHaveTimesAsTexts(slice))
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

    private bool MayHaveTimesAsTexts(IndexSlice slice) =>
        slice.Index.State == IndexState.Converting && _slicer.CountEntries(slice.Number, [InstantKey.Candidates], most: 1) > 0;

    /// <summary>Returns the plans that are faster than reading in order if few documents match.</summary>
    /// <param name="inOrder">The best plan that reads in order; null if there is none.</param>
    private List<QueryPlan> Shortcuts(QueryPlan? inOrder)
    {
        var search = PlanSearch();
        var ordered = inOrder?.Scanned;
        var applied = ordered?.NarrowedPaths ?? [];
        var narrowest = Narrowest;
        if (search is null && narrowest.TrueForAll(slice => slice.NarrowedPaths.All(applied.Contains)))
        {
            return [];
        }

        // If two slices have the same entries, the last one wins.
        narrowest.AddRange(ordered is { Narrowed: > 0 } ? [ordered] : []);
        var canScan = inOrder is not (null or QueryPlan.PartlyInOrder); // that plan fails if many documents have the same value
        if (MostSelective(narrowest, MaxSorted(canScan)) is { } selective)
        {
            return selective == ordered ? [] : [new QueryPlan.Unordered(selective)];
        }

        return search is null ? [] : SearchPlans(search, inOrder);
    }

    /// <summary>
    /// Returns how many documents are worth sorting. If m of n documents match, a scan in order reads about limit × n ÷ m documents to fill
    /// a page, and a sort reads m. The sort is cheaper while m is below the square root of limit × n.
    /// </summary>
    private long MaxSorted(bool canScan)
    {
        var breakEven = (long)Math.Sqrt((double)query.Limits.Documents * Documents);
        return canScan ? Math.Min(breakEven, query.Limits.Rows) : query.Limits.Rows;
    }

    /// <summary>Returns no indexes for a list of the history, because indexes contain only present documents.</summary>
    private List<LocalIndex> ReadIndexes() => query.At is null ? LocalIndex.ReadAll(connection, query.Collection) : [];

    /// <summary>The slice with the fewest entries; null if all have more than <paramref name="max"/>.</summary>
    private IndexSlice? MostSelective(List<IndexSlice> slices, long max)
    {
        IndexSlice? best = null;
        foreach (var slice in slices)
        {
            var entries = _slicer.CountEntries(slice.Number, slice.Ranges, max + 1);
            if (entries <= max)
            {
                best = slice;
                max = entries;
            }
        }

        return best;
    }
}
