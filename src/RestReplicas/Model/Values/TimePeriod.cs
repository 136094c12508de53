using NodaTime;

namespace RestReplicas.Model.Values;

/// <summary>
/// The period that a time in a parameter means: a year, month, day, minute, second or millisecond. So <c>lte=2026-01-31</c> includes that
/// whole day. This is the parser for all parameters. It reads RFC 3339, what Go, Java, Python and PostgreSQL print, and Unix time.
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
        var match = Date().Match(text);
        var isInZone = zone is not null && !match.Groups["utc"].Success && !match.Groups["sign"].Success;
        return ParseUnixTime(text) ?? (isInZone ? Of(match)?.InZone(zone!) : Of(match));
    }

    /// <summary>The reverse of <see cref="Keys"/>.</summary>
    public static TimePeriod Of(KeyRange keys) => new(ValueKey.TimeOf(keys.From), ValueKey.TimeOf(keys.To));

    /// <summary>Parses a text that begins with a year. A time without an offset is UTC.</summary>
    public static TimePeriod? ParseDate(string text) => Of(Date().Match(text));

    /// <summary>
    /// Parses a time in a document; null unless it has seconds and an offset. <c>2026-12-22 10:00-11:00</c> is a range, and only in a URL
    /// does a space stand for a +.
    /// </summary>
    public static TimePeriod? ParseWithOffset(string text)
    {
        var match = Date().Match(text);
        var hasOffset = match.Groups["utc"].Success || match.Groups["sign"].ValueSpan is "+" or "-";
        return hasOffset && match.Groups["second"].Success ? Of(match) : null;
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

    private static TimePeriod? Of(Match match)
    {
        var year = Number(match, "year") ?? 0;
        var month = Number(match, "month");
        var day = Number(match, "day");
        if (year < 1 || month is < 1 or > 12 || day < 1 || day > DateTime.DaysInMonth(year, month ?? 1))
        {
            return null;
        }

        var first = new DateTimeOffset(year, month ?? 1, day ?? 1, 0, 0, 0, TimeSpan.Zero);
        if (match.Groups["hour"].Success)
        {
            return WithinDay(first.ToUnixTimeMilliseconds(), match);
        }

        if (year == DateTime.MaxValue.Year)
        {
            return null; // the end of the period may not exist
        }

        var end = (month, day) switch
        {
            (null, _) => first.AddYears(1),
            (_, null) => first.AddMonths(1),
            _ => first.AddDays(1),
        };
        return new(first.ToUnixTimeMilliseconds(), end.ToUnixTimeMilliseconds());
    }

    /// <summary>Parses seconds (10 digits) or milliseconds (13 digits) since 1970, with any decimals.</summary>
    private static TimePeriod? ParseUnixTime(string text)
    {
        if (UnixTime().Match(text) is not { Success: true } match)
        {
            return null;
        }

        var whole = match.Groups["whole"].ValueSpan;
        var number = long.Parse(whole, CultureInfo.InvariantCulture);
        return whole.Length == 13 ? new(number, number + 1) : WithinSecond(number * Second, match);
    }

    private static TimePeriod? WithinDay(long midnight, Match match)
    {
        var hour = Number(match, "hour")!.Value;
        var minute = Number(match, "minute")!.Value;
        var second = Number(match, "second");
        if (hour > 23 || minute > 59 || second > 60 || ReadOffset(match) is not { } offset) // 60 is a leap second
        {
            return null;
        }

        var start = midnight + (((hour * 60) + minute - offset) * Minute);
        var period = second is { } seconds ? WithinSecond(start + (seconds * Second), match) : new(start, start + Minute);
        return period.From >= Earliest && period.From <= Latest ? period : null;
    }

    /// <summary>Decimals after the third are dropped, because the cluster's times are milliseconds.</summary>
    private static TimePeriod WithinSecond(long start, Match match)
    {
        if (match.Groups["fraction"] is not { Success: true } fraction)
        {
            return new(start, start + Second);
        }

        var time = start + int.Parse(fraction.Value.PadRight(3, '0').AsSpan(0, 3), CultureInfo.InvariantCulture);
        return new(time, time + 1);
    }

    /// <summary>Returns the minutes by which the time is ahead of UTC; null if the offset is out of range.</summary>
    private static int? ReadOffset(Match match)
    {
        var hours = Number(match, "offsetHours") ?? 0;
        var minutes = Number(match, "offsetMinutes") ?? 0;
        if (hours > 23 || minutes > 59)
        {
            return null;
        }

        var offset = (hours * 60) + minutes;
        return match.Groups["sign"].ValueSpan is "-" ? -offset : offset;
    }

    private static int? Number(Match match, string name) =>
        match.Groups[name] is { Success: true } digits ? int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex(@"^(?<whole>[0-9]{10}|[0-9]{13})(\.(?<fraction>[0-9]+))?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex UnixTime();

    /// <summary>
    /// A space in place of a sign was a + that the URL did not encode. The name of a zone only repeats what its offset says.
    /// </summary>
    [GeneratedRegex(
        """
        ^(?<year>[0-9]{4}) (-(?<month>[0-9]{2}) (-(?<day>[0-9]{2})
        (
            [Tt\ ] (?<hour>[0-9]{2}) : (?<minute>[0-9]{2}) (: (?<second>[0-9]{2}) ([.,] (?<fraction>[0-9]*))?)?
            (
                (
                    (?<utc>[Zz] | \ UTC)
                    | \ ? (?<sign>[-+\ ]) (?<offsetHours>[0-9]{2} | [0-9](?=:)) (:? (?<offsetMinutes>[0-9]{2}))?
                      (\ [A-Za-z]{3,5} | \ [-+\ ][0-9]{2,4})?                  # Go's name of the zone
                )
                (\[[A-Za-z0-9_/+:\ -]+\])?                                      # Java's
                (\ m=[-+\ ][0-9.]+)?                                            # Go's monotonic clock
            )?
        )?)?)?\z
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Date();
}
