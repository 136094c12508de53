using System.Linq.Expressions;

namespace RestReplicas.Client.Queries;

/// <summary>A part of a predicate. A predicate is a list of conditions that must all hold, so an empty list is true.</summary>
/// <param name="Source">The expression to name if the cluster cannot evaluate the condition.</param>
internal abstract record Condition(Expression Source);

/// <summary>A condition that no document meets.</summary>
internal sealed record Never(Expression Source) : Condition(Source);

/// <summary>The member has one of the values, or none of them. <see cref="ValueFilters"/> turns it into filters.</summary>
/// <param name="Values">At least one: values of the member's type, or null.</param>
internal sealed record OneOf(Expression Source, StoredMember Member, IReadOnlyList<object?> Values, bool IsNegated) : Condition(Source)
{
    /// <summary>Whether this is <c>member == null</c>, or <c>member != null</c> if it is negated.</summary>
    public bool IsNullCheck => Values is [null];
}

/// <summary>A filter of the cluster: the value at one of the paths meets the operator.</summary>
/// <param name="Values">As JSON. Only <c>in</c> has more than one.</param>
internal sealed record Filter(Expression Source, IReadOnlyList<string> Paths, string Operator, IReadOnlyList<string> Values)
    : Condition(Source)
{
    public Filter(Expression source, StoredMember member, string @operator, params string[] values)
        : this(source, [member.Path], @operator, values)
    {
    }

    public bool HoldsWithoutMember => Operator == "ne" || (Operator == "exists" && Values is ["false"]);

    /// <summary>Whether this looks for the empty text, which is a part of every text.</summary>
    public bool HoldsForEveryText => Operator is "prefix" or "contains" && Values is ["\"\""];

    public static Filter Exists(Expression source, StoredMember member, bool exists) =>
        new(source, member, "exists", exists ? "true" : "false");
}
