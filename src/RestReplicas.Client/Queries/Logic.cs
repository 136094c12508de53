using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Queries;

/// <summary>Combines predicates. The cluster has "and" for all filters, but "or" only for several values or several paths.</summary>
internal static class Logic
{
    private const string OnlyTheseAlternatives =
        "Alternatives can be several values of one member, or one comparison of several members with the same value. "
        + "Send a query for each alternative.";

    public static List<Condition> Constant(Expression source, bool isTrue) => isTrue ? [] : [new Never(source)];

    public static List<Condition> OneOf(Expression source, StoredMember member, IEnumerable<object?> values, bool isNegated)
    {
        var possible = values.Where(value => value is not null || member.CanBeNull).Distinct().ToList();
        return possible is [] ? Constant(source, isNegated) : [new OneOf(source, member, possible, isNegated)];
    }

    public static List<Condition> And(IReadOnlyList<Condition> left, IReadOnlyList<Condition> right)
    {
        List<Condition> all = [.. left, .. right];
        if (all.Find(condition => condition is Never) is { } never)
        {
            return [never];
        }

        // C# needs the first half of `a != null && a.StartsWith(x)`, but the cluster does not.
        return all.FindAll(condition =>
            condition is not OneOf { IsNullCheck: true, IsNegated: true } check || !all.Exists(other => NeedsValue(other, check.Member)));
    }

    public static List<Condition> Or(Expression source, List<Condition> left, List<Condition> right)
    {
        if (left is [] || right is [Never] || IncludesNull(left, right))
        {
            return left;
        }

        if (right is [] || left is [Never] || IncludesNull(right, left))
        {
            return right;
        }

        if (left is [OneOf some] && right is [OneOf others] && some.Member.Path == others.Member.Path)
        {
            return Union(source, some, others);
        }

        if (ValueFilters.Of(left) is [var one] && ValueFilters.Of(right) is [var other] && one.Operator == other.Operator)
        {
            if (one.Values.SequenceEqual(other.Values))
            {
                return [one with { Source = source, Paths = [.. one.Paths.Union(other.Paths)] }];
            }

            if (one.Operator == "in" && one.Paths.SequenceEqual(other.Paths))
            {
                return [one with { Source = source, Values = [.. one.Values.Union(other.Values)] }];
            }
        }

        throw Unsupported.Because(source, OnlyTheseAlternatives);
    }

    private static List<Condition> Union(Expression source, OneOf some, OneOf others)
    {
        var values = (some.IsNegated, others.IsNegated) switch
        {
            (false, false) => some.Values.Union(others.Values),
            (true, true) => some.Values.Intersect(others.Values),
            (true, false) => some.Values.Except(others.Values),
            (false, true) => others.Values.Except(some.Values),
        };
        var member = some.Member.CanBeNull ? some.Member : others.Member;
        return OneOf(source, member, values, some.IsNegated || others.IsNegated);
    }

    /// <summary>Whether a condition holds only where the member has a value that is not null.</summary>
    private static bool NeedsValue(Condition condition, StoredMember member) => condition switch
    {
        Filter { HoldsWithoutMember: false, Paths: [var path] } filter =>
            !filter.Values.Contains("null") && (IsInside(path, member) || (path == member.Path && filter.Operator != "exists")),
        OneOf { IsNegated: false } oneOf =>
            (oneOf.Member.Path == member.Path || IsInside(oneOf.Member.Path, member))
            && oneOf.Values.All(value => value is not null && !oneOf.Member.Omits(value)),
        _ => false,
    };

    /// <summary>Whether the check is <c>a == null</c>, and the predicate holds then anyway, as <c>a.City != x</c> does.</summary>
    private static bool IncludesNull(List<Condition> predicate, List<Condition> check) =>
        check is [OneOf { IsNullCheck: true, IsNegated: false, Member: { Kind: not JsonTypeInfoKind.None } member }]
        && predicate is not [Never]
        && ValueFilters.Of(predicate).TrueForAll(filter => filter.HoldsWithoutMember && filter.Paths.Any(path => IsInside(path, member)));

    private static bool IsInside(string path, StoredMember member) =>
        path.StartsWith($"{member.Path}.", StringComparison.Ordinal) || path == $"{member.Path}[]";
}
