using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.UrlForms;

/// <summary>Writes a predicate as a query's <c>ToString()</c> shows it: as URL filters where they mean the same, or as JSON.</summary>
internal static class QueryText
{
    /// <param name="given">The filters that the program wrote as strings.</param>
    public static RequestQuery Write(Condition predicate, IEnumerable<QueryParameter> given)
    {
        var parameters = given.ToList();
        var inJson = new List<Condition>();
        foreach (var condition in predicate.Conjuncts())
        {
            if (FilterOf(condition)?.Parameters.Take(2).ToList() is [var filter] && !MayBeAlternative(filter, parameters))
            {
                parameters.Add(filter);
            }
            else
            {
                inJson.Add(condition);
            }
        }

        return new RequestQuery(parameters).Where(Matches.Certain(Condition.And(inJson)));
    }

    /// <summary>Returns null if the condition is a negation, or no URL filter has its meaning.</summary>
    private static UrlFilter? FilterOf(Condition condition) => condition switch
    {
        Comparison comparison when FitsUrl(comparison) => FilterOfPlain(comparison),
        AnyOf([_, ..] parts) => parts.Select(FilterOf).Aggregate(UrlFilter.Either),
        _ => null,
    };

    /// <summary>A URL's <c>7</c> also matches <c>"7"</c>: the same value for a number, but not for an <see cref="object"/>.</summary>
    private static bool FitsUrl(Comparison comparison) =>
        comparison.IsPlain && (comparison.Member.Type != typeof(object) || comparison.Test.Values is null);

    private static UrlFilter? FilterOfPlain(Comparison comparison) => comparison.Test.Stored switch
    {
        _ when comparison.Test.Substring is { } part => new([comparison.Member.Path], FilterOperator.Contains, JsonText.Quote(part)),
        AnyElement { Path: not "" } any when FilterOf(any.Element) is { Paths: [""] } inner => inner with { Paths = [$"{any.Path}[]"] },
        var stored => UrlFilter.Of(stored),
    };

    private static bool MayBeAlternative(QueryParameter filter, List<QueryParameter> earlier) =>
        filter.MeansEither && earlier.Exists(other => other.Name == filter.Name || other.Name == QueryParameter.MoreFilters);
}
