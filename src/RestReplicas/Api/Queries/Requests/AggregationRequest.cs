using RestReplicas.Api.Http;
using RestReplicas.Storage.Queries;

namespace RestReplicas.Api.Queries.Requests;

/// <summary>The parsed query string of a request for sums.</summary>
/// <param name="List">The documents that are added up.</param>
public sealed partial record AggregationRequest(
    QueryRequest List,
    IReadOnlyList<GroupPath> Groups,
    IReadOnlyList<FieldPath> Sums,
    IReadOnlyList<FieldPath> Minima,
    IReadOnlyList<FieldPath> Maxima,
    IReadOnlyList<FieldPath> Averages)
{
    public const int MaxGroupPaths = 3;

    public const int MaxPaths = 8;

    /// <summary>The paths of all numbers, in the order of <see cref="AggregationGroup.Numbers"/>.</summary>
    public IReadOnlyList<FieldPath> Numbers { get; } = [.. Sums.Concat(Minima).Concat(Maxima).Concat(Averages).Distinct()];

    /// <summary>Parses the parameters. Returns null after an error, which is recorded in <paramref name="query"/>.</summary>
    public static AggregationRequest? Read(QueryStringReader query, string collection, DocumentOptions limits, PointInTime? at)
    {
        foreach (var name in (string[])["sort", "fields", "limit"])
        {
            if (query.Text(name) is not null)
            {
                query.Refuse(
                    name,
                    $"An aggregation takes no '{name}': all groups come in the order of their values. "
                    + $"For a field of that name, write {name}[eq]=….");
            }
        }

        var groups = InZone(query, ReadGroups(query, query.Text("group")));
        var sums = ReadNumbers(query, "sum");
        var minima = ReadNumbers(query, "min");
        var maxima = ReadNumbers(query, "max");
        var averages = ReadNumbers(query, ".avg");
        FieldPath[] paths = [.. groups.Select(group => group.Path), .. sums, .. minima, .. maxima, .. averages];
        var arrays = paths.Where(path => path.IsEach).Select(path => path.Array).Distinct().ToList();
        if (arrays is [var one, var other, ..])
        {
            query.Refuse(
                "group", $"An aggregation goes through one array at most, but '{one}' and '{other}' are two. Send a request for each.");
        }

        if (QueryRequest.Read(query, collection, limits, at, SharedByPages(query)) is not { } list)
        {
            return null;
        }

        var bounded = arrays is [] ? list : list with { Query = list.Query with { DocumentWork = DocumentQuery.MaxDocumentWork } };
        return new(bounded, groups, sums, minima, maxima, averages);
    }

    public Aggregation Create() => new(Groups, Numbers);

    /// <summary>Whether a page has all matching documents. Only then it has averages, lest a part be taken for the whole.</summary>
    public bool IsWhole(AggregationPage<Aggregation> page) => List.Query.After is null && page.Next is null;

    /// <param name="isWhole">See <see cref="IsWhole"/>.</param>
    public AggregationItem ToBody(AggregationGroup group, bool isWhole)
    {
        var totals = Numbers.Zip(group.Numbers).ToDictionary(number => number.First, number => number.Second);
        var skipped = totals.Where(total => total.Value.Count < group.Count)
            .ToDictionary(total => total.Key.Text, total => group.Count - total.Value.Count);
        return new(
            Groups.Zip(group.Values).ToDictionary(value => value.First.Path.Text, value => value.Second),
            group.Count,
            Of(Sums.Union(Averages), total => JsonElement.Parse(total.Sum)),
            Of(Minima.Where(path => totals[path].Count > 0), total => JsonElement.Parse(total.Minimum)),
            Of(Maxima.Where(path => totals[path].Count > 0), total => JsonElement.Parse(total.Maximum)),
            Of(Averages.Where(path => isWhole && totals[path].Count > 0), total => JsonElement.Parse(total.Average)),
            skipped.Count == 0 ? null : skipped);

        Dictionary<string, T>? Of<T>(IEnumerable<FieldPath> paths, Func<NumberTotals, T> value) =>
            paths.ToDictionary(path => path.Text, path => value(totals[path])) is { Count: > 0 } values ? values : null;
    }

    /// <summary>Parameters that earlier releases lack count only if they are given, so that cursors stay valid during an upgrade.</summary>
    private static IEnumerable<string> SharedByPages(QueryStringReader query) =>
    [
        .. from name in (string[])["group", "sum", "min", "max"] select query.Text(name) ?? "",
        .. from name in (string[])[".avg", ".zone"] where query.Text(name) is not null select $"{name}={query.Text(name)}",
    ];

    private static List<GroupPath> InZone(QueryStringReader query, List<GroupPath> groups)
    {
        if (query.Text(".zone") is not { } name)
        {
            return groups;
        }

        var zone = ZonedTime.FindZone(name);
        if (zone is null)
        {
            query.Refuse(
                ".zone",
                "There is no time zone of that name. Write a name from the tz database, with its capitals, or an offset: "
                + "Europe/Berlin, America/New_York, UTC, +05:30. In a URL, a + is written %2B.");
        }
        else if (groups.TrueForAll(group => group.TimeLength is null))
        {
            query.Refuse(
                ".zone",
                $"'{query.NameOf(".zone")}' applies only to groups of times, such as at[day]. In a filter, give the time an offset.");
        }

        return groups.ConvertAll(group => group with { Zone = zone });
    }

    private static List<GroupPath> ReadGroups(QueryStringReader query, string? text)
    {
        var groups = new List<GroupPath>();
        foreach (var part in text is null ? [] : FieldPath.SplitList(text))
        {
            var time = Time().Match(part);
            if (FieldPath.Parse(time.Success ? part[..time.Index] : part, out var error) is not { } path || path.Equals(FieldPath.Version))
            {
                query.Refuse("group", error.Length > 0 ? error : "No two documents have the same '.version', so it makes no groups.");
                return groups;
            }

            groups.Add(new(path, time.Value switch { "[year]" => 4, "[month]" => 7, "[day]" => 10, _ => null }));
        }

        if (groups.Count > MaxGroupPaths || groups.DistinctBy(group => group.Path).Count() < groups.Count)
        {
            query.Refuse("group", $"'group' takes at most {MaxGroupPaths} paths, each named once: group=date[month],status.");
        }

        return groups;
    }

    private static List<FieldPath> ReadNumbers(QueryStringReader query, string name)
    {
        var text = query.Text(name);
        var paths = text is null ? [] : QueryRequest.ReadPaths(query, name, text, MaxPaths).Distinct().ToList();
        if (paths.Exists(path => path.IsMetadata))
        {
            query.Refuse(name, $"'{query.NameOf(name)}' takes paths to numbers in the documents.");
        }

        return paths;
    }

    [GeneratedRegex(@"\[(year|month|day)\]\z")]
    private static partial Regex Time();
}
