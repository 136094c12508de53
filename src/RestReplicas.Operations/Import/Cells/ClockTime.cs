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
        var word = string.Concat((match.Groups["before"].Value + match.Groups["after"].Value).Where(char.IsLetter)).ToUpperInvariant();
        if (!TimeSpan.TryParseExact(match.Groups["clock"].Value, ["h\\:mm", "h\\:mm\\:ss"], CultureInfo.InvariantCulture, out var clock)
            || ToTimeOfDay(clock, word) is not { } time)
        {
            return null;
        }

        var offset = match.Groups["offset"].Value.Replace(":", "", StringComparison.Ordinal);
        var zone = offset.Length > 0 || word is "Z" or "UTC" or "GMT" ? "Z" : "";
        if (offset.Length > 0)
        {
            var hours = int.Parse(offset.AsSpan(1, 2), CultureInfo.InvariantCulture);
            var minutes = offset.Length > 3 ? int.Parse(offset.AsSpan(3), CultureInfo.InvariantCulture) : 0;
            if (hours > 14 || minutes > 59)
            {
                return null;
            }

            zone = hours + minutes == 0 ? zone : $"{(offset[0] == '+' ? '+' : '-')}{hours:00}:{minutes:00}";
        }

        return new(time, match.Groups["fraction"].Value + zone);
    }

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
        @"^(?<before>\p{L}{2} ?)?(?<clock>\d\d?:\d\d(:\d\d)?)(?<fraction>\.\d{1,7})?\s?"
        + @"((?<offset>[+\u2212-]\d\d(:?\d\d)?)|(?<after>[\p{L}.\s]*))$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Pattern();
}
