using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups;

/// <summary>What the schedule and the archiver need of a node. A simulation runs them on nodes of its own.</summary>
internal interface IBackupNode
{
    /// <summary>
    /// The node's state; null while the node belongs to no cluster, yields to a related cluster, or was restored and has not led yet. The
    /// node then writes nothing to the location.
    /// </summary>
    BackupNodeState? State { get; }

    /// <summary>When this node last read a backup back and found that it can be restored; null if it never did with this disk.</summary>
    DateTime? LastCheck { get; set; }

    /// <summary>The command that makes a new cluster of the leader's disk; null while no leader is known.</summary>
    NodeCommand? RecoverLeader { get; }

    /// <summary>The file that an operator creates to accept that the cluster began empty.</summary>
    string AcceptanceFile { get; }

    /// <summary>Whether an operator has accepted that, and <see cref="EndAcceptance"/> was not called since.</summary>
    bool AcceptsLoss { get; }

    void EndAcceptance();

    IBackupStore OpenStore();

    /// <summary>Reads <c>Backups:KeyFile</c>, which can change while the node runs.</summary>
    BackupKey ReadKey();

    IBackupReader OpenReader(IBackupStore store, BackupKey key);

    /// <summary>Whether another node says that it is making a scheduled backup.</summary>
    Task<bool> IsBackupRunningElsewhere(CancellationToken cancellation);

    /// <summary>The backup counts as running until the result is disposed.</summary>
    /// <exception cref="IOException">No copy was made, for the reason in the message.</exception>
    Task<PreparedBackup> CopyState(BackupKey key, CancellationToken cancellation);

    /// <summary>
    /// Encodes the entries of a range that are not trimmed, or the first of them if they are many. Null if all are trimmed. The result
    /// begins with the entry before them, unless that is trimmed.
    /// </summary>
    Task<PreparedLog?> CopyLog(long first, long last, BackupKey key, CancellationToken cancellation);

    /// <summary>
    /// Returns the entry at an index; null if the node has not applied an entry at this index, or cannot say so at the moment.
    /// </summary>
    KnownEntry? EntryAt(long index);

    /// <summary>Whether the node's log or documents still show a client's write from before a time.</summary>
    Task<bool> HasWriteBefore(DateTime time, CancellationToken cancellation);

    /// <summary>Asks a majority up to which index entries are committed, and applies them. Null if there is no quick reply.</summary>
    Task<long?> ConfirmCommitIndex(CancellationToken cancellation);

    /// <summary>Keeps the log after this index, as far as <c>Storage:LogBytes</c> and the disk allow.</summary>
    void KeepLogAfter(long index);

    /// <param name="diagnostic">Null ends the warning of that topic.</param>
    void Warn(Topic topic, Diagnostic? diagnostic);

    void ReportNewest(KnownBackup? backup);

    void ReportRestorable(DateTime? until);
}

/// <param name="Staleness">The node has applied all writes that were acknowledged so long ago. Null if that is unknown.</param>
/// <param name="Turn">The number of nodes that come before this one when a backup is due.</param>
/// <param name="Origin">The facts that <c>recover</c> stored for a restored cluster, with spaces between them.</param>
/// <param name="RestoredAt">The index of the entry that <c>recover</c> has added to this disk; 0 if it has added none.</param>
internal sealed record BackupNodeState(
    ClusterId Id, long Applied, bool Leads, bool HasLeader, TimeSpan? Staleness, int Turn, string? Origin, long RestoredAt)
{
    private static readonly TimeSpan MaxStaleness = TimeSpan.FromMinutes(1);

    /// <summary>Whether a compaction runs, which waits for the archived log.</summary>
    public bool IsCompacting { get; init; }

    /// <summary>Whether the node's state is recent enough to stand for the cluster's, for example in a backup.</summary>
    public bool IsFresh => Staleness < MaxStaleness;
}

/// <param name="Node">The name of the node on whose machine the operator runs the command.</param>
internal sealed record NodeCommand(string Node, string Command);

/// <param name="At">When the entry was written; null if it is trimmed.</param>
internal sealed record KnownEntry(Position Position, DateTime? At);

/// <summary>A backup on the node's disk, ready to be stored.</summary>
internal sealed record PreparedBackup(string File, BackupContent Content, Action Delete) : IDisposable
{
    /// <summary>Cancelled if the file must be deleted before it is stored, because a snapshot needs its space.</summary>
    public CancellationToken Cancellation { get; init; }

    public void Dispose() => Delete();
}

/// <param name="At">When the last entry was written.</param>
internal sealed record PreparedLog(long First, Position Last, DateTime At, byte[] Content);
