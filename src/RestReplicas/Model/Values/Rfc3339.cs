namespace RestReplicas.Model.Values;

/// <summary>Formats timestamps for clients: <c>2026-01-31T12:00:00.123Z</c> (RFC 3339, UTC).</summary>
public static class Rfc3339
{
    private const int Length = 24;

    /// <summary>The length of the round-trip format, which has seven decimals.</summary>
    private const int RoundTripLength = 28;

    /// <summary>Shortens the round-trip format, because .NET writes that several times as fast as a custom one.</summary>
    public static string Of(long unixMilliseconds)
    {
        Span<char> text = stackalloc char[RoundTripLength];
        DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds).UtcDateTime.TryFormat(text, out _, "O", CultureInfo.InvariantCulture);
        text[Length - 1] = 'Z';
        return new string(text[..Length]);
    }
}
