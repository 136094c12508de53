namespace RestReplicas.Api.Queries.Hints;

/// <summary>
/// The time that a text probably means, however a program has printed it: a date, a time, and the first offset after it, whatever else
/// follows. This is only for warnings and refusals. Queries compare by stricter rules.
/// </summary>
/// <param name="Offset">The minutes by which the time is ahead of UTC.</param>
/// <param name="Rfc3339">The same time in the form of RFC 3339, unless its date or time does not exist.</param>
internal sealed partial record OffsetTime(int Offset, string Rfc3339)
{
    /// <summary>Returns null if the text does not begin with a date and a time, or has no offset after them.</summary>
    public static OffsetTime? Read(string text)
    {
        if (Parts().Match(text) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var minutes = (Number(parts["offsetHours"]) * 60) + Number(parts["offsetMinutes"]);
        var isBehind = parts["sign"].Value is "-" or "\u2212";
        var zone = minutes == 0 ? "Z" : $"{(isBehind ? '-' : '+')}{minutes / 60:D2}:{minutes % 60:D2}";
        var fraction = parts["fraction"].Success ? $".{parts["fraction"]}" : "";
        var time = $"{Number(parts["hour"]):D2}:{parts["minute"]}:{Number(parts["second"]):D2}{fraction}";
        return new OffsetTime(isBehind ? -minutes : minutes, $"{parts["date"]}T{time}{zone}");
    }

    private static int Number(Group digits) => digits.Success ? int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : 0;

    /// <summary>A space in place of a sign was a + that the URL did not encode. <c>UTC+8</c> is one offset.</summary>
    [GeneratedRegex(
        """
        \A (?>
            (?<date>[0-9]{4}-[0-9]{2}-[0-9]{2}) [^0-9]+
            (?<hour>[0-9]{1,2}) : (?<minute>[0-9]{2}) (: (?<second>[0-9]{2}) ([.,] (?<fraction>[0-9]{1,9}) [0-9]*)?)?
        )
        (
            [Zz]
            | .*? (
                (?<sign>[-+\u2212\ ]) (?<offsetHours>[01][0-9] | 2[0-3] | [0-9]) (:? (?<offsetMinutes>[0-5][0-9]))?
                | \b (UTC | GMT | Z) \b (?! \ ? [-+\u2212\ ] [0-9])
            )
        )
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Parts();
}
