namespace RestReplicas.Model.Values;

/// <summary>
/// Lets comparisons treat <c>2026-12-22 18:00</c> like <c>2026-12-22T18:00</c>. As texts, all times of a day with a space would come
/// before all those with a T.
/// </summary>
internal static class TimeSeparator
{
    /// <summary>The position of the separator in the key of a string.</summary>
    private const int At = 11;

    /// <summary>Returns the key with a T if its text is a date, a space and a digit; otherwise the key itself.</summary>
    public static ReadOnlySpan<byte> WithT(ReadOnlySpan<byte> key) =>
        key.Length > At && key[At..] is [(byte)' ', >= (byte)'0' and <= (byte)'9', ..] && HasDate(key)
            ? (byte[])[.. key[..At], (byte)'T', .. key[(At + 1)..]]
            : key;

    public static KeyRange WithT(KeyRange range) => new(WithT(range.From).ToArray(), WithT(range.To).ToArray());

    /// <summary>Returns the range, and the keys with a space of the days of its bounds, which may be in it once they have a T.</summary>
    public static IEnumerable<KeyRange> WithSpaces(KeyRange range) =>
    [
        range,
        .. from bound in (byte[][])[range.From, range.To]
           where HasDate(bound)
           select KeyRange.WithPrefix([.. bound.AsSpan(0, At), (byte)' ']),
    ];

    private static bool HasDate(ReadOnlySpan<byte> key) =>
        key.Length > At && key[0] == (byte)ValueKey.Kind.String && new TimeText(key[1..At]).Precision == TimePrecision.Day;
}
