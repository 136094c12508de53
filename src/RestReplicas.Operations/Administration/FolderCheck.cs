using RestReplicas.Api.Cluster;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Administration;

/// <summary>The check that only the tool can run: whether the cluster matches its folder.</summary>
internal static class FolderCheck
{
    public static readonly Check Folder = new("folder", "The cluster matches its folder.");

    /// <param name="more">The results of comparing files.</param>
    public static IEnumerable<CheckResult> Run(ClusterViews views, ClusterDescription description, params IEnumerable<CheckResult> more) =>
        ClusterChecks.Group(Compare(views, description).Concat(more)).DefaultIfEmpty(Folder.Result(CheckStates.Ok, Folder.Holds));

    private static IEnumerable<CheckResult> Compare(ClusterViews views, ClusterDescription description)
    {
        if (description.AcceptsPreviousSecret && views.Best.Cluster is not null)
        {
            var finish = $"{SecretChange.Command} --finish";
            yield return Folder.Warning($"The old secret is still valid. When all nodes have their folders: {finish}");
        }

        if (views.Best.Leader is null)
        {
            yield return Folder.Result(CheckStates.Unknown, "This check needs a leader.");
            yield break;
        }

        foreach (var node in views.Nodes)
        {
            if (FindDifference(node, description) is { } difference)
            {
                yield return Folder.Warning(difference, node.Name);
            }
        }
    }

    private static string? FindDifference(ClusterNode node, ClusterDescription description) =>
        description.Nodes.GetValueOrDefault(node.Name) switch
        {
            null when node.Voter =>
                $"The node is a voter, but is not in {FileNames.Description}. To take its vote: restreplicas cluster remove {node.Name}. "
                + "To keep the node, use 'cluster add', or get the newest copy of the folder.",
            null => $"The node runs, but is not in {FileNames.Description}. Stop it if it was removed; otherwise use 'cluster add'. "
                + "'cluster change-secret' locks out a node that you cannot stop.",
            { Voter: false } when node.Voter =>
                $"The node votes, but {FileNames.Description} does not say so: restreplicas cluster promote {node.Name}",
            { Voter: true } when node is { Voter: false, Reachable: false, AwaitsVote: not true } =>
                $"The node is a voter only in {FileNames.Description}. Start it, and run 'restreplicas cluster promote {node.Name}'. "
                + $"Or give it up: restreplicas cluster remove {node.Name}",
            _ => null,
        };
}
