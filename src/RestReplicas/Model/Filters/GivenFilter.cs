namespace RestReplicas.Model.Filters;

/// <summary>A filter of a URL, and how the client wrote it.</summary>
public sealed record GivenFilter(string Name, string Value, Filter Filter)
{
    /// <summary>The condition on the first path, without its negation; null for <c>.valid</c>.</summary>
    public Filter.Field? Field => Filter.Leaves.First() as Filter.Field;

    public string Operator =>
        Name.EndsWith(']') && !Name.EndsWith("[]", StringComparison.Ordinal) ? Name[(Name.LastIndexOf('[') + 1)..^1] : "eq";

    public bool ExcludesValues => Operator is "ne" or "nin";

    /// <summary>Whether the filter lists the values that it matches. "Missing" counts as a value.</summary>
    private bool ListsValues => Filter switch
    {
        Filter.Field { Test: ValueTest.InRanges { IsComparison: false } test } =>
            Operator is "eq" or "in" || test.Ranges.All(range => range.IsPoint),
        Filter.Negation => Operator is "exists",
        _ => false,
    };

    /// <summary>
    /// Adds this filter to others, which must all match. But several values for one name match any of them, because many programs send
    /// them so: <c>status=open&amp;status=paid</c>. The <c>where</c> of unique indexes follows this rule, so it must never change.
    /// </summary>
    public void AddTo(List<GivenFilter> filters)
    {
        var same = ListsValues ? filters.FindIndex(given => given.Name == Name) : -1;
        if (same < 0)
        {
            filters.Add(this);
            return;
        }

        var before = filters[same];
        filters[same] = new(Name, $"{before.Value},{Value}", Either(before.Filter, Filter));
    }

    private static Filter Either(Filter one, Filter other) =>
        one is Filter.Field { Test: ValueTest.InRanges some } field && other is Filter.Field { Test: ValueTest.InRanges more }
            ? field with { Test = new ValueTest.InRanges([.. some.Ranges, .. more.Ranges]) { IsFromUrl = true } }
            : Filter.Any([one, other]);
}
