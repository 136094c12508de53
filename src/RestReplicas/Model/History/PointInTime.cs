namespace RestReplicas.Model.History;

/// <summary>A point in time as a client names it: a time, or the position of an entry. Both mean what was before them.</summary>
/// <param name="Text">The time or position as the client wrote it.</param>
/// <param name="Time">The time in Unix milliseconds; 0 if <paramref name="Position"/> is given.</param>
public sealed record PointInTime(string Text, long Time, Position? Position)
{
    public const string Rule =
        "It is a time, 2026-11-21T20:00 (UTC unless an offset follows; a + in a URL is written %2B), or a position: "
        + "the Replica-At header of a response.";

    /// <summary>The name of the parameter, for messages.</summary>
    public string Parameter { get; init; } = ".at";

    /// <param name="isTerm">
    /// Whether the cluster has had a term. It decides about <c>1766400000.25</c>, which is Unix time, or a position in a restored cluster.
    /// Without this function, such a text is a position.
    /// </param>
    public static PointInTime? Parse(string text, Func<Term, bool>? isTerm = null)
    {
        var period = TimePeriod.Parse(text);
        if (Protocol.Position.TryParse(text, out var position) && (period is null || isTerm is null || isTerm(position.Term)))
        {
            return new PointInTime(text, Time: 0, position);
        }

        return period is { From: var time } ? new PointInTime(text, time, Position: null) : null;
    }
}
