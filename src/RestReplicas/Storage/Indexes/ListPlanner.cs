using RestReplicas.Storage.Disk;

namespace RestReplicas.Storage.Indexes;

/// <summary>Chooses how to find the documents of a list: through an index, or by reading the collection in the order of ids.</summary>
/// <param name="distrusted">Numbers of damaged indexes, which are not used.</param>
internal sealed class ListPlanner(SqliteConnection connection, ListQuery query, IReadOnlySet<long> distrusted)
{
    /// <summary>The plans to try, best first. If one has to sort too much, the next is tried. If all fail, the list needs an index.</summary>
    public IEnumerable<ListPlan> Plans()
    {
        var isById = query.Order.IsById;
        var ids = FilteredRanges(MemberPath.Id);
        if (isById && (query.Filters is [] || ids?.All(range => range.IsPoint) == true))
        {
            yield return new(ListWay.InOrder, ids ?? [KeyRange.All]);
            yield break;
        }

        var indexes = ReadIndexes();
        var documents = CountDocuments();
        var filtered = Filtered(indexes);
        if (isById && !query.Order.IsDescending && filtered.Find(i => i.Ranges.All(range => range.IsPoint)) is { Index: { } equal } keys)
        {
            yield return new(ListWay.MergeKeys, keys.Ranges, equal);
            yield break;
        }

        var (inOrder, stateOfOrder) = query.Order.Paths is [var only] ? indexes.Find(i => IsUsable(i.State) && i.Index.Path.Equals(only.Path)) : default;
        var hasOrder = isById || inOrder is not null;
        if (inOrder is null || !filtered.Exists(i => i.Index == inOrder))
        {
            // If m of n documents match, a scan in order reads about limit × n ÷ m documents to fill a page, and a sort reads m.
            // The sort is cheaper while m is below the square root of limit × n.
            var max = hasOrder ? (long)Math.Sqrt((double)query.Limits.Documents * documents) : query.Limits.Rows;
            if (MostSelective(filtered, Math.Min(max, query.Limits.Rows)) is { } selective)
            {
                yield return selective;
            }
        }

        if (inOrder is not null)
        {
            var way = stateOfOrder == IndexState.Moving && CountEntries(inOrder, [InstantKey.Candidates], 1) > 0 ? ListWay.NearlyInOrder : ListWay.InOrder;
            yield return new(way, FilteredRanges(inOrder.Path, stateOfOrder) ?? [KeyRange.All], inOrder);
        }
        else if (isById)
        {
            yield return new(ListWay.InOrder, ids ?? [KeyRange.All]);
        }
        else if (ids is not null || documents <= query.Limits.Rows || query.At is not null)
        {
            yield return new(ListWay.Sort, ids ?? [KeyRange.All]);
        }
    }

    /// <summary>The name of the index that can sort the list once it is complete; null if there is none.</summary>
    public string? FindIndexOfOrder() =>
        query.Order.Paths is [var by] ? ReadIndexes().Find(i => i.Index.Path.Equals(by.Path)).Index?.Name : null;

    /// <summary>The plan that reads the fewest documents to count those that match.</summary>
    public ListPlan PlanCount() =>
        MostSelective(Filtered(ReadIndexes()), query.Limits.Rows) ?? PlanIds();

    /// <summary>The plan that reads the collection in the order of ids.</summary>
    public ListPlan PlanIds() => new(ListWay.InOrder, FilteredRanges(MemberPath.Id) ?? [KeyRange.All]);

    private static bool IsUsable(IndexState state) => state is IndexState.Complete or IndexState.Moving;

    /// <summary>Returns no indexes for a list of the past, because indexes contain only present documents.</summary>
    private List<(IndexDefinition Index, IndexState State)> ReadIndexes()
    {
        if (query.At is not null)
        {
            return [];
        }

        using var rows = new SqliteStatement(
            connection,
            $"""
            SELECT {IndexDefinition.Columns}, c.state FROM indexes i LEFT JOIN index_contents c USING (number)
            WHERE i.collection = ?1
            """);
        rows.Bind(1, query.Collection);
        var indexes = new List<(IndexDefinition, IndexState)>();
        while (rows.Step())
        {
            var index = IndexDefinition.Read(rows);
            indexes.Add((index, distrusted.Contains(index.Number) ? IndexState.Clearing : (IndexState)rows.Long(7)));
        }

        return indexes;
    }

    /// <summary>The usable indexes whose path is filtered, with the key ranges that the filters allow.</summary>
    private List<(IndexDefinition Index, IReadOnlyList<KeyRange> Ranges)> Filtered(List<(IndexDefinition Index, IndexState State)> indexes) =>
    [
        .. from index in indexes
           where IsUsable(index.State)
           let ranges = index.Index.Path.IsEach ? MemberRanges(index.Index, index.State) : FilteredRanges(index.Index.Path, index.State)
           where ranges is not null
           select (index.Index, ranges)
    ];

    /// <summary>
    /// The key ranges that the first filter on the path allows, for an index on the members of arrays; null if there is no such filter. The ranges of
    /// several filters are not intersected, because a document may match each filter with a different member.
    /// </summary>
    private IReadOnlyList<KeyRange>? MemberRanges(IndexDefinition index, IndexState state) =>
        query.Filters.FirstOrDefault(f => !f.Negated && f.Or is null && f.Path.Equals(index.Path)) is not { } filter ? null :
        [
            .. KeyRange.Cut([.. RangesIn(state, filter), KeyRange.Of(ValueKey.ManyMembers)]).Where(range => range.IsPoint || CountEntries(index, [range], 1) > 0)
        ];

    /// <summary>The key ranges that the filters allow at a path, in order; null if no filter limits them.</summary>
    private IReadOnlyList<KeyRange>? FilteredRanges(MemberPath path, IndexState state = IndexState.Complete)
    {
        IReadOnlyList<KeyRange>? ranges = null;
        foreach (var filter in query.Filters.Where(f => !f.Negated && f.Or is null && f.Path.Equals(path)))
        {
            var matching = RangesIn(state, filter);
            ranges = ranges is null ? matching : KeyRange.Intersect(ranges, matching);
        }

        return ranges is null ? null : KeyRange.Cut(ranges);
    }

    /// <summary>
    /// Returns the key ranges to read in an index for a filter. An index stores a time as its moment, or as its text until the index is rewritten. If
    /// the filter may compare the other form, the ranges are extended by a day (<see cref="InstantKey.WithDays"/>).
    /// </summary>
    private IReadOnlyList<KeyRange> RangesIn(IndexState state, Filter filter) =>
        !query.Order.HasInstants || filter.Path.Names.Count == 0 || (filter.ComparesInstants && state == IndexState.Complete) ? filter.Ranges
            : KeyRange.Cut(filter.Ranges.SelectMany(range => range.IsPoint && state == IndexState.Complete ? [range] : InstantKey.WithDays(range)));

    public long CountDocuments()
    {
        using var count = new SqliteStatement(connection, "SELECT documents FROM collections WHERE name = ?1");
        return count.Bind(1, query.Collection).Step() ? count.Long(0) : 0;
    }

    /// <summary>The index with the fewest entries in the filters' ranges; null if all have more than <paramref name="max"/>.</summary>
    private ListPlan? MostSelective(List<(IndexDefinition Index, IReadOnlyList<KeyRange> Ranges)> candidates, long max)
    {
        ListPlan? best = null;
        foreach (var (index, ranges) in candidates)
        {
            if (CountEntries(index, ranges, max + 1) is var entries && entries <= max)
            {
                (best, max) = (new(ListWay.Sort, ranges, index), entries);
            }
        }

        return best;
    }

    private long CountEntries(IndexDefinition index, IReadOnlyList<KeyRange> ranges, long most)
    {
        using var count = new SqliteStatement(connection, ListExecutor.CountEntries);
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
