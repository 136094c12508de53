namespace RestReplicas.Protocol.Tests.Simulation.Checks;

/// <summary>Invariant 14: along a log, time never goes back, and where it is ahead of the clocks, it goes on with them (2 % slower).</summary>
internal sealed class MonotonicTimestamps
{
    private readonly Dictionary<Position, long> _timestamps = [];

    /// <summary>By process: the latest time that its entries have shown, and when it got that.</summary>
    private readonly Dictionary<int, (long Time, TimeSpan At)> _latest = [];

    public void Appended(SimNode node, Entry entry, Position previous, TimeSpan now)
    {
        _timestamps[entry.Position] = entry.Timestamp;
        if (_timestamps.GetValueOrDefault(previous) is var before && entry.Timestamp < before)
        {
            throw new ViolationException(14, $"{entry.Position} is dated {before - entry.Timestamp} ms before {previous}");
        }

        var latest = _latest.GetValueOrDefault(node.Process);
        var least = latest.Time + (long)((now - latest.At).TotalMilliseconds * 0.97) - 1;
        if (node.View is { Role: Role.Leader } view && view.Term == entry.Term && entry.Timestamp < least)
        {
            throw new ViolationException(14, $"{node} dates {entry.Position} {least - entry.Timestamp} ms too early: time stands still");
        }

        if (entry.Timestamp > least)
        {
            _latest[node.Process] = (entry.Timestamp, now);
        }
    }
}
