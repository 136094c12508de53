namespace RestReplicas.Api.Queries.Hints;

/// <summary>
/// The bound of a comparison that has an offset, but in a form that is compared as text. Java, Go and Ruby print such times. The result is
/// wrong for stored instants with another offset, and for some within the minute of the bound.
/// </summary>
/// <param name="Misjudged">The filter for documents that have such an instant.</param>
/// <param name="Rfc3339">The same time in a form that is compared as an instant.</param>
internal sealed record ZonedBound(Filter.Field Misjudged, string Rfc3339)
{
    /// <summary>The maximum number of bounds that a hint examines, because each takes a search of the documents.</summary>
    private const int MaxHinted = 4;

    /// <summary>Returns the bounds of a filter.</summary>
    /// <param name="level">The cluster's level, which decides what an instant is.</param>
    public static IEnumerable<ZonedBound> In(Filter filter, int level) => In(filter, InstantKey.FormsAt(level), above: []);

    /// <param name="samples">The documents to examine, which are read only if a filter has such a bound.</param>
    public static string? FindHint(IReadOnlyList<Filter> filters, int level, IReadOnlyList<Lazy<DocumentSample>> samples)
    {
        var hints =
            from bound in In(new Filter.AllOf(filters), level).Take(MaxHinted)
            from sample in samples
            let having = sample.Value.Matching(bound.Misjudged)
            where having.Count > 0
            select $"{bound.Explain(having.FirstId)}, so the result may be wrong. {bound.Advice}";
        return hints.FirstOrDefault();
    }

    public string Advice => $"Write the time as {Rfc3339}.";

    /// <param name="id">A document that meets <see cref="Misjudged"/>.</param>
    public string Explain(string id) =>
        $"The time for '{Misjudged.Path}' has a form that is compared as text, and '{id}' has a time with another offset or form";

    /// <param name="above">The names that lead to the array whose elements the filter is about.</param>
    private static IEnumerable<ZonedBound> In(Filter filter, InstantForms forms, IReadOnlyList<string> above) => filter switch
    {
        Filter.AllOf(var parts) => parts.SelectMany(part => In(part, forms, above)),
        Filter.AnyOf(var parts) => parts.SelectMany(part => In(part, forms, above)),
        Filter.Negation(var part) => In(part, forms, above),
        Filter.Field { Test: ValueTest.AnyElement element } field => In(element.Filter, forms, [.. above, .. field.Path.Names]),
        Filter.Field field when Of(field, forms, above) is { } bound => [bound],
        _ => [],
    };

    private static ZonedBound? Of(Filter.Field field, InstantForms forms, IReadOnlyList<string> above)
    {
        if (field.Test is not ValueTest.InRanges { IsComparison: true, Ranges: [var range] } test)
        {
            return null;
        }

        var text = range.BoundText;
        var isComparedAsText = text is [_, _, _, _, (byte)'-', ..] && test.WithInstants(forms).Instants == InstantForms.None;
        if (!isComparedAsText || OffsetTime.Read(Encoding.UTF8.GetString(text)) is not { } time)
        {
            return null;
        }

        var meant = KeyRange.Of(ValueKey.OfString(Encoding.UTF8.GetBytes(time.Rfc3339))).Beside(range.Relation);
        var asInstant = new ValueTest.InRanges([meant], isComparison: true).WithInstants(forms);
        return new ZonedBound(field.Inside(above) with { Test = new IsMisjudged(time.Offset, test, asInstant) }, time.Rfc3339);
    }

    /// <summary>Matches the instants that have another offset than the bound, or for which the two comparisons disagree.</summary>
    /// <param name="Offset">In minutes.</param>
    private sealed record IsMisjudged(int Offset, ValueTest.InRanges AsText, ValueTest.InRanges AsInstant) : ValueTest.TextSearch(Text: [])
    {
        public override bool Finds(ReadOnlySpan<byte> key)
        {
            if (!InstantKey.MayBeTime(key))
            {
                return false;
            }

            var stored = key.ToArray();
            if (InstantKey.Of(stored, AsInstant.Instants) == stored)
            {
                return false;
            }

            var offset = OffsetTime.Read(Encoding.UTF8.GetString(ValueKey.TextOf(key)))?.Offset;
            return offset != Offset || AsText.Include(key) != AsInstant.Include(key);
        }
    }
}
