namespace RestReplicas.Documents.Patches.Updates;

/// <summary>Finds what a request's filters ask of an array's elements, for <c>$</c>.</summary>
internal static class ElementCondition
{
    /// <summary>Returns a filter whose paths begin at an element; null unless the array has one condition that an element meets.</summary>
    public static Filter? Find(IReadOnlyList<Filter> where, IReadOnlyList<string> array)
    {
        var conditions = where.SelectMany(filter => filter.Conjuncts).Where(filter => Mentions(filter, array)).ToList();
        if (conditions is not [var only])
        {
            return null;
        }

        var alternatives = only.Alternatives.OfType<Filter.Field>()
            .Where(field => Mentions(field, array))
            .Select(field => field.Path.Names.Count == array.Count ? OfElement(field) : OfElementField(field, array.Count))
            .OfType<Filter>()
            .ToList();
        return alternatives.Count == only.Alternatives.Count ? Filter.Any(alternatives) : null;
    }

    /// <summary>
    /// Whether a filter has a condition on the array. A negated condition does not count: it holds because no element meets its opposite,
    /// so it points to no element.
    /// </summary>
    private static bool Mentions(Filter filter, IReadOnlyList<string> array) => filter switch
    {
        Filter.Field field => field.Path.Names.Take(array.Count).SequenceEqual(array),
        Filter.AllOf(var parts) => parts.Any(part => Mentions(part, array)),
        Filter.AnyOf(var parts) => parts.Any(part => Mentions(part, array)),
        _ => false,
    };

    private static Filter? OfElement(Filter.Field field) => field switch
    {
        { Test: ValueTest.AnyElement(var filter, NeedsFields: true) } =>
            Filter.All([Filter.ElementIs(ValueKey.Kind.Array, ValueKey.Kind.Object), filter]),
        { Test: ValueTest.AnyElement element } => element.Filter,
        { Test: ValueTest.Contains { Elements: { } values } } => new Filter.Field(FieldPath.Element, values),
        { TriesElements: true } => new Filter.Field(FieldPath.Element, field.Test),
        _ => null,
    };

    /// <param name="arrayAt">The number of names that lead to the array.</param>
    private static Filter? OfElementField(Filter.Field field, int arrayAt)
    {
        var inElement = field with { Path = FieldPath.Of([.. field.Path.Names.Skip(arrayAt)]) };
        if (field.Path.ArrayAt == arrayAt)
        {
            return inElement;
        }

        var triesEach = field.CrossesArrays && field.Path.PositionAt(arrayAt) is null;
        return triesEach ? Filter.All([Filter.ElementIs(ValueKey.Kind.Object), inElement]) : null;
    }
}
