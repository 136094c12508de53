namespace RestReplicas.Model.Values;

/// <summary>
/// Compares times with <c>Z</c> or an offset as instants, as far as the cluster's level allows (<see cref="InstantForms"/>). The key
/// of an instant is its text in UTC without <c>Z</c> and trailing zeros, followed by a zero byte. So instants and all other texts have one
/// common order: <c>2026-12-22</c>, <c>2026-12-22T00:00:00Z</c>, <c>2026-12-22T01:00:00.5+01:00</c>, <c>2026-12-23</c>.
/// </summary>
internal static class InstantKey
{
    private const int MinuteLength = 16;

    /// <summary>The maximum length of a text that can be an instant. An index stores such a text completely.</summary>
    private const int MaxLength = 64;

    /// <summary>The keys of texts that begin with a digit. Only these can be times.</summary>
    public static readonly KeyRange Candidates = new(ValueKey.OfString("0"u8), ValueKey.OfString(":"u8));

    public static InstantForms FormsAt(int level) => level switch
    {
        >= ClusterLevel.ShortOffsets => InstantForms.ShortOffsets,
        >= ClusterLevel.Instants => InstantForms.Rfc3339,
        _ => InstantForms.None,
    };

    /// <summary>Whether the key of a value, or of an array's member, may be that of an instant.</summary>
    public static bool MayBeInstant(ReadOnlySpan<byte> key) => ValueKey.TextOf(key) is [_, _, _, _, (byte)'-', .., 0];

    /// <summary>False if <see cref="Of"/> certainly leaves the key of a string unchanged.</summary>
    public static bool MayBeTime(ReadOnlySpan<byte> key) =>
        ValueKey.TextOf(key) is { Length: > MinuteLength and <= MaxLength } and [_, _, _, _, (byte)'-', ..];

    /// <summary>
    /// Converts the key of a value, or of an array's member, to the key of its instant. Returns the key unchanged if
    /// the value is not a time.
    /// </summary>
    public static byte[] Of(byte[] key, InstantForms forms = InstantForms.ShortOffsets)
    {
        var start = key is [(byte)ValueKey.Kind.Array, ..] ? 2 : 1;
        var hasLengthOfTime = key.Length > start + MinuteLength && key.Length <= start + MaxLength;
        if (forms == InstantForms.None || !hasLengthOfTime || key[start - 1] != (byte)ValueKey.Kind.String || key[start + 4] != '-')
        {
            return key;
        }

        ReadOnlySpan<byte> text = key.AsSpan(start);
        var zone = text[^ZoneLength(text, forms)..];
        if (text.Length - zone.Length < MinuteLength
            || ReadMinute(text, zone) is not { } minute
            || ReadSeconds(text[MinuteLength..^zone.Length], text[10]) is not { } seconds)
        {
            return key;
        }

        var instant = new byte[start + MinuteLength + seconds.Length + 1];
        key.AsSpan(0, start).CopyTo(instant);
        minute.TryFormat(instant.AsSpan(start), out _, "s", CultureInfo.InvariantCulture); // 2026-12-22T10:30:00
        seconds.CopyTo(instant, start + MinuteLength);
        return instant;
    }

    /// <summary>Like <see cref="Of"/>, for the bound of a range, which may be the key that follows a value's key.</summary>
    /// <param name="isFromUrl">Whether to read a space before an offset as a <c>+</c> that was not encoded.</param>
    public static byte[] OfBound(byte[] key, InstantForms forms, bool isFromUrl)
    {
        var isNext = key is [.., 0];
        if (!MayBeTime(key.AsSpan(..^(isNext ? 1 : 0))))
        {
            return key;
        }

        var text = key[..^(isNext ? 1 : 0)];
        if (isFromUrl && text.AsSpan().LastIndexOf((byte)' ') is > MinuteLength and var space)
        {
            text[space] = (byte)'+';
        }

        var instant = Of(text, forms);
        if (instant == text)
        {
            return key;
        }

        return isNext ? ValueKey.Next(instant) : instant;
    }

    /// <summary>
    /// Returns the range extended by a day at each end, because the text of a time and its instant in UTC can sort up to a day apart.
    /// </summary>
    public static IEnumerable<KeyRange> WithDays(KeyRange range) => [range, .. DaysAt(range.From, 10), .. DaysAt(range.To, int.MaxValue)];

    /// <summary>Returns the keys of the times whose texts may be on the other side of a bound than their instants.</summary>
    public static IEnumerable<KeyRange> DaysAround(byte[] bound) =>
        from day in Enumerable.Range(FirstDay(bound, 10) - 1, 3)
        let text = OfDay(bound, day)
        where text is not null
        select KeyRange.WithPrefix(text);

    /// <summary>Returns a key that is below the keys of all later times, whatever their offset.</summary>
    public static byte[] DayBefore(byte[] key) => OfDay(key, FirstDay(key, 10) - 1) ?? key;

    /// <summary>Returns a key that is above the keys of all earlier times, whatever their offset.</summary>
    public static byte[] DayAfter(byte[] key) => OfDay(key, FirstDay(key, int.MaxValue) + 1) ?? key;

    private static IEnumerable<KeyRange> DaysAt(byte[] key, int length) =>
        from day in (int[])[FirstDay(key, length) - 1, FirstDay(key, length)]
        let text = OfDay(key, day)
        where text is not null
        select new KeyRange(text, [.. text, byte.MaxValue]);

    /// <summary>
    /// Returns the number of the first day whose text is not below the key's text; negative if the key's text does not begin with a digit.
    /// </summary>
    /// <param name="length">The length of the text to compare.</param>
    private static int FirstDay(byte[] key, int length)
    {
        var text = ValueKey.TextOf(key);
        if (text is not [>= (byte)'0' and <= (byte)'9', ..])
        {
            return -2;
        }

        text = text[..Math.Min(text.Length, length)];
        var first = 0;
        var end = DateOnly.MaxValue.DayNumber + 1;
        while (first < end)
        {
            var middle = (first + end) / 2;
            if (OfDay([], middle).AsSpan().SequenceCompareTo(text) < 0)
            {
                first = middle + 1;
            }
            else
            {
                end = middle;
            }
        }

        return first;
    }

    /// <summary>Returns the key of a day's text, with the type of another key; null if there is no such day.</summary>
    private static byte[]? OfDay(byte[] kind, int day)
    {
        if (day < 0 || day > DateOnly.MaxValue.DayNumber)
        {
            return null;
        }

        var kindLength = kind switch
        {
            [] => 0,
            [(byte)ValueKey.Kind.Array, ..] => 2,
            _ => 1,
        };
        var text = DateOnly.FromDayNumber(day).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        return [.. kind.AsSpan(0, kindLength), .. Encoding.ASCII.GetBytes(text)];
    }

    /// <summary>
    /// Returns the length of <c>Z</c>, <c>+01</c>, <c>+0100</c> or <c>+01:00</c> at the end of a text that may be a time.
    /// </summary>
    private static int ZoneLength(ReadOnlySpan<byte> text, InstantForms forms)
    {
        if (text[^1] is (byte)'Z' or (byte)'z')
        {
            return 1;
        }

        // Without seconds, 2026-12-22T10:00-11 is rather a period.
        var sign = text.LastIndexOfAny((byte)'+', (byte)'-');
        var isShort = forms >= InstantForms.ShortOffsets && sign > MinuteLength && text.Length - sign is 3 or 5;
        return isShort ? text.Length - sign : 6;
    }

    /// <summary>Returns the minutes that a zone is ahead of UTC; null if the text is not a zone.</summary>
    private static int? ReadOffset(ReadOnlySpan<byte> zone)
    {
        if (zone.Length == 1)
        {
            return 0;
        }

        var hours = Digits(zone[1..]);
        var minutes = zone.Length == 3 ? 0 : Digits(zone[^2..]);
        var hasSeparators = zone[0] is (byte)'+' or (byte)'-' && (zone.Length < 6 || zone[3] == ':');
        return hasSeparators && hours < 24 && minutes < 60 ? ((hours * 60) + minutes) * (zone[0] == '-' ? -1 : 1) : null;
    }

    /// <summary>Parses the time down to the minute, and converts it to UTC; null if the text has another format.</summary>
    private static DateTime? ReadMinute(ReadOnlySpan<byte> text, ReadOnlySpan<byte> zone)
    {
        var year = (Digits(text) * 100) + Digits(text[2..]);
        var month = Digits(text[5..]);
        var day = Digits(text[8..]);
        var hour = Digits(text[11..]);
        var minute = Digits(text[14..]);
        var hasSeparators = text[7] == '-' && text[10] is (byte)'T' or (byte)'t' or (byte)' ' && text[13] == ':';
        var isDay = year is > 0 and < 10_000 && month is > 0 and <= 12 && day > 0 && day <= DateTime.DaysInMonth(year, month);
        if (!hasSeparators || !isDay || hour >= 24 || minute >= 60 || ReadOffset(zone) is not { } minutesAhead)
        {
            return null;
        }

        var time = new DateTime(year, month, day, hour, minute, 0).Ticks - (minutesAhead * TimeSpan.TicksPerMinute);
        return time < 0 || time > DateTime.MaxValue.Ticks ? null : new(time);
    }

    /// <summary>
    /// Returns the seconds in canonical form: <c>:07.5</c> for <c>:07.500</c>, and <c>:00</c> for an empty text. Null
    /// if the format is invalid.
    /// </summary>
    /// <param name="separator">
    /// The character between date and time. If it is a space, seconds are required: <c>2026-12-22 10:00-11:00</c> is
    /// a range, not a time with an offset.
    /// </param>
    private static byte[]? ReadSeconds(ReadOnlySpan<byte> text, byte separator) => text.Length switch
    {
        0 => separator == ' ' ? null : ":00"u8.ToArray(),
        _ when text.Length < 3 || text[0] != ':' || Digits(text[1..]) > 60 => null, // 60 is a leap second
        3 => text.ToArray(),
        > 4 when text[3] == '.' && !text[4..].ContainsAnyExceptInRange((byte)'0', (byte)'9') =>
            text.TrimEnd((byte)'0').TrimEnd((byte)'.').ToArray(),
        _ => null,
    };

    /// <summary>Parses two digits. Returns a number above 99 if they are not digits.</summary>
    private static int Digits(ReadOnlySpan<byte> text) =>
        char.IsAsciiDigit((char)text[0]) && char.IsAsciiDigit((char)text[1]) ? ((text[0] - '0') * 10) + text[1] - '0' : 10_000;
}
