namespace RestReplicas.Api.Queries.Hints;

/// <summary>
/// The time that a text probably means, however a program has printed it: a date, a time, and the first offset after it, whatever else
/// follows. This is only for warnings and refusals. Queries compare by stricter rules.
/// </summary>
/// <param name="Offset">The minutes by which the time is ahead of UTC.</param>
/// <param name="Rfc3339">The same time in the form of RFC 3339.</param>
internal sealed partial record OffsetTime(int Offset, string Rfc3339)
{
    /// <summary>Returns null if the text does not begin with a date and a time, or has no offset after them.</summary>
    public static OffsetTime? Read(string text)
    {
        if (Parts().Match(text) is not { Success: true, Groups: var parts } || ReadHour(parts) is not { } hour)
        {
            return null;
        }

        var minutes = (Number(parts["offsetHours"]) * 60) + Number(parts["offsetMinutes"]);
        var isBehind = parts["minus"].Success;
        var sign = isBehind ? '-' : '+';
        var zone = minutes == 0 ? "Z" : $"{sign}{minutes / 60:D2}:{minutes % 60:D2}";
        var fraction = parts["fraction"].Success ? $".{parts["fraction"]}" : "";
        var time = $"{hour:yyyy-MM-dd'T'HH}:{parts["minute"]}:{Number(parts["second"]):D2}{fraction}";
        return new OffsetTime(isBehind ? -minutes : minutes, time + zone);
    }

    /// <summary>Returns the beginning of the hour; null if the day does not exist. 24:00 is the next day's beginning.</summary>
    private static DateTime? ReadHour(GroupCollection parts)
    {
        if (!DateOnly.TryParseExact(parts["date"].ValueSpan, "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var day))
        {
            return null;
        }

        var hours = parts["half"].Value switch
        {
            "A" or "a" => Number(parts["hour"]) % 12,
            "P" or "p" => (Number(parts["hour"]) % 12) + 12,
            _ => Number(parts["hour"]),
        };
        var ticks = day.ToDateTime(TimeOnly.MinValue).Ticks + (hours * TimeSpan.TicksPerHour);
        return ticks <= DateTime.MaxValue.Ticks ? new DateTime(ticks) : null;
    }

    private static int Number(Group digits) => digits.Success ? int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : 0;

    /// <summary>A space in place of a sign was a + that the URL did not encode. <c>UTC+8</c> is one offset.</summary>
    [GeneratedRegex(
        """
        \A (?>
            (?<date>[0-9]{4}-[0-9]{2}-[0-9]{2}) [^0-9]+
            (?<hour>[0-9]{1,2}) : (?<minute>[0-9]{2}) (: (?<second>[0-9]{2}) ([.,] (?<fraction>[0-9]{1,9}) [0-9]*)?)?
            (\s? (?<half>[AaPp]) \.? [Mm] (?![A-Za-z]))?
        )
        (
            [Zz]
            | .*? (
                ((\+ | (?<minus>[-\u2212])) \ ? | \ ) (?<offsetHours>[01][0-9] | 2[0-3] | [0-9]) (:? (?<offsetMinutes>[0-5][0-9]))?
                | (?<![A-Za-z]) (UTC | GMT | Z) (?! [A-Za-z] | [-+\u2212\ ]{1,3} [0-9])
            )
        )
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Parts();
}
