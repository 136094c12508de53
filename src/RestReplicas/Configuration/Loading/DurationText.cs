namespace RestReplicas.Configuration.Loading;

/// <summary>
/// Parses a duration, <c>hh:mm:ss.fff</c> or <c>d.hh:mm:ss</c>, as people mean it: .NET would read <c>24:00:00</c> as 24 days, and
/// <c>10</c> as ten days. The .NET client uses this file, too.
/// </summary>
internal static class DurationText
{
    public const string Rule = "is not a duration (hh:mm:ss.fff). Ten seconds are 00:00:10, and ten days 10.00:00:00.";

    /// <summary>
    /// Returns null if the text is not a duration. A number alone, except 0, is refused, because it could mean seconds or days.
    /// </summary>
    public static TimeSpan? Read(string text)
    {
        if (text.Split(':') is [var hours, .. { Length: 1 or 2 } rest]
            && int.TryParse(hours, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            && count > 23)
        {
            text = $"{count / 24}.{count % 24}:{string.Join(':', rest)}";
        }

        if (!TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var time))
        {
            return null;
        }

        return time == TimeSpan.Zero || text.Contains(':', StringComparison.Ordinal) ? time : null;
    }
}
