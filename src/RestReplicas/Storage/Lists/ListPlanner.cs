using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Lists;

/// <summary>Chooses how to find the documents of a list: through an index, or by reading the collection in the order of ids.</summary>
/// <param name="distrusted">Numbers of damaged indexes, which are not used.</param>
internal sealed class ListPlanner(SqliteConnection connection, ListQuery query, IReadOnlySet<long> distrusted)
{
    internal const string CountEntriesQuery =
        "SELECT count(*) FROM (SELECT 1 FROM index_entries WHERE number = ?1 AND key >= ?2 AND key < ?3 LIMIT ?4)";

    /// <summary>
    /// The plans to try, best first. If one has to sort too much, the next is tried. If all fail, the list needs an index.
    /// </summary>
    public IEnumerable<ListPlan> Plans()
    {
        var isById = query.Order.IsById;
        var ids = FilteredRanges(MemberPath.Id, IndexState.Complete);
        if (isById && (query.Filters is [] || (ids is not null && AreKeys(ids))))
        {
            yield return PlanIds();
            yield break;
        }

        var indexes = ReadUsableIndexes();
        var filtered = Filtered(indexes);
        if (isById && !query.Order.IsDescending && filtered.Find(plan => AreKeys(plan.Ranges)) is { } byKeys)
        {
            yield return byKeys with { Way = ListWay.MergeKeys };
            yield break;
        }

        var documents = CollectionCounts.Read(connection, query.Collection);
        var ofOrder = indexes.Find(HasOrder);
        var isOrderFiltered = ofOrder is not null && filtered.Exists(plan => plan.Index == ofOrder.Definition);
        if (!isOrderFiltered && MostSelective(filtered, MaxSorted(documents, canScan: isById || ofOrder is not null)) is { } selective)
        {
            yield return selective;
        }

        if (ofOrder is not null)
        {
            yield return PlanScan(ofOrder);
        }
        else if (isById)
        {
            yield return PlanIds();
        }
        else if (ids is not null || documents <= query.Limits.Rows || query.At is not null)
        {
            yield return new(ListWay.Sort, ids ?? [KeyRange.All]);
        }
    }

    /// <summary>The name of the index that can sort the list once it is complete; null if there is none.</summary>
    public string? FindIndexOfOrder() => ReadIndexes().Find(HasOrder)?.Definition.Name;

    /// <summary>The plan that reads the fewest documents to count those that match.</summary>
    public ListPlan PlanCount() => MostSelective(Filtered(ReadUsableIndexes()), query.Limits.Rows) ?? PlanIds();

    /// <summary>The plan that reads the collection in the order of ids.</summary>
    public ListPlan PlanIds() => new(ListWay.InOrder, FilteredRanges(MemberPath.Id, IndexState.Complete) ?? [KeyRange.All]);

    private static bool AreKeys(IReadOnlyList<KeyRange> ranges) => ranges.All(range => range.IsPoint);

    private bool HasOrder(LocalIndex index) => query.Order.Paths is [var only] && index.Definition.Path.Equals(only.Path);

    /// <summary>The plan that reads the index of the list's order.</summary>
    private ListPlan PlanScan(LocalIndex index)
    {
        var mayHaveTexts = index.State == IndexState.Converting && CountEntries(index.Definition, [InstantKey.Candidates], most: 1) > 0;
        var ranges = FilteredRanges(index.Definition.Path, index.State) ?? [KeyRange.All];
        return new(mayHaveTexts ? ListWay.NearlyInOrder : ListWay.InOrder, ranges, index.Definition);
    }

    /// <summary>
    /// Returns how many documents are worth sorting. If m of n documents match, a scan in order reads about limit × n ÷ m documents to fill
    /// a page, and a sort reads m. The sort is cheaper while m is below the square root of limit × n.
    /// </summary>
    private long MaxSorted(long documents, bool canScan)
    {
        var breakEven = (long)Math.Sqrt((double)query.Limits.Documents * documents);
        return canScan ? Math.Min(breakEven, query.Limits.Rows) : query.Limits.Rows;
    }

    /// <summary>Returns no indexes for a list of the past, because indexes contain only present documents.</summary>
    private List<LocalIndex> ReadIndexes() => query.At is null ? LocalIndex.ReadAll(connection, query.Collection) : [];

    private List<LocalIndex> ReadUsableIndexes() =>
        ReadIndexes().FindAll(index => index.IsUsable && !distrusted.Contains(index.Definition.Number));

    /// <summary>
    /// Returns a plan for each index whose path is filtered. It sorts the documents in the ranges that the filters allow.
    /// </summary>
    private List<ListPlan> Filtered(List<LocalIndex> indexes)
    {
        var plans = new List<ListPlan>();
        foreach (var index in indexes)
        {
            var path = index.Definition.Path;
            var ranges = path.IsEach ? MemberRanges(index) : FilteredRanges(path, index.State);
            if (ranges is not null)
            {
                plans.Add(new(ListWay.Sort, ranges, index.Definition));
            }
        }

        return plans;
    }

    /// <summary>Returns the filters that every listed document passes with a value at this path.</summary>
    private IEnumerable<Filter> FiltersOn(MemberPath path) =>
        query.Filters.Where(filter => !filter.Negated && filter.Or is null && filter.Path.Equals(path));

    /// <summary>
    /// The key ranges that the first filter on the path allows, for an index on the members of arrays; null if there is no such filter. The
    /// ranges of several filters are not intersected, because a document may match each filter with a different member.
    /// </summary>
    private List<KeyRange>? MemberRanges(LocalIndex index)
    {
        if (FiltersOn(index.Definition.Path).FirstOrDefault() is not { } filter)
        {
            return null;
        }

        var ranges = KeyRange.Cut([.. RangesIn(index.State, filter), KeyRange.Of(ValueKey.ManyMembers)]);
        return [.. ranges.Where(range => range.IsPoint || CountEntries(index.Definition, [range], most: 1) > 0)];
    }

    /// <summary>The key ranges that the filters allow at a path, in order; null if no filter limits them.</summary>
    private IReadOnlyList<KeyRange>? FilteredRanges(MemberPath path, IndexState state)
    {
        IReadOnlyList<KeyRange>? ranges = null;
        foreach (var filter in FiltersOn(path))
        {
            var matching = RangesIn(state, filter);
            ranges = ranges is null ? matching : KeyRange.Intersect(ranges, matching);
        }

        return ranges is null ? null : KeyRange.Cut(ranges);
    }

    /// <summary>
    /// Returns the key ranges to read in an index for a filter. An index stores a time as an instant, or as its text until the index is
    /// converted. If the filter may compare the other form, the ranges are extended by a day (<see cref="InstantKey.WithDays"/>).
    /// </summary>
    private IReadOnlyList<KeyRange> RangesIn(IndexState state, Filter filter)
    {
        var isComplete = state == IndexState.Complete;
        var mayHaveInstants = query.Order.HasInstants && filter.Path.Names.Count > 0;
        if (!mayHaveInstants || (filter.ComparesInstants && isComplete))
        {
            return filter.Ranges;
        }

        return KeyRange.Cut(filter.Ranges.SelectMany(range => range.IsPoint && isComplete ? [range] : InstantKey.WithDays(range)));
    }

    /// <summary>The plan with the fewest index entries in its ranges; null if all have more than <paramref name="max"/>.</summary>
    private ListPlan? MostSelective(List<ListPlan> plans, long max)
    {
        ListPlan? best = null;
        foreach (var plan in plans)
        {
            var entries = CountEntries(plan.Index!, plan.Ranges, max + 1);
            if (entries <= max)
            {
                best = plan;
                max = entries;
            }
        }

        return best;
    }

    private long CountEntries(IndexDefinition index, IReadOnlyList<KeyRange> ranges, long most)
    {
        using var count = new SqliteStatement(connection, CountEntriesQuery);
        long entries = 0;
        foreach (var range in ranges)
        {
            count.Bind(1, index.Number).Bind(2, range.From).Bind(3, range.To).Bind(4, most - entries).Step();
            entries += count.Long(0);
            count.Reset();
        }

        return entries;
    }
}
