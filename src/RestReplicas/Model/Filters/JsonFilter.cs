using RestReplicas.Model.Json;

namespace RestReplicas.Model.Filters;

/// <summary>A filter in MongoDB's language, as a client sent it in JSON.</summary>
/// <param name="Canonical">The same bytes for filters that differ only in white space, escapes and the order of names.</param>
/// <param name="Catchall">A condition that matches everything because it is empty; null if there is none.</param>
public sealed record JsonFilter(Filter Filter, byte[] Canonical, FilterRemark? Catchall)
{
    /// <summary>The work of parsing. Only a filter that compares with hundreds of thousands of elements takes more.</summary>
    private const long MaxWork = 100_000_000;

    /// <summary>A value's text is in the canonical form, and in both bounds of its range.</summary>
    private const int TextCopies = 3;

    /// <summary>The approximate memory that the filter needs, in bytes. A short pattern or list can need a megabyte.</summary>
    public long Bytes { get; private init; }

    /// <summary>The units of a <see cref="WorkBudget"/> that parsing took. A request with many filters limits their sum.</summary>
    public long Work { get; private init; }

    /// <summary>Whether parsing may compile a pattern, which can take tens of milliseconds. A name may be written with escapes.</summary>
    public static bool MayHavePattern(ReadOnlySpan<byte> json) => json.IndexOf("$regex"u8) >= 0 || json.IndexOf(@"\u00"u8) >= 0;

    /// <summary>Parses a filter. Returns null if the filter is not valid.</summary>
    /// <param name="json">Valid JSON.</param>
    public static JsonFilter? Parse(ReadOnlySpan<byte> json, FilterRules rules, out FilterRemark? error) =>
        Parse(json, rules, parser => parser.Parse(), out error);

    /// <summary>
    /// Parses the object of a <c>$pull</c>, whose values share the limits of one filter. The result has a conjunct for each value, whose
    /// paths begin at an element.
    /// </summary>
    public static JsonFilter? ParseForElements(ReadOnlySpan<byte> json, out FilterRemark? error) =>
        Parse(json, FilterRules.OfQuery, parser => parser.ParseForElements(), out error);

    /// <summary>Parses an array of filters, which share the limits of a single filter. The result has a conjunct for each filter.</summary>
    public static JsonFilter? ParseList(ReadOnlySpan<byte> json, out FilterRemark? error) =>
        Parse(json, FilterRules.OfQuery, parser => parser.ParseList(), out error);

    private static JsonFilter? Parse(
        ReadOnlySpan<byte> json, FilterRules rules, Func<JsonFilterParser, Filter> read, out FilterRemark? error)
    {
        var budget = new WorkBudget(MaxWork);
        using var tree = new JsonTree();
        using var canonical = new CanonicalWriter(tree, budget);
        error = new FilterRemark("", "The filter has too many values, or numbers that are too long.");
        if (!tree.TryParse(json, budget))
        {
            return null;
        }

        try
        {
            var parser = new JsonFilterParser(tree, canonical, rules);
            var parsed = new JsonFilter(read(parser), canonical.Write(JsonTree.Root).ToArray(), parser.Catchall)
            {
                Bytes = parser.Bytes + ((long)TextCopies * json.Length),
                Work = MaxWork - budget.Remaining + parser.PatternWork,
            };
            error = budget.IsSpent ? error : null;
            return budget.IsSpent ? null : parsed;
        }
        catch (JsonFilterParser.RefusedException e)
        {
            error = e.Remark;
            return null;
        }
    }
}

/// <summary>What is wrong at a place in a filter.</summary>
/// <param name="Place">A JSON Pointer from the root of the filter.</param>
public sealed record FilterRemark(string Place, string Detail);
