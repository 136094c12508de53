namespace RestReplicas.Client.Filters;

/// <summary>The cluster's operators for filters, by their names in URLs and in JSON.</summary>
internal enum FilterOperator
{
    Eq,
    Ne,
    In,
    Nin,
    Gt,
    Gte,
    Lt,
    Lte,
    Exists,
    Type,
    Not,
    ElemMatch,
    Regex,
    Prefix,
    Contains,
    Like,
    Ieq,
}

internal static class FilterOperators
{
    private static readonly Dictionary<string, FilterOperator> ByUrlName = Enum.GetValues<FilterOperator>().ToDictionary(UrlName);

    public static string UrlName(this FilterOperator filter) => JsonNamingPolicy.CamelCase.ConvertName(filter.ToString());

    public static string JsonName(this FilterOperator filter) => $"${filter.UrlName()}";

    public static bool IsRange(this FilterOperator filter) =>
        filter is FilterOperator.Gt or FilterOperator.Gte or FilterOperator.Lt or FilterOperator.Lte;

    /// <summary>Returns null if the client does not know the name.</summary>
    public static FilterOperator? OfUrlName(string name) => ByUrlName.TryGetValue(name, out var known) ? known : null;

    /// <inheritdoc cref="OfUrlName"/>
    public static FilterOperator? OfJsonName(string name) => name is ['$', .. var rest] ? OfUrlName(rest) : null;
}
