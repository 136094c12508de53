using NodaTime;

namespace RestReplicas.Model.Filters;

/// <summary>
/// A month, a date or a time of day without an offset. It is compared with the local time of a stored value: that in the zone if there is
/// one and the value has an offset, and otherwise the time as it is written.
/// </summary>
internal sealed class LocalTimeBound : TimeBound
{
    /// <summary>The milliseconds by which the clocks of two zones differ at most.</summary>
    private const long MaxShift = 26 * 60 * 60 * 1000;

    private readonly DateTimeZone? _zone;

    /// <summary>The keys that <see cref="Prepare"/> must convert. All others are on the right side of the bound as they are.</summary>
    private readonly KeyRange _near;

    private LocalTimeBound(ReadOnlySpan<byte> text, TimePeriod period, DateTimeZone? zone)
    {
        _zone = zone;
        var time = new TimeText(text);
        var key = ValueKey.OfString(text);
        Keys = time.Precision switch
        {
            TimePrecision.Month => new KeyRange(key, [.. key, (byte)'.']), // the character after the dash before a day
            TimePrecision.Day => new KeyRange(key, [.. key, (byte)'u']), // the character after all that can precede a time of day
            _ => KeyRange.Of(Canonical(text, time)),
        };
        _near = (zone, period.IsWithinDay) switch
        {
            (not null, _) => new KeyRange(DayOf(period.From - MaxShift), KeyRange.WithPrefix(DayOf(period.End + MaxShift)).To),
            (_, true) => KeyRange.WithPrefix(Keys.From[..(1 + TimeText.MinuteLength)]),
            _ => new KeyRange([], []),
        };
    }

    public override KeyRange Keys { get; }

    /// <summary>Returns null if the text has another form, or the day does not exist. A year alone may as well be a postal code.</summary>
    public static LocalTimeBound? Read(ReadOnlySpan<byte> text, DateTimeZone? zone) =>
        new TimeText(text) is { IsLocal: true } time && TimePeriod.Of(time) is { } period ? new(text, period, zone) : null;

    public override ReadOnlySpan<byte> Prepare(ReadOnlySpan<byte> key)
    {
        if (Keys.Contains(key) && key.Length > Keys.From.Length && !IsInPeriod(ValueKey.TextOf(key)))
        {
            return Keys.To; // a string like 1000-01-A, which follows the bound
        }

        if (!InstantKey.MayBeTime(key) || !_near.Contains(TimeSeparator.WithT(key)))
        {
            return key;
        }

        var stored = key.ToArray();
        var time = new TimeText(ValueKey.TextOf(key));
        var inZone = ZonedTime.ToLocal(stored, _zone ?? DateTimeZone.Utc);
        var hasOffset = inZone != stored;
        if (time.Precision < TimePrecision.Minute || !(hasOffset || time.IsLocal))
        {
            return key;
        }

        return Canonical(ValueKey.TextOf(_zone is null ? key : inZone), time);
    }

    /// <summary>Whether a text that begins with a month is a date, with or without a time of day or an offset.</summary>
    private static bool IsInPeriod(ReadOnlySpan<byte> text)
    {
        if (new TimeText(text) is not { Precision: >= TimePrecision.Day, Day: < 40 } time)
        {
            return false;
        }

        var beginsTimeOfDay = time.FittingLength > TimeText.DayLength + 1;
        return beginsTimeOfDay || text[TimeText.DayLength..] is [] or [(byte)'Z'] or [_, _, _, (byte)':', _, _];
    }

    /// <summary>Returns the key of a time without its offset and trailing zeros, so that equal times have equal keys.</summary>
    /// <param name="minute">A text that begins with the time's minute.</param>
    private static byte[] Canonical(ReadOnlySpan<byte> minute, in TimeText time)
    {
        var day = minute[..TimeText.DayLength];
        var clock = minute[(TimeText.DayLength + 1)..TimeText.MinuteLength];
        var seconds = time.CanonicalSeconds.SequenceEqual(":00"u8) ? [] : time.CanonicalSeconds;
        return [(byte)ValueKey.Kind.String, .. day, (byte)'T', .. clock, .. seconds];
    }

    private static byte[] DayOf(long time) =>
        KeyOf(Rfc3339.Of(Math.Clamp(time, TimePeriod.Earliest, TimePeriod.Latest))[..TimeText.DayLength]);
}
