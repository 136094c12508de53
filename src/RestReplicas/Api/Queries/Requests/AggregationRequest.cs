using NodaTime;
using RestReplicas.Api.Http.Parameters;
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

    public GroupOrder Order { get; private init; } = GroupOrder.ByValues;

    /// <summary>The number of groups to return; null for all.</summary>
    public int? Limit { get; private init; }

    /// <summary>Whether the request asks for the top groups, which cannot be computed from a part of the documents.</summary>
    public bool IsOfTopGroups => Limit is not null || Order != GroupOrder.ByValues;

    /// <summary>Parses the parameters. Errors are recorded in <paramref name="query"/>.</summary>
    public static AggregationRequest? Read(QueryStringReader query, string collection, DocumentOptions limits, PointInTime? at)
    {
        if (query.Text("fields") is not null)
        {
            query.Refuse("fields", "An aggregation takes no 'fields'. For a field of that name, write fields[eq]=….");
        }

        query.Rename("sort", ".sort");
        query.Rename("limit", ".limit");
        var sort = query.Text(".sort");
        var limit = (int?)query.Number(".limit", 1, limits.MaxPageSize, "groups");
        if ((sort is not null || limit is not null) && query.Text("cursor") is not null)
        {
            query.Refuse("cursor", "Groups with a sort or a limit come in one response, so they take no cursor.");
        }

        var zone = ReadZone(query);
        var groups = ReadGroups(query, query.Text("group")).ConvertAll(group => group with { Zone = zone });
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

        if (QueryRequest.Read(query, collection, limits, at, SharedByPages(query), zone) is not { } list)
        {
            return null;
        }

        if (zone is not null && !list.HasFilter && groups.TrueForAll(group => group.Unit is null))
        {
            query.Refuse(".zone", $"'{query.NameOf(".zone")}' applies only to filters, and to groups of times, such as at[day].");
        }

        var bounded = arrays is [] ? list : list with { Query = list.Query with { DocumentWork = DocumentQuery.MaxDocumentWork } };
        var request = new AggregationRequest(bounded, groups, sums, minima, maxima, averages) { Limit = limit };
        return sort is null ? request : request with { Order = request.ReadOrder(query, sort) };
    }

    /// <summary>
    /// Whether a page has all matching documents. Only such a page has averages, so that a part is not mistaken for the whole.
    /// </summary>
    public bool IsWhole(AggregationPage<Aggregation> page) => List.Query.After is null && page.Next is null;

    /// <summary>The paths by which all documents are in the group null. Only the first part of a result tells.</summary>
    public IEnumerable<GroupPath> GroupsWithoutValues(Aggregation totals) =>
        Groups.Where((_, i) => AllGroups(totals, group => group.KeyAt(i) is [(byte)ValueKey.Kind.Null]));

    /// <summary>The paths at which no document has a number. Only the first part of a result tells.</summary>
    public IEnumerable<FieldPath> PathsWithoutNumbers(Aggregation totals) =>
        Numbers.Where((_, i) => AllGroups(totals, group => group.Numbers[i].Count == 0));

    /// <summary>The paths that a field of each group has in the response.</summary>
    public IEnumerable<FieldPath> PathsOf(GroupField field) => field switch
    {
        GroupField.By => Groups.Select(group => group.Path),
        GroupField.Sum => Sums.Union(Averages),
        GroupField.Min => Minima,
        GroupField.Max => Maxima,
        GroupField.Avg => Averages,
        _ => [],
    };

    /// <summary>The number of a path from <see cref="PathsOf"/> in an <see cref="AggregationGroup"/>.</summary>
    public int NumberOf(GroupField field, FieldPath path) => (field == GroupField.By ? PathsOf(field) : Numbers).ToList().IndexOf(path);

    public static string NameOf(GroupField field) => JsonNamingPolicy.CamelCase.ConvertName(field.ToString());

    private bool AllGroups(Aggregation totals, Func<AggregationGroup, bool> holds) =>
        List.Query.After is null && totals.Groups.Count > 0 && totals.Groups.All(holds);

    private GroupOrder ReadOrder(QueryStringReader query, string sort)
    {
        var sorts = FieldPath.SplitList(sort).Select(ReadSort).ToList();
        if (sorts.Count > QueryOrder.MaxPaths || sorts.Contains(null))
        {
            var names = from field in Enum.GetValues<GroupField>() from path in PathsOf(field) select $"{NameOf(field)}.{path}";
            query.Refuse(
                ".sort",
                $"Groups are sorted by up to {QueryOrder.MaxPaths} of the fields that this request gives them: "
                + $"{string.Join(", ", names.Prepend("count"))}. For descending order, write -count.");
        }

        return new([.. sorts.OfType<GroupSort>()]);
    }

    /// <summary>Parses one sort field. Returns null unless the text names a field of the groups.</summary>
    private GroupSort? ReadSort(string text)
    {
        var isDescending = text.StartsWith('-');
        var parts = text[(isDescending ? 1 : 0)..].Split('.', 2);
        if (parts is ["count"])
        {
            return new(GroupField.Count, Path: 0, isDescending);
        }

        var field = Enum.GetValues<GroupField>().FirstOrDefault(field => NameOf(field) == parts[0], GroupField.Count);
        return parts is [_, var name] && FieldPath.Parse(name, out _) is { } path && PathsOf(field).Contains(path)
            ? new(field, NumberOf(field, path), isDescending)
            : null;
    }

    /// <summary>
    /// Returns the parameters that all pages share. A new parameter must count only if it is given, so that cursors stay valid
    /// during an upgrade.
    /// </summary>
    private static IEnumerable<string> SharedByPages(QueryStringReader query) =>
    [
        .. from name in (string[])["group", "sum", "min", "max"] select query.Text(name) ?? "",
        .. from name in (string[])[".avg", ".zone"] where query.Text(name) is not null select $"{name}={query.Text(name)}",
    ];

    private static DateTimeZone? ReadZone(QueryStringReader query)
    {
        if (query.Text(".zone") is not { } name)
        {
            return null;
        }

        var zone = ZonedTime.FindZone(name);
        if (zone is null)
        {
            query.Refuse(
                ".zone",
                "There is no time zone of that name. Write a name from the tz database, with its capitals, or an offset: "
                + "Europe/Berlin, America/New_York, UTC, +05:30. In a URL, a + is written %2B.");
        }

        return zone;
    }

    private static List<GroupPath> ReadGroups(QueryStringReader query, string? text)
    {
        var groups = new List<GroupPath>();
        foreach (var part in text is null ? [] : FieldPath.SplitList(text))
        {
            var time = Time().Match(part);
            if (FieldPath.Parse(time.Success ? part[..time.Index] : part, out var error) is not { } path || path.Equals(FieldPath.Version))
            {
                var units = part.EndsWith(']') ? " Times are grouped by [year], [month], [week], [day] or [hour]." : "";
                query.Refuse(
                    "group", error.Length > 0 ? error + units : "No two documents have the same '.version', so it makes no groups.");
                return groups;
            }

            groups.Add(new(path, time.Success ? Enum.Parse<TimeUnit>(time.Groups[1].Value, ignoreCase: true) : null));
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

    [GeneratedRegex(@"\[(year|month|week|day|hour)\]\z")]
    private static partial Regex Time();
}
