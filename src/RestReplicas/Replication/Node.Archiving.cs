using RestReplicas.Storage;

namespace RestReplicas.Replication;

/// <summary>Gives <c>Backups/LogArchiver</c> access to the log, and holds what this node knows about the archived log.</summary>
public sealed partial class Node
{
    private long _keepLogAfter;

    /// <summary>The time up to which all writes can be restored, as far as this node knows; null if unknown.</summary>
    internal DateTime? RestorableUntil { get; set; }

    /// <summary>
    /// The index of the last entry that is missing in the archived log, or of the entry that created this cluster from a backup. Later writes can be
    /// restored only with a newer backup. Null if there is no gap, or if such a backup exists.
    /// </summary>
    internal long? LogGap { get; set; }

    /// <summary>The index of the entry that created this cluster from a backup; 0 if there is none, or if this disk got it from a leader.</summary>
    internal long RestoredAt => _lineage?.RestoredAt ?? 0;

    /// <summary>Keeps the log after this index, as far as <c>Storage:LogBytes</c> and the disk allow.</summary>
    internal void KeepLogAfter(long index)
    {
        Volatile.Write(ref _keepLogAfter, index);
        Store?.KeepAfter(index);
    }

    /// <summary>Null while the node restarts from its database.</summary>
    internal DatabaseWriter? Store => Volatile.Read(ref _store);
}
