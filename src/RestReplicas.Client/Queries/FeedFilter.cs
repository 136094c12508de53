using RestReplicas.Client.Filters;

namespace RestReplicas.Client.Queries;

/// <summary>Writes a query's filters as parameters of the change feed, which takes them all in its URL.</summary>
internal static class FeedFilter
{
    /// <summary>A request line has at most 8,192 bytes. The rest is for the path and the feed's other parameters.</summary>
    private const int MaxLength = 7800;

    /// <param name="typeFilter">The condition that a document has the collection's type.</param>
    /// <exception cref="NotSupportedException">The query has more than filters, or they are too long.</exception>
    public static QueryParameter[] Of(QueryParts query, Condition typeFilter)
    {
        if (query.Sort is not null || query.Omitted.Count > 0 || query.Consistency.IsHistorical)
        {
            throw new NotSupportedException(
                "Changes are whole documents in the order of their writes. Follow a query without OrderBy, Omit and a time in the past.");
        }

        var filters = query.Filters.Where(typeFilter);
        QueryParameter[] parameters =
            [.. filters.Parameters.Select(WithOperator), QueryParameter.Of(WhereJson.Parameter, filters.WriteWhere())];
        return new Uri($"http://node/?{QueryParameter.Join(parameters)}").Query.Length <= MaxLength
            ? parameters
            : throw new NotSupportedException(
                $"The filter is too long for the change feed, which takes {MaxLength} characters in a URL. "
                + "Use fewer values, and test the rest in your program.");
    }

    /// <summary>Without an operator, the feed would take a field such as <c>since</c> for its own parameter.</summary>
    private static QueryParameter WithOperator(QueryParameter filter) =>
        QueryParameter.SplitName(filter.Name).Target != filter.Name || filter.Name == QueryParameter.MoreFilters
            ? filter
            : QueryParameter.Parse($"{Uri.EscapeDataString(filter.Name)}[eq]={Uri.EscapeDataString(filter.Value)}");
}
