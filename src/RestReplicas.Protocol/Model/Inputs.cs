namespace RestReplicas.Protocol;

/// <summary>An event that <see cref="Replica.Step"/> handles.</summary>
public abstract record Input;

/// <summary>
/// Time has passed: check deadlines. Sent every quarter of a heartbeat interval, and at least every 25 ms. An idle node waits until
/// <see cref="Replica.QuietUntil"/>.
/// </summary>
/// <param name="Late">How much later than planned the node's loop ran.</param>
public sealed record Tick(TimeSpan Late = default) : Input
{
    public static readonly Tick Now = new();

    /// <summary>
    /// Whether the store has done work since the last tick. This distinguishes a slow <see cref="Apply"/> from one that hangs.
    /// </summary>
    public bool HasStoreAdvanced { get; init; }

    /// <summary>See <see cref="SnapshotReceipt.Progress"/>.</summary>
    public long FetchProgress { get; init; }
}

/// <summary>Append client commands, in this order. The same step gives <see cref="Proposed"/> or <see cref="NotProposed"/>.</summary>
/// <param name="ToAll">A client waits until all voters have the commands, so they are sent to all followers immediately.</param>
/// <param name="OnlyAt">The position that the first command must get, because commands name each other's positions; null for any.</param>
public sealed record Propose(IReadOnlyList<ReadOnlyMemory<byte>> Payloads, bool ToAll = false, Position? OnlyAt = null) : Input;

/// <summary>A linearizable read. Ends in one <see cref="ReadConfirmed"/> or <see cref="ReadFailed"/>.</summary>
public sealed record Read(long Id) : Input;

/// <summary>
/// Transfer leadership. The same step gives <see cref="TransferRefused"/> if that is impossible. Otherwise the view shows the result:
/// another node leads, or <see cref="ReplicaView.TransferTo"/> is null again and the transfer has failed.
/// </summary>
/// <param name="To">The new leader; null: the voter with the most entries.</param>
public sealed record TransferLeadership(NodeName? To) : Input;

/// <summary>
/// Make a learner a voter, or the reverse. Gives <see cref="ConfigurationChanged"/> or <see cref="ConfigurationRefused"/>.
/// </summary>
public sealed record ChangeVoters(NodeName Name, bool Votes) : Input;

/// <summary>Raise the cluster to the newest level that this node can read. Gives the same effects as <see cref="ChangeVoters"/>.</summary>
public sealed record RaiseLevel : Input;

/// <summary>A request from a peer. Ends in one <see cref="Reply"/> with this correlation number, in this step or a later one.</summary>
public sealed record RequestReceived(long Correlation, Request Request) : Input;

/// <summary><see cref="Replica.DelayedUntil"/> has come. This is no tick, because the ticks' lateness measures the processor.</summary>
public sealed record DelayEnded : Input;

/// <summary>The response to the <see cref="Send"/> with that sequence number.</summary>
public sealed record ResponseReceived(NodeName From, long Sequence, Response Response) : Input;

/// <summary>
/// The batch with that sequence number was written to a stream that delivers in order, and takes more before it is answered.
/// </summary>
/// <param name="Through">The index of the batch's last entry.</param>
/// <param name="Bytes">The size of the batch's frame.</param>
public sealed record BatchStreamed(NodeName To, long Sequence, long Through, int Bytes) : Input;

/// <summary>A <see cref="Send"/> got no response: it timed out, or there was no connection. It is not retried.</summary>
public sealed record RequestFailed(NodeName To, long Sequence) : Input;

/// <summary>The <see cref="Save"/> with that ticket, and all before it, are synced to disk.</summary>
public sealed record Saved(long Ticket) : Input;

/// <summary>The store has applied everything up to this index, and readers see it.</summary>
/// <param name="Digests">
/// The state's digests, oldest first: at each multiple of <c>DigestEvery</c> since the last report, and at
/// <paramref name="Index"/>.
/// </param>
public sealed record Applied(long Index, IReadOnlyList<StateDigest>? Digests = null) : Input;

/// <summary>How far the log may be trimmed, given the space that it takes.</summary>
/// <param name="Idle">Entries up to here may be trimmed if no follower needs them.</param>
/// <param name="Full">Entries up to here are trimmed even if a slow follower needs them.</param>
/// <param name="Hard">The disk has no room for the entries up to here.</param>
public sealed record LogBounds(long Idle, long Full, long Hard) : Input
{
    /// <summary>No log is kept for an absent follower that lacks entries up to here, because a snapshot would be smaller.</summary>
    public long Away { get; init; } = Idle;

    /// <summary>A follower keeps no entries up to here for others, because its history and its backups need the room.</summary>
    public long Spare { get; init; } = Hard;
}

/// <summary><see cref="TakeSnapshot"/> succeeded. Peers can now fetch this snapshot.</summary>
public sealed record SnapshotTaken(Snapshot Snapshot) : Input;

/// <summary><see cref="TakeSnapshot"/> failed, for example for lack of space. The leader keeps leading.</summary>
public sealed record SnapshotNotTaken : Input;

/// <summary><see cref="FetchSnapshot"/> succeeded: the file is complete, verified and synced.</summary>
public sealed record SnapshotFetched(Snapshot Snapshot) : Input;

/// <summary><see cref="FetchSnapshot"/> failed. The next attempt resumes from the part that has arrived.</summary>
public sealed record SnapshotNotFetched(Guid Id) : Input;

/// <summary>The node found its own state damaged: a row does not match its hash, or the hashes do not add up to the digest.</summary>
public sealed record StateDamaged(string Why) : Input
{
    /// <summary>False if the state only could not be read. It may then be intact, and the next start tries again.</summary>
    public bool IsPermanent { get; init; } = true;
}

/// <summary>This node must not lead or campaign: a cluster with the same past takes precedence (PROTOCOL.md, Restored clusters).</summary>
/// <param name="Why">The reason; null: the node may lead and campaign again.</param>
public sealed record Yield(string? Why) : Input;

/// <summary>Whether the disk has less free space than <c>Storage:Reserve</c> (PROTOCOL.md, Disks that fail).</summary>
public sealed record DiskSpace(bool Low) : Input;

/// <summary>Whether entries cannot be saved or applied for lack of space, even with the reserve (PROTOCOL.md, Disks that fail).</summary>
public sealed record OutOfSpace(bool IsOut) : Input;

/// <summary>The result of a <see cref="LeaseCall"/> (PROTOCOL.md, Two authorities).</summary>
public abstract record LeaseResponse : Input
{
    /// <summary>This node holds the lease.</summary>
    /// <param name="ValidUntil">
    /// The time when the lease expires, by this node's monotonic clock. The time to live counts from before the request was sent.
    /// </param>
    public sealed record Granted(string Token, TimeSpan ValidUntil) : LeaseResponse;

    /// <summary>The lease has another token, so another node holds it.</summary>
    /// <param name="Remaining">The lease's remaining time to live.</param>
    public sealed record HeldByOther(string Token, TimeSpan Remaining) : LeaseResponse;

    /// <summary>The lease to renew or replace no longer has the expected token.</summary>
    public sealed record Lost : LeaseResponse;

    /// <summary>No majority of the Redis servers answered in time.</summary>
    public sealed record Unknown : LeaseResponse;
}

/// <summary>Redis published that the lease was released.</summary>
public sealed record LeaseFreed : Input;

/// <summary>The node has checked the Redis servers. It does so regularly, also while the replica calls none.</summary>
/// <param name="SilentSince">Since when no majority of the servers has answered (monotonic clock); null if one has answered now.</param>
public sealed record RedisChecked(TimeSpan? SilentSince) : Input;

/// <summary>
/// A connection on which that node sent appends was closed. The node's process may have ended, or the connection was unused.
/// </summary>
public sealed record ConnectionEnded(NodeName Peer) : Input;

/// <summary>The connection of a <see cref="Probe"/> was refused: no process listens on that port any more.</summary>
public sealed record ConnectionRefused(NodeName Peer) : Input;

/// <summary>The other nodes whose addresses are known. Any of them may have become a voter while this node was away.</summary>
public sealed record PeersKnown(IReadOnlyList<NodeName> Names) : Input;
