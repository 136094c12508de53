namespace RestReplicas.Protocol;

/// <summary>Snapshots for followers that need trimmed entries, or are damaged (PROTOCOL.md, Trimming and snapshots).</summary>
internal sealed partial class Leader
{
    /// <summary>
    /// Whether enough voters are healthy to verify a snapshot. If not, nothing can be committed without an unverified snapshot.
    /// </summary>
    private bool CanMajorityVerify => Followers.HasMajority(Configuration, f => Followers.IsHealthy(f) && !Followers.NeedsSnapshot(f));

    /// <summary>Keeps the log after each follower's snapshot, until the follower has caught up or has been silent for too long.</summary>
    public void KeepLogForSnapshots()
    {
        foreach (var follower in Followers.All)
        {
            var needsSnapshot = Followers.NeedsSnapshot(follower);
            var hasCaughtUp = !needsSnapshot && Followers.HasNearlyAll(follower) && follower.Match >= _local.Bounds.Idle;
            if (!Followers.IsRecent(follower) || hasCaughtUp)
            {
                follower.Snapshot.Use(index: null, _local.Clock);
            }
            else if (needsSnapshot && follower.Snapshot.IsAwaited)
            {
                _snapshot.RecordNeed();
                follower.Snapshot.Use(SnapshotIndexFor(follower), _local.Clock);
            }
        }
    }

    /// <summary>Requests a snapshot if a follower needs a newer one. Runs with heartbeats.</summary>
    private void CheckSnapshots()
    {
        KeepLogForSnapshots();
        if (Followers.All.Any(f => f.Snapshot is { IsAwaited: true, Index: null } && Followers.NeedsSnapshot(f) && Followers.IsRecent(f)))
        {
            _snapshot.Request();
        }
    }

    /// <summary>The index of the snapshot that the follower fetches, or else can be offered; null if it needs a new one.</summary>
    private long? SnapshotIndexFor(Progress follower) =>
        IsReceiving(follower) ? follower.Snapshot.Receiving?.Index : SnapshotFor(follower)?.At.Index;

    private bool IsReceiving(Progress follower) => follower.Snapshot.Receiving is { } receipt && CanUse(follower, receipt.Index);

    private Snapshot? SnapshotFor(Progress follower) => _snapshot.Last is { } last && CanUse(follower, last.At.Index) ? last : null;

    /// <summary>Whether the log after a snapshot still exists, and the snapshot would not set a damaged follower back.</summary>
    private bool CanUse(Progress follower, long index) =>
        index >= Log.Base && (!follower.Report.Damaged || index >= follower.Report.Applied);

    /// <summary>
    /// The snapshot to offer to a follower; null if there is none. The leader need not be serving yet, because its noop may need this
    /// follower for a majority.
    /// </summary>
    private SnapshotOffer? OfferTo(Progress follower)
    {
        var isWanted = !Integrity.IsDamaged && Followers.CanRead(follower) && Followers.NeedsSnapshot(follower);
        if (!isWanted || IsReceiving(follower) || SnapshotFor(follower) is not { } snapshot)
        {
            return null;
        }

        // A majority must have had this leader's digest at or after the snapshot's index, so that damage does not spread.
        var isVerified = Integrity.VerifiedIndex >= snapshot.At.Index;
        return isVerified || !CanMajorityVerify ? new(snapshot, Repairs: follower.Report.Damaged, isVerified) : null;
    }
}
