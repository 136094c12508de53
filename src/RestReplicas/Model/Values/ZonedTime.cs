using NodaTime;
using NodaTime.Text;
using NodaTime.TimeZones;

namespace RestReplicas.Model.Values;

/// <summary>
/// Converts the times in documents to those of a time zone. The zones come from NodaTime, because those of operating systems differ
/// between nodes, and may lack the former names that browsers send.
/// </summary>
internal static partial class ZonedTime
{
    private const string Minute = "yyyy-MM-dd'T'HH:mm";
    private const int MinuteLength = 16;
    private const int SecondLength = 19;

    /// <summary>The length of the shortest time that has seconds and an offset: <c>2026-12-22 10:30:00Z</c>.</summary>
    private const int MinLength = 20;

    private const int MaxLength = 128;

    /// <summary>The name that a browser reports if it does not know its machine's zone. It then shows times in UTC.</summary>
    private const string UnknownZone = "Etc/Unknown";

    /// <summary>Finds a zone by its name in the tz database or in Windows, or by an offset. Returns null if there is none.</summary>
    public static DateTimeZone? FindZone(string name)
    {
        if (name == UnknownZone)
        {
            return DateTimeZone.Utc;
        }

        if (FixedOffset().IsMatch(name))
        {
            return DateTimeZone.ForOffset(OffsetPattern.GeneralInvariant.Parse(name).Value);
        }

        var source = TzdbDateTimeZoneSource.Default;
        var id = source.WindowsToTzdbIds.GetValueOrDefault(name, name);
        return source.CanonicalIdMap.ContainsKey(id) ? DateTimeZoneProviders.Tzdb[id] : null;
    }

    /// <summary>Converts the key of a time with an offset to that of its local time in a zone. Returns any other key unchanged.</summary>
    public static byte[] ToLocal(byte[] key, DateTimeZone zone)
    {
        if (ReadUtc(key) is not { } utc)
        {
            return key;
        }

        var offset = zone.GetUtcOffset(Instant.FromDateTimeUtc(DateTime.SpecifyKind(utc, DateTimeKind.Utc)));
        var local = new DateTime(Math.Clamp(utc.Ticks + offset.Ticks, 0, DateTime.MaxValue.Ticks));
        Span<byte> text = stackalloc byte[SecondLength];
        local.TryFormat(text, out _, "s", CultureInfo.InvariantCulture);
        return ValueKey.OfString(text);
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

    [GeneratedRegex(@"^[+-](0[0-9]|1[0-4]):[0-5][0-9]\z")]
    private static partial Regex FixedOffset();
}
