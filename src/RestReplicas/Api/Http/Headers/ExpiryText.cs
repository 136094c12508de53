namespace RestReplicas.Api.Http.Headers;

/// <summary>Parses when a document expires: after a duration (<c>12h</c>), or at a time (<c>2099-12-31T12:00:00Z</c>).</summary>
public static class ExpiryText
{
    public const string Name = "expires";

    private const string Rule = "'expires' must be a duration, such as 90s, 15m, 12h or 30d, a time: 2099-12-31T12:00:00Z, or never.";

    /// <summary>The maximum duration: longer than anybody needs, and far below what a timestamp can hold.</summary>
    private const long MaxMilliseconds = 100L * 366 * 24 * 3600 * 1000;

    /// <summary>Returns the error in the text, or null.</summary>
    /// <param name="name">The parameter or field that has the text.</param>
    public static string? Read(string name, string text, out Expiry expiry) =>
        Read(text, out expiry)?.Replace($"'{Name}'", $"'{name}'", StringComparison.Ordinal);

    /// <inheritdoc cref="Read(string, string, out Expiry)"/>
    public static string? Read(string text, out Expiry expiry)
    {
        if (text == "never")
        {
            expiry = Expiry.Never;
            return null;
        }

        var end = text.AsSpan().IndexOfAnyExceptInRange('0', '9');
        var (number, unit) = end < 0 ? (text, "") : (text[..end], text[end..]);
        var milliseconds = unit switch { "s" => 1000L, "m" => 60_000, "h" => 3_600_000, "d" => 86_400_000, _ => 0 };
        if (milliseconds > 0 && number.Length > 0)
        {
            var isInReach = long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
                && count <= MaxMilliseconds / milliseconds;
            expiry = new(isInReach ? count * milliseconds : 0, IsRelative: true);
            if (!isInReach)
            {
                return "'expires' is more than a hundred years away: write never, and the document never expires.";
            }

            return count == 0 ? "'expires' is zero: the document would expire immediately." : null;
        }

        // Not Unix time: a duration that lacks its unit would be taken for one.
        var time = TimePeriod.ParseDate(text) is { IsWithinDay: true } period ? period.From : 0;
        expiry = new(time, IsRelative: false);
        return time > 0 ? null : $"{Fault(number, unit)} {Rule}".TrimStart();
    }

    private static string Fault(string number, string unit) => unit switch
    {
        _ when number.Length == 0 => "",
        "" => $"'expires' has no unit: for seconds, write {number[..Math.Min(number.Length, 10)]}s.",
        ['-', _, _, '-', _, _] => "'expires' is a day without a time.",
        ['-', ..] => "'expires' is not a valid time.",
        _ when unit.Contains(' ', StringComparison.Ordinal) => "'expires' contains a space.",
        _ when unit.AsSpan().IndexOfAnyInRange('0', '9') < 0 => "'expires' has a unit other than s, m, h and d.",
        _ => "'expires' is not a whole number with a unit.",
    };
}
