namespace RestReplicas.Storage.Queries.Planning;

// Finds the keys that decide a filter without the document. Counts use them, and negations exclude them.
internal sealed partial class AllowedKeys
{
    /// <summary>Returns ranges of keys whose documents all meet the filter. No document has two of these keys.</summary>
    public IReadOnlyList<KeyRange> CertainAt(FieldPath indexed, Filter filter)
    {
        var ranges = budget.IsSpent || isConverting ? [] : TranslateCertain(indexed, filter);
        budget.Spend((long)ranges.Count * RangeCost);
        return ranges;
    }

    private static bool HasPosition(FieldPath path) => Enumerable.Range(0, path.Names.Count).Any(step => path.PositionAt(step) is not null);

    private IReadOnlyList<KeyRange> TranslateCertain(FieldPath indexed, Filter filter) => filter switch
    {
        Filter.Field field when indexed.IsEach && Covers(indexed, field) => CertainElement(indexed, field),
        _ when indexed.IsEach => [],
        Filter.AllOf(var parts) => parts.Select(part => CertainAt(indexed, part)).OrderBy(ranges => ranges.Count)
            .Aggregate((IReadOnlyList<KeyRange>)[KeyRange.All], KeyRange.Intersect),
        Filter.AnyOf(var parts) => KeyRange.Merge(parts.SelectMany(part => CertainAt(indexed, part))),
        Filter.Negation(var part) => At(indexed, part) is { } possible ? KeyRange.Subtract([KeyRange.All], possible) : [],
        Filter.Field { Test: ValueTest.InRanges test } field when Covers(indexed, field) =>
            CrossesUnseenArrays(indexed, field) || HasPosition(indexed)
                ? KeyRange.Subtract(CertainValues(indexed, test), [Missing])
                : CertainValues(indexed, test),
        _ => [],
    };

    /// <summary>Only one value counts, because an array may have several.</summary>
    private IReadOnlyList<KeyRange> CertainElement(FieldPath indexed, Filter.Field field)
    {
        var looksAtElements = indexed.EndsWithEach ? field.TriesElements : field.Path.IsEach || field.CrossesArrays;
        var test = field.Test switch
        {
            ValueTest.Contains contains when indexed.EndsWithEach => contains.Elements,
            ValueTest.InRanges ranges when looksAtElements => ranges,
            _ => null,
        };
        if (test is null || HasPosition(indexed))
        {
            return [];
        }

        var values = KeyRange.Subtract(CertainValues(indexed, test), [Missing]).Where(value => value.IsPoint);
        return [.. values.Take(1).Select(value => value.OfMembers()).Where(member => member.From.Length < ValueKey.MaxLength)];
    }

    private IReadOnlyList<KeyRange> CertainValues(FieldPath indexed, ValueTest.InRanges test) =>
        KeyRange.Subtract(KeyRange.Cut(test.Ranges), KeyRange.Merge(test.Ranges.SelectMany(range => DoubtfulIn(range, indexed, test))));

    /// <summary>The keys near the bounds of a range that stand for values on both sides: long texts, and times in another form.</summary>
    private List<KeyRange> DoubtfulIn(KeyRange range, FieldPath indexed, ValueTest.InRanges test)
    {
        byte[][] bounds = [range.From, range.To];
        var doubtful = bounds.Where(bound => bound.Length >= ValueKey.MaxLength).Select(bound => KeyRange.Of(ValueKey.Cut(bound))).ToList();
        if (test.IsComparison)
        {
            doubtful.AddRange(TimeSeparator.WithSpaces(range).Skip(1));
        }

        if (!HasSameForm(indexed, test) && (!range.IsPoint || InstantKey.MayBeInstant(range.From)))
        {
            budget.Spend(DaysCost);
            doubtful.AddRange(bounds.SelectMany(InstantKey.DaysAround));
            doubtful.AddRange(PeriodAtBound(test));
        }

        return doubtful;
    }
}
