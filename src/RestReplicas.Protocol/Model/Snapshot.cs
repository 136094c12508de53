namespace RestReplicas.Protocol;

/// <summary>The sum of the hashes of all rows of the replicated state, in any order (PROTOCOL.md, Damage).</summary>
/// <param name="Version">The version of the hash. Digests of different versions cannot be compared.</param>
public readonly record struct Digest(int Version, UInt128 Sum);

/// <summary>The digest of the state that has applied exactly the entries up to <paramref name="Index"/>.</summary>
public readonly record struct StateDigest(long Index, Digest Digest);

/// <summary>
/// A file with the committed state. It is for a follower that needs trimmed entries, or whose state is damaged. It also holds the
/// sender's retained log and its outcomes, but no disk id, term or vote.
/// </summary>
/// <param name="Id">Identifies the file on the node that made it.</param>
/// <param name="At">The position of the last entry that the state has applied.</param>
/// <param name="Bytes">The length of the file.</param>
/// <param name="Checksum">The SHA-256 of the file in lower-case hexadecimal.</param>
/// <param name="Digest">The digest of the state.</param>
public sealed record Snapshot(Guid Id, Position At, long Bytes, string Checksum, Digest Digest);

/// <summary>A snapshot that the follower can fetch from the leader.</summary>
/// <param name="Repairs">
/// The snapshot replaces a damaged state, so the receiver installs it even if its log contains the snapshot's position.
/// </param>
/// <param name="MajorityAgrees">
/// Whether a majority of the voters has the same digest as the leader. False if too few are available to compare: the snapshot is
/// still offered, because without it the cluster might never commit again.
/// </param>
public sealed record SnapshotOffer(Snapshot Snapshot, bool Repairs, bool MajorityAgrees);

/// <summary>A snapshot that a follower is fetching, perhaps from an earlier leader.</summary>
/// <param name="Index">The last index that the snapshot has applied.</param>
/// <param name="Progress">A number that changes while the follower receives or checks the snapshot.</param>
public readonly record struct SnapshotReceipt(long Index, long Progress);

/// <summary>Why a node that needs a snapshot does not get one.</summary>
public enum SnapshotObstacle
{
    None = 0,

    /// <summary>This leader's last attempt to take a snapshot has failed.</summary>
    NotTaken = 1,

    /// <summary>This leader has trimmed the log after its last snapshot before the follower had installed the snapshot.</summary>
    Outrun = 2,

    /// <summary>This follower's last attempt to fetch a snapshot has failed.</summary>
    NotFetched = 3,
}

/// <summary>The state that a follower reports in every reply.</summary>
/// <param name="Applied">The last applied index.</param>
/// <param name="Low">The follower's disk has less free space than <c>Storage:Reserve</c>.</param>
/// <param name="Mark">The digest at the newest multiple of <c>DigestEvery</c>; null if none is known or the state is damaged.</param>
/// <param name="Latest">The newest digest; null if none is known or the state is damaged.</param>
public sealed record StateReport(long Applied, bool Damaged, bool Low, StateDigest? Mark, StateDigest? Latest)
{
    public static readonly StateReport Nothing = new(0, false, false, null, null);
}
