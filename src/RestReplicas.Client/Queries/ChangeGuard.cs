using RestReplicas.Client.Filters;
using RestReplicas.Client.UrlForms;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Queries;

/// <summary>
/// Refuses a deletion or a patch whose query may select more than the program means. The cluster's guard cannot do that for lambdas: it
/// judges each condition alone, and would refuse all that ask for a missing field.
/// </summary>
internal static class ChangeGuard
{
    private const string Confirm = "Nothing was changed. If you mean that, pass all: true; other conditions still apply.";

    /// <summary>Makes the checks that need no request.</summary>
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

    /// <summary>Returns the refusal of a query that selects documents only through fields that no document has; otherwise null.</summary>
    /// <param name="written">The paths that a patch writes. A migration may select by the fields that it adds.</param>
    /// <param name="exists">Tells whether a query selects any document.</param>
    public static async Task<ReplicaStoreException?> FindUnknownFields(
        QueryParts query, IEnumerable<string> written, Func<QueryParts, Task<bool>> exists)
    {
        var all = new QueryParts(query.Document);

        // Check each string filter separately, because its path may be misspelled.
        foreach (var path in query.GivenPathsHoldingIfMissing.Where(path => !IsWritten(path, StringComparison.Ordinal)).Distinct())
        {
            if (!await exists(all with { Given = [.. UrlFilter.Exists(path, true).Parameters] }).ConfigureAwait(false))
            {
                return Refusal([path]);
            }
        }

        // Treat both spellings of a field as one path. Ignore tests for the object around a missing field: they narrow nothing.
        var condition = NarrowingPartOf(query).Replace(leaf => leaf == FieldTest.HasType(PathOf(leaf), "object") ? True : leaf);
        var unknown = condition.Leaves().Select(PathOf).ToHashSet(StringComparer.OrdinalIgnoreCase);
        unknown.RemoveWhere(path => IsWritten(path, StringComparison.OrdinalIgnoreCase));
        foreach (var path in unknown.ToList())
        {
            if (SelectsAll() && await exists(all.Where(FieldTest.Exists(path))).ConfigureAwait(false))
            {
                unknown.Remove(path);
            }
        }

        return SelectsAll() ? Refusal(unknown) : null;

        bool SelectsAll() => condition.Replace(leaf => unknown.Contains(PathOf(leaf)) ? False : leaf).IsTrue;

        bool IsWritten(string path, StringComparison comparison) =>
            written.Any(field => FieldPath.IsWithin(path, field, comparison) || FieldPath.IsWithin(field, path, comparison));
    }

    /// <summary>Whether a lambda looks for an empty string, which the cluster refuses also beside other conditions.</summary>
    public static bool HasEmptySearch(QueryParts query) => query.Filter.Leaves().Cast<FieldTest>().Any(IsEmptySearch);

    public static ReplicaStoreException Refusal(string reason) =>
        new($"{reason} {Confirm}", WriteOutcome.NotApplied) { StatusCode = HttpStatusCode.BadRequest, Problem = "invalid-request" };

    private static ReplicaStoreException Refusal(IEnumerable<string> paths) =>
        Refusal($"No document has '{string.Join("' or '", paths)}', so the condition holds for all of them.");

    private static string PathOf(Condition leaf) => ((FieldTest)leaf).Path;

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
}
