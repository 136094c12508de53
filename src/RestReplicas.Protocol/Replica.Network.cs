namespace RestReplicas.Protocol;

/// <summary>A leader notices that writes wait for the network (PROTOCOL.md, Slow machines).</summary>
public sealed partial class Replica
{
    private TimeSpan? _networkSlowSince;

    /// <summary>
    /// Whether no round of heartbeats has reached a majority quickly for a long time. A busy machine delays many messages, but only a
    /// slow network delays all of them.
    /// </summary>
    private bool IsNetworkSlow => _networkSlowSince is { } since && _now.Clock - since >= LongSickness;

    /// <summary>Records the time since which the network is slow. Runs with heartbeats.</summary>
    private void CheckNetwork()
    {
        var isQuick = _followers.Values.Count(RepliesQuickly) >= RequiredFollowers;
        _networkSlowSince = isQuick ? null : _networkSlowSince ?? _now.Clock;
    }

    /// <summary>The time for which both nodes wait for their processors is not counted, because it has a warning of its own.</summary>
    private bool RepliesQuickly(Progress follower)
    {
        var processors = Machine.Processor + (follower.Machine?.Processor ?? TimeSpan.Zero);
        return Counts(follower)
            && _now.Clock - follower.AnsweredAt < _options.QuorumTimeout
            && follower.RoundTrip - processors < _options.SlowRoundTrip;
    }
}
