namespace RestReplicas.Queries;

/// <summary>A state of the past as a client asks for it: the last moment before a time, or before the entry at a position.</summary>
/// <param name="Text">The time or position as the client wrote it.</param>
/// <param name="Time">The time in Unix milliseconds; 0 if <paramref name="Position"/> is given.</param>
public sealed record PastBound(string Text, long Time, Position? Position)
{
    public const string Rule =
        "It is a time, 2026-11-21T20:00 (UTC unless an offset follows; a + in a URL is written %2B), or a position: "
        + "the Replica-At header of a response.";

    public static PastBound? Parse(string text)
    {
        if (Protocol.Position.TryParse(text, out var position))
        {
            return new PastBound(text, Time: 0, position);
        }

        return TimePeriod.Parse(text) is { } period ? new PastBound(text, ValueKey.TimeOf(period.From), Position: null) : null;
    }
}
