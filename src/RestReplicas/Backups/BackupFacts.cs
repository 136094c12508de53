using RestReplicas.Replication;
using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Backups;

/// <summary>What this node knows about the scheduled backups. The schedule and the archiver write it, and any thread can read it.</summary>
public sealed class BackupFacts
{
    /// <summary>The newest scheduled backup that this node knows of; null if none are scheduled here.</summary>
    internal PeerStatus.BackupStatus? Newest { get; set; }

    /// <summary>The time up to which all writes can be restored; null if unknown.</summary>
    internal DateTime? RestorableUntil { get; set; }

    /// <summary>The time on the node's clock until which a scheduled backup counts as running here.</summary>
    internal TimeSpan RunsUntil { get; set; }

    /// <summary>Returns the part of the node's report that describes its backups.</summary>
    internal PeerStatus.BackupStatus? Describe()
    {
        if (Newest is not { } newest)
        {
            return null;
        }

        return newest with
        {
            RestorableUntil = newest.Name is null ? null : RestorableUntil,
            Running = NodeClock.Elapsed < RunsUntil ? true : null,
        };
    }
}
