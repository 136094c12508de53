using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Filters;

/// <summary>Reduces a translated predicate to a tree of <see cref="FieldTest"/>, which the cluster can evaluate.</summary>
internal static class Matches
{
    /// <summary>The documents that match whatever the <see cref="Undecided"/> comparisons yield.</summary>
    public static Condition Certain(Condition condition) => Reduce(condition, includesUndecided: false);

    /// <summary>The documents that match for some result of the <see cref="Undecided"/> comparisons.</summary>
    public static Condition Possible(Condition condition) => Reduce(condition, includesUndecided: true);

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

    /// <remarks>A negation turns the possible matches of its operand into the certain ones of the whole.</remarks>
    private static Condition Reduce(Condition condition, bool includesUndecided) => condition.Replace(ReduceLeaf, includesUndecided);

    private static Condition ReduceLeaf(Condition leaf, bool includesUndecided) => leaf switch
    {
        Comparison comparison => Reduce(comparison.Meaning, includesUndecided),
        Undecided undecided => includesUndecided ? Possible(undecided.Documents) : False,
        AnyElement any => ElementMatch.Of(any.Path, Reduce(any.Element, includesUndecided)),
        _ => leaf,
    };
}
