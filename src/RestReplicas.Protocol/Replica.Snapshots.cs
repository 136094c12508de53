namespace RestReplicas.Protocol;

/// <summary>Trims the log. Followers that need trimmed entries, or are damaged, get a snapshot (PROTOCOL.md, Trimming and snapshots).</summary>
public sealed partial class Replica
{
    /// <summary>The delay after a snapshot could not be taken or fetched. Causes such as a full disk do not vanish immediately.</summary>
    private static readonly TimeSpan SnapshotRetryDelay = TimeSpan.FromSeconds(2);

    private LogBounds _bounds = new(0, 0, 0);
    private Snapshot? _snapshot;
    private long? _requestedSnapshotIndex;
    private TimeSpan _nextSnapshotAt;
    private Fetch? _fetch;
    private TimeSpan _nextFetchAt;

    /// <summary>
    /// Trims entries that no recently heard follower needs. For a slow follower, only a limited part of the log is kept. The log after a
    /// snapshot in progress is kept longer, because its receiver would otherwise need another snapshot.
    /// </summary>
    private void TrimLog()
    {
        var needed = _followers.Values.Where(IsRecent).Select(f => f.Match).DefaultIfEmpty(long.MaxValue).Min();
        var pinned = _followers.Values.Select(f => f.SnapshotIndex ?? long.MaxValue).Append(_requestedSnapshotIndex ?? long.MaxValue).Min();
        var through = Math.Max(_bounds.Full, Math.Min(_bounds.Idle, needed));
        through = Math.Min(_applied, Math.Max(_bounds.Hard, Math.Min(through, pinned)));
        if (through > _log.Base)
        {
            _log.Trim(through);
            _configurations.Trim(through);
            Emit(new Trim(through));
        }
    }

    private bool IsRecent(Progress follower) => _now.Clock - follower.HeardAt < _options.SnapshotPin;

    private bool NeedsSnapshot(Progress follower) => follower.Next <= _log.Base || follower == FollowerToRepair;

    /// <summary>
    /// Runs on the leader with every heartbeat. Requests a snapshot if a follower needs a newer one, and stops keeping the log for
    /// followers that have caught up or have been silent for too long.
    /// </summary>
    private void CheckSnapshots()
    {
        var needed = false;
        foreach (var follower in _followers.Values)
        {
            KeepLogFor(follower);
            needed |= NeedsSnapshot(follower) && IsRecent(follower) && !IsUsableFor(_snapshot, follower);
        }

        if (needed && _damaged is null && _requestedSnapshotIndex is null && _now.Clock >= _nextSnapshotAt)
        {
            _requestedSnapshotIndex = _applied;
            Emit(new TakeSnapshot());
        }
    }

    /// <summary>Keeps the log after a follower's snapshot, until the follower has caught up or has been silent for too long.</summary>
    private void KeepLogFor(Progress follower)
    {
        if (!IsRecent(follower) || (!NeedsSnapshot(follower) && _log.LastIndex - follower.Match <= MaxCatchUpGap))
        {
            follower.SnapshotIndex = null;
        }
        else if (NeedsSnapshot(follower) && IsUsableFor(_snapshot, follower))
        {
            follower.SnapshotIndex = _snapshot!.At.Index;
        }
    }

    /// <summary>Whether the log after the snapshot still exists, and the snapshot would not set a damaged follower back to an older state.</summary>
    private bool IsUsableFor(Snapshot? snapshot, Progress follower) =>
        snapshot is not null
        && snapshot.At.Index >= _log.Base
        && (!follower.Damaged || snapshot.At.Index >= follower.Applied);

    /// <summary>
    /// The snapshot to offer to a follower; null if there is none. The leader need not be serving yet, because its noop may need this
    /// follower for a majority.
    /// </summary>
    private SnapshotOffer? OfferTo(Progress follower) =>
        _damaged is null && CanRead(follower) && NeedsSnapshot(follower) && IsUsableFor(_snapshot, follower) && (IsVerified(_snapshot!) || !CanMajorityVerify)
            ? new(_snapshot!, Repairs: follower.Damaged, IsVerified(_snapshot!))
            : null;

    /// <summary>Whether a majority had this leader's digest at or after the snapshot's index. The check keeps damage from spreading.</summary>
    private bool IsVerified(Snapshot snapshot) => _verifiedIndex >= snapshot.At.Index;

    /// <summary>Whether enough voters are healthy to verify a snapshot. If not, it is offered unverified, because nothing can be committed without it.</summary>
    private bool CanMajorityVerify => _configurations.InForce is { } configuration
        && configuration.Voters.Count(v => IsSelf(v)
            || (_followers.TryGetValue(v.Name, out var follower) && follower.Disk == v.Disk && IsHealthy(follower) && !NeedsSnapshot(follower)))
            >= configuration.Majority;

    private void OnSnapshotTaken(Snapshot? snapshot)
    {
        _requestedSnapshotIndex = null;
        if (snapshot is null)
        {
            _nextSnapshotAt = _now.Clock + SnapshotRetryDelay;
            return;
        }

        Ensure.That(_log.Contains(snapshot.At) && snapshot.At.Index <= _applyRequested, "a snapshot holds what is applied here");
        if (_digests.At(snapshot.At.Index) is { } then && then.Version == snapshot.Digest.Version && then != snapshot.Digest)
        {
            BecomeDamaged($"its digest at index {snapshot.At.Index} has changed");
            return;
        }

        _snapshot = snapshot;
        foreach (var follower in _followers.Values)
        {
            KeepLogFor(follower);
        }
    }

    /// <summary>On a follower: fetches an offered snapshot if it is useful and not already being fetched.</summary>
    private void OnOffer(Header leader, SnapshotOffer offer)
    {
        // If this log contains the snapshot's last entry, commit it: a snapshot contains only committed entries. Otherwise the leader could be stuck.
        // Example: this log ends at 12, but the leader got only the acknowledgement of 8, and has trimmed its log up to 10. So it cannot send a
        // batch from 9 on, and a snapshot at 11 has nothing new. When the leader hears that 11 is applied here, it continues with 12.
        if (_log.Contains(offer.Snapshot.At))
        {
            _commit = Math.Max(_commit, offer.Snapshot.At.Index);
        }

        if (IsUseful(offer.Snapshot) && offer.Repairs == _damaged is not null
            && (_fetch is not { } fetch || fetch.Snapshot != offer.Snapshot || fetch.From != leader.Disk)
            && _now.Clock >= _nextFetchAt)
        {
            _fetch = new(offer.Snapshot, leader.Disk, Done: false);
            Emit(new FetchSnapshot(leader.From, offer.Snapshot));
        }
    }

    /// <summary>Whether the snapshot has new entries, or can repair the damaged state without going back to an older one.</summary>
    private bool IsUseful(Snapshot snapshot) => _damaged is not null
        ? snapshot.At.Index >= _applied
        : snapshot.At.Index > _commit && !_log.Contains(snapshot.At);

    private void OnFetched(Guid id, bool done)
    {
        if (_fetch?.Snapshot.Id != id)
        {
            return;
        }

        _fetch = done ? _fetch with { Done = true } : null;
        _nextFetchAt = _now.Clock + (done ? TimeSpan.Zero : SnapshotRetryDelay);
    }

    /// <summary>
    /// Installs a fetched snapshot. Its sender must still be the leader now. No save may be in progress, because its entries would be
    /// missing from the new file.
    /// </summary>
    private void InstallWhenReady()
    {
        if (_fetch is not { Done: true } fetch)
        {
            return;
        }

        if (_role != Role.Follower || _leader is null || _leaderDisk != fetch.From || !IsUseful(fetch.Snapshot))
        {
            _fetch = null;
        }
        else if (_saves.OldestSince is null)
        {
            _ended = true;
            Emit(new InstallSnapshot(fetch.Snapshot, new(_term, _votedFor), KeepsLog: _log.Contains(fetch.Snapshot.At)));
        }
    }

    /// <param name="From">The disk of the leader that offered it.</param>
    /// <param name="Done">Whether the snapshot is complete, and can be installed.</param>
    private sealed record Fetch(Snapshot Snapshot, DiskId From, bool Done);
}
