namespace RestReplicas.Replication.Status;

/// <summary>A consistent view of a node after an iteration of its loop. Request threads read no other state of the node.</summary>
/// <param name="At">The time when the loop published this status, on the node's clock.</param>
/// <param name="Disk">The id of the node's disk.</param>
/// <param name="View">The state of the replica.</param>
/// <param name="Applied">The position of the last entry that is visible to readers.</param>
/// <param name="LastError">The latest error, in a sentence; null if there was none.</param>
/// <param name="Draining">The node is stopping and accepts no more writes.</param>
/// <param name="ConfiguredVoters"><c>Cluster:Voters</c>, which may differ from the configuration in force.</param>
public sealed record NodeStatus(
    TimeSpan At,
    NodeName Name,
    DiskId Disk,
    NodeAddress Address,
    ReplicaView View,
    Position Applied,
    string? LastError,
    bool Draining,
    IReadOnlyList<NodeName> ConfiguredVoters)
{
    /// <summary>
    /// How far the cluster's time may be ahead of the voters' clocks without a warning. Clocks that NTP sets differ by less.
    /// </summary>
    internal static readonly TimeSpan MaxAhead = TimeSpan.FromSeconds(10);

    /// <summary>A stopping node has closed its listeners, so the leader's silence means nothing for this long.</summary>
    private static readonly TimeSpan SilenceWhileDraining = TimeSpan.FromSeconds(2);

    /// <summary>The digest of the state at <see cref="Applied"/>.</summary>
    public StateDigest Digest { get; init; }

    /// <summary>Problems that an operator should fix.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>
    /// If this node does not lead because a related cluster takes precedence: the reason, and what to do. Otherwise null.
    /// </summary>
    public string? Yields { get; init; }

    /// <summary>The time when this node last knew of a leader of its cluster; null if it has known none since its start.</summary>
    public TimeSpan? LeaderKnownAt { get; init; }

    /// <summary>Whether this state has had a staleness bound at any time since the process began.</summary>
    public bool HasCaughtUp { get; init; }

    /// <summary>The time when this node noticed that it has no leader; null if it has one.</summary>
    public TimeSpan? LeaderLostAt { get; init; }

    /// <inheritdoc cref="LeaderFinder.Leader"/>
    public FoundLeader? FoundLeader { get; init; }

    /// <summary>Whether this node has closed its store, and its peers have named no leader yet.</summary>
    public bool SeeksLeader { get; init; }

    /// <summary>Why the state here is damaged; null if it is not.</summary>
    public string? Damage => View.Damaged;

    /// <summary>Less than <c>Storage:Reserve</c> is free, on the disk or within <c>Storage:MaxDatabaseBytes</c>.</summary>
    public bool StorageLow => View.Low;

    public bool IsSoleVoter => View.Configuration is { Voters.Count: 1 } configuration && configuration.Names(Name, Disk);

    /// <summary>This node leads and serves.</summary>
    public bool Leads => View is { Role: Role.Leader, Serving: true };

    /// <summary>The leader's address. Null if this node leads, if no leader is known, or if the leader's heartbeats are overdue.</summary>
    public NodeAddress? LeaderElsewhere => View.Role != Role.Leader && TrustsLeader ? View.LeaderAddress : FoundLeader?.Address;

    private bool TrustsLeader => View is { LeaderHeard: true, LeaderOverdue: false }
        || (Draining && View.LeaderAddress is not null && At - LeaderKnownAt < SilenceWhileDraining);
}
