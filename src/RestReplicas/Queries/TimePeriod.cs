namespace RestReplicas.Queries;

/// <summary>
/// The period that a time in a filter means: a year, month, day, minute, second or millisecond. So <c>lte=2026-01-31</c> includes that
/// whole day. A time without an offset is UTC. Unix time can be in seconds or milliseconds.
/// </summary>
internal static class TimePeriod
{
    public const string Rule =
        "'.updatedAt' is compared with a time, or with the first part of one: 2026-11-21T20:00:00.000Z, 2026-11-21, 2026-11. "
        + "A + in a URL is written %2B.";

    private static readonly (string Format, Func<DateTimeOffset, DateTimeOffset> End)[] Formats =
    [
        ("yyyy", time => time.AddYears(1)),
        ("yyyy-MM", time => time.AddMonths(1)),
        ("yyyy-MM-dd", time => time.AddDays(1)),
        ("yyyy-MM-dd'T'HH:mmK", time => time.AddMinutes(1)),
        ("yyyy-MM-dd'T'HH:mm:ssK", time => time.AddSeconds(1)),
        ("yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", time => time.AddMilliseconds(1)),
    ];

    /// <summary>Returns the range of the period's keys, or null if the text is not a time.</summary>
    public static KeyRange? Parse(string text) =>
        Read(text) is var (from, end)
            ? new(ValueKey.OfTime(from.ToUnixTimeMilliseconds()), ValueKey.OfTime(end.ToUnixTimeMilliseconds()))
            : null;

    /// <summary>Returns the beginning and the end of the period, or null if the text is not a time.</summary>
    public static (DateTimeOffset From, DateTimeOffset End)? Read(string text)
    {
        // Accept a space between date and time, as in SQL, and a space before the offset, which was a + that the URL did not encode.
        var written = text.Length > 10 && text[10] == ' ' ? $"{text[..10]}T{text[11..]}" : text;
        written = written.Length > 16 && written[^6] == ' ' ? $"{written[..^6]}+{written[^5..]}" : written;
        if (text.Length is 10 or 13 && text.All(char.IsAsciiDigit))
        {
            var number = long.Parse(text, CultureInfo.InvariantCulture);
            return text.Length == 13
                ? (DateTimeOffset.FromUnixTimeMilliseconds(number), DateTimeOffset.FromUnixTimeMilliseconds(number + 1))
                : (DateTimeOffset.FromUnixTimeSeconds(number), DateTimeOffset.FromUnixTimeSeconds(number + 1));
        }

        foreach (var (format, end) in Formats)
        {
            if (DateTimeOffset.TryParseExact(written, format, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var from)
                && from.Year < 9999)
            {
                return (from, end(from));
            }
        }

        return null;
    }
}
