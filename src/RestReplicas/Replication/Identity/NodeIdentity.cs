using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Files;

namespace RestReplicas.Replication.Identity;

/// <summary>
/// Knows which cluster a node belongs to, and why it must not lead: a related cluster may take precedence, or backups may forbid an empty
/// one. It also checks whether this disk is another node's, and whether most disks are lost. The loop owns the mutable members.
/// </summary>
internal sealed class NodeIdentity(
    NodeOptions node, ClusterOptions options, DataDirectory directory, PeerClient peers, NodeWarnings warnings) : IDisposable
{
    private const string ChecksFirst = "It first checks whether a related cluster has replaced this one.";
    private const string BootstrapIsHeld = "It bootstraps no cluster while its backups may have documents.";

    private readonly DiskNameChecker _diskName = new(peers, options, node);
    private readonly MajorityCheck _majority = new(peers, directory.Root);
    private ClusterLineage? _lineage;

    /// <summary>Can be used from any thread.</summary>
    public RelatedClusters Related { get; } = new(directory, peers, options, new(node.Name));

    /// <summary>The result of the last check for related clusters; null if this node need not yield.</summary>
    public string? YieldReason { get; set; }

    /// <summary>Whether this node has no cluster, and must not bootstrap one.</summary>
    public bool HoldsBootstrap { get; set; }

    /// <summary>Why this node must not lead or campaign; null if it may.</summary>
    public string? Obstacle => YieldReason ?? (HoldsBootstrap ? BootstrapIsHeld : null);

    /// <summary>The reason to yield that operators see. The first check is none.</summary>
    public string? ShownYieldReason => YieldReason == ChecksFirst ? null : YieldReason;

    public string LeaseName => Related.LeaseName(_lineage);

    /// <summary>
    /// Makes a starting node that belongs to a cluster wait for the first check. If it led before, its own cluster would take precedence.
    /// </summary>
    public void YieldUntilChecked(StartState state)
    {
        var hasOtherVoters = options.Voters.Count > 1 || state.Configurations is [.., (_, { Voters.Count: > 1 })];
        if (state.Cluster is not null && Related.Enabled && hasOtherVoters)
        {
            YieldReason ??= ChecksFirst;
        }
    }

    /// <summary>Takes on the lineage of this node's cluster. Returns whether it has changed, as after joining a restored cluster.</summary>
    public bool UpdateLineage(ClusterId? cluster)
    {
        var lineage = Related.LineageOf(cluster);
        if (ReferenceEquals(lineage, _lineage))
        {
            return false;
        }

        _lineage = lineage;
        peers.RestoredFrom = lineage is { RestoredFrom.Count: > 0 } ? PeerStatusHeaders.Join(lineage.RestoredFrom) : null;
        return true;
    }

    /// <summary>Throws <see cref="StartupException"/> if another node runs with the same disk id.</summary>
    public void RefuseCopy(ClusterConfiguration? configuration, DiskId disk) =>
        _diskName.RefuseCopy(configuration, disk, CancellationToken.None).GetAwaiter().GetResult();

    /// <summary>Repeats the checks until the node stops, and sets their warnings. Runs outside the loop.</summary>
    /// <param name="yieldChanged">Called with each new value for <see cref="YieldReason"/>.</param>
    public async Task Watch(Func<NodeStatus> status, Func<PeerStatus> report, Action<string?> yieldChanged, CancellationToken stopping)
    {
        try
        {
            var lastReason = ChecksFirst;
            for (var first = true; ; first = false)
            {
                var yields = await Related.Check(status(), first, stopping);
                warnings.Set(Topics.Related, yields);
                if (yields?.Detail != lastReason)
                {
                    lastReason = yields?.Detail;
                    yieldChanged(lastReason);
                }

                // Under a wrong name, a node would count its own disk as absent.
                var nameProblem = await _diskName.FindProblem(status().View.Configuration, status().Disk, stopping);
                warnings.Set(Topics.Name, nameProblem);
                warnings.Set(Topics.Majority, nameProblem is null ? await _majority.FindProblem(status(), report(), stopping) : null);
                await Related.LearnOrigin(status(), stopping);
                warnings.Set(Topics.Lineage, Related.WriteProblem);
                await Related.WaitForNextCheck(stopping);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
        }
    }

    public void Dispose() => Related.Dispose();
}
