using RestReplicas.Api.Cluster;
using RestReplicas.Api.LeaderRouting;
using RestReplicas.Common;
using RestReplicas.Replication.Peers;

namespace RestReplicas.Operations.Connections;

/// <summary>The fields of <c>GET /cluster</c> that the commands use.</summary>
/// <param name="Cluster">The cluster's id; null if no node that answers has a cluster.</param>
/// <param name="Node">The node that was asked.</param>
internal sealed record ClusterState(string? Cluster, string Name, string Node, IReadOnlyList<NodeState> Nodes)
{
    public string? Leader { get; init; }

    public Uri? LeaderUrl { get; init; }

    public int Voters { get; init; }

    public bool Quorum { get; init; }

    public int Tolerates { get; init; }

    public int Level { get; init; }

    public int? NextLevel { get; init; }

    /// <summary>The whole response, for the checks.</summary>
    [JsonIgnore]
    public ClusterBody? Body { get; init; }

    /// <summary>Whether all voters respond, and none of them leads.</summary>
    public bool IsLeaderless =>
        Leader is null && (Quorum || Cluster is null) && Nodes.All(node => node.Reachable || !(node.Voter || Cluster is null));

    public NodeState Own => Find(Node)!;

    public bool HasMixedReleases => Nodes.Where(node => node.Reachable).DistinctBy(node => node.Version).Count() > 1;

    /// <summary>The advice if other nodes reach the leader but this program does not; otherwise null.</summary>
    public string? LeaderObstacle => this is { Leader: { } name, LeaderUrl: { } url } && name != Node
        ? LeaderPortWatch.Describe(name, url.GetLeftPart(UriPartial.Authority)).Detail
        : null;

    /// <summary>Returns null if the JSON is no status of a node.</summary>
    public static ClusterState? Read(JsonNode? json) =>
        json.Deserialize<ClusterState>(JsonSerializerOptions.Web) is { Nodes: not null, Own: not null } state
            ? state with { Body = json.Deserialize<ClusterBody>(JsonSerializerOptions.Web) }
            : null;

    /// <summary>Returns a line for each failing check, each after a line break.</summary>
    public static string DescribeWarnings(ClusterBody? body) => body is null
        ? ""
        : string.Concat(ClusterChecks.Run(body).Where(check => check.State == CheckStates.Warning).Select(check => $"\n- {check}"));

    public NodeState? Find(string name) => Nodes.FirstOrDefault(node => node.Name == name);

    /// <summary>Returns a sentence for each copy that a node is working on.</summary>
    /// <param name="purpose">One of <see cref="CopyPurposes"/>; null for all.</param>
    public IEnumerable<string> DescribeCopies(string? purpose = null) =>
        from node in Nodes
        from copy in node.Copies ?? []
        where purpose is null || copy.Purpose == purpose
        select $"{node.Name}: {copy}.";
}

internal sealed record NodeState(string Name)
{
    public bool Reachable { get; init; }

    public bool Voter { get; init; }

    public bool AwaitsVote { get; init; }

    public bool? StorageLow { get; init; }

    public bool? Draining { get; init; }

    public Uri? PublicUrl { get; init; }

    /// <summary>The last index of the node's log that is on disk.</summary>
    public long? Saved { get; init; }

    public string? Applied { get; init; }

    public long? LagEntries { get; init; }

    public double? LagMs { get; init; }

    public string? Version { get; init; }

    public string? Damage { get; init; }

    public string? LastError { get; init; }

    public BackupState? Backup { get; init; }

    public FolderStatus? Folder { get; init; }

    public IReadOnlyList<CopyProgress>? Copies { get; init; }

    public IReadOnlyList<string>? ConfiguredVoters { get; init; }

    public IReadOnlyList<string>? Warnings { get; init; }

    public IReadOnlyList<Finding>? Findings { get; init; }

    public bool IsReady => this is { Reachable: true, Draining: not true, Damage: null, LagMs: < ClusterChecks.MaxLagMs };

    /// <param name="effect">One of <see cref="Effects"/>.</param>
    public Finding? FindingWith(string effect) =>
        ReleasedFindings.Complete(Findings, Warnings).FirstOrDefault(each => each.Effect == effect);
}

internal sealed record BackupState(DateTime? At, DateTime? RestorableUntil);

/// <summary>The response to <c>GET /cluster/revocations</c>. The node refuses the keys of both lists.</summary>
internal sealed record NodeRevocations(IReadOnlyList<string> Stored, IReadOnlyList<string> Local)
{
    /// <summary>For each name, the beginnings of the hashes of the keys that the node accepts.</summary>
    public Dictionary<string, string[]> Valid { get; init; } = [];

    public string[] ValidOf(string name) => Valid.GetValueOrDefault(name) ?? [];
}
