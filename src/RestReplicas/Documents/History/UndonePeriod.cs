using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.History;

/// <summary>The end of the period whose changes a restore undoes. The end itself is not part of the period.</summary>
/// <param name="Time">In Unix milliseconds.</param>
/// <param name="Index">The index of the first entry after the period; null if only the time is known.</param>
public sealed record UndonePeriod(long Time, long? Index)
{
    /// <summary>
    /// Whether a change was made before the end. Positions are compared if both are known, because entries can share a time.
    /// </summary>
    public bool Includes(LastChange change) => Index is { } end && change.Index is { } index ? index < end : change.Time < Time;
}
