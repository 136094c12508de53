namespace RestReplicas.Client.Queries;

/// <summary>Reads and writes the parameters of a URL.</summary>
internal static class FilterText
{
    /// <summary>The number of values that one <c>in</c> takes. Several of them with the same name mean any of their values.</summary>
    public const int MaxValues = 100;

    /// <summary>Percent-encodes a path, but leaves its brackets readable.</summary>
    public static string Encode(string path) => Uri.EscapeDataString(path).Replace("%5B%5D", "[]", StringComparison.Ordinal);

    /// <summary>Joins two paths, of which either may be empty.</summary>
    public static string Join(string outer, string inner) => outer == "" || inner == "" ? outer + inner : $"{outer}.{inner}";

    /// <summary>Whether a path is another one, or leads into it.</summary>
    public static bool IsWithin(string path, string outer, StringComparison comparison) => $"{path}.".StartsWith($"{outer}.", comparison);

    /// <summary>Joins parameters, and leaves out the empty ones.</summary>
    public static string Query(params IEnumerable<string?> parameters) =>
        string.Join('&', parameters.Where(parameter => !string.IsNullOrEmpty(parameter)));

    public static string[] Split(string query) => query.Split('&', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns the decoded name of a parameter.</summary>
    public static string NameOf(string parameter) => Uri.UnescapeDataString(parameter.Split('=', 2)[0]);

    /// <summary>Returns the decoded value of a parameter.</summary>
    public static string ValueOf(string parameter) => parameter.Split('=', 2) is [_, var value] ? WebUtility.UrlDecode(value) : "";

    /// <summary>Whether the cluster takes a parameter with this name as an alternative to an earlier one.</summary>
    public static bool MeansEither(string name) => !name.StartsWith('[') && OperatorOf(name) is "eq" or "in" or "exists";

    /// <summary>Whether the filter matches the documents that lack its field.</summary>
    public static bool HoldsIfMissing(string parameter) => PathsHoldingIfMissing(parameter).Any();

    /// <summary>Returns the paths of a filter with <c>ne</c> or <c>exists=false</c>, and none for other filters.</summary>
    public static IEnumerable<string> PathsHoldingIfMissing(string parameter)
    {
        var name = WebUtility.UrlDecode(parameter.Split('=', 2)[0]);
        if (name == ".filters")
        {
            return Split(ValueOf(parameter)).SelectMany(PathsHoldingIfMissing);
        }

        if ((OperatorOf(name), ValueOf(parameter)) is not (("ne", _) or ("exists", "false")))
        {
            return [];
        }

        var target = name[..name.LastIndexOf('[')];
        return target is ['[', .. var several, ']'] ? several.Split(',') : [target];
    }

    public static bool HoldsForEveryString(string parameter) =>
        OperatorOf(NameOf(parameter)) is "prefix" or "contains" or "gte" && ValueOf(parameter) == "\"\"";

    /// <summary>Returns the operator in the name of a parameter.</summary>
    public static string OperatorOf(string name)
    {
        var start = name.LastIndexOf('[');
        return start > 0 && name.EndsWith(']') && start < name.Length - 2 ? name[(start + 1)..^1] : "eq";
    }
}
