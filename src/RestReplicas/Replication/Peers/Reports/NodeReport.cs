using RestReplicas.Common;

namespace RestReplicas.Replication.Peers.Reports;

/// <summary>
/// The status that a node reports, to its peers and in <c>GET /cluster</c>. Positions are written as <c>term.index</c>. A member is null if
/// it does not apply to the node, or if the node did not answer.
/// </summary>
/// <param name="Name">The node's name.</param>
public abstract record NodeReport([property: JsonPropertyOrder(-1)] string Name)
{
    /// <summary>The node's role, such as <c>leader</c>, <c>follower</c> or <c>learner</c>.</summary>
    public string? Role { get; init; }

    /// <summary>Whether the node leads, and has applied the first entry of its term.</summary>
    public bool? Serving { get; init; }

    /// <summary>The id of the node's data directory. A node that starts with an empty directory gets a new id.</summary>
    public string? Disk { get; init; }

    /// <summary>The highest term that the node has seen.</summary>
    public long? Term { get; init; }

    /// <summary>The URL at which clients reach the node.</summary>
    public string? PublicUrl { get; init; }

    /// <summary>The URL at which the other nodes reach the node.</summary>
    public string? PeerUrl { get; init; }

    /// <summary>The last position in the node's log.</summary>
    public string? Last { get; init; }

    /// <summary>The last index of the node's log that is on disk.</summary>
    public long? Saved { get; init; }

    /// <summary>The last index that the node knows to be committed.</summary>
    public long? Commit { get; init; }

    /// <summary>The position up to which the node's readers see the log.</summary>
    public string? Applied { get; init; }

    /// <summary>The digest of the node's state. Nodes that have applied the same entries have the same digest.</summary>
    public DigestStatus? Digest { get; init; }

    /// <summary>The index of the first entry that the node's log still has. A follower that needs an older entry gets a snapshot.</summary>
    public long? LogFrom { get; init; }

    /// <summary>Why the node's state is damaged; null if it is intact. A damaged state is not read.</summary>
    public string? Damage { get; init; }

    /// <summary>Whether the node's disk has less free space than its <c>Storage:Reserve</c>.</summary>
    public bool? StorageLow { get; init; }

    /// <summary>True on a leader that accepts only deletes, because no majority responds and has space; otherwise left out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? StorageFull { get; init; }

    /// <summary>
    /// <c>not-configured</c>, <c>none</c>, <c>held</c> or <c>failsafe</c> (it leads although the lease is unknown or lost).
    /// </summary>
    public string? Lease { get; init; }

    /// <summary>Whether the node is stopping.</summary>
    public bool? Draining { get; init; }

    /// <summary>The node's last serious error since its start; null if there was none.</summary>
    public string? LastError { get; init; }

    /// <summary>Why the node's last campaign failed, or why it stepped down.</summary>
    public string? LastRefusal { get; init; }

    /// <summary>The voters in the node's settings, which may differ from the voters in force.</summary>
    public IReadOnlyList<string>? ConfiguredVoters { get; init; }

    /// <summary>
    /// The newest backup in the node's <c>Backups:To</c>; null if that is not set.
    /// </summary>
    public BackupStatus? Backup { get; init; }

    /// <summary>When an operator last transferred leadership away from the node; null if that has not happened since its start.</summary>
    public DateTime? HandedOver { get; init; }

    /// <summary>The node's folder from <c>cluster init</c>; left out if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FolderStatus? Folder { get; init; }

    /// <summary>The snapshots, backups and compactions that the node is working on; left out if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<CopyProgress>? Copies { get; init; }

    /// <summary>The node's warnings with their topics, and its notes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Finding>? Findings { get; init; }

    /// <summary>The space on the disk of the node's data directory; left out if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DiskSpace? Space { get; init; }

    /// <summary>The number of collections whose history on this node was cut to less than a day; left out if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ShortHistories { get; init; }

    /// <summary>The voters that the node can connect to.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PeerReach? Reach { get; init; }

    /// <summary>True if the node's new disk will get its predecessor's vote without an operator; otherwise left out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? AwaitsVote { get; init; }

    /// <summary>The database or WAL that was deleted while the node ran; left out if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LostFile { get; init; }

    /// <summary>The retries of the node's pushes to each follower; left out unless it leads.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PushStatus>? Pushes { get; init; }

    /// <summary>False if the node has lost a file, has closed its store to compact it, or is about to.</summary>
    public bool CanSave() => LostFile is null && Copies?.Any(copy => copy.Purpose == CopyPurposes.Compaction) != true;

    /// <param name="Name">The name of the backup's file; null if there is none yet, or if the node could not list the backups.</param>
    /// <param name="At">When the backup was started.</param>
    public sealed record BackupStatus(string? Name, DateTime? At)
    {
        /// <summary>When this node last read a backup back and verified that it can be restored; null if not yet.</summary>
        public DateTime? CheckedAt { get; init; }

        /// <summary>
        /// The time up to which all writes can be restored from the backups and the archived log, as far as this node knows. Null if it
        /// does not know yet.
        /// </summary>
        public DateTime? RestorableUntil { get; init; }

        /// <summary>True while this node makes a scheduled backup; otherwise left out.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public bool? Running { get; init; }
    }

    /// <param name="FreeBytes">The bytes that the node may still use.</param>
    /// <param name="TotalBytes">The size of the disk.</param>
    public sealed record DiskSpace(long FreeBytes, long TotalBytes);

    /// <param name="Index">The index of the last entry that the digest includes.</param>
    /// <param name="Version">The version of the hash. Digests of different versions cannot be compared.</param>
    /// <param name="Sum">The digest, in hexadecimal.</param>
    public sealed record DigestStatus(long Index, int Version, string Sum);
}
