namespace RestReplicas.Storage.Queries.Planning;

// Plans searches in the keys of indexes: for a part of a text, and for each of some alternatives.
internal sealed partial class QueryPlanner
{
    /// <summary>Up to this size of a query, its other conditions narrow each alternative, too. That takes time for each pair.</summary>
    private const int MaxCombinedSize = 64;

    private readonly Lazy<bool> _isSmall = new(() => query.Size <= MaxCombinedSize, isThreadSafe: false);

    /// <summary>Returns a search for alternatives, or else for the longest part of a text; null if indexes can find neither.</summary>
    private QueryPlan.Search? PlanSearch()
    {
        if (_ids is not null)
        {
            return null; // those documents may be far fewer than the keys
        }

        return _filter.Conjuncts.Where(IsSearched).OrderByDescending(ShortestText)
            .Select(filter => SourcesOf(filter) is { } sources ? new QueryPlan.Search(sources) : null)
            .FirstOrDefault(plan => plan is not null && !IsOneSlice(plan));
    }

    private static int ShortestText(Filter filter) => filter.Leaves
        .Min(leaf => leaf is Filter.Field { Test: ValueTest.TextSearch search } ? search.Text.Length : (int?)null) ?? int.MaxValue;

    /// <summary>'contains' needs no search if an index has the members that it looks for as keys.</summary>
    private bool IsSearched(Filter filter) => filter switch
    {
        Filter.Field { Test: ValueTest.Contains } field => !Narrowest.Exists(slice =>
            slice.Paths.Paths.Take(slice.Fixed).Any(path => path.EndsWithEach && AllowedKeys.Covers(path, field))),
        _ => filter is Filter.AnyOf { Parts: [_, ..] } or Filter.Field { Test: ValueTest.TextSearch },
    };

    /// <summary>Whether all alternatives are values in one index, whose slice has them together.</summary>
    private bool IsOneSlice(QueryPlan.Search search) => Narrowest.Exists(slice => search.Sources.All(source =>
        source is SearchSource.OfIndex { Text: null } values
        && values.Slice.Number == slice.Number
        && values.Slice.Narrowed <= slice.Narrowed));

    /// <summary>Returns keys among which is one of each document that meets the filter; null if no index has them.</summary>
    private List<SearchSource>? SourcesOf(Filter filter)
    {
        switch (filter)
        {
            case Filter.AnyOf(var alternatives):
                var each = alternatives.Select(SourcesOf).TakeWhile(sources => sources is not null).ToList();
                return each.Count == alternatives.Count ? [.. each.SelectMany(sources => sources!)] : null;
            case Filter.Field { Test: ValueTest.TextSearch } field:
                return FindText(field) is { } text ? [text] : null;
            case Filter.AllOf(var parts) when FindValues(filter) is null:
                return parts.Where(IsSearched).Select(SourcesOf).FirstOrDefault(sources => sources is not null);
            default:
                return FindValues(filter) is { } values ? [values] : null;
        }
    }

    /// <summary>Returns the ids, or the narrowest slice, that an alternative allows.</summary>
    private SearchSource? FindValues(Filter alternative)
    {
        if (_slicer.IdsOf(alternative) is { } ids && query.At is null)
        {
            return new SearchSource.OfIds(ids);
        }

        var filter = _isSmall.Value ? Filter.All([alternative, _filter]) : alternative;
        var sources =
            from index in Slices.Select(slices => slices[0].Index)
            let slice = _slicer.SlicesOf(index, filter)[^1]
            where slice.NarrowedPaths.Any(path => _slicer.KeysOf(index).At(path, alternative) is not null)
            orderby slice.Fixed descending, slice.Narrowed descending
            select new SearchSource.OfIndex(slice, Text: null);
        return sources.FirstOrDefault();
    }

    private SearchSource.OfIndex? FindText(Filter.Field field)
    {
        var sources =
            from slices in Slices
            let part = slices[0].Paths.Paths.ToList().FindIndex(path => AllowedKeys.Covers(path, field))
            where part >= 0
            select TextSource(slices, part, field);
        return sources.OrderByDescending(source => source.Slice.Narrowed).ThenBy(source => source.Slice.Paths.Count).FirstOrDefault();
    }

    /// <summary>
    /// Filters narrow only the paths before the searched one, and none into its array: another filter may hold for another element.
    /// </summary>
    private SearchSource.OfIndex TextSource(List<IndexSlice> slices, int part, Filter.Field field)
    {
        var paths = slices[0].Paths.Paths;
        var narrowed = paths[part].IsEach ? paths.TakeWhile(path => !path.IsEach).Count() : part;
        var slice = slices[Math.Min(narrowed, slices.Count - 1)];
        var others =
            from other in _filter.Conjuncts.OfType<Filter.Field>()
            where !ReferenceEquals(other, field) && other.Test is ValueTest.TextSearch && other.Path.Equals(field.Path)
            select (ValueTest.TextSearch)other.Test;
        var text = new SearchedText(part, (ValueTest.TextSearch)field.Test, [.. others.Take(MaxCombinedSize)])
        {
            MayBeHidden = _slicer.KeysOf(slice.Index).MayHide(paths[part], field),
        };
        return new(slice.Fixed == narrowed ? slice with { Next = null } : slice, text);
    }
}
