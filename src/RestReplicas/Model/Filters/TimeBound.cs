using NodaTime;

namespace RestReplicas.Model.Filters;

/// <summary>The bound of a range that is a time, but not an instant (<see cref="InstantKey"/>). A closed set.</summary>
internal abstract partial class TimeBound
{
    /// <summary>The keys that equal the bound, as <see cref="Prepare"/> returns them.</summary>
    public abstract KeyRange Keys { get; }

    /// <summary>Returns null for an instant, and for a value that is no time.</summary>
    public static TimeBound? Read(FieldPath path, byte[] key, DateTimeZone? zone, Collation collation, bool isFromUrl)
    {
        if (ValueKey.TextOf(key).IsEmpty || InstantKey.OfBound(key, collation, isFromUrl) != key)
        {
            return null;
        }

        var text = ValueKey.TextOf(key);
        if (LocalTimeBound.Read(text, zone) is { } local)
        {
            return local;
        }

        var written = Encoding.UTF8.GetString(text);
        return LooksLikeTime().IsMatch(written) && !SortsAsTime(text) ? new ForeignTimeBound(path, written, collation) : null;
    }

    /// <summary>Returns the key of a stored value in the form that is compared with <see cref="Keys"/>.</summary>
    public abstract ReadOnlySpan<byte> Prepare(ReadOnlySpan<byte> key);

    protected static byte[] KeyOf(string text) => ValueKey.OfString(Encoding.UTF8.GetBytes(text));

    /// <summary>Finds the formats that <see cref="TimeText"/> does not read, too: <c>3/4/2026</c>, <c>March 1, 2026</c>.</summary>
    [GeneratedRegex(@"^[0-9]{1,4}[-/.][0-9]{1,2}[-/.][0-9]|^[0-9]{4}[-/][0-9]\z|[0-9]:[0-9]{2}|^[0-9]{4}-W[0-9]|[0-9], [0-9]{4}\z")]
    private static partial Regex LooksLikeTime();

    /// <summary>
    /// Whether a text is the beginning of a time, such as <c>2026-13</c> or <c>2026-12-22T18</c>, a time before or after all others, or a
    /// name that begins with a date.
    /// </summary>
    private static bool SortsAsTime(ReadOnlySpan<byte> text)
    {
        var time = new TimeText(text);
        var endsWithSeparator = time.FittingLength == TimeText.DayLength + 1;
        var rest = text[(endsWithSeparator ? time.FittingLength : time.ClockLength)..];
        var isExtreme = time is { FittingLength: > TimeText.YearLength, Year: 0 or 1 or 9999 };
        var isBeginning = time.Precision >= TimePrecision.Month && !rest.ToArray().Any(each => char.IsAsciiLetterOrDigit((char)each));
        var isName = time.FittingLength == TimeText.DayLength && rest is [not ((>= (byte)'0' and <= (byte)'9') or (byte)'['), .. var name]
            && !name.Contains((byte)':');
        return isExtreme || isBeginning || isName;
    }
}

/// <summary>A time as Go or Ruby print it, or one like <c>2026-3-1</c>. It is compared as text, but never with RFC 3339.</summary>
internal sealed class ForeignTimeBound(FieldPath path, string text, Collation collation) : TimeBound
{
    private const int MaxProbes = 4;

    public override KeyRange Keys { get; } = KeyRange.Of(KeyOf(text));

    /// <summary>Returns a filter for each path with such a bound. It matches nothing, but throws where the bound would.</summary>
    public static IEnumerable<Filter.Field> ProbesOf(IEnumerable<Filter> filters)
    {
        var probes =
            from field in filters.SelectMany(filter => filter.Fields)
            let bound = (field.Test as ValueTest.InRanges)?.Time
            where bound is ForeignTimeBound
            select field with { Test = new Probe(bound) };
        return probes.DistinctBy(probe => probe.Path).Take(MaxProbes);
    }

    /// <exception cref="RefusedQueryException">The stored value is a time in the form of RFC 3339, with or without an offset.</exception>
    public override ReadOnlySpan<byte> Prepare(ReadOnlySpan<byte> key)
    {
        var stored = key.ToArray();
        var isLocal = new TimeText(ValueKey.TextOf(key)) is { IsLocal: true, Precision: >= TimePrecision.Day };
        if (!isLocal && InstantKey.Of(stored, collation) == stored)
        {
            return key;
        }

        var advice = TimePeriod.ParseDate(text) is { } meant
            ? $"Write it as {Rfc3339.Of(meant.From)}, or leave the offset out if the stored times have none."
            : "Write a date as 2026-03-01, and a time as 2026-03-01T18:27:00Z or 2026-03-01T18:27:00+01:00.";
        var subject = path.Names.Count > 0 ? $"The time for '{path}'" : "A time in the filter";
        var detail = $"{subject} differs in form from the stored ones, and would be compared as text. {advice}";
        throw new RefusedQueryException("where", detail);
    }

    private sealed record Probe(TimeBound Bound) : ValueTest.TextSearch(Text: [])
    {
        public override bool Finds(ReadOnlySpan<byte> key)
        {
            Bound.Prepare(key);
            return false;
        }
    }
}
