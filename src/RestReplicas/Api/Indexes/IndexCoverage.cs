namespace RestReplicas.Api.Indexes;

/// <summary>
/// Decides whether a unique index with <c>filter</c> already enforces a definition with <c>where</c>. Two versions of the .NET client
/// send these two forms for one lambda, and both must succeed. The answer is false unless the conditions prove it for every document.
/// </summary>
internal static class IndexCoverage
{
    public static bool Covers(UniqueDefinition stored, UniqueDefinition wanted)
    {
        if (!stored.Where.IsJson || wanted.Where.IsJson || !stored.IsSameAs(wanted with { Where = stored.Where }))
        {
            return false;
        }

        // A condition on a further field is an attempt to change the index.
        var hasFurtherField = PathsOf(wanted.Where.Filter).Except(PathsOf(stored.Where.Filter)).Any();
        return !hasFurtherField && Implies(wanted.Where.Filter, stored.Where.Filter);
    }

    private static IEnumerable<FieldPath> PathsOf(Filter filter) => filter.Leaves.OfType<Filter.Field>().Select(field => field.Path);

    private static bool Implies(Filter where, Filter filter)
    {
        if (filter is Filter.AllOf(var parts))
        {
            return parts.All(part => Implies(where, part));
        }

        return where.Conjuncts.Any(condition => ImpliesAny(condition, filter.Alternatives))
            || filter.Alternatives.OfType<Filter.AllOf>().Any(alternative => Implies(where, alternative));
    }

    private static bool ImpliesAny(Filter condition, IReadOnlyList<Filter> alternatives)
    {
        if (condition is not Filter.Negation(var excluded))
        {
            return IsAmong(condition, alternatives);
        }

        // A negation in JSON also excludes values inside arrays, so other alternatives must accept those arrays.
        return alternatives.Any(alternative => alternative is Filter.Negation(Filter.Field field)
            && IsAmong(field, [excluded])
            && ArraysEnteredBy(field).All(array => IsAmong(array, alternatives)));
    }

    /// <summary>Whether each value that passes a condition also passes one of the other conditions on the same path.</summary>
    private static bool IsAmong(Filter condition, IEnumerable<Filter> others)
    {
        if (condition is not Filter.Field { Test: ValueTest.InRanges { IsComparison: false } test } field)
        {
            return false;
        }

        var accepted = others.OfType<Filter.Field>()
            .Where(other => other.Path.Equals(field.Path))
            .Select(other => other.Test)
            .OfType<ValueTest.InRanges>()
            .Where(other => !other.IsComparison && other.Instants == test.Instants)
            .SelectMany(other => other.Ranges)
            .ToList();
        return test.Ranges.All(range => accepted.Exists(outer => Includes(outer, range)));
    }

    /// <summary>The range of <c>"$type": "null"</c> is wider than the key of null, but no other value has a key in it.</summary>
    private static bool Includes(KeyRange outer, KeyRange inner)
    {
        var nulls = KeyRange.OfType(ValueKey.Kind.Null);
        return IsWithin(inner, nulls) ? outer.Contains([(byte)ValueKey.Kind.Null]) : IsWithin(inner, outer);
    }

    private static bool IsWithin(KeyRange inner, KeyRange outer) =>
        outer.Contains(inner.From) && inner.To.AsSpan().SequenceCompareTo(outer.To) <= 0;

    /// <summary>Returns the condition "is an array" for each place at which a filter in JSON would test all elements.</summary>
    private static IEnumerable<Filter> ArraysEnteredBy(Filter.Field field)
    {
        var names = field.Path.Names;
        var isArray = new ValueTest.InRanges([KeyRange.OfType(ValueKey.Kind.Array)]);
        return Enumerable.Range(1, names.Count)
            .Where(count => count == names.Count ? field.TriesElements : field.Path.PositionAt(count) is null)
            .Select(count => new Filter.Field(FieldPath.Of([.. names.Take(count)]), isArray));
    }
}
