using NodaTime;

namespace RestReplicas.Model.Values;

/// <summary>
/// The period that a time in a parameter means: a year, month, day, minute, second or millisecond. So <c>lte=2026-01-31</c> includes that
/// whole day. Parameters take every dialect of <see cref="TimeText"/>, and Unix time.
/// </summary>
/// <param name="From">The beginning, in Unix milliseconds.</param>
/// <param name="End">The first millisecond after the period.</param>
internal readonly partial record struct TimePeriod(long From, long End)
{
    public const string Rule =
        "'.updatedAt' is compared with a time, or with the first part of one: 2026-11-21T20:00:00.000Z, 2026-11-21, 2026-11. "
        + "A + in a URL is written %2B.";

    private const long Second = 1000;
    private const long Minute = 60 * Second;

    public static readonly long Earliest = DateTimeOffset.MinValue.ToUnixTimeMilliseconds();
    public static readonly long Latest = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    private static readonly long LatestInAllZones = DateTimeOffset.MaxValue.AddDays(-1).ToUnixTimeMilliseconds();

    /// <summary>The keys of the times of writes. A negative time has no key, and precedes every write.</summary>
    public KeyRange Keys => new(ValueKey.OfTime(Math.Max(0, From)), ValueKey.OfTime(Math.Max(0, End)));

    /// <summary>Whether the text had a time of day.</summary>
    public bool IsWithinDay => End - From <= Minute;

    /// <summary>Returns null if the text is not a time.</summary>
    /// <param name="zone">The zone of a time without an offset; null for UTC.</param>
    public static TimePeriod? Parse(string text, DateTimeZone? zone = null)
    {
        var time = new TimeText(Encoding.UTF8.GetBytes(text));
        var period = Of(time);
        return ParseUnixTime(text) ?? (zone is not null && time.Offset is null ? period?.InZone(zone) : period);
    }

    /// <summary>The reverse of <see cref="Keys"/>.</summary>
    public static TimePeriod Of(KeyRange keys) => new(ValueKey.TimeOf(keys.From), ValueKey.TimeOf(keys.To));

    /// <summary>Parses a text that begins with a year. A time without an offset is UTC.</summary>
    public static TimePeriod? ParseDate(string text) => Of(new TimeText(Encoding.UTF8.GetBytes(text)));

    /// <summary>Returns null unless the time is valid. A time without an offset is UTC.</summary>
    public static TimePeriod? Of(in TimeText time)
    {
        if (!time.IsValid)
        {
            return null;
        }

        var first = time.LocalMinute;
        if (time.Precision >= TimePrecision.Minute)
        {
            return WithinDay(UnixTimeOf(first) - ((time.Offset ?? 0) * Minute), time);
        }

        if (time.Year == DateTime.MaxValue.Year)
        {
            return null; // the end of the period may not exist
        }

        var end = time.Precision switch
        {
            TimePrecision.Year => first.AddYears(1),
            TimePrecision.Month => first.AddMonths(1),
            _ => first.AddDays(1),
        };
        return new(UnixTimeOf(first), UnixTimeOf(end));
    }

    /// <summary>Returns the period as the bound of a range, where a time of day is an instant.</summary>
    public TimePeriod AsBound() => IsWithinDay ? new(From, From + 1) : this;

    /// <summary>Reads the period's clock times in a zone. A repeated time means the first one, and a skipped time moves forward.</summary>
    private TimePeriod InZone(DateTimeZone zone)
    {
        var from = Convert(From);
        return new(from, IsWithinDay ? from + End - From : Convert(End));

        long Convert(long time)
        {
            var clock = Instant.FromUnixTimeMilliseconds(Math.Min(time, LatestInAllZones)).InUtc().LocalDateTime;
            return clock.InZoneLeniently(zone).ToInstant().ToUnixTimeMilliseconds();
        }
    }

    private static long UnixTimeOf(DateTime utc) => new DateTimeOffset(utc.Ticks, TimeSpan.Zero).ToUnixTimeMilliseconds();

    /// <summary>Parses seconds (10 digits) or milliseconds (13 digits) since 1970, with any decimals.</summary>
    private static TimePeriod? ParseUnixTime(string text)
    {
        if (UnixTime().Match(text) is not { Success: true } match)
        {
            return null;
        }

        var whole = match.Groups["whole"].ValueSpan;
        var number = long.Parse(whole, CultureInfo.InvariantCulture);
        if (whole.Length == 13)
        {
            return new(number, number + 1);
        }

        var start = number * Second;
        var fraction = match.Groups["fraction"];
        return fraction.Success ? Millisecond(start, Encoding.ASCII.GetBytes(fraction.Value)) : new(start, start + Second);
    }

    private static TimePeriod? WithinDay(long minute, in TimeText time)
    {
        var start = minute + (time.Second * Second);
        var period = time.Precision switch
        {
            TimePrecision.Minute => new TimePeriod(start, start + Minute),
            TimePrecision.Second => new TimePeriod(start, start + Second),
            _ => Millisecond(start, time.Fraction),
        };
        return period.From >= Earliest && period.From <= Latest ? period : null;
    }

    /// <summary>Decimals after the third are dropped, because the cluster's times are milliseconds.</summary>
    private static TimePeriod Millisecond(long second, ReadOnlySpan<byte> decimals)
    {
        Span<byte> digits = [(byte)'0', (byte)'0', (byte)'0'];
        decimals[..Math.Min(decimals.Length, digits.Length)].CopyTo(digits);
        var time = second + int.Parse(digits, CultureInfo.InvariantCulture);
        return new(time, time + 1);
    }

    [GeneratedRegex(@"^(?<whole>[0-9]{10}|[0-9]{13})(\.(?<fraction>[0-9]+))?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex UnixTime();
}
