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

        var offset = zone.GetUtcOffset(Instant.FromDateTimeUtc(utc));
        var local = new DateTime(Math.Clamp(utc.Ticks + offset.Ticks, 0, DateTime.MaxValue.Ticks));
        Span<byte> text = stackalloc byte[TimeText.SecondLength];
        local.TryFormat(text, out _, "s", CultureInfo.InvariantCulture);
        return ValueKey.OfString(text);
    }

    /// <summary>Returns the minute of an instant, or of another time with seconds and an offset.</summary>
    private static DateTime? ReadUtc(byte[] key)
    {
        var time = new TimeText(ValueKey.TextOf(key));
        var isInDialect = time is { IsValid: true, Offset: not null, Precision: >= TimePrecision.Second }
            && !time.Dialects.HasFlag(TimeDialects.LostPlus);
        return isInDialect || InstantKey.IsInstant(time, Collations.Newest) ? time.UtcMinute : null;
    }

    [GeneratedRegex(@"^[+-](0[0-9]|1[0-4]):[0-5][0-9]\z")]
    private static partial Regex FixedOffset();
}
