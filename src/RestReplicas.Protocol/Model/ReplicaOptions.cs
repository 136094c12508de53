namespace RestReplicas.Protocol;

/// <summary>The settings of a replica. appsettings.json describes those that users can set, and the service validates them at start.</summary>
public sealed record ReplicaOptions
{
    public const int DefaultWindowBatches = 256;

    public required NodeName Name { get; init; }

    public required NodeAddress Address { get; init; }

    /// <summary>
    /// The voters that bootstrap the cluster; they need not include this node. Once the log has a configuration, the configuration determines the
    /// voters, and this list only names nodes that may know the leader.
    /// </summary>
    public required IReadOnlyList<NodeName> Voters { get; init; }

    /// <summary>The newest level that this node can read.</summary>
    public int MaxLevel { get; init; } = ClusterLevel.Newest;

    /// <summary>
    /// The lowest level at which this node serves. As leader, it raises a lower level to this one first. So its host must drop the messages
    /// of peers that cannot read this level.
    /// </summary>
    public int MinLevel { get; init; } = ClusterLevel.First;

    public TimeSpan Heartbeat { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The heartbeat interval while the cluster is idle: up to twice <see cref="Heartbeat"/>, if four such intervals still fit into
    /// <see cref="QuorumTimeout"/>.
    /// </summary>
    public TimeSpan QuietHeartbeat => TimeSpan.FromTicks(Math.Clamp((QuorumTimeout / 4).Ticks, Heartbeat.Ticks, (Heartbeat * 2).Ticks));

    /// <summary>How long a message that nobody waits for is delayed, while there is more than one write in that time.</summary>
    public TimeSpan MessageDelay { get; init; } = WriteRate.DefaultInterval;

    /// <summary>The number of writes beyond that rate that delay no message.</summary>
    public int WriteBurst { get; init; } = WriteRate.DefaultBurst;

    /// <summary>The most batches to one follower that may be without a response.</summary>
    public int WindowBatches { get; init; } = DefaultWindowBatches;

    /// <summary>A follower gets no further batch while those without a response have this many bytes.</summary>
    public long WindowBytes { get; init; } = 8 << 20;

    /// <summary>The most rounds of linearizable reads in progress. Each needs a connection of its own.</summary>
    public int ReadRounds { get; init; } = 16;

    public TimeSpan ElectionSilence { get; init; } = TimeSpan.FromMilliseconds(1000);

    /// <summary>A network whose round trips take this long counts as slow.</summary>
    public TimeSpan SlowRoundTrip => ElectionSilence / 10;

    public TimeSpan QuorumTimeout { get; init; } = TimeSpan.FromMilliseconds(800);

    public TimeSpan CampaignLimit { get; init; } = TimeSpan.FromMilliseconds(1000);

    /// <summary>Null if no Redis is configured: then voters campaign after a random delay.</summary>
    public LeaseRules? Lease { get; init; } = new();

    /// <summary>
    /// If a node has a new disk, and the disk that votes under its name has been silent for this long, the new disk gets the vote. Null: only an
    /// operator can replace a voter's disk.
    /// </summary>
    public TimeSpan? ReplaceAfter { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The leader drops a learner after this long without a reply. If it is alive, it announces itself again.</summary>
    public TimeSpan LearnerTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Whether the cluster's time is frozen, so that an earlier state can be inspected.</summary>
    public bool StopsTime { get; init; }

    /// <summary>Whether a leader stays although its machine is slow. It still hands over if its disk is nearly full.</summary>
    public bool KeepsSlowLeader { get; init; }

    public TimeSpan SnapshotPin { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The time in which a running node without a leader finds the new one, even if some voters do not answer.</summary>
    public TimeSpan DiscoveryTime => ElectionSilence + TimeSpan.FromSeconds(6);

    public long DigestEvery { get; init; } = 1024;

    /// <summary>The maximum size of an entry's payload, in bytes. A larger one could not be sent.</summary>
    public int MaxEntryBytes { get; init; } = 63 * 1024 * 1024;

    public TimeSpan SaveLimit { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a node is the last choice as successor after a handover because of its machine. Each such handover doubles the time, up
    /// to a limit.
    /// </summary>
    public TimeSpan StandBack { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How much later than the others a node that stands back campaigns. The time is short, because all voters may stand back.
    /// </summary>
    internal TimeSpan HeadStart => ElectionSilence / 5;
}

/// <summary>How a replica uses the Redis lease.</summary>
public sealed record LeaseRules
{
    public TimeSpan RenewEvery { get; init; } = TimeSpan.FromSeconds(1);

    public TimeSpan GiveUpAfter { get; init; } = TimeSpan.FromSeconds(3);

    public bool StepDownOnLoss { get; init; }
}
