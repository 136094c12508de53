namespace RestReplicas.Model.Values;

/// <summary>
/// Compares times with <c>Z</c> or an offset as instants, as far as the cluster's level allows (<see cref="Collation"/>). The key
/// of an instant is its text in UTC without <c>Z</c> and trailing zeros, followed by a zero byte. So instants and all other texts have one
/// common order: <c>2026-12-22</c>, <c>2026-12-22T00:00:00Z</c>, <c>2026-12-22T01:00:00.5+01:00</c>, <c>2026-12-23</c>.
/// </summary>
internal static class InstantKey
{
    private const int MinuteLength = TimeText.MinuteLength;

    /// <summary>The maximum length of a text that can be an instant. An index stores such a text completely.</summary>
    private const int MaxLength = 192;

    private const int MaxLengthWithoutZone = 64;

    /// <summary>The keys of texts that begin with a digit. Only these can be times.</summary>
    public static readonly KeyRange Candidates = new(ValueKey.OfString("0"u8), ValueKey.OfString(":"u8));

    /// <summary>Whether the key of a value, or of an array's member, may be that of an instant.</summary>
    public static bool MayBeInstant(ReadOnlySpan<byte> key) => ValueKey.TextOf(key) is [_, _, _, _, (byte)'-', .., 0];

    /// <summary>False if <see cref="Of"/> certainly leaves the key of a string unchanged.</summary>
    public static bool MayBeTime(ReadOnlySpan<byte> key) =>
        ValueKey.TextOf(key) is { Length: > MinuteLength and <= MaxLength } and [_, _, _, _, (byte)'-', ..];

    /// <summary>
    /// Converts the key of a value, or of an array's member, to the key of its instant. Returns the key unchanged if
    /// the value is not a time.
    /// </summary>
    public static byte[] Of(byte[] key, Collation collation)
    {
        var start = key is [(byte)ValueKey.Kind.Array, ..] ? 2 : 1;
        var hasLengthOfTime = key.Length > start + MinuteLength && key.Length <= start + MaxLength;
        if (collation == Collation.Plain || !hasLengthOfTime || key[start - 1] != (byte)ValueKey.Kind.String || key[start + 4] != '-')
        {
            return key;
        }

        var time = new TimeText(key.AsSpan(start));
        if (!IsInstant(time, collation) || time.UtcMinute is not { } minute)
        {
            return key;
        }

        var seconds = time.CanonicalSeconds;
        var instant = new byte[start + MinuteLength + seconds.Length + 1];
        key.AsSpan(0, start).CopyTo(instant);
        minute.TryFormat(instant.AsSpan(start), out _, "s", CultureInfo.InvariantCulture); // 2026-12-22T10:30:00
        seconds.CopyTo(instant.AsSpan(start + MinuteLength));
        return instant;
    }

    /// <summary>
    /// Whether a time is compared as an instant. Without seconds, <c>2026-12-22 10:00-11:00</c> and <c>2026-12-22T10:00-11</c> are rather
    /// periods.
    /// </summary>
    public static bool IsInstant(in TimeText time, Collation collation)
    {
        var dialects = collation switch
        {
            >= Collation.Unicode => TimeDialects.ShortOffset | TimeDialects.Annotation,
            Collation.ShortOffsets => TimeDialects.ShortOffset,
            _ => TimeDialects.None,
        };
        var needsSeconds = time.HasSpace || time.Dialects.HasFlag(TimeDialects.ShortOffset);
        return time is { Offset: not null, IsValid: true, UnannotatedLength: <= MaxLengthWithoutZone }
            && (time.Dialects & ~dialects) == TimeDialects.None
            && (time.Precision >= TimePrecision.Second || !needsSeconds);
    }

    /// <summary>Like <see cref="Of"/>, for the bound of a range, which may be the key that follows a value's key.</summary>
    /// <param name="isFromUrl">Whether to read a space before an offset as a <c>+</c> that was not encoded.</param>
    public static byte[] OfBound(byte[] key, Collation collation, bool isFromUrl)
    {
        var isNext = key is [.., 0];
        if (!MayBeTime(key.AsSpan(..^(isNext ? 1 : 0))))
        {
            return key;
        }

        var text = key[..^(isNext ? 1 : 0)];
        if (isFromUrl)
        {
            RestorePlus(text);
        }

        var instant = Of(text, collation);
        if (instant == text)
        {
            return key;
        }

        return isNext ? ValueKey.Next(instant) : instant;
    }

    /// <summary>Replaces the spaces after the minute, in the key of a time from a URL, by the <c>+</c> that was not encoded.</summary>
    public static void RestorePlus(Span<byte> key) => key[Math.Min(key.Length, 1 + MinuteLength)..].Replace((byte)' ', (byte)'+');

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
}
