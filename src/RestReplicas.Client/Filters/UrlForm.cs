using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Filters;

/// <summary>
/// Writes a predicate as parameters: URL filters where they have the same meaning, and JSON for the rest. Continuation tokens and
/// idempotency keys depend on the names and values of these filters, so their spelling must stay that of the released clients.
/// </summary>
internal static class UrlForm
{
    private const int MaxFilters = 16;

    /// <summary>A request line has at most 8 KiB, and the rest is for the path, the sort and the cursor.</summary>
    private const int MaxLength = 7500;

    /// <param name="given">The filters that the program wrote as strings.</param>
    public static string Write(Condition predicate, IEnumerable<string> given)
    {
        var parameters = given.ToList();
        var inUrl = new List<UrlComparison>();
        var inJson = new List<Condition>();
        foreach (var condition in predicate.Conjuncts())
        {
            var comparison = UrlComparison.Of(condition);
            if (comparison?.ToParameters(parameters) is { } added && Fits([.. parameters, .. added]))
            {
                parameters.AddRange(added);
                inUrl.Add(comparison);
            }
            else
            {
                inJson.Add(condition);
            }
        }

        inJson.RemoveAll(condition => IsNeedlessNullCheck(condition, inUrl));
        parameters.Add(WhereJson.ToParameter(Matches.Certain(Condition.And(inJson))));
        return FilterText.Query(parameters);
    }

    private static bool Fits(List<string> parameters) =>
        parameters.Count <= MaxFilters && parameters.Sum(parameter => parameter.Length + 1) <= MaxLength;

    /// <summary>C# needs the first half of <c>a != null &amp;&amp; a.StartsWith(x)</c>, but the cluster does not.</summary>
    private static bool IsNeedlessNullCheck(Condition condition, List<UrlComparison> others) =>
        condition is Negation(Comparison { Test.Values: [null] } check) && others.Exists(other => other.NeedsValueAt(check.Member.Path));
}
