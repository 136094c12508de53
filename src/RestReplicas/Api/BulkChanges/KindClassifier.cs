using RestReplicas.Model.Json;

namespace RestReplicas.Api.BulkChanges;

/// <summary>Tells which kinds of values a condition is written for, and builds the filters that find stored values of a kind.</summary>
internal static class KindClassifier
{
    private static readonly (ValueKinds Kind, ValueKey.Kind Key, string Name)[] Types =
    [
        (ValueKinds.Boolean, ValueKey.Kind.False, "a Boolean"),
        (ValueKinds.Number, ValueKey.Kind.Number, "a number"),
        (ValueKinds.String, ValueKey.Kind.String, "a string"),
        (ValueKinds.Array, ValueKey.Kind.Array, "an array"),
        (ValueKinds.Object, ValueKey.Kind.Object, "an object"),
    ];

    private static readonly byte[][] OneAndZero =
        [ValueKey.OfNumber("1"u8), ValueKey.OfNumber("0"u8), ValueKey.OfString("1"u8), ValueKey.OfString("0"u8)];

    public static ValueKinds Of(ValueTest test) => test switch
    {
        ValueTest.InRanges { Time: LocalTimeBound } => ValueKinds.Time,

        // In a URL, null also stands for the string "null", which says nothing about the intended kind.
        ValueTest.InRanges ranges => Union(
            ranges.Ranges.Where(range => ranges.IsFromUrl || !IsNoValue(range)).Select(range => Of(range, ranges.IsComparison))),
        ValueTest.OneOfContainers containers =>
            Union(containers.Canonical.Select(value => value[0] == (byte)JsonTypes.Array ? ValueKinds.Array : ValueKinds.Object)),
        ValueTest.Size or ValueTest.AnyElement => ValueKinds.Array,
        _ => ValueKinds.String,
    };

    /// <summary>
    /// Returns the kinds that a value spells in other languages: a number as a string, and a Boolean in any letter case, or as 1 or 0.
    /// </summary>
    public static ValueKinds SpeltBy(KeyRange value)
    {
        var text = ValueKey.TextOf(value.From);
        var isWord = Ascii.EqualsIgnoreCase(text, "true"u8) || Ascii.EqualsIgnoreCase(text, "false"u8);
        var isBoolean = isWord || OneAndZero.Any(key => value.Contains(key));
        var isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number);
        return (isBoolean ? ValueKinds.Boolean : ValueKinds.None) | (isNumber ? ValueKinds.Number : ValueKinds.None);
    }

    public static ValueKinds Union(IEnumerable<ValueKinds> kinds) => kinds.Aggregate(ValueKinds.None, (all, kind) => all | kind);

    /// <summary>Returns the filter for documents that have one of the kinds in a field, or in an element of it.</summary>
    public static Filter Having(Filter.Field field, ValueKinds kinds) =>
        Filter.Any(Split(kinds).Select(kind => field with { Test = kind.Test, TriesElements = true }));

    /// <param name="others">The kinds beside which these are named.</param>
    public static string Describe(ValueKinds kinds, ValueKinds others)
    {
        var isPlainString = kinds.HasFlag(ValueKinds.Text) && !others.HasFlag(ValueKinds.Time);
        return string.Join(" or ", Split(isPlainString ? kinds | ValueKinds.String : kinds).Select(kind => kind.Name));
    }

    private static IEnumerable<(ValueTest Test, string Name)> Split(ValueKinds kinds) =>
        from type in Types
        where (kinds & type.Kind) != ValueKinds.None
        select (kinds & type.Kind) switch
        {
            ValueKinds.Time => (new IsString(ValueKinds.Time), "a time"),
            ValueKinds.Text => (new IsString(ValueKinds.Text), "a string that is not a time"),
            _ => ((ValueTest)new ValueTest.InRanges([KeyRange.OfType(type.Key)]), type.Name),
        };

    /// <summary>
    /// Whether the range is a missing value, null or the empty string. These fit every kind; other values in a list are still checked.
    /// </summary>
    private static bool IsNoValue(KeyRange range) =>
        range is { IsPoint: true, From: [<= (byte)ValueKey.Kind.Null or (byte)ValueKey.Kind.String] };

    private static ValueKinds Of(KeyRange range, bool isComparison)
    {
        if (range.From[0] <= (byte)ValueKey.Kind.Null)
        {
            return ValueKinds.All;
        }

        var kind = Types.First(type => KeyRange.OfType(type.Key).Contains(range.From)).Kind;
        if (kind != ValueKinds.String || !(range.IsPoint || isComparison))
        {
            return kind;
        }

        var text = range.BoundText;
        return HasImpossibleMonth(text) ? ValueKinds.Text : OfString(text);
    }

    /// <summary>Whether a time has a month above 13. Month 13 is allowed, because it is a usual bound for the end of a year.</summary>
    private static bool HasImpossibleMonth(ReadOnlySpan<byte> text) => OfString(text) == ValueKinds.Time && new TimeText(text).Month > 13;

    /// <summary>The beginning of a time is a time. Without a month, it may as well be another string, such as a postal code.</summary>
    private static ValueKinds OfString(ReadOnlySpan<byte> text)
    {
        if (new TimeText(text).FittingLength < Math.Min(text.Length, TimeText.MinuteLength))
        {
            return ValueKinds.Text;
        }

        var isLessThanYear = !text.IsEmpty && text.Length < TimeText.YearLength;
        if (isLessThanYear)
        {
            return ValueKinds.Text;
        }

        return text.Length < TimeText.MonthLength ? ValueKinds.String : ValueKinds.Time;
    }

    /// <summary>
    /// Matches strings of a kind. An empty string has no kind, because forms store it for no value. A season such as 2025-26 counts both as
    /// a time and as a plain string.
    /// </summary>
    private sealed record IsString(ValueKinds Kind) : ValueTest.TextSearch(Text: [])
    {
        public override bool Finds(ReadOnlySpan<byte> key) =>
            ValueKey.TextOf(key) is [_, ..] text && (OfString(text).HasFlag(Kind) || IsSeason(text));

        private static bool IsSeason(ReadOnlySpan<byte> text) => text.Length < TimeText.DayLength && HasImpossibleMonth(text);
    }
}
