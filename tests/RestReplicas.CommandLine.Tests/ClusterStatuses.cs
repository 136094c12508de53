using RestReplicas.Api.Cluster;

namespace RestReplicas.CommandLine.Tests;

internal static class ClusterStatuses
{
    /// <summary>Returns one node's view of a cluster without a leader and without voters.</summary>
    public static ClusterBody Of(string asked, IReadOnlyList<ClusterNode> nodes) =>
        new("id", asked, Leader: null, LeaderUrl: null, Term: null, Voters: 0, Quorum: false, Tolerates: 0, nodes);
}
