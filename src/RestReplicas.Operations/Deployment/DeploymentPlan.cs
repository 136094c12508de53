using RestReplicas.Operations.ClusterFolders;

namespace RestReplicas.Operations.Deployment;

/// <summary>Decides what happens on each machine, and in which order.</summary>
internal sealed class DeploymentPlan
{
    /// <param name="reached">The replies to <see cref="SessionAction.Compare"/>, by node.</param>
    /// <param name="missing">The nodes whose machines were not reached. They count as down.</param>
    public DeploymentPlan(Dictionary<string, SessionReply> reached, IReadOnlyCollection<string> missing, ClusterDescription description)
    {
        var voters = description.Voters.Where(name => reached.ContainsKey(name) || !description.Nodes[name].AwaitsVote).ToList();
        var present = voters.Count(reached.ContainsKey);
        var growsFromOne = voters.Count(name => !description.Nodes[name].AwaitsVote) == 1; // that one restarts before the others vote
        HasSpareVoter = !growsFromOne && present - 1 > voters.Count / 2;
        var mayRestartVoters = HasSpareVoter || present == voters.Count;
        Missing = missing;
        Leader = reached.Values.Where(reply => reply.IsReady).Select(reply => reply.Leader).FirstOrDefault(leader => leader is not null);
        Nodes =
        [
            .. reached.Select(node => new PlannedNode(node.Key, node.Value.Difference!)
            {
                IsReady = node.Value.IsReady,
                HasNewDisk = node.Value.AwaitsVote,
                MayRestart = mayRestartVoters || !voters.Contains(node.Key),
                AwaitsVote = description.Nodes[node.Key].AwaitsVote,
            }),
        ];
    }

    public IReadOnlyList<PlannedNode> Nodes { get; }

    public IReadOnlyCollection<string> Missing { get; }

    public string? Leader { get; }

    /// <summary>Whether a majority remains while one more voter restarts.</summary>
    public bool HasSpareVoter { get; }

    /// <summary>
    /// Nodes that are not ready come first if ready ones must restart, because the majority may need them. Otherwise they come last, so
    /// that their failure keeps no key from the others. The leader is the last of the ready nodes.
    /// </summary>
    public IEnumerable<PlannedNode> Order(IEnumerable<PlannedNode> nodes, string? leader)
    {
        var restartsReadyNodes = Nodes.Any(node => node.IsReady && node.Restarts);
        return nodes
            .OrderBy(node => node.IsReady == restartsReadyNodes)
            .ThenBy(node => node.Difference.IsRunning)
            .ThenBy(node => node.Name == leader);
    }
}

internal sealed record PlannedNode(string Name, NodeDifference Difference)
{
    public bool IsReady { get; init; }

    /// <inheritdoc cref="SessionReply.AwaitsVote"/>
    public bool HasNewDisk { get; init; }

    public bool MayRestart { get; init; }

    public bool AwaitsVote { get; init; }

    public bool Restarts => NeedsRestart && MayRestart;

    /// <summary>Whether the node gets only its API keys, because its restart would cost the majority.</summary>
    public bool IsPostponed => NeedsRestart && !MayRestart;

    public bool IsCurrent =>
        Difference is { Starts: false, ChangedFiles: [], HasSameRecord: true, LacksBackupDirectory: false }
        && Difference.Revision == Difference.InstalledRevision;

    private bool NeedsRestart => Difference is { Starts: true, IsRunning: true };
}
