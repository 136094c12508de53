namespace RestReplicas.Model.Values;

/// <summary>The last field that a time has.</summary>
internal enum TimePrecision
{
    None,
    Year,
    Month,
    Day,
    Hour,
    Minute,
    Second,
    Fraction,
}

/// <summary>The ways in which a time departs from RFC 3339, apart from missing fields.</summary>
[Flags]
internal enum TimeDialects
{
    None = 0,

    /// <summary>An offset such as <c>+01</c> or <c>+0100</c>.</summary>
    ShortOffset = 1,

    /// <summary>A zone or a calendar after the offset, as in RFC 9557: <c>[Asia/Tokyo]</c>.</summary>
    Annotation = 2,

    /// <summary>A space in place of the offset's <c>+</c>, which a URL did not encode.</summary>
    LostPlus = 4,

    /// <summary>Another form that Go, Python or Ruby print, such as <c>10:30:00,5 +0100 CET</c>.</summary>
    Foreign = 8,
}

/// <summary>
/// The time at the beginning of a string: its fields, its precision and its offset. This is the only parser of times. Its callers decide
/// which precisions and dialects they take. Unique indexes depend on it, so a string that it reads as an instant must stay one.
/// </summary>
internal ref struct TimeText
{
    public const int YearLength = 4;
    public const int MonthLength = 7;
    public const int DayLength = 10;
    public const int HourLength = 13;
    public const int MinuteLength = 16;
    public const int SecondLength = 19;

    private const int LeapSecond = 60;

    private static readonly SearchValues<byte> Digits = SearchValues.Create("0123456789"u8);
    private static readonly SearchValues<byte> Decimals = SearchValues.Create("0123456789."u8);
    private static readonly SearchValues<byte> Letters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"u8);
    private static readonly SearchValues<byte> AnnotationBytes =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_./+-:=! "u8);

    private readonly ReadOnlySpan<byte> _text;
    private ReadOnlySpan<byte> _rest;
    private bool _hasImpossibleOffset;

    /// <param name="text">Any string, in UTF-8.</param>
    public TimeText(ReadOnlySpan<byte> text)
    {
        _text = text;
        FittingLength = CountFitting(text);
        (Precision, ClockLength) = FittingLength switch
        {
            >= SecondLength => (TimePrecision.Second, SecondLength),
            >= MinuteLength => (TimePrecision.Minute, MinuteLength),
            >= HourLength => (TimePrecision.Hour, HourLength),
            >= DayLength => (TimePrecision.Day, DayLength),
            >= MonthLength => (TimePrecision.Month, MonthLength),
            >= YearLength => (TimePrecision.Year, YearLength),
            _ => (TimePrecision.None, 0),
        };
        _rest = text[ClockLength..];
        ReadFraction();
        ReadOffset();
        UnannotatedLength = text.Length - _rest.Length;
        ReadSuffixes();
    }

    /// <summary>The number of first bytes that fit <c>0000-00-00T00:00:00</c>. They may end inside a field.</summary>
    public int FittingLength { get; }

    public TimePrecision Precision { get; private set; }

    /// <summary>The length of the date and the time of day, as far as they follow RFC 3339.</summary>
    public int ClockLength { get; private set; }

    /// <summary>The length up to the end of the offset.</summary>
    public int UnannotatedLength { get; }

    /// <summary>The decimals of the second.</summary>
    public ReadOnlySpan<byte> Fraction { get; private set; }

    /// <summary>The minutes by which the time is ahead of UTC; null if it has no offset.</summary>
    public int? Offset { get; private set; }

    public TimeDialects Dialects { get; private set; }

    public readonly int Year => Precision >= TimePrecision.Year ? (TwoDigits(_text) * 100) + TwoDigits(_text[2..]) : 0;

    public readonly int Month => FieldBefore(MonthLength) ?? 1;

    public readonly int Day => FieldBefore(DayLength) ?? 1;

    public readonly int Hour => FieldBefore(HourLength) ?? 0;

    public readonly int Minute => FieldBefore(MinuteLength) ?? 0;

    public readonly int Second => FieldBefore(SecondLength) ?? 0;

    /// <summary>The seconds without trailing zeros: <c>:07.5</c> for <c>:07.500</c>, and <c>:00</c> if the time has none.</summary>
    public readonly ReadOnlySpan<byte> CanonicalSeconds => ClockLength switch
    {
        < SecondLength => ":00"u8,
        SecondLength => _text[MinuteLength..SecondLength],
        _ => _text[MinuteLength..ClockLength].TrimEnd((byte)'0').TrimEnd((byte)'.'),
    };

    /// <summary>Whether a space separates the date from the time of day.</summary>
    public readonly bool HasSpace => FittingLength > DayLength && _text[DayLength] == ' ';

    /// <summary>Whether the string is a time and nothing else. Its fields may be out of range.</summary>
    public readonly bool IsWhole => _rest.IsEmpty && Precision is not (TimePrecision.None or TimePrecision.Hour);

    /// <summary>Whether the string is a time that exists.</summary>
    public readonly bool IsValid => IsWhole && IsValidDay && Hour < 24 && Minute < 60 && Second <= LeapSecond && !_hasImpossibleOffset;

    /// <summary>Whether the string is a month, a day or a time of day as in RFC 3339, without an offset.</summary>
    public readonly bool IsLocal => IsWhole && Precision >= TimePrecision.Month && Offset is null && Dialects == TimeDialects.None;

    /// <summary>The minute of a valid time, as it is written.</summary>
    public readonly DateTime LocalMinute => new(Year, Month, Day, Hour, Minute, second: 0);

    /// <summary>The minute of a valid time in UTC; null if it is outside the years 1 to 9999.</summary>
    public readonly DateTime? UtcMinute
    {
        get
        {
            var ticks = LocalMinute.Ticks - ((Offset ?? 0) * TimeSpan.TicksPerMinute);
            return ticks < 0 || ticks > DateTime.MaxValue.Ticks ? null : new DateTime(ticks, DateTimeKind.Utc);
        }
    }

    private readonly bool IsValidDay => Year > 0 && Month is >= 1 and <= 12 && Day >= 1 && Day <= DateTime.DaysInMonth(Year, Month);

    private static int CountFitting(ReadOnlySpan<byte> text)
    {
        var shape = "0000-00-00T00:00:00"u8;
        var length = Math.Min(text.Length, shape.Length);
        for (var i = 0; i < length; i++)
        {
            var fits = shape[i] switch
            {
                (byte)'0' => char.IsAsciiDigit((char)text[i]),
                (byte)'T' => text[i] is (byte)'T' or (byte)'t' or (byte)' ',
                var separator => text[i] == separator,
            };
            if (!fits)
            {
                return i;
            }
        }

        return length;
    }

    private static int TwoDigits(ReadOnlySpan<byte> text) => ((text[0] - '0') * 10) + text[1] - '0';

    private static bool IsSign(byte character) => character is (byte)'+' or (byte)'-' or (byte)' ';

    /// <summary>Returns the number of first bytes that are among some values.</summary>
    private static int CountLeading(ReadOnlySpan<byte> text, SearchValues<byte> values) =>
        text.IndexOfAnyExcept(values) is >= 0 and var end ? end : text.Length;

    private readonly int? FieldBefore(int end) => ClockLength >= end ? TwoDigits(_text[(end - 2)..]) : null;

    private void ReadFraction()
    {
        if (Precision != TimePrecision.Second || _rest is not [(byte)'.' or (byte)',', .. var decimals])
        {
            return;
        }

        Precision = TimePrecision.Fraction;
        Fraction = decimals[..CountLeading(decimals, Digits)];
        if (_rest[0] == '.' && !Fraction.IsEmpty)
        {
            ClockLength += 1 + Fraction.Length;
        }
        else
        {
            Dialects |= TimeDialects.Foreign;
        }

        _rest = decimals[Fraction.Length..];
    }

    private void ReadOffset()
    {
        if (Precision < TimePrecision.Minute)
        {
            return;
        }

        if (_rest is [(byte)'Z' or (byte)'z', ..])
        {
            Offset = 0;
            _rest = _rest[1..];
        }
        else if (_rest.StartsWith(" UTC"u8))
        {
            Offset = 0;
            SkipForeign(" UTC".Length);
        }
        else
        {
            ReadSignedOffset();
        }
    }

    private void ReadSignedOffset()
    {
        var isAfterSpace = _rest is [(byte)' ', var next, ..] && IsSign(next);
        if (_rest[(isAfterSpace ? 1 : 0)..] is not [var sign, .. var number] || !IsSign(sign))
        {
            return;
        }

        var hourDigits = Math.Min(CountLeading(number, Digits), 2);
        var hasColon = number[hourDigits..] is [(byte)':', ..];
        if (hourDigits < (hasColon ? 1 : 2))
        {
            return;
        }

        var afterHours = number[(hourDigits + (hasColon ? 1 : 0))..];
        var hasMinutes = CountLeading(afterHours, Digits) >= 2;
        var hours = hourDigits == 1 ? number[0] - '0' : TwoDigits(number);
        var minutes = hasMinutes ? TwoDigits(afterHours) : 0;
        Offset = ((hours * 60) + minutes) * (sign == '-' ? -1 : 1);
        _hasImpossibleOffset = hours >= 24 || minutes >= 60;
        Dialects |= hasColon ? TimeDialects.None : TimeDialects.ShortOffset;
        Dialects |= sign == ' ' ? TimeDialects.LostPlus : TimeDialects.None;
        Dialects |= isAfterSpace || hourDigits == 1 ? TimeDialects.Foreign : TimeDialects.None;
        _rest = hasMinutes ? afterHours[2..] : number[hourDigits..];
        SkipZoneOfGo();
    }

    /// <summary>Skips <c> CET</c>, or <c> +0545</c> for a zone without a name.</summary>
    private void SkipZoneOfGo()
    {
        if (_rest is not [(byte)' ', .. var name])
        {
            return;
        }

        if (CountLeading(name, Letters) is >= 3 and <= 5 and var letters)
        {
            SkipForeign(1 + letters);
        }
        else if (name is [var sign, .. var number] && IsSign(sign) && CountLeading(number, Digits) is >= 2 and <= 4 and var digits)
        {
            SkipForeign(2 + digits);
        }
    }

    /// <summary>Skips annotations, which do not change the instant, and Go's monotonic clock: <c> m=+0.5</c>.</summary>
    private void ReadSuffixes()
    {
        if (Offset is null)
        {
            return;
        }

        while (_rest is [(byte)'[', .. var inner] && CountLeading(inner, AnnotationBytes) is > 0 and var length
            && inner[length..] is [(byte)']', .. var after])
        {
            var isName = inner[..length].TrimStart((byte)'!') is [var first, ..] && (Letters.Contains(first) || IsSign(first));
            Dialects |= isName && !inner[..length].Contains((byte)' ') ? TimeDialects.Annotation : TimeDialects.Foreign;
            _rest = after;
        }

        if (_rest.StartsWith(" m="u8) && _rest[3..] is [var sign, .. var clock] && IsSign(sign) && !clock.IsEmpty
            && !clock.ContainsAnyExcept(Decimals))
        {
            SkipForeign(_rest.Length);
        }
    }

    private void SkipForeign(int length)
    {
        Dialects |= TimeDialects.Foreign;
        _rest = _rest[length..];
    }
}
