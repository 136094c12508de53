using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Queries;

/// <summary>Adapts a predicate for a list, totals or a bulk change. A unique index keeps its filter as it is stored.</summary>
internal static class SentPredicate
{
    /// <summary>
    /// C# needs the first half of <c>a != null &amp;&amp; a &lt; x</c>, but the cluster does not, and its guard can judge only the rest.
    /// </summary>
    public static Condition WithoutNeedlessNullChecks(Condition predicate)
    {
        var parts = predicate.Conjuncts();
        return Condition.And(parts.Where(part =>
            part is not Negation(Comparison { Test.Values: [null] } check) || !parts.Any(other => NeedsValue(other, check.Member))));
    }

    /// <summary>Whether the condition holds only if the member is stored, and is not null.</summary>
    private static bool NeedsValue(Condition condition, StoredMember member) =>
        condition is Comparison { IsPlain: true, Test.Stored: FieldTest { IsNullTest: false } or AnyElement } comparison
        && FieldPath.IsWithin(comparison.Member.Path, member.Path, StringComparison.Ordinal);
}
