using RestReplicas.Client.Filters;
using RestReplicas.Client.Json;
using RestReplicas.Client.UrlForms;

namespace RestReplicas.Client.Queries;

/// <summary>Translates the filters in a string that list values, such as <c>.id[in]=a,b</c>, to conditions, which take 10,000.</summary>
internal static partial class ValueLists
{
    private const string Quoted = @"""([^""\\]|\\.)*""";

    /// <summary>Translates the longest lists, until a node accepts the remaining filters.</summary>
    /// <param name="reserved">The names that are no filters.</param>
    public static RequestQuery MoveToConditions(RequestQuery query, string[] reserved)
    {
        var filters = query.Parameters.Where(parameter => !reserved.Contains(parameter.Name)).ToList();
        var longestFirst = filters.GroupBy(filter => filter.Name).OrderByDescending(same => same.Sum(filter => filter.Text.Length));
        foreach (var same in longestFirst.ToList())
        {
            if (!UrlLimits.Allow(filters) && Translate([.. same]) is { } condition)
            {
                filters.RemoveAll(filter => filter.Name == same.Key);
                query = query.Where(condition) with { Parameters = [.. query.Parameters.Where(other => other.Name != same.Key)] };
            }
        }

        return query;
    }

    /// <summary>Returns the values that a filter lists, as they are written; null if it is no list, or a node would refuse it.</summary>
    public static List<string>? ValuesOf(QueryParameter filter) => filter.Operator switch
    {
        FilterOperator.In or FilterOperator.Nin when List().Match(filter.Value) is { Success: true } list =>
            [.. list.Groups["item"].Captures.Select(item => item.Value)],
        FilterOperator.Eq or FilterOperator.Ne when OneValue().IsMatch(filter.Value) => [filter.Value],
        _ => null,
    };

    /// <summary>Returns null unless the filters list several values of one path.</summary>
    /// <param name="same">Filters with one name. A document must have one of their values, or none if they exclude.</param>
    private static Condition? Translate(List<QueryParameter> same)
    {
        var lists = same.ConvertAll(ValuesOf);
        if (same[0] is not { HasListOfPaths: false, Paths: [var path] } first || lists.Contains(null) || lists is [[_]])
        {
            return null;
        }

        var values = lists.SelectMany(list => list!);
        if (first.Operator is FilterOperator.In or FilterOperator.Nin)
        {
            values = values.SelectMany(WithoutSpaces);
        }

        var isMetadata = path.StartsWith('.');
        var json = values.Select(value => value is ['"', ..] || (!isMetadata && JsonText.IsLiteral(value)) ? value : JsonText.Quote(value));
        var hasValue = UrlFilter.OneOf(path.Replace("[]", "", StringComparison.Ordinal), [.. json]).ToCondition();
        return first.Operator is FilterOperator.Ne or FilterOperator.Nin ? Condition.Not(hasValue) : hasValue;
    }

    /// <summary>A space beside a comma may belong to the value, so a node matches it with and without the space.</summary>
    private static string[] WithoutSpaces(string item) => item.Trim(' ') switch
    {
        ['"', ..] and var quoted => [quoted],
        "" => [item],
        var bare => [bare, item],
    };

    [GeneratedRegex(
        $@"\A((?<item> *{Quoted} *|(?! *"")[^,]+)(,(?!\z)|\z))+\z", RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex List();

    [GeneratedRegex($@"\A({Quoted}|[^""].*)\z", RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex OneValue();
}
