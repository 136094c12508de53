using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Queries;

/// <summary>Adapts a predicate for a list, totals or a bulk change. A unique index keeps its filter as it is stored.</summary>
internal static class SentPredicate
{
    /// <summary>A longer list is sent as it is, so that it stays within the cluster's limit of values.</summary>
    private const int MaxQuotedNumbers = 1_000;

    /// <summary>
    /// C# needs the first half of <c>a != null &amp;&amp; a &lt; x</c>, but the cluster does not, and its guard can judge only the rest.
    /// </summary>
    public static Condition WithoutNeedlessNullChecks(Condition predicate)
    {
        var parts = predicate.Conjuncts();
        return Condition.And(parts.Where(part =>
            part is not Negation(Comparison { Test.Values: [null] } check) || !parts.Any(other => NeedsValue(other, check.Member))));
    }

    /// <summary>Lets <c>== 7</c> match <c>"7"</c>, where reading accepts that.</summary>
    public static Condition WithQuotedNumbers(Condition predicate) => predicate.Replace(
        (leaf, isNegated) => leaf is Comparison comparison && !isNegated ? WithQuotedNumbers(comparison) : leaf, isNegated: false);

    private static Condition WithQuotedNumbers(Comparison comparison)
    {
        var (member, test, _) = comparison;
        var readsStrings = member.IsPlainNumber && member.NumberHandling.HasFlag(JsonNumberHandling.AllowReadingFromString);
        if (!readsStrings || test is not { Values.Count: <= MaxQuotedNumbers, Stored: FieldTest { IsNullTest: false } equality })
        {
            return comparison;
        }

        var numbers = equality.Operands();
        var quoted = numbers.Where(JsonText.IsLiteral).Select(JsonText.Quote);
        return (test with { Stored = FieldTest.In(member.Path, [.. numbers, .. quoted]) }).On(member);
    }

    /// <summary>Whether the condition holds only if the member is stored, and is not null.</summary>
    private static bool NeedsValue(Condition condition, StoredMember member) =>
        condition is Comparison { IsPlain: true, Test.Stored: FieldTest { IsNullTest: false } or AnyElement } comparison
        && FieldPath.IsWithin(comparison.Member.Path, member.Path, StringComparison.Ordinal);
}
