using NodaTime;

namespace RestReplicas.Model.Filters;

/// <summary>
/// A month, a date or a time of day without an offset. It is compared with the local time of a stored value: that in the zone if there is
/// one and the value has an offset, and otherwise the time as it is written.
/// </summary>
internal sealed partial class LocalTimeBound : TimeBound
{
    private const int MonthLength = 7;
    private const int DayLength = 10;
    private const int MinuteLength = 16;

    /// <summary>The milliseconds by which the clocks of two zones differ at most.</summary>
    private const long MaxShift = 26 * 60 * 60 * 1000;

    private readonly DateTimeZone? _zone;

    /// <summary>The keys that <see cref="Prepare"/> must convert. All others are on the right side of the bound as they are.</summary>
    private readonly KeyRange _near;

    private LocalTimeBound(string text, TimePeriod period, DateTimeZone? zone)
    {
        _zone = zone;
        Keys = text.Length switch
        {
            MonthLength => new KeyRange(KeyOf(text), KeyOf($"{text}.")), // the character after the dash before a day
            DayLength => new KeyRange(KeyOf(text), KeyOf($"{text}u")), // the character after all that can precede a time of day
            _ => KeyRange.Of(Canonical(text, TimeOfDay().Match(text))),
        };
        _near = (zone, period.IsWithinDay) switch
        {
            (not null, _) => new KeyRange(DayOf(period.From - MaxShift), KeyRange.WithPrefix(DayOf(period.End + MaxShift)).To),
            (_, true) => KeyRange.WithPrefix(Keys.From[..(1 + MinuteLength)]),
            _ => new KeyRange([], []),
        };
    }

    public override KeyRange Keys { get; }

    /// <summary>Returns null if the text has another form, or the day does not exist. A year alone may as well be a postal code.</summary>
    public static LocalTimeBound? Read(string text, DateTimeZone? zone) =>
        Form().IsMatch(text) && TimePeriod.ParseDate(text) is { } period ? new(text, period, zone) : null;

    public static bool IsDayOrTime(ReadOnlySpan<byte> text) => text.Length >= DayLength && Form().IsMatch(Encoding.UTF8.GetString(text));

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
        var text = Encoding.UTF8.GetString(ValueKey.TextOf(key));
        var time = TimeOfDay().Match(text);
        var inZone = ZonedTime.ToLocal(stored, _zone ?? DateTimeZone.Utc);
        var hasOffset = inZone != stored;
        if (!time.Success || (!hasOffset && time.Length < text.Length))
        {
            return key;
        }

        return Canonical(_zone is null ? text : Encoding.UTF8.GetString(ValueKey.TextOf(inZone)), time);
    }

    /// <summary>Whether a text that begins with a month is a date, with or without a time of day or an offset.</summary>
    private static bool IsInPeriod(ReadOnlySpan<byte> text) =>
        text[MonthLength..] is [(byte)'-', >= (byte)'0' and <= (byte)'3', >= (byte)'0' and <= (byte)'9', .. var rest]
        && rest is [] or [(byte)'Z'] or [_, _, _, (byte)':', _, _]
            or [(byte)'T' or (byte)'t' or (byte)' ', >= (byte)'0' and <= (byte)'9', ..];

    /// <summary>Returns the key of a time without its offset and trailing zeros, so that equal times have equal keys.</summary>
    /// <param name="minute">A text that begins with the time's minute.</param>
    private static byte[] Canonical(string minute, Match time)
    {
        var seconds = time.Groups["seconds"].Value + time.Groups["fraction"].Value.TrimEnd('0').TrimEnd('.');
        return KeyOf($"{minute[..DayLength]}T{minute[(DayLength + 1)..MinuteLength]}{(seconds is ":00" ? "" : seconds)}");
    }

    private static byte[] DayOf(long time) => KeyOf(Rfc3339.Of(Math.Clamp(time, TimePeriod.Earliest, TimePeriod.Latest))[..DayLength]);

    [GeneratedRegex(@"^[0-9]{4}-[0-9]{2}(-[0-9]{2}([Tt ][0-9]{2}:[0-9]{2}(:[0-9]{2}(\.[0-9]+)?)?)?)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Form();

    [GeneratedRegex(@"^.{10}[Tt ][0-9]{2}:[0-9]{2}((?<seconds>:[0-9]{2})(?<fraction>\.[0-9]+)?)?", RegexOptions.ExplicitCapture)]
    private static partial Regex TimeOfDay();
}
