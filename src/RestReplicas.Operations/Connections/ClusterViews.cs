using RestReplicas.Api.Cluster;
using RestReplicas.Operations.ClusterFolders;

namespace RestReplicas.Operations.Connections;

/// <summary>Joins the nodes' views of their cluster, and runs <see cref="ClusterChecks"/> on the result.</summary>
/// <param name="views">At least one response to <c>GET /cluster</c>.</param>
internal sealed class ClusterViews(IReadOnlyList<ClusterBody> views, ClusterDescription? description)
{
    /// <summary>The leader's view if there is one, because only the leader knows all learners.</summary>
    public ClusterBody Best => views.MaxBy(view => (view.Term, view.Leader == view.Node))!;

    /// <summary>Includes the nodes' own reports, because a node may know why the leader cannot reach it.</summary>
    public List<ClusterNode> Nodes => field ??=
    [
        .. Best.Nodes
            .Concat(views.SelectMany(view => view.Nodes.Where(node => node.Name == view.Node)))
            .Concat(description?.Nodes.Keys.Select(name => new ClusterNode(name)) ?? [])
            .GroupBy(node => node.Name, (_, reports) => reports.MaxBy(report => report.Reachable)!)
            .Where(node => node.Reachable || node.Voter || description?.Nodes.ContainsKey(node.Name) != false)
            .Select(WithVoteOfFolder)
            .OrderBy(node => node.Name, StringComparer.Ordinal),
    ];

    /// <param name="more">Results that only the caller knows.</param>
    public List<CheckResult> RunChecks(params IEnumerable<CheckResult> more) =>
        ClusterChecks.Run(Best with { Nodes = Nodes }, more.Concat(CompareViews()));

    /// <summary>The folder says who should vote, because a node's settings may not be deployed yet.</summary>
    private ClusterNode WithVoteOfFolder(ClusterNode node)
    {
        if (description is null || !node.Reachable)
        {
            return node;
        }

        return node with { ConfiguredVoters = [.. description.Nodes.Where(each => each.Value.Voter).Select(each => each.Key)] };
    }

    private IEnumerable<CheckResult> CompareViews()
    {
        if (views.Select(view => view.Cluster).OfType<string>().Distinct().Count() > 1)
        {
            yield return Check.Nodes.Warning("The nodes belong to different clusters.");
        }

        foreach (var node in Nodes.Where(node => node.Reachable && Best.Nodes.Any(seen => seen.Name == node.Name && !seen.Reachable)))
        {
            var diagnostic = Best.Nodes.Any(seen => seen.Name == node.Name && seen.RefusesSecret == true)
                ? NodeDiagnostics.OfSecret(Best.Node)
                : new Diagnostic($"The node runs, but {Best.Node} does not reach its peer port.", node.LastError);
            yield return ClusterChecks.Result(Topics.Node, diagnostic, node.Name);
        }
    }
}
