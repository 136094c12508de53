using RestReplicas.Backups.Restore;
using RestReplicas.Local.ClusterFolders;
using RestReplicas.Local.Connections;

namespace RestReplicas.Local.Administration;

/// <summary>Decides what is not well: the nodes' own warnings, and what only a view of all nodes shows.</summary>
internal sealed class StatusWarnings(ClusterState state, ClusterFolder? folder)
{
    /// <summary>Returns each sentence once, after the names of the nodes to which it applies.</summary>
    public static IEnumerable<string> Group(IEnumerable<(string Node, string Text)> sentences) =>
        sentences.GroupBy(sentence => sentence.Text, sentence => sentence.Node).Select(names => $"{string.Join(", ", names)}: {names.Key}");

    public IEnumerable<string> Find(IReadOnlyList<NodeState> nodes) =>
        OfCluster().Concat(Group(nodes.SelectMany(OfNode, (node, text) => (node.Name, text))));

    private IEnumerable<string> OfCluster()
    {
        if (state.Cluster is null)
        {
            yield return state.Nodes.SelectMany(node => node.Warnings ?? []).Any(BootstrapGuard.IsWaiting)
                ? "The cluster has not started, because of its backup location."
                : "The cluster has not started. For its first start, all voters must run, and reach each other's peer ports.";
            yield break;
        }

        if (state.Leader is null || !state.Quorum)
        {
            yield return "The cluster has no leader with a majority, so it takes no writes.";
        }

        if (folder?.Description.AcceptsPreviousSecret == true)
        {
            yield return $"The old secret is still valid. When all nodes have their folders: {SecretChange.Command} --finish";
        }

        if (state.HasMixedReleases)
        {
            yield return "The nodes have different releases. Install the same on all.";
        }
        else if (state.NextLevel is not null)
        {
            yield return "The upgrade is not finished: restreplicas cluster finish-upgrade";
        }

        if (state.Nodes.Any(node => node.Backup is not null) && state.Nodes.All(node => node.Backup?.At is null))
        {
            yield return "No node knows of a backup yet. A new cluster makes its first one now.";
        }
    }

    private IEnumerable<string> OfNode(NodeState node)
    {
        string?[] found = [Health(node), Membership(node)];
        return found.OfType<string>().Concat(node.Warnings ?? []);
    }

    private string? Health(NodeState node) => node switch
    {
        { Reachable: false } => "The node does not answer. Its log may say why: journalctl -u restreplicas",
        _ when state.Find(node.Name) is { Reachable: false } =>
            $"The node runs, but {state.Node} does not reach its peer port. {node.LastError}".TrimEnd(),
        { Damage: { } damage } => $"The node's state is damaged: {damage}",
        { Draining: true } => "The node is stopping.",
        { IsReady: false } when state.Leader is not null => $"The node has not caught up with the leader. {node.LastError}".TrimEnd(),
        _ => null,
    };

    private string? Membership(NodeState node)
    {
        if (state.Leader is null || !node.Reachable)
        {
            return null;
        }

        var described = folder?.Description.Nodes.GetValueOrDefault(node.Name);
        var shouldVote = described?.Voter ?? node.ConfiguredVoters?.Contains(node.Name) == true;
        if (folder is not null && described is null)
        {
            return $"The node runs, but is not in {FileNames.Description}. Stop it if it was removed; otherwise use 'cluster add'. "
                + "'cluster change-secret' locks out a node that you cannot stop.";
        }

        if (shouldVote && !node.Voter)
        {
            return "The node does not vote. A new disk gets its vote soon after it has caught up; otherwise use 'cluster promote'.";
        }

        return node.Voter && described is { Voter: false }
            ? $"The node votes, but {FileNames.Description} does not say so: restreplicas cluster promote {node.Name}"
            : null;
    }
}
