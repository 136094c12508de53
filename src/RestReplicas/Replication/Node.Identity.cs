using RestReplicas.Peers;

namespace RestReplicas.Replication;

/// <summary>The node's description for its peers, and the reasons why it cannot lead.</summary>
public sealed partial class Node
{
    /// <summary>The status that this node reports to its peers.</summary>
    internal PeerStatus Report => _identity.Related.Report(Status, Now) with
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
        _identity.HoldsBootstrap = holds && View.Configuration is null;
        Step(new Yield(_identity.Obstacle));
    });

    /// <summary>Records which clusters the leader's cluster was restored from.</summary>
    internal void RecordLineage(ClusterId cluster, string? restoredFrom) => _identity.Related.Record(cluster, restoredFrom);

    private PeerStatus.BackupStatus? BackupToReport()
    {
        if (Backup is null)
        {
            return null;
        }

        return Backup with { RestorableUntil = Backup.Name is null ? null : RestorableUntil };
    }

    private void OnYieldChanged(string? reason) => Post(() =>
    {
        _identity.YieldReason = reason;
        Step(new Yield(_identity.Obstacle));
    });
}
