using RestReplicas.Client.Filters;

namespace RestReplicas.Client.Queries;

/// <summary>A parameter of a request: a filter, or another one such as <c>limit</c>.</summary>
/// <param name="Name">Decoded.</param>
/// <param name="Value">Decoded.</param>
/// <param name="Text">The name and the value as they are sent. Cursors and idempotency keys may depend on this spelling.</param>
internal sealed record QueryParameter(string Name, string Value, string Text)
{
    /// <summary>The number of values that one <c>in</c> takes. Several of them with the same name mean any of their values.</summary>
    public const int MaxValues = 100;

    /// <summary>The parameter whose value is a query string with more filters.</summary>
    public const string MoreFilters = ".filters";

    public static QueryParameter All { get; } = Of("all", "true");

    /// <summary>The operator of a filter; null if the client does not know it.</summary>
    public FilterOperator? Operator { get; init; }

    /// <summary>The paths that a filter tests.</summary>
    public IReadOnlyList<string> Paths { get; init; } = [];

    /// <summary>Whether the paths stand in brackets: <c>[title,author][contains]</c>.</summary>
    public bool HasListOfPaths => Name.StartsWith('[');

    /// <summary>Whether the cluster takes this filter as an alternative to an earlier one with its name.</summary>
    public bool MeansEither => !HasListOfPaths && Operator is FilterOperator.Eq or FilterOperator.In or FilterOperator.Exists;

    /// <summary>Whether the filter matches the documents that lack its field.</summary>
    public bool HoldsIfMissing => PathsHoldingIfMissing.Any();

    public IEnumerable<string> PathsHoldingIfMissing =>
        (Operator, Value) is (FilterOperator.Ne or FilterOperator.Nin, _) or (FilterOperator.Exists, "false")
            ? Paths
            : Inner.SelectMany(filter => filter.PathsHoldingIfMissing);

    public bool HoldsForEveryString =>
        Operator is FilterOperator.Prefix or FilterOperator.Contains or FilterOperator.Gte && Value == "\"\"";

    /// <summary>The filters in the value of <see cref="MoreFilters"/>.</summary>
    private IReadOnlyList<QueryParameter> Inner { get; init; } = [];

    public static QueryParameter Of(string name, string value) => new(name, value, $"{name}={Uri.EscapeDataString(value)}");

    public static QueryParameter Of(string name, long number) => Of(name, number.ToString(CultureInfo.InvariantCulture));

    /// <summary>Creates a parameter with a time or a duration, whose colons are sent as they are.</summary>
    public static QueryParameter OfTime(string name, string time) => new(name, time, $"{name}={time}");

    public static QueryParameter OfPaths(string name, params IReadOnlyList<string> paths) =>
        new(name, string.Join(',', paths), $"{name}={string.Join(',', paths.Select(FieldPath.Encode))}");

    public static List<QueryParameter> ParseAll(string query) => [.. query.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(Parse)];

    public static QueryParameter Parse(string text)
    {
        var parts = text.Split('=', 2);
        var name = WebUtility.UrlDecode(parts[0]);
        var value = parts is [_, var encoded] ? WebUtility.UrlDecode(encoded) : "";
        var (target, test) = SplitName(name);
        return new QueryParameter(name, value, text)
        {
            Operator = test,
            Paths = target is ['[', .. var several, ']'] ? several.Split(',') : [target],
            Inner = name == MoreFilters ? ParseAll(value) : [],
        };
    }

    public static string Join(IEnumerable<QueryParameter> parameters) => string.Join('&', parameters.Select(parameter => parameter.Text));

    /// <summary>Splits a filter's name, such as <c>pages[gte]</c>.</summary>
    public static (string Target, FilterOperator? Operator) SplitName(string name)
    {
        var start = name.LastIndexOf('[');
        var hasOperator = start > 0 && name.EndsWith(']') && start < name.Length - 2;
        return hasOperator ? (name[..start], FilterOperators.OfUrlName(name[(start + 1)..^1])) : (name, FilterOperator.Eq);
    }
}
