using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Queries.Requests;

namespace RestReplicas.Api.BulkChanges;

/// <summary>
/// The fields of which a request says that they are no typing errors. Such a field may be missing everywhere, unless the filter then
/// selects every document.
/// </summary>
internal sealed class DeclaredFields(IEnumerable<FieldPath> paths)
{
    private const int MaxPaths = 1000;

    /// <summary>Each takes a search, and alternatives inside a conjunction multiply their number.</summary>
    private const int MaxSets = 64;

    private readonly HashSet<FieldPath> _paths = [.. paths.Select(path => path.Plain)];

    public static DeclaredFields None { get; } = new([]);

    /// <summary>Errors are recorded in <paramref name="query"/>.</summary>
    public static DeclaredFields Read(QueryStringReader query) => query.Text(QueryField.Declared.Parameter) is { } text
        ? new(QueryRequest.ReadPaths(query, QueryField.Declared.Parameter, text, MaxPaths))
        : None;

    /// <summary>An array that is declared includes the fields of its elements.</summary>
    public bool Include(GuardedCondition condition) => _paths.Contains(condition.Field.Path.Plain) || _paths.Contains(condition.Outermost);

    /// <summary>Returns the sets of declared fields whose absence alone makes the filters hold.</summary>
    /// <param name="isWritten">Whether the request sets a field. A migration selects by the field that it adds.</param>
    public IEnumerable<Filter.Field[]> FindSelectingAll(IReadOnlyList<Filter> filters, Predicate<FieldPath> isWritten)
    {
        return _paths.Count == 0 ? [] : SetsOf(Filter.All(filters), isNegated: false).Where(set => set is not []);

        List<Filter.Field[]> SetsOf(Filter filter, bool isNegated) => (filter, isNegated) switch
        {
            (Filter.Negation(var part), _) => SetsOf(part, !isNegated),
            (Filter.AllOf(var parts), false) => InAll(parts.Select(part => SetsOf(part, isNegated))),
            (Filter.AnyOf(var parts), true) => InAll(parts.Select(part => SetsOf(part, isNegated))),
            (Filter.AllOf(var parts), true) => InAny(parts.Select(part => SetsOf(part, isNegated))),
            (Filter.AnyOf(var parts), false) => InAny(parts.Select(part => SetsOf(part, isNegated))),
            (Filter.Field field, false) when DescribesShape(field) => [[]],
            (Filter.Field field, _) when HoldsIfMissing(field) != isNegated && MayBeNowhere(field.Path) =>
                [[field with { Test = ValueTest.Exists, TriesElements = false }]],
            _ => [],
        };

        bool MayBeNowhere(FieldPath path) => !path.IsMetadata && _paths.Contains(path.Plain) && !isWritten(path);
    }

    private static bool HoldsIfMissing(Filter.Field field) =>
        field.Test is ValueTest.InRanges ranges && ranges.Include([(byte)ValueKey.Kind.Missing]);

    /// <summary>A test for any string, for any object, or for a discriminator such as <c>$type</c>, narrows nothing.</summary>
    private static bool DescribesShape(Filter.Field field) =>
        field.Path.Names is [['$', ..]] || IsOfType(field.Test, ValueKey.Kind.Object) || IsOfType(field.Test, ValueKey.Kind.String);

    private static bool IsOfType(ValueTest test, ValueKey.Kind kind) =>
        test is ValueTest.InRanges { Ranges: [var only] }
        && only.From.AsSpan().SequenceEqual(KeyRange.OfType(kind).From)
        && only.To.AsSpan().SequenceEqual(KeyRange.OfType(kind).To);

    private static List<Filter.Field[]> InAll(IEnumerable<List<Filter.Field[]>> parts) => parts.Aggregate(
        (List<Filter.Field[]>)[[]], (sets, part) => Distinct(sets.SelectMany(set => part.Select(other => set.Union(other).ToArray()))));

    private static List<Filter.Field[]> InAny(IEnumerable<List<Filter.Field[]>> parts) => Distinct(parts.SelectMany(sets => sets));

    private static List<Filter.Field[]> Distinct(IEnumerable<Filter.Field[]> sets) =>
        [.. sets.DistinctBy(set => string.Join(',', set.Select(field => field.Path.Text).Order(StringComparer.Ordinal))).Take(MaxSets)];
}
