using RestReplicas.Storage.Files;

namespace RestReplicas.Replication;

/// <summary>Which cluster the node belongs to, and whether it may lead. The decisions are in <see cref="Identity.NodeIdentity"/>.</summary>
public sealed partial class Node
{
    /// <summary>The origin of a restored cluster; null if the cluster was not restored, or that is not known here.</summary>
    internal ClusterLineage? Lineage => _identity.Related.LineageOf(Status.View.Configuration?.Cluster);

    /// <summary>Records which clusters the leader's cluster was restored from.</summary>
    internal void RecordLineage(ClusterId cluster, string? restoredFrom) => _identity.Related.Record(cluster, restoredFrom);

    /// <summary>Keeps a node without a cluster from campaigning, or releases it.</summary>
    internal void HoldBootstrap(bool holds) => Post(() =>
    {
        _identity.HoldsBootstrap = holds && View.Configuration is null;
        Step(new Yield(_identity.Obstacle));
    });

    private void OnYieldChanged(string? reason) => Post(() =>
    {
        _identity.YieldReason = reason;
        Step(new Yield(_identity.Obstacle));
    });
}
