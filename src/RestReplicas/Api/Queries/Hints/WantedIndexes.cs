using RestReplicas.Storage.Indexes;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Finds the paths of indexes that would serve filters. The sample shows where documents have arrays.</summary>
internal sealed class WantedIndexes(DocumentSample sample)
{
    /// <summary>The maximum number of conditions to examine, because each takes a search of the sample.</summary>
    private const int MaxConditions = 16;

    /// <summary>The paths of the conditions for single values, which an index can have before the paths of a sort.</summary>
    public IEnumerable<FieldPath> OfSingleValues(IReadOnlyList<Filter> filters) =>
        filters.Take(MaxConditions).SelectMany(Conditions).Take(MaxConditions)
            .Where(condition => condition.Test is ValueTest.InRanges test && test.Ranges.All(range => range.IsPoint))
            .Select(condition => condition.Path).Distinct();

    /// <summary>The paths that lack an index, of the first filter that indexes would serve.</summary>
    public List<FieldPath> Missing(IReadOnlyList<Filter> filters, IReadOnlyList<StoredIndex> indexes)
    {
        var indexed = indexes.Select(index => FieldPath.ParseAnyLength(index.Paths[0], out _)!).ToList();
        foreach (var filter in filters.Take(MaxConditions))
        {
            var each = filter.Alternatives.Take(MaxConditions)
                .Select(part => part.Conjuncts.SelectMany(Conditions).Take(MaxConditions).ToList());
            var unserved = each.Where(conditions => !conditions.Exists(IsServed)).ToList();
            if (unserved is [_, ..] && !unserved.Exists(conditions => conditions is []))
            {
                return [.. unserved.Select(conditions => conditions[0].Path).Distinct()];
            }
        }

        return [];

        bool IsServed(Filter.Field condition) => condition.Path == FieldPath.Id || indexed.Exists(path =>
            path.Equals(condition.Path) || (condition.Test is ValueTest.TextSearch && path.Plain.Equals(condition.Path.Plain)));
    }

    private static bool CanUseIndex(ValueTest test) =>
        test is ValueTest.InRanges or ValueTest.TextSearch or ValueTest.Matches { Pattern.Prefix: [_, ..] };

    /// <summary>Returns the conditions of a filter that an index can serve, each with the path of that index.</summary>
    private IEnumerable<Filter.Field> Conditions(Filter filter) => filter switch
    {
        Filter.Field { Test: ValueTest.AnyElement element } array =>
            from inner in element.Filter.Conjuncts.OfType<Filter.Field>()
            where CanUseIndex(inner.Test)
            select inner with { Path = FieldPath.Of([.. array.Path.Names, .. inner.Path.Names]).WithArrayAt(array.Path.Names.Count) },
        Filter.Field field when CanUseIndex(field.Test) => [field with { Path = PathOf(field) }],
        _ => [],
    };

    private FieldPath PathOf(Filter.Field field) => field switch
    {
        { Path: { IsEach: true } or { IsMetadata: true } } => field.Path,
        { CrossesArrays: true } or { Test: ValueTest.TextSearch } => sample.IntoArray(field.Path) ?? field.Path,
        { TriesElements: true } => field.Path.WithArrayAt(field.Path.Names.Count),
        _ => field.Path,
    };
}
