using RestReplicas.Client.Filters;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Queries;

/// <summary>Refuses the changes by query that are mistaken whatever the documents are. The cluster's guard judges the others.</summary>
internal static partial class ChangeChecks
{
    private const string Confirm = "Nothing was changed. If you mean that, pass all: true; other conditions still apply.";

    public static void Check(QueryParts query, bool all)
    {
        if (query.Consistency.IsHistorical)
        {
            throw new InvalidOperationException("A query that reads history cannot delete or patch. Nothing was changed.");
        }

        if (query.Ambiguity is { } ambiguity)
        {
            throw new InvalidOperationException(
                $"{ambiguity} Nothing was changed. Use a lambda, such as Where(p => p.Note == text), or interpolate an array of values.");
        }

        if (!all && NarrowingPartOf(query).IsTrue)
        {
            throw new InvalidOperationException($"The query has no condition, or only looks for an empty string. {Confirm}");
        }
    }

    /// <summary>Tests for any string instead, because the guard refuses an empty search also beside a condition that narrows.</summary>
    public static Condition WithoutEmptySearches(Condition filter) => filter.Replace(leaf => (FieldTest)leaf switch
    {
        { Operator: FilterOperator.ElemMatch } any =>
            any with { Operand = EmptyPrefixInJson().Replace(any.Operand, @"""$$type"":""string""") },
        var test => IsEmptySearch(test) ? FieldTest.HasType(test.Path, "string") : test,
    });

    /// <summary>
    /// Returns the filter without searches for the empty string and their null checks; false if a string filter narrows the query.
    /// </summary>
    private static Condition NarrowingPartOf(QueryParts query)
    {
        if (!query.Given.All(filter => filter.HoldsForEveryString))
        {
            return False;
        }

        var searched = query.Filter.Leaves().Cast<FieldTest>().Where(IsEmptySearch).Select(test => $"{test.Path}.").ToList();
        return query.Filter.Replace((leaf, isNegated) => WithoutEmptySearch((FieldTest)leaf, isNegated), isNegated: false);

        Condition WithoutEmptySearch(FieldTest test, bool isNegated)
        {
            var isEmptyString = test is { Operator: FilterOperator.Eq, Operand: "\"\"" };
            var isNullCheck = (isEmptyString || test.Operator is FilterOperator.Exists or FilterOperator.Type)
                && searched.Exists(path => path.StartsWith($"{test.Path}.", StringComparison.OrdinalIgnoreCase));
            return isNullCheck || (IsEmptySearch(test) && !isNegated) ? Constant(!isNegated) : test;
        }
    }

    private static bool IsEmptySearch(FieldTest test) => test.Operator switch
    {
        FilterOperator.Prefix or FilterOperator.Gte => test.Operand == "\"\"",
        FilterOperator.ElemMatch => test.Operand.Contains("""{"$prefix":""}""", StringComparison.Ordinal),
        _ => false,
    };

    /// <summary>An object cannot have <c>$type</c> twice.</summary>
    [GeneratedRegex(@"(?<=[{,])(?<!""\$type""[^{}]*)""\$prefix"":""""(?![^{}]*""\$type"")")]
    private static partial Regex EmptyPrefixInJson();
}
