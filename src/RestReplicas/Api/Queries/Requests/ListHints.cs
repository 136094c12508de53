namespace RestReplicas.Api.Queries.Requests;

/// <summary>Points out a list of values that a URL's filter does not read as such. In quotes, the same string gets no hint.</summary>
internal static class ListHints
{
    private const int MaxShown = 100;

    public static string? Of(IReadOnlyList<GivenFilter> filters) =>
        filters is [] ? null : filters.Select(Of).FirstOrDefault(hint => hint is not null);

    private static string? Of(GivenFilter given) => (given.Operator, given.Value) switch
    {
        ("ne", not ['"', ..] and var values) when values.Contains(',', StringComparison.Ordinal) =>
            $"{given.Name} excludes one string, with its commas. "
            + $"To exclude several values, write {given.Name[..^"[ne]".Length]}[nin]={Show(values)}.",
        ("in" or "nin", var values) when ForeignList.HasBrackets(values) =>
            $"The brackets count as a part of the first and the last value. Write {given.Name}={Show(values)}.",
        ("in" or "nin", var values) when ForeignList.HasSingleQuotes(values) =>
            $"Single quotes count as a part of the values. Write {given.Name}={Show(values)}.",
        _ => null,
    };

    private static string Show(string list) =>
        list.Length <= MaxShown && ForeignList.ValuesOf(list) is [_, ..] values ? ForeignList.Write(values) : "a,b";
}
