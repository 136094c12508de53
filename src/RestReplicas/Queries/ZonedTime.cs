namespace RestReplicas.Queries;

/// <summary>Converts the times in documents to the days of a time zone. The zones come from the operating system.</summary>
internal static partial class ZonedTime
{
    private const string Minute = "yyyy-MM-dd'T'HH:mm";
    private const int MinuteLength = 16;
    private const int DayLength = 10;

    /// <summary>The length of the shortest time that has seconds and an offset: <c>2026-12-22 10:30:00Z</c>.</summary>
    private const int MinLength = 20;

    private const int MaxLength = 128;

    /// <summary>Returns null if this machine has no zone with exactly that name.</summary>
    public static TimeZoneInfo? FindZone(string name)
    {
        // .NET reads the name as a path, and ignores case only for zones that it has read before.
        return ZoneName().IsMatch(name) && TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone) && zone.Id == name ? zone : null;
    }

    /// <summary>Converts the key of a time with an offset to the key of its day in a zone. Returns any other key unchanged.</summary>
    public static byte[] DayOf(byte[] key, TimeZoneInfo zone)
    {
        if (ReadUtc(key) is not { } utc)
        {
            return key;
        }

        Span<byte> day = stackalloc byte[DayLength];
        DateOnly.FromDateTime(TimeZoneInfo.ConvertTimeFromUtc(utc, zone)).TryFormat(day, out _, "O", CultureInfo.InvariantCulture);
        return ValueKey.OfString(day);
    }

    /// <summary>Most times have the form of <see cref="InstantKey"/>, which is parsed faster than by <see cref="TimePeriod"/>.</summary>
    private static DateTime? ReadUtc(byte[] key)
    {
        var instant = InstantKey.Of(key);
        if (instant != key)
        {
            var minute = Encoding.ASCII.GetString(ValueKey.TextOf(instant)[..MinuteLength]);
            return DateTime.ParseExact(minute, Minute, CultureInfo.InvariantCulture);
        }

        var text = ValueKey.TextOf(key);
        var period = text.Length is >= MinLength and <= MaxLength ? TimePeriod.ParseWithOffset(Encoding.UTF8.GetString(text)) : null;
        return period is { From: var time } ? DateTimeOffset.FromUnixTimeMilliseconds(time).UtcDateTime : null;
    }

    /// <summary>A name in the tz database, such as <c>America/Port-au-Prince</c>, or in Windows: <c>W. Europe Standard Time</c>.</summary>
    [GeneratedRegex(@"^[A-Z][A-Za-z0-9_+. ()-]{0,63}(/[A-Z][A-Za-z0-9_+-]{0,31}){0,2}\z")]
    private static partial Regex ZoneName();
}
