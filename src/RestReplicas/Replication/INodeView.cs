using RestReplicas.Replication.Status;

namespace RestReplicas.Replication;

/// <summary>The node for code that only watches it. No member changes the node, and all may be called from any thread.</summary>
public interface INodeView
{
    /// <summary>
    /// The status after the latest iteration of the loop. If that is older than <c>QuorumTimeout</c>, this process was suspended,
    /// so the status no longer claims a leader. Throws <see cref="InvalidOperationException"/> before the node has started.
    /// </summary>
    NodeStatus Status { get; }

    /// <summary>The current time of this node's two clocks.</summary>
    ClockReading Now { get; }

    /// <inheritdoc cref="NodeMode.StopsTime"/>
    bool StopsTime { get; }

    /// <summary>The time since this node noticed that it has no leader; zero if it has one.</summary>
    TimeSpan TimeWithoutLeader { get; }

    /// <summary>
    /// Whether nobody must read this node's state, because the node began without data and has not caught up. An early state would deny
    /// documents that exist, and lacks revocations. Nobody reads a state below <see cref="ClusterLevel.OldestServed"/> either.
    /// </summary>
    bool AwaitsData { get; }

    /// <inheritdoc cref="AwaitsData"/>
    bool AwaitsDataIn(NodeStatus status);

    /// <summary>Whether the leader will give this node a vote by itself, because the node replaces a voter's disk.</summary>
    bool AwaitsVote(NodeStatus status);

    /// <summary>Whether a request with this key was applied here, as far as keys are remembered.</summary>
    bool Knows(IdempotencyKey key);

    /// <summary>
    /// Gets a read index from the leader, and waits until it is applied here: then a read of local data is linearizable. Works on any node.
    /// Returns null if that takes longer than the timeout; then the read must not be served from local data.
    /// </summary>
    Task<long?> ConfirmRead(TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Waits until the index is applied here. Returns false if that takes longer than the timeout.</summary>
    ValueTask<bool> WaitForApplied(long index, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>The first status that meets the condition, or the latest one: at the timeout, on shutdown, or if too many wait.</summary>
    /// <param name="condition">Can run on the loop, so it must be fast and have no side effects.</param>
    ValueTask<NodeStatus> WaitForStatus(Func<NodeStatus, bool> condition, TimeSpan timeout, CancellationToken cancellationToken);
}
