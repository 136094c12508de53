using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Updates;

/// <summary>Translates a condition on a list's elements to <c>$pull</c>, which takes the operand of one <c>$elemMatch</c>.</summary>
internal static class Removal
{
    /// <param name="end">The place after the list's last element.</param>
    /// <param name="translate">Returns the condition for any element.</param>
    public static UpdateOperation Of(StoredMember end, Func<StoredMember, Condition> translate, Expression source)
    {
        var list = end.Parent!;
        var element = list.Element(end.Type);
        var condition = translate(element);
        var undecided = element.Kind == JsonTypeInfoKind.None
            ? Or(Matches.FindComparisons(condition).SelectMany(comparison => comparison.Meaning.Leaves()).OfType<Undecided>())
            : And(condition, Not(condition));
        var operand = Write(Matches.Certain(condition), element)
            ?? throw Unsupported.Because(source, "One update cannot remove these elements. Send one for each case, or use UpdateAsync.");
        return new(UpdateOperator.Pull, list, operand) { Undecided = Matches.Possible(new AnyElement(list.Path, undecided)) };
    }

    /// <summary>Returns null if no single operand selects the elements.</summary>
    private static string? Write(Condition condition, StoredMember element)
    {
        if (condition.IsTrue || condition.IsFalse)
        {
            return condition.IsTrue ? """{"$nin":[]}""" : """{"$in":[]}""";
        }

        if (element.Kind == JsonTypeInfoKind.Enumerable)
        {
            return null; // the cluster would test the inner list's elements
        }

        if (AlternativesOf(condition, element) is [var only])
        {
            return only;
        }

        // Operators on a plain value have no "or", but the opposite of an "or" needs none.
        var isPlain = element.Kind == JsonTypeInfoKind.None;
        return isPlain && AlternativesOf(Not(condition), element) is [var kept] ? $$"""{"$not":{{kept}}}""" : null;
    }

    private static List<string> AlternativesOf(Condition condition, StoredMember element)
    {
        var operands = ElementMatch.Of("", condition).Leaves().Cast<FieldTest>().Select(test => test.Operand);
        var isNeverNull = element is { Kind: JsonTypeInfoKind.None, CanBeNull: false };
        return [.. operands.Where(operand => !isNeverNull || !operand.Contains("\"$type\":\"null\"", StringComparison.Ordinal))];
    }
}
