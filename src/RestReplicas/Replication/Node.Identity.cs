using RestReplicas.Peers;
using RestReplicas.Replication.Identity;
using RestReplicas.Storage.Disk;

namespace RestReplicas.Replication;

/// <summary>Checks other nodes: a related cluster may take precedence, this disk may be another's, or most disks may be lost.</summary>
public sealed partial class Node
{
    private const string ChecksFirst = "It first checks whether a related cluster has replaced this one.";
    private const string BootstrapIsHeld = "It bootstraps no cluster while its backups may have documents.";

    private readonly RelatedClusters _related;
    private readonly DiskNameChecker _diskName;
    private readonly MajorityCheck _majority;
    private Task _checkingRelated = Task.CompletedTask;
    private ClusterLineage? _lineage;
    private string? _yieldReason;
    private string? _bootstrapHold;

    /// <summary>The status that this node reports to its peers.</summary>
    internal PeerStatus Report => _related.Report(Status, Now) with
    {
        Backup = BackupToReport(),
        HandedOver = HandedOver,
    };

    /// <summary>The newest scheduled backup that this node knows of; null if none are scheduled here.</summary>
    internal PeerStatus.BackupStatus? Backup { get; set; }

    /// <summary>The time when an operator last transferred leadership away from this node.</summary>
    internal DateTime? HandedOver { get; set; }

    /// <summary>Whether a disk without a cluster waits for <see cref="HoldBootstrap"/> to release it. Set before the start.</summary>
    internal bool StartsWithBootstrapHeld { get; set; }

    /// <summary>Whether this node's empty state may stand in place of lost documents, so that nobody must read it.</summary>
    internal bool AwaitsData => StartsWithBootstrapHeld && Status.Applied.Index == 0;

    /// <summary>Keeps a node without a cluster from campaigning, or releases it.</summary>
    internal void HoldBootstrap(bool holds) => Post(() =>
    {
        _bootstrapHold = holds && View.Configuration is null ? BootstrapIsHeld : null;
        Step(new Yield(_yieldReason ?? _bootstrapHold));
    });

    /// <summary>Records which clusters the leader's cluster was restored from.</summary>
    internal void RecordLineage(ClusterId cluster, string? restoredFrom) => _related.Record(cluster, restoredFrom);

    private PeerStatus.BackupStatus? BackupToReport()
    {
        if (Backup is null)
        {
            return null;
        }

        return Backup with { RestorableUntil = Backup.Name is null ? null : RestorableUntil };
    }

    private async Task CheckRelatedClusters()
    {
        try
        {
            var lastReason = ChecksFirst;
            for (var first = true; ; first = false)
            {
                var yields = await _related.Check(Status, first, _stopping.Token);
                Warnings.Set("related", yields);
                if (yields != lastReason)
                {
                    lastReason = yields;
                    Post(() =>
                    {
                        _yieldReason = yields;
                        Step(new Yield(yields ?? _bootstrapHold));
                    });
                }

                var nameProblem = await _diskName.FindProblem(Status.View.Configuration, Status.Disk, _stopping.Token);
                Warnings.Set("name", nameProblem);
                Warnings.Set("majority", await _majority.FindProblem(Status, Report, _stopping.Token));
                await _related.LearnOrigin(Status, _stopping.Token);
                Warnings.Set("lineage", _related.WriteProblem);
                await _related.WaitForNextCheck(_stopping.Token);
            }
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
        }
    }

    /// <summary>Refuses to start, before anything else is done, if another node runs with the same disk id. Closes the store.</summary>
    private void RefuseCopy()
    {
        try
        {
            _diskName.RefuseCopy(View.Configuration, _disk, CancellationToken.None).GetAwaiter().GetResult();
        }
        catch (StartupException)
        {
            CloseStore();
            _closing.Wait();
            throw;
        }
    }

    /// <summary>
    /// Returns why this node must not lead yet after its start. A node that belongs to a cluster first checks for related clusters. If the
    /// node led before the check, its own cluster would take precedence.
    /// </summary>
    private string? YieldReasonAtStart(ClusterId? cluster) =>
        cluster is not null && _related.Enabled && _cluster.Voters.Count > 1 ? ChecksFirst : null;

    /// <summary>Switches to the lease of a restored cluster after this node has joined that cluster.</summary>
    private void ApplyLineage()
    {
        var lineage = _related.LineageOf(View.Configuration?.Cluster);
        if (!ReferenceEquals(lineage, _lineage) && _leaseResponsesDue == 0)
        {
            SetLineage(lineage);
            SetLeaseName(_related.LeaseName(lineage));
        }
    }

    private void SetLineage(ClusterLineage? lineage)
    {
        _lineage = lineage;
        _peers.RestoredFrom = lineage is { RestoredFrom.Count: > 0 } ? PeerStatusHeaders.Join(lineage.RestoredFrom) : null;
    }

    /// <summary>
    /// Runs an iteration, which publishes the warnings. Not needed before the node has started, because its first status contains them.
    /// </summary>
    private void PublishWarnings()
    {
        if (_status is not null)
        {
            Post(() => { });
        }
    }
}
