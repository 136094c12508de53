using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Api.Cluster;

/// <param name="Cluster">The cluster's id; null if it is not bootstrapped yet.</param>
/// <param name="Node">The node that responds.</param>
/// <param name="Leader">The name of the leader; null if none of the nodes that responded leads.</param>
/// <param name="LeaderUrl">The leader's public URL; null without a leader.</param>
/// <param name="Term">The leader's term, which rises with each election; null without a leader.</param>
/// <param name="Voters">The number of voters.</param>
/// <param name="Quorum">Whether a majority of the voters responds.</param>
/// <param name="Tolerates">The number of voters that may still fail before writes stop.</param>
/// <param name="Nodes">The voters and the learners, except those in <c>remoteLearners</c>.</param>
public sealed record ClusterBody(
    string? Cluster,
    string Node,
    string? Leader,
    string? LeaderUrl,
    long? Term,
    int Voters,
    bool Quorum,
    int Tolerates,
    IReadOnlyList<ClusterNode> Nodes)
{
    /// <summary><c>Cluster:Name</c> of the node that was asked.</summary>
    public string Name { get; init; } = "";

    /// <summary>
    /// The learners that answer the leader, but not the node that was asked. That is no fault, because only the leader sends them
    /// anything. Left out if there are none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ClusterNode>? RemoteLearners { get; init; }

    /// <summary>The other clusters on these machines; left out if <c>Cluster:Neighbours</c> names none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<NeighbourCluster>? Neighbours { get; init; }

    /// <summary>The cluster's level, which decides what its nodes may write.</summary>
    public int Level { get; init; }

    /// <summary>
    /// The level to which <c>POST /cluster/level</c> can raise the cluster; null if it has the newest one that all its nodes can read.
    /// </summary>
    public int? NextLevel { get; init; }

    /// <summary>The results of all checks, by their names. A check has several results if it has found several things.</summary>
    public IReadOnlyList<CheckResult>? Checks { get; init; }

    /// <summary>The id that systemd has given to the present start of the node that responds; left out without systemd.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Invocation { get; init; }
}

/// <summary>The status of a node, as it reports it and as others see it.</summary>
public sealed record ClusterNode : NodeReport
{
    /// <summary>A node that did not answer.</summary>
    [JsonConstructor]
    public ClusterNode(string name)
        : base(name)
    {
    }

    public ClusterNode(PeerStatus status)
        : base(status)
    {
        Reachable = true;
        Cluster = status.Cluster;
        LagMs = status.StalenessMs;
        Warnings = status.Warnings;
        Version = status.Version;
    }

    /// <summary>Whether the node answered the status request of the node that serves this response.</summary>
    public bool Reachable { get; init; }

    /// <summary>The id of the node's cluster; left out if it has none, or did not answer.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cluster { get; init; }

    /// <summary>True if the node is not reachable because it refuses the secret of the node that was asked; otherwise left out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? RefusesSecret { get; init; }

    /// <summary>True for a learner that answers the leader, but not the node that was asked; otherwise left out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? HeardByLeader { get; init; }

    /// <summary>Whether the node is a voter in the configuration in force. A node that has come back with another disk is not.</summary>
    public bool Voter { get; init; }

    /// <summary>
    /// The number of committed entries that the node has not applied. For a node that did not answer, it is the number that the node has
    /// not acknowledged to the leader. Null if that is unknown.
    /// </summary>
    public long? LagEntries { get; init; }

    /// <summary>
    /// For a node that did not answer, the milliseconds since the leader last heard from it. Left out without a leader, or if the leader
    /// has not heard from the node since its election.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? SilentMs { get; init; }

    /// <summary>The node's staleness bound in milliseconds; null if it has none or did not answer.</summary>
    public double? LagMs { get; init; }

    /// <summary>The node's release; null if it did not answer.</summary>
    [JsonPropertyOrder(1)]
    public string? Version { get; init; }

    /// <summary>Problems that the node's operator should fix, one sentence each.</summary>
    [JsonPropertyOrder(1)]
    public IReadOnlyList<string>? Warnings { get; init; }
}
