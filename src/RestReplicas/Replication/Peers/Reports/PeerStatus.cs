namespace RestReplicas.Replication.Peers.Reports;

/// <summary>
/// The status that a node reports on <c>GET /peer/status</c>. Members that its JSON does not contain are sent in headers
/// (<see cref="PeerStatusHeaders"/>).
/// </summary>
public sealed record PeerStatus(string Name) : NodeReport(Name)
{
    /// <summary>The id of its cluster; null if it does not belong to one yet.</summary>
    public string? Cluster { get; init; }

    public string? Leader { get; init; }

    public bool LeaderHeard { get; init; }

    /// <summary>The maximum staleness of its reads; null if that is unknown.</summary>
    public double? StalenessMs { get; init; }

    /// <summary>The configuration in force; null if there is none yet.</summary>
    public IReadOnlyList<VoterStatus>? Voters { get; init; }

    /// <summary>
    /// The nodes to which a leader would give a vote without an operator, if they came with a new disk.
    /// </summary>
    public IReadOnlyList<string>? AutomaticVoters { get; init; }

    /// <summary>The followers, according to the leader; empty on other nodes.</summary>
    public IReadOnlyList<FollowerStatus> Followers { get; init; } = [];

    /// <summary>Null in the first moment after a start.</summary>
    public SharedSettings? Settings { get; init; }

    /// <summary>Its <c>Cluster:Name</c>.</summary>
    [JsonIgnore]
    public string? ClusterName { get; init; }

    /// <summary>Its release.</summary>
    [JsonIgnore]
    public string? Version { get; init; }

    /// <summary>The newest level that the node can read.</summary>
    [JsonIgnore]
    public int MaxLevel { get; init; } = ClusterLevel.First;

    /// <summary>The cluster's level, according to the entries that the node has applied.</summary>
    [JsonIgnore]
    public int Level { get; init; } = ClusterLevel.First;

    /// <summary>The clusters from which its own cluster was restored, the latest first.</summary>
    [JsonIgnore]
    public IReadOnlyList<ClusterId> RestoredFrom { get; init; } = [];

    /// <summary>What <c>recover</c> stored when it created its cluster; null if the node does not know.</summary>
    [JsonIgnore]
    public string? Origin { get; init; }

    /// <summary>
    /// Time since the node last knew a leader of its cluster; null if it has known none since its start. In a restored cluster: zero if the
    /// cluster has ever had a leader, otherwise null.
    /// </summary>
    [JsonIgnore]
    public TimeSpan? LeaderAgo { get; init; }

    /// <summary>A restored cluster that the node found at the address of one of its own cluster's voters.</summary>
    [JsonIgnore]
    public ClusterId? ReplacedBy { get; init; }

    /// <summary>Problems that its operator should fix.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The addresses of the other nodes, as far as it knows them.</summary>
    [JsonIgnore]
    public IReadOnlyList<PeerAddress> KnownPeers { get; init; } = [];

    public sealed record VoterStatus(string Name, string Disk);

    /// <param name="LastAnswerMs">Time since its last reply; null if there was none in this term.</param>
    /// <param name="Counts">Whether its copy counts towards a majority.</param>
    public sealed record FollowerStatus(string Name, string? Disk, string? PublicUrl, long Match, double? LastAnswerMs, bool Counts)
    {
        /// <summary>The URL that the follower has reported; null if it has not.</summary>
        public string? PeerUrl { get; init; }
    }
}
