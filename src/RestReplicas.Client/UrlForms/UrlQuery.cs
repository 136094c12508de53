using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.UrlForms;

/// <summary>
/// Writes a predicate as parameters: URL filters where they have the same meaning, and JSON for the rest. Continuation tokens and
/// idempotency keys depend on the names and values of these filters, so their spelling must stay that of the released clients.
/// </summary>
internal static class UrlQuery
{
    private const int MaxPaths = 16;

    /// <summary>A request line has at most 8 KiB, and the rest is for the path, the sort and the cursor.</summary>
    private const int MaxLength = 7500;

    /// <param name="given">The filters that the program wrote as strings.</param>
    public static RequestQuery Write(Condition predicate, IEnumerable<QueryParameter> given)
    {
        var parameters = given.ToList();
        var inBody = UrlLimits.Allow(parameters) ? 0 : parameters.Count; // long lists must not change the form of the other conditions
        var inUrl = new List<UrlFilter>();
        var inJson = new List<Condition>();
        foreach (var condition in predicate.Conjuncts())
        {
            if (FilterOf(condition) is { } filter
                && ParametersOf(filter, parameters) is { } added
                && Fits([.. parameters.Skip(inBody), .. added]))
            {
                parameters.AddRange(added);
                inUrl.Add(filter);
            }
            else
            {
                inJson.Add(condition);
            }
        }

        inJson.RemoveAll(condition => IsNeedlessNullCheck(condition, inUrl));
        return new RequestQuery(parameters).Where(Matches.Certain(Condition.And(inJson)));
    }

    /// <summary>Returns null if the condition is a negation, or no URL filter has its meaning.</summary>
    private static UrlFilter? FilterOf(Condition condition) => condition switch
    {
        Comparison comparison when IsPlain(comparison) => FilterOfPlain(comparison),
        AnyOf([_, ..] parts) => parts.Select(FilterOf).Aggregate(UrlFilter.Either),
        _ => null,
    };

    /// <summary>
    /// Whether the stored value alone decides, without a test for a missing field or a derived type. A URL's <c>7</c> also matches
    /// <c>"7"</c>, which is the same value for a number property, but not for an <see cref="object"/>.
    /// </summary>
    private static bool IsPlain(Comparison comparison) =>
        (comparison.Member.Type != typeof(object) || comparison.Test.Values is null)
        && Matches.Certain(comparison).Leaves().SequenceEqual(Matches.Certain(comparison.Test.Stored).Leaves());

    private static UrlFilter? FilterOfPlain(Comparison comparison) => comparison.Test.Stored switch
    {
        _ when comparison.Test.Substring is { } part => new([comparison.Member.Path], FilterOperator.Contains, JsonText.Quote(part)),
        AnyElement { Path: not "" } any when FilterOf(any.Element) is { Paths: [""] } inner => inner with { Paths = [$"{any.Path}[]"] },
        var stored => UrlFilter.Of(stored),
    };

    /// <summary>Returns null if the filter has too many paths or values.</summary>
    /// <param name="earlier">The other parameters of the query.</param>
    private static List<QueryParameter>? ParametersOf(UrlFilter filter, List<QueryParameter> earlier)
    {
        if (filter.Paths is [var path] && filter.Parameters.Take(1).Any(first => MayBeAlternative(first, earlier)))
        {
            filter = filter with { Paths = [path, path] }; // a filter on several paths is never an alternative to another filter
        }

        var isTooLarge = filter is { Paths.Length: > MaxPaths } or { Paths.Length: > 1, Values.Length: > QueryParameter.MaxValues };
        return isTooLarge ? null : [.. filter.Parameters];
    }

    private static bool MayBeAlternative(QueryParameter filter, List<QueryParameter> earlier) =>
        filter.MeansEither && earlier.Exists(other => other.Name == filter.Name || other.Name == QueryParameter.MoreFilters);

    private static bool Fits(List<QueryParameter> parameters) =>
        parameters.Count <= UrlLimits.MaxFilters && parameters.Sum(parameter => parameter.Text.Length + 1) <= MaxLength;

    /// <summary>C# needs the first half of <c>a != null &amp;&amp; a.StartsWith(x)</c>, but the cluster does not.</summary>
    private static bool IsNeedlessNullCheck(Condition condition, List<UrlFilter> others) =>
        condition is Negation(Comparison { Test.Values: [null] } check) && others.Exists(other => NeedsValue(other, check.Member));

    /// <summary>Whether the filter holds only if the member is stored, and is not null.</summary>
    private static bool NeedsValue(UrlFilter filter, StoredMember member) => filter.Paths switch
    {
        [var own] when own == member.Path => filter.Operator != FilterOperator.Exists,
        [var own] => own == $"{member.Path}[]" || filter.IsInside(member),
        _ => false,
    };
}
