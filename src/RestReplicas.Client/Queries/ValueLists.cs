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
        if (same[0] is not { HasListOfPaths: false, Paths: [var path] } first
            || lists.Contains(null)
            || lists is [[_]]
            || PositionInElements().IsMatch(path))
        {
            return null;
        }

        var isField = !path.StartsWith('.');
        var values = lists.SelectMany(list => list!);
        if (first.Operator is FilterOperator.In or FilterOperator.Nin)
        {
            values = values.SelectMany(item => WithoutSpaces(item, isField));
        }

        var filter = UrlFilter.OneOf(path.Replace("[]", "", StringComparison.Ordinal), [.. values.Select(value => ToJson(value, isField))]);
        return first.Operator is FilterOperator.Ne or FilterOperator.Nin ? Condition.Not(filter.ToCondition()) : filter.ToCondition();
    }

    /// <summary>A space beside a comma may belong to a field's value, so a node matches that with and without the space.</summary>
    private static string[] WithoutSpaces(string item, bool isField) => item.Trim(' ') switch
    {
        "" => [item],
        var bare when isField && !bare.StartsWith('"') => [bare, item],
        var bare => [bare],
    };

    private static string ToJson(string value, bool isField)
    {
        var text = SpaceForPlus().Replace(value, "+");
        return text.StartsWith('"') || (isField && JsonText.IsLiteral(text)) ? text : JsonText.Quote(text);
    }

    /// <summary>Matches a path with a position inside each element, which JSON cannot express: <c>rows[].0</c>.</summary>
    [GeneratedRegex(@"\[]\.\d")]
    private static partial Regex PositionInElements();

    /// <summary>The <c>+</c> of a time's offset needs no encoding in a URL.</summary>
    [GeneratedRegex(@"(?<=\A""?\d{4}-\d\d-\d\d.\d\d:\d\d[\d:.]*) (?=\d\d[\d:]*""?\z)")]
    private static partial Regex SpaceForPlus();

    [GeneratedRegex(
        $@"\A((?<item> *{Quoted} *|(?! *"")[^,]+)(,(?!\z)|\z))+\z", RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex List();

    [GeneratedRegex($@"\A({Quoted}|[^""].*)\z", RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex OneValue();
}
