namespace RestReplicas.Model.Filters;

/// <summary>
/// A condition on a document, as a tree. A closed set. <see cref="UrlFilter"/> and <see cref="JsonFilter"/> build it, and
/// <see cref="FilterEvaluator"/> runs it.
/// </summary>
public abstract record Filter
{
    /// <summary>The conditions in this tree that are not made of others, also those on the elements of arrays.</summary>
    public IEnumerable<Filter> Leaves => this switch
    {
        AllOf(var parts) => parts.SelectMany(part => part.Leaves),
        AnyOf(var parts) => parts.SelectMany(part => part.Leaves),
        Negation(var part) => part.Leaves,
        Field { Test: ValueTest.AnyElement element } => element.Filter.Leaves.Prepend(this),
        _ => [this],
    };

    /// <summary>The conditions on values, also inside <c>$elemMatch</c>, with their paths from the root of the document.</summary>
    public IEnumerable<Field> Fields => this switch
    {
        AllOf(var parts) => parts.SelectMany(part => part.Fields),
        AnyOf(var parts) => parts.SelectMany(part => part.Fields),
        Negation(var part) => part.Fields,
        Field { Test: ValueTest.AnyElement element } array => element.Filter.Fields.Select(inner => inner.Inside(array.Path.Names)),
        Field condition => [condition],
        _ => [],
    };

    /// <summary>The conditions that must all hold for this one to hold.</summary>
    public IReadOnlyList<Filter> Conjuncts => this is AllOf(var parts) ? parts : [this];

    /// <summary>The conditions of which one must hold for this one to hold.</summary>
    public IReadOnlyList<Filter> Alternatives => this is AnyOf(var parts) ? parts : [this];

    public static Filter All(IEnumerable<Filter> parts) => parts.SelectMany(part => part.Conjuncts).ToList() switch
    {
        [var only] => only,
        var several => new AllOf(several),
    };

    public static Filter Any(IEnumerable<Filter> parts) => parts.SelectMany(part => part.Alternatives).ToList() switch
    {
        [var only] => only,
        var several => new AnyOf(several),
    };

    internal static Filter IdIs(string id) =>
        new Field(FieldPath.Id, new ValueTest.InRanges([KeyRange.Of(ValueKey.OfString(Encoding.UTF8.GetBytes(id)))]));

    /// <summary>The condition that an element of an array has one of some types.</summary>
    internal static Filter ElementIs(params ValueKey.Kind[] kinds) =>
        new Field(FieldPath.Element, new ValueTest.InRanges([.. kinds.Select(kind => KeyRange.OfType(kind))]));

    /// <summary>Returns the same filter for a state with a collation.</summary>
    public Filter WithCollation(Collation collation) => this switch
    {
        AllOf(var parts) => new AllOf([.. parts.Select(part => part.WithCollation(collation))]),
        AnyOf(var parts) => new AnyOf([.. parts.Select(part => part.WithCollation(collation))]),
        Negation(var part) => new Negation(part.WithCollation(collation)),
        Field field when !field.Path.IsMetadata || field.Test is ValueTest.SameIgnoringCase =>
            field with { Test = field.Test.WithCollation(collation) },
        _ => this,
    };

    public sealed record AllOf(IReadOnlyList<Filter> Parts) : Filter;

    public sealed record AnyOf(IReadOnlyList<Filter> Parts) : Filter;

    public sealed record Negation(Filter Part) : Filter;

    /// <summary>The document fits the schema of its collection, or there is none.</summary>
    public sealed record FitsSchema : Filter;

    /// <summary>One of the values at a path passes a test. Where the path leads nowhere, the value is "missing".</summary>
    /// <param name="Path">It does not end with <c>[]</c>, for which there is <see cref="TriesElements"/>.</param>
    public sealed record Field(FieldPath Path, ValueTest Test) : Filter
    {
        /// <summary>Whether the elements of an array at the end of the path are tested, too.</summary>
        public bool TriesElements { get; init; }

        /// <summary>Whether the path goes on in the objects of every array on its way, as in MongoDB.</summary>
        public bool CrossesArrays { get; init; }

        /// <summary>Returns a condition on the elements of an array with its path from the root of the document.</summary>
        /// <param name="above">The names that lead to the array; none if the path begins at the root already.</param>
        public Field Inside(IReadOnlyList<string> above) =>
            above is [] ? this : this with { Path = FieldPath.Of([.. above, .. Path.Names]), TriesElements = true };
    }
}
