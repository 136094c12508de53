using RestReplicas.Configuration;
using RestReplicas.Replication;

namespace RestReplicas.Api.Changes;

/// <summary>
/// Decides how long one request for changes stays at a node without a leader, with <c>Reads:Current</c>. The times are random, so that
/// readers do not reconnect together.
/// </summary>
internal sealed class FeedPatience(INodeView node, ReadOptions reads)
{
    /// <summary>The header with which a load balancer says that it will try another node after a 503.</summary>
    public const string NeedsLeaderHeader = "Replica-Needs-Leader";

    public const string Reason = "This node has no leader, so it gets no changes. Reconnect with the last id, if possible to another node.";

    /// <summary>The time for which readers stay at a node without a leader. It is longer than an election.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    /// <summary>How long a reader stays if it arrives after the grace period. Its balancer has probably found no better node.</summary>
    private static readonly TimeSpan LateStay = TimeSpan.FromSeconds(10);

    private readonly long _arrived = Stopwatch.GetTimestamp();
    private readonly double _factor = 1 + (Random.Shared.NextDouble() / 2);

    /// <summary>Whether the node had been without a leader for some seconds when the request arrived.</summary>
    public bool HasArrivedLate { get; } = reads.Current && node.TimeWithoutLeader >= Grace;

    public bool IsOver => Limit(TimeSpan.MaxValue) == TimeSpan.Zero;

    /// <summary>Shortens a wait, so that it ends before the patience can be over.</summary>
    public TimeSpan Limit(TimeSpan wait)
    {
        if (!reads.Current)
        {
            return wait;
        }

        var ofGrace = (Grace * _factor) - node.TimeWithoutLeader;
        var ofStay = HasArrivedLate ? (LateStay * _factor) - Stopwatch.GetElapsedTime(_arrived) : TimeSpan.Zero;
        return TimeSpan.FromTicks(Math.Clamp(Math.Max(ofGrace.Ticks, ofStay.Ticks), 0, wait.Ticks));
    }
}
