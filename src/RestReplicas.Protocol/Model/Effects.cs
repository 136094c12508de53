namespace RestReplicas.Protocol;

/// <summary>A request of the replica to its node, which executes effects in the order given.</summary>
public abstract record Effect;

/// <summary>
/// Write to disk and sync, then report <see cref="Saved"/>. Saves complete in order; several may share one sync. If a save
/// fails, the node starts a new replica from what is on disk.
/// </summary>
/// <param name="Ticket">Identifies this save; tickets increase.</param>
/// <param name="Hard">Term and vote; null if they are unchanged.</param>
/// <param name="RemoveFrom">
/// Before appending, remove the entries from this index on: they conflict with the leader's log. Their commands go to
/// rolled-back/.
/// </param>
/// <param name="Entries">The entries to append, without gaps.</param>
public sealed record Save(long Ticket, HardState? Hard, long? RemoveFrom, IReadOnlyList<Entry> Entries) : Effect;

/// <summary>Raft's persistent state besides the log. A vote is for a disk, because a wiped node is a different candidate.</summary>
public sealed record HardState(Term Term, DiskId? VotedFor);

/// <summary>Tell operators that this leader transfers leadership by itself, because its machine is slow or its disk is full.</summary>
/// <param name="Why">In whole sentences.</param>
public sealed record HandsOver(NodeName To, string Why) : Effect;

/// <summary>
/// Send a request to a peer, then report <see cref="ResponseReceived"/> or <see cref="RequestFailed"/> with the same sequence
/// number. Only a batch may be retried.
/// </summary>
/// <param name="Through">
/// 0 unless the request is a batch. For a batch, the node adds the entries after the previous index, up to and including this one, as
/// many as fit. It may report where the batch ends, with <see cref="BatchStreamed"/>. An empty batch only brings the commit index.
/// </param>
/// <param name="Follows">Whether the batch continues earlier ones without a response. It must go on their stream, or fail.</param>
public sealed record Send(NodeName To, long Sequence, Request Request, long Through = 0, bool Follows = false) : Effect
{
    public bool IsBatch => Through > 0;

    public bool HasEntries => Request is AppendRequest append && Through > append.Previous.Index;
}

/// <summary>Reply to the <see cref="RequestReceived"/> with the same correlation number.</summary>
public sealed record Reply(long Correlation, Response Response) : Effect;

/// <summary>Apply the entries up to this index, all committed and saved, and report progress with <see cref="Applied"/>.</summary>
public sealed record Apply(long Through) : Effect;

/// <summary>
/// Delete the log entries up to this index, which are all applied on this node. May be executed late, and needs no report.
/// </summary>
public sealed record Trim(long Through) : Effect;

/// <summary>
/// Take a snapshot of the state as it is now or later, while writes continue. Ends in <see cref="SnapshotTaken"/> or
/// <see cref="SnapshotNotTaken"/>. There is at most one such request at a time. Delete the previous snapshot first.
/// </summary>
public sealed record TakeSnapshot : Effect;

/// <summary>Delete the snapshot that was taken last, because nobody needs it. Needs no report.</summary>
public sealed record DropSnapshot : Effect;

/// <summary>
/// Fetch the snapshot from that peer. Resume an earlier attempt at the same snapshot; cancel a fetch of another one. Ends in
/// <see cref="SnapshotFetched"/> or <see cref="SnapshotNotFetched"/>.
/// </summary>
public sealed record FetchSnapshot(NodeName From, Snapshot Snapshot) : Effect;

/// <summary>Cancel the fetch, and delete what has arrived, because it will not be installed.</summary>
public sealed record DropFetch : Effect;

/// <summary>
/// Replace log and state by the fetched snapshot, in a new database file with the same disk id, and start a new replica from it.
/// This replica ends here. No save is in progress.
/// </summary>
/// <param name="Hard">The current term and vote, for the new file.</param>
/// <param name="KeepsLog">The log contains the snapshot's position, so the entries after it are kept.</param>
public sealed record InstallSnapshot(Snapshot Snapshot, HardState Hard, bool KeepsLog) : Effect;

/// <summary>Quarantine the database file, and start a new replica with a new disk id, marked as a replacement. This replica ends.</summary>
public sealed record QuarantineDisk(string Why) : Effect;

/// <summary>Tell operators that the state is damaged, and mark it so on disk. The mark stays until a snapshot replaces the state.</summary>
public sealed record MarkDamaged(string Why) : Effect
{
    /// <summary>False if nothing must be marked (<see cref="StateDamaged.IsPermanent"/>).</summary>
    public bool IsPermanent { get; init; } = true;
}

/// <summary>The proposed commands were appended, at <paramref name="First"/> and the positions after it.</summary>
public sealed record Proposed(Position First, int Count) : Effect;

/// <summary>
/// Nothing was appended: this replica does not lead, does not serve yet, or is transferring leadership; or another entry has taken
/// <see cref="Propose.OnlyAt"/>.
/// </summary>
public sealed record NotProposed : Effect;

/// <summary>The transfer cannot start: this replica does not lead, is already transferring, or has no suitable successor.</summary>
public sealed record TransferRefused(string Why) : Effect;

/// <summary>The change was appended at this position. It is complete when that entry is committed.</summary>
public sealed record ConfigurationChanged(Position Position) : Effect;

/// <summary>The change of voters or level was refused; nothing was appended.</summary>
public sealed record ConfigurationRefused(string Why) : Effect
{
    /// <summary>Whether the only reason is that the node to remove has no vote.</summary>
    public bool IsNoVoter { get; init; }
}

/// <summary>The read is linearizable from any state that has applied <paramref name="Index"/>.</summary>
public sealed record ReadConfirmed(long Id, long Index) : Effect;

/// <summary>No leader could be confirmed. The read may be repeated.</summary>
public sealed record ReadFailed(long Id) : Effect;

/// <summary>A call to Redis. All but <see cref="Release"/> run one at a time, and end in a <see cref="LeaseResponse"/>.</summary>
public abstract record LeaseCall : Effect
{
    /// <summary>Acquire the lease if nobody holds it.</summary>
    public sealed record Acquire : LeaseCall;

    /// <summary>Extend our lease. On a server that lacks the key, set it again.</summary>
    public sealed record Renew(string Token) : LeaseCall;

    /// <summary>Replace another node's lease with ours, if the lease still has this token (compare-and-set) or no longer exists.</summary>
    public sealed record Replace(string Token) : LeaseCall;

    /// <summary>Release our lease, and publish that it is free.</summary>
    public sealed record Release(string Token) : LeaseCall;
}

/// <summary>Try to connect to the peer's port. Only a refused connection is reported, as <see cref="ConnectionRefused"/>.</summary>
public sealed record Probe(NodeName Peer) : Effect;
