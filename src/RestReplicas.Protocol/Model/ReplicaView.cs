namespace RestReplicas.Protocol;

/// <summary>The role of a replica in the current term.</summary>
public enum Role
{
    Follower = 0,
    Candidate = 1,
    Leader = 2,

    /// <summary>A follower without a vote: the configuration in force does not contain its disk. It counts for no majority.</summary>
    Learner = 3,
}

/// <summary>A read-only view of a replica after one step.</summary>
/// <param name="LeaderHeard">A leader was heard within <see cref="ReplicaOptions.ElectionSilence"/>, or this replica leads.</param>
/// <param name="Serving">This replica leads and has applied its noop, so it accepts writes and confirms reads.</param>
/// <param name="Saved">The last index that is synced to this disk.</param>
/// <param name="Freshness">How stale this node's state can be; null if unknown.</param>
/// <param name="Followers">On the leader: all nodes that it replicates to. Otherwise empty.</param>
/// <param name="Refusal">
/// Why this replica does not lead: it yields (<see cref="Yield"/>), its last campaign failed, or it stepped down. Null if there is no reason. A
/// failed campaign and a step-down are forgotten when a leader is heard.
/// </param>
/// <param name="TransferTo">On the leader: the node that leadership is being transferred to.</param>
/// <param name="LeaderOverdue">
/// At least two heartbeats are missing. The leader may have failed, so let clients wait rather than redirect them to it.
/// </param>
/// <param name="Base">The last trimmed index of the log.</param>
/// <param name="Damaged">Why the state here must not be read; null if no damage is known.</param>
/// <param name="Disputed">
/// On the leader: an index at which the nodes' states differ, and no majority agrees on one. Otherwise null.
/// </param>
/// <param name="Low">This disk has less free space than <c>Storage:Reserve</c>, or none.</param>
/// <param name="Level">
/// The <see cref="ClusterLevel"/> that writes may use: the level of the configuration at the last applied index or, on a leader that does not serve
/// yet, at its noop.
/// </param>
/// <param name="Unreadable">The level of the leader's log if this release cannot read it, so that this node gets no entries. Otherwise null.</param>
/// <param name="Time">The timestamp that a new entry would get. One wrong clock does not change it.</param>
/// <param name="Ahead">On the leader: how far <paramref name="Time"/> is ahead of the clocks of a majority.</param>
/// <param name="Machine">How quick this node's machine is.</param>
/// <param name="IsSlow">This node's machine has been slow for so long that an operator should look at it.</param>
/// <param name="StorageFull">On the leader: no majority of the voters answers and has enough disk space. Refuse all writes except deletes.</param>
/// <param name="IsNetworkSlow">On the leader: writes have waited for the network for so long that an operator should look at it.</param>
/// <param name="HoldsWrites">On the leader: it transfers leadership, or is about to. Proposals are refused, so keep them queued.</param>
/// <param name="OutOfSpace">Entries cannot be saved or applied here until there is space, so writes that wait here get no outcome.</param>
/// <param name="AbsentLearners">On the leader: the learners that it has dropped lately; null if there are none.</param>
/// <param name="HeldWork">On the leader: the kinds of writes for which the disks have no budget. Keep them queued.</param>
/// <param name="IsDiskLimit">This node's disk has limited clients' writes for so long that an operator should know it.</param>
/// <param name="Confirmation">On a serving leader: when a majority last confirmed its leadership. Otherwise null.</param>
/// <param name="IsConfigurationCommitted">No earlier configuration can come into force again.</param>
/// <param name="AwaitsRaise">The applied state is below <see cref="ReplicaOptions.MinLevel"/>, so nobody must read it.</param>
/// <param name="Unserved">The level of the leader's log, if it is below <see cref="ReplicaOptions.MinLevel"/>; otherwise null.</param>
public sealed record ReplicaView(
    Role Role,
    Term Term,
    NodeName? Leader,
    NodeAddress? LeaderAddress,
    bool LeaderHeard,
    bool Serving,
    Position Last,
    long Saved,
    long Commit,
    long Applied,
    StalenessBound? Freshness,
    LeaseView Lease,
    ClusterConfiguration? Configuration,
    IReadOnlyList<FollowerView> Followers,
    string? Refusal,
    NodeName? TransferTo = null,
    bool LeaderOverdue = false,
    long Base = 0,
    string? Damaged = null,
    long? Disputed = null,
    bool Low = false,
    bool StorageFull = false,
    int Level = ClusterLevel.First,
    int? Unreadable = null,
    ClusterTime Time = default,
    TimeSpan Ahead = default,
    MachineReport Machine = default,
    bool IsSlow = false,
    bool IsNetworkSlow = false,
    bool HoldsWrites = false,
    bool OutOfSpace = false,
    IReadOnlyList<NodeName>? AbsentLearners = null,
    IoWork HeldWork = IoWork.None,
    bool IsDiskLimit = false,
    SnapshotObstacle SnapshotObstacle = SnapshotObstacle.None,
    StalenessBound? Confirmation = null,
    bool IsConfigurationCommitted = false,
    bool AwaitsRaise = false,
    int? Unserved = null);

/// <summary>
/// An upper bound of a state's staleness: the state contains every write that was acknowledged at <c>majority</c> before
/// <c>At − Extra</c> (PROTOCOL.md, Reading).
/// </summary>
public sealed record StalenessBound(ClockReading At, TimeSpan Extra)
{
    /// <summary>Allows for clocks whose rates differ by 1 ‰.</summary>
    private const double Drift = 1.001;

    /// <summary>The time up to which the state contains all acknowledged writes (monotonic clock).</summary>
    internal TimeSpan Origin => At.Clock - Extra;

    /// <summary>
    /// The maximum staleness for a request that arrived by <paramref name="now"/>; null if it is unknown, because the wall clock and the monotonic
    /// clock disagree.
    /// </summary>
    public TimeSpan? Staleness(ClockReading now) => (now.Since(At) + Extra) * Drift;
}

/// <summary>Whether this node holds the Redis lease.</summary>
public enum LeaseState
{
    NotConfigured = 0,
    None = 1,
    Held = 2,

    /// <summary>This node leads, although its lease is lost or Redis does not answer.</summary>
    Failsafe = 3,
}

/// <param name="Token">The token of the current lease, whoever holds it; null if unknown.</param>
public sealed record LeaseView(LeaseState State, string? Token);

/// <summary>A follower or learner, as the leader sees it.</summary>
/// <param name="Match">The last index known to be on the follower's disk.</param>
/// <param name="Counts">The follower counts for majorities: the configuration in force contains its disk.</param>
/// <param name="Low">The follower's disk has less free space than <c>Storage:Reserve</c>.</param>
/// <param name="CanRead">The follower's release reads the log's level. If not, it gets no entries.</param>
/// <param name="IsWell">The follower is a good successor: it can take over immediately, and its machine is quick.</param>
/// <param name="Outstanding">The number of messages without a reply. It is bounded (PROTOCOL.md, Invariants).</param>
/// <param name="RoundTrip">How long the follower's last reply to a heartbeat took.</param>
public sealed record FollowerView(
    NodeName Name,
    DiskId? Disk,
    NodeAddress? Address,
    long Match,
    TimeSpan? LastAnswerAgo,
    bool Counts,
    bool Damaged = false,
    bool Low = false,
    bool NeedsSnapshot = false,
    int Outstanding = 0,
    bool CanRead = true,
    bool IsWell = false,
    TimeSpan RoundTrip = default);
