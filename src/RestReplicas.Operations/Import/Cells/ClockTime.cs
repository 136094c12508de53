namespace RestReplicas.Operations.Import.Cells;

/// <summary>The time of day beside a date: <c>18:05:30.25</c>, <c>6:05 p. m.</c>, <c>18:05+02:00</c>.</summary>
/// <param name="Time">The time since midnight.</param>
/// <param name="Suffix">The text after the seconds in ISO 8601: the fraction with all its digits, and the offset or <c>Z</c>.</param>
internal readonly partial record struct ClockTime(TimeSpan Time, string Suffix)
{
    /// <summary>The marks of times before noon, without the spaces and points that some countries write in them.</summary>
    private static readonly string[] Mornings = ["AM", "上午", "午前", "오전", "ΠΜ"];
    private static readonly string[] Afternoons = ["PM", "下午", "午後", "오후", "ΜΜ"];
    private static readonly string[] Others = ["", "H", "UHR", "Z", "UTC", "GMT"];

    /// <summary>Returns null if the text is not a time.</summary>
    public static ClockTime? Read(string text)
    {
        var match = Pattern().Match(text);
        var word = WordOf(match.Groups["before"].Value + match.Groups["after"].Value);
        if (ReadClock(match.Groups["clock"].ValueSpan) is not { } clock || ToTimeOfDay(clock, word) is not { } time)
        {
            return null;
        }

        var offset = match.Groups["offset"].Value.Replace(":", "", StringComparison.Ordinal);
        var zone = offset.Length > 0 || word is "Z" or "UTC" or "GMT" ? "Z" : "";
        if (offset.Length > 0)
        {
            var hours = Number(offset.AsSpan(1, 2));
            var minutes = offset.Length > 3 ? Number(offset.AsSpan(3)) : 0;
            if (hours > 14 || minutes > 59)
            {
                return null;
            }

            zone = hours + minutes == 0 ? zone : $"{(offset[0] == '+' ? '+' : '-')}{hours:00}:{minutes:00}";
        }

        return new(time, match.Groups["fraction"].Value + zone);
    }

    private static string WordOf(string text) =>
        text is "" or "Z" ? text : string.Concat(text.Where(char.IsLetter)).ToUpperInvariant();

    /// <param name="text">Empty, or <c>h:mm</c> with optional seconds.</param>
    private static TimeSpan? ReadClock(ReadOnlySpan<char> text)
    {
        if (text.IsEmpty)
        {
            return null;
        }

        var colon = text.IndexOf(':');
        var hours = Number(text[..colon]);
        var minutes = Number(text.Slice(colon + 1, 2));
        var seconds = text.Length > colon + 3 ? Number(text[^2..]) : 0;
        return hours < 24 && minutes < 60 && seconds < 60 ? new TimeSpan(hours, minutes, seconds) : null;
    }

    private static int Number(ReadOnlySpan<char> digits) => int.Parse(digits, NumberStyles.None, CultureInfo.InvariantCulture);

    /// <summary>Converts a time to 24 hours. Returns null if the word beside it is unknown, or does not fit its hour.</summary>
    private static TimeSpan? ToTimeOfDay(TimeSpan clock, string word)
    {
        var isMorning = Mornings.Contains(word);
        if (!isMorning && !Afternoons.Contains(word))
        {
            return Others.Contains(word) ? clock : null;
        }

        return clock.Hours switch
        {
            0 or > 12 => null,
            12 when isMorning => clock - TimeSpan.FromHours(12),
            < 12 when !isMorning => clock + TimeSpan.FromHours(12),
            _ => clock,
        };
    }

    [GeneratedRegex(
        @"^(?<before>\p{L}{2} ?)?(?<clock>[0-9]{1,2}:[0-9]{2}(:[0-9]{2})?)(?<fraction>\.\d{1,7})?\s?"
        + @"((?<offset>[+\u2212-][0-9]{2}(:?[0-9]{2})?)|(?<after>[\p{L}.\s]*))$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Pattern();
}
