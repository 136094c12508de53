using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Filters;

/// <summary>Reduces a translated predicate to a tree of <see cref="FieldTest"/>, which the cluster can evaluate.</summary>
internal static class Matches
{
    /// <summary>The documents that match whatever the <see cref="Undecided"/> comparisons yield.</summary>
    public static Condition Certain(Condition condition) => Reduce(condition, isNegated: false, selects: _ => false);

    /// <summary>The documents that match for some result of the <see cref="Undecided"/> comparisons.</summary>
    public static Condition Possible(Condition condition) => Reduce(condition, isNegated: false, selects: _ => true);

    /// <summary>
    /// The documents that match for some result of the <see cref="Undecided"/> comparisons that have an error. The other undecided ones
    /// select no document anyway, and a test for them would keep the cluster from using an index.
    /// </summary>
    public static Condition WithErrors(Condition condition) => Reduce(condition, isNegated: false, each => each.Error is not null);

    /// <summary>Returns the undecided comparisons that have an error, with paths that begin at the document.</summary>
    public static IEnumerable<Undecided> FindErrors(Condition condition) => condition.Leaves().SelectMany(leaf => leaf switch
    {
        Undecided { Error: not null } undecided => [undecided],
        Comparison comparison => FindErrors(comparison.Meaning),
        AnyElement any => FindErrors(any.Element).Select(inner => inner with { Documents = any with { Element = inner.Documents } }),
        _ => [],
    });

    /// <summary>Returns all comparisons, also those of elements.</summary>
    public static IEnumerable<Comparison> FindComparisons(Condition condition) => condition.Leaves().SelectMany(leaf => leaf switch
    {
        Comparison comparison => FindComparisons(comparison.Meaning).Prepend(comparison),
        AnyElement any => FindComparisons(any.Element),
        _ => [],
    });

    private static Condition Reduce(Condition condition, bool isNegated, Predicate<Undecided> selects) =>
        condition.Replace((leaf, isLeafNegated) => ReduceLeaf(leaf, isLeafNegated, selects), isNegated);

    private static Condition ReduceLeaf(Condition leaf, bool isNegated, Predicate<Undecided> selects) => leaf switch
    {
        Comparison comparison => Reduce(comparison.Meaning, isNegated, selects),
        Undecided undecided => Decide(undecided, isNegated, isSelected: selects(undecided)),
        AnyElement any => ElementMatch.Of(any.Path, Reduce(any.Element, isNegated, selects)),
        FieldTest { Path: ".id", Operator: FilterOperator.Type or FilterOperator.Exists } ofId =>
            Constant(ofId.Operand is "\"string\"" or "true"),
        _ => leaf,
    };

    /// <remarks>Below a negation, documents are left out by a condition that holds for them.</remarks>
    private static Condition Decide(Undecided undecided, bool isNegated, bool isSelected) =>
        isSelected == isNegated ? False : Reduce(undecided.Documents, isNegated: true, selects: _ => false);
}
