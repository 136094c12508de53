namespace RestReplicas.Client.Queries;

/// <summary>Writes filters as the parameters of a URL, within the limits of the cluster.</summary>
internal static class FilterText
{
    /// <summary>The number of values that one <c>in</c> takes. Several of them with the same name mean any of their values.</summary>
    public const int MaxValues = 100;

    private const int MaxFilters = 16;

    private const int MaxPaths = 16;

    /// <summary>A request line has at most 8 KiB, and the rest is for the path, the sort and the cursor.</summary>
    private const int MaxLength = 7500;

    /// <param name="given">Parameters that the program wrote as text.</param>
    public static string Write(IEnumerable<Filter> filters, IEnumerable<string> given)
    {
        var parameters = given.ToList();
        foreach (var filter in filters)
        {
            parameters.AddRange(ParametersOf(filter, parameters));
            if (parameters.Count > MaxFilters || parameters.Sum(parameter => parameter.Length + 1) > MaxLength)
            {
                throw Unsupported.Because(
                    filter.Source,
                    $"A query has at most {MaxFilters} filters and {MaxLength} characters in its URL. A filter takes {MaxValues} values "
                    + "to find, or one to exclude. Send several queries with fewer values.");
            }
        }

        return string.Join('&', parameters);
    }

    /// <summary>Percent-encodes a path, but leaves its brackets readable.</summary>
    public static string Encode(string path) => Uri.EscapeDataString(path).Replace("%5B%5D", "[]", StringComparison.Ordinal);

    /// <summary>Returns the decoded name of a parameter.</summary>
    public static string NameOf(string parameter) => Uri.UnescapeDataString(parameter.Split('=', 2)[0]);

    /// <summary>Whether the cluster takes a parameter with this name as an alternative to an earlier one.</summary>
    public static bool MeansEither(string name) =>
        !name.StartsWith('[') && OperatorOf(name) is "eq" or "in" or "exists";

    /// <summary>Returns the operator in the name of a parameter.</summary>
    public static string OperatorOf(string name)
    {
        var start = name.LastIndexOf('[');
        return start > 0 && name.EndsWith(']') && start < name.Length - 2 ? name[(start + 1)..^1] : "eq";
    }

    private static List<string> ParametersOf(Filter filter, List<string> earlier)
    {
        var @operator = filter is { Operator: "in", Values: [_] } ? "eq" : filter.Operator;
        var paths = filter.Paths;
        var name = $"{paths[0]}[{@operator}]";
        if (paths is [var path] && MeansEither(name) && earlier.Exists(parameter => NameOf(parameter) == name))
        {
            paths = [path, path]; // both filters must hold, as those on several paths always do
        }

        if (paths.Count > MaxPaths || (paths.Count > 1 && filter.Values.Count > MaxValues))
        {
            throw Unsupported.Because(filter.Source, $"Such a filter takes at most {MaxPaths} members and {MaxValues} values.");
        }

        var target = paths is [var only] ? Encode(only) : $"[{string.Join(',', paths.Select(Encode))}]";
        var lists = filter.Values.Select(Uri.EscapeDataString).Chunk(MaxValues);
        return [.. lists.Select(values => $"{target}[{@operator}]={string.Join(',', values)}")];
    }
}
