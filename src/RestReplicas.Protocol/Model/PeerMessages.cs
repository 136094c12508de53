namespace RestReplicas.Protocol;

/// <summary>Part of every message. Nodes refuse requests with an older term or from another cluster.</summary>
/// <param name="Disk">
/// The sender's disk. Votes and acknowledgements count only if the configuration has this disk under the sender's name.
/// </param>
/// <param name="Cluster">Null while the sender belongs to no cluster yet.</param>
public sealed record Header(NodeName From, DiskId Disk, ClusterId? Cluster, Term Term)
{
    /// <summary>The newest level that the sender can read. Sent in an HTTP header.</summary>
    public int MaxLevel { get; init; } = ClusterLevel.First;

    /// <summary>The level of the sender's log. Sent like <see cref="MaxLevel"/>.</summary>
    public int Level { get; init; } = ClusterLevel.First;

    /// <summary>The delays of the sender's machine; null if its release reports none. Sent like <see cref="MaxLevel"/>, but only in responses.</summary>
    public MachineReport? Machine { get; init; }
}

/// <summary>A follower's clock in a reply. The leader echoes it, so the follower can compute its staleness (PROTOCOL.md, Reading).</summary>
/// <param name="Nonce">Identifies the follower's process: after a restart, older stamps are ignored.</param>
public readonly record struct Stamp(ulong Nonce, ClockReading At);

/// <summary>The receiver's newest stamp, as the leader returns it.</summary>
/// <param name="QuorumAge">
/// How long ago the leader sent the newest messages that a majority has answered. Measured in the same step as the commit index.
/// </param>
public readonly record struct Echo(Stamp Stamp, TimeSpan QuorumAge);

/// <summary>A message to a peer, which sends one <see cref="Response"/>.</summary>
public abstract record Request(Header Header);

/// <summary>Raft's AppendEntries. Without entries, it is a heartbeat.</summary>
/// <param name="Previous">
/// The position before the first entry. In a heartbeat: the last one that the follower acknowledged in this term.
/// </param>
/// <param name="Offer">In a heartbeat: a snapshot for a follower that needs one.</param>
/// <param name="DigestMismatch">
/// In a heartbeat: a digest that the follower reported, and that differs from the majority's (PROTOCOL.md, Damage).
/// </param>
/// <param name="Quiet">The cluster is idle, so the next heartbeat comes after <see cref="ReplicaOptions.QuietHeartbeat"/>.</param>
public sealed record AppendRequest(
    Header Header,
    NodeAddress Leader,
    Position Previous,
    IReadOnlyList<Entry> Entries,
    long Commit,
    Echo? Echo,
    string? LeaseToken,
    SnapshotOffer? Offer = null,
    StateDigest? DigestMismatch = null,
    bool Quiet = false) : Request(Header)
{
    /// <summary>
    /// In a heartbeat to a voter: other nodes need the entries after this index, so a successor must have them.
    /// Sent in an HTTP header.
    /// </summary>
    public long? KeepAfter { get; init; }

    /// <summary>In a heartbeat: the cluster's time, in Unix milliseconds. It changes no decision. Sent in an HTTP header.</summary>
    public long? Time { get; init; }
}

/// <summary>Raft's RequestVote. In a pre-vote, <c>Header.Term</c> is the term that the candidate would campaign in.</summary>
/// <param name="Last">The last position in the candidate's log.</param>
/// <param name="Bootstrap">
/// Not null if the candidate's disk is empty, and it wants to bootstrap the cluster: the configured voters, sorted by name. A
/// voter that is configured with other voters refuses.
/// </param>
/// <param name="Ordered">The leader ordered this campaign, so voters accept it although they have a leader.</param>
public sealed record VoteRequest(
    Header Header, bool PreVote, Position Last, IReadOnlyList<NodeName>? Bootstrap, bool Ordered = false) : Request(Header);

/// <summary>Requests a read index: a read is linearizable from any state that has applied it (dissertation §6.4).</summary>
public sealed record ReadIndexRequest(Header Header) : Request(Header);

/// <summary>
/// Orders a voter to campaign immediately (Raft's TimeoutNow, dissertation §3.10). A voter obeys at most once per term, and only if it
/// follows the sender in this term.
/// </summary>
/// <param name="Last">The voter obeys only if its log reaches this position.</param>
/// <param name="Stamp">The voter's newest stamp, to measure by its own clock how old the order is.</param>
/// <param name="Within">The order expires this long after the stamp.</param>
public sealed record TransferRequest(Header Header, Position Last, Stamp Stamp, TimeSpan Within) : Request(Header);

/// <summary>
/// A node without a leader sends this to the nodes that it knows (PROTOCOL.md, Members). The leader starts to replicate to it;
/// others reply with the leader's address.
/// </summary>
public sealed record AnnounceRequest(Header Header, NodeAddress Address) : Request(Header);

/// <summary>The reply to a <see cref="Request"/>.</summary>
/// <param name="Wall">
/// The sender's wall clock in Unix milliseconds. Entries get the median of the voters' clocks as their timestamp.
/// </param>
public abstract record Response(Header Header, long Wall);

/// <summary>The request was refused because of its term or cluster.</summary>
public sealed record RefusedResponse(Header Header, long Wall, RequestRefusal Why) : Response(Header, Wall);

/// <summary>Why a request was refused.</summary>
public enum RequestRefusal : byte
{
    OlderTerm = 0,
    OtherCluster = 1,
}

/// <summary>The reply to an <see cref="AppendRequest"/>.</summary>
/// <param name="Matched">Whether the follower's log contains the previous position. If not, the log is unchanged.</param>
/// <param name="Acknowledged">
/// If matched, the log is on disk up to this position. Otherwise this is a hint: the last position that both logs can share.
/// </param>
public sealed record AppendResponse(
    Header Header, long Wall, bool Matched, Position Acknowledged, Stamp Stamp, NodeAddress Address, StateReport State)
    : Response(Header, Wall)
{
    /// <summary>In the reply to a heartbeat. Sent in an HTTP header.</summary>
    public SnapshotReceipt? Receiving { get; init; }
}

/// <summary>The reply to a <see cref="VoteRequest"/>.</summary>
/// <param name="PreVote">Whether the request was a pre-vote.</param>
/// <param name="Refusal">Null if the vote is granted.</param>
/// <param name="Silence">With <see cref="VoteRefusal.HeardLeader"/>: how long the voter may still refuse for that reason.</param>
/// <param name="EmptyDisk">Whether the voter's disk is empty now. To bootstrap a cluster, all voters need an empty disk.</param>
/// <param name="OmitsCandidate">
/// A committed configuration has removed the candidate from the voters, and the candidate's log does not have it yet.
/// </param>
public sealed record VoteResponse(
    Header Header,
    long Wall,
    bool PreVote,
    VoteRefusal? Refusal,
    TimeSpan Silence,
    bool EmptyDisk,
    bool OmitsCandidate) : Response(Header, Wall);

/// <summary>Why a voter refused its vote.</summary>
public enum VoteRefusal : byte
{
    /// <summary>The voter has heard a leader recently.</summary>
    HeardLeader = 0,

    /// <summary>The candidate's log is less up to date than the voter's.</summary>
    LogBehind = 1,

    /// <summary>The voter has voted for another candidate in this term.</summary>
    AlreadyVoted = 2,

    /// <summary>The candidate wants to bootstrap a cluster, but the voter's disk is not empty.</summary>
    NotEmpty = 3,

    /// <summary>The candidate wants to bootstrap a cluster with a list of voters that differs from this voter's settings.</summary>
    OtherVoters = 4,
}

/// <summary>The reply to an <see cref="AnnounceRequest"/>.</summary>
/// <param name="Leader">The current leader; null if the sender knows none.</param>
public sealed record AnnounceResponse(Header Header, long Wall, NodeName? Leader, NodeAddress? Address) : Response(Header, Wall)
{
    /// <summary>The peer URLs that the sender knows. Sent in an HTTP header.</summary>
    public IReadOnlyList<PeerAddress> KnownPeers { get; init; } = [];
}

/// <summary>The URL of a node's peer listener.</summary>
public readonly record struct PeerAddress(NodeName Name, string Url);

/// <summary>The reply to a <see cref="TransferRequest"/>.</summary>
public sealed record TransferResponse(Header Header, long Wall, bool Obeyed) : Response(Header, Wall);

/// <summary>The reply to a <see cref="ReadIndexRequest"/>.</summary>
/// <param name="Index">The read index; null if the sender could not confirm that it leads. The request may be repeated.</param>
public sealed record ReadIndexResponse(Header Header, long Wall, long? Index) : Response(Header, Wall);
