using RestReplicas.Api.Http;

namespace RestReplicas.Api.Lists;

/// <summary>The parsed query string of a request for sums.</summary>
/// <param name="List">The documents that are added up.</param>
public sealed partial record SummaryRequest(
    ListRequest List,
    IReadOnlyList<GroupPath> Groups,
    IReadOnlyList<MemberPath> Sums,
    IReadOnlyList<MemberPath> Minima,
    IReadOnlyList<MemberPath> Maxima)
{
    public const int MaxGroupPaths = 3;

    public const int MaxPaths = 8;

    private readonly IReadOnlyList<MemberPath> _numbers = [.. Sums.Concat(Minima).Concat(Maxima).Distinct()];

    /// <summary>Parses the parameters. Returns null after an error, which is recorded in <paramref name="query"/>.</summary>
    public static SummaryRequest? Read(QueryStringReader query, string collection, DocumentOptions limits, PastBound? at)
    {
        foreach (var name in (string[])["sort", "fields", "limit"])
        {
            if (query.Text(name) is not null)
            {
                query.Refuse(
                    name,
                    $"Sums take no '{name}': all groups come in the order of their values. For a member of that name, write {name}[eq]=….");
            }
        }

        var groups = ReadGroups(query, query.Text("group"));
        var numbers = (string[])["sum", "min", "max"];
        var paths = numbers.Select(name => ReadNumbers(query, name, query.Text(name))).ToList();
        var shared = numbers.Prepend("group").Select(name => query.Text(name) ?? "");
        return ListRequest.Read(query, collection, limits, at, shared) is { } list ? new(list, groups, paths[0], paths[1], paths[2]) : null;
    }

    public Summary Create() => new(Groups, _numbers);

    public SummaryItem ToBody(SummaryGroup group)
    {
        var totals = _numbers.Zip(group.Numbers).ToDictionary(number => number.First, number => number.Second);
        var skipped = totals.Where(total => total.Value.Count < group.Count)
            .ToDictionary(total => total.Key.Text, total => group.Count - total.Value.Count);
        return new(
            Groups.Zip(group.Values).ToDictionary(value => value.First.Path.Text, value => value.Second),
            group.Count,
            Of(Sums, total => JsonElement.Parse(total.Sum)),
            Of(Minima.Where(path => totals[path].Count > 0), total => total.Least),
            Of(Maxima.Where(path => totals[path].Count > 0), total => total.Greatest),
            skipped.Count == 0 ? null : skipped);

        Dictionary<string, T>? Of<T>(IEnumerable<MemberPath> paths, Func<NumberTotals, T> value) =>
            paths.ToDictionary(path => path.Text, path => value(totals[path])) is { Count: > 0 } values ? values : null;
    }

    private static List<GroupPath> ReadGroups(QueryStringReader query, string? text)
    {
        var groups = new List<GroupPath>();
        foreach (var part in text is null ? [] : MemberPath.SplitList(text))
        {
            var time = Time().Match(part);
            if (MemberPath.Parse(time.Success ? part[..time.Index] : part, out var error) is not { IsEach: false } path
                || path.Equals(MemberPath.Version))
            {
                query.Refuse("group", error.Length > 0 ? error : "Groups are made of single values.");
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

    private static List<MemberPath> ReadNumbers(QueryStringReader query, string name, string? text)
    {
        var paths = text is null ? [] : ListRequest.ReadPaths(query, name, text, MaxPaths).Distinct().ToList();
        if (paths.Exists(path => path.IsEach || path.Names.Count == 0))
        {
            query.Refuse(name, $"'{name}' takes paths to single numbers in the documents.");
        }

        return paths;
    }

    [GeneratedRegex(@"\[(year|month|day)\]\z")]
    private static partial Regex Time();
}
