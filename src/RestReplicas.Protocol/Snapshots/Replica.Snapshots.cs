namespace RestReplicas.Protocol;

/// <summary>Trims the log, and fetches and installs the snapshots that a leader offers (PROTOCOL.md, Trimming and snapshots).</summary>
public sealed partial class Replica
{
    private Fetch? _fetch;
    private TimeSpan _nextFetchAt;
    private long _fetchProgress;
    private SnapshotObstacle _fetchObstacle;

    private SnapshotReceipt? Receipt => _fetch is null ? null : new(_fetch.Snapshot.At.Index, _fetchProgress);

    /// <summary>Trims the entries that no other node needs. A follower keeps what its leader keeps, as far as its disk allows.</summary>
    private void TrimLog()
    {
        var bounds = _local.Bounds;
        var keepAfter = _leader?.Retention.Update() ?? Math.Max(bounds.Spare, _local.KeptAfter ?? bounds.Full);
        _snapshot.DropIfUnused(leads: _leader is not null);
        var through = Math.Min(_local.Applied, Math.Min(bounds.Idle, keepAfter));
        if (through > Log.Base)
        {
            Log.Trim(through);
            _local.Configurations.Trim(through);
            Emit(new Trim(through));
        }
    }

    private void OnSnapshotTaken(Snapshot snapshot)
    {
        Ensure.That(Log.Contains(snapshot.At) && snapshot.At.Index <= _applyRequested, "a snapshot holds what is applied here");
        if (_snapshot.OnTaken(snapshot))
        {
            _leader?.KeepLogForSnapshots();
        }
    }

    private void FollowSnapshots(AppendRequest append)
    {
        if (append.Entries.Count == 0)
        {
            _local.KeptAfter = append.KeepAfter ?? long.MaxValue;
        }

        if (_fetch?.IsValidUnder(append.Header) == false)
        {
            DropFetch();
        }

        if (append.Offer is { } offer)
        {
            OnOffer(append.Header, offer);
        }
        else if (_fetch is null && _fetchObstacle != SnapshotObstacle.None && CatchesUpWith(append))
        {
            DropFetch();
        }
    }

    private bool CatchesUpWith(AppendRequest append) =>
        append.Entries.Count > 0 && Log.Contains(append.Previous) && !_local.Integrity.IsDamaged;

    private void DropFetch()
    {
        _fetch = null;
        _fetchObstacle = SnapshotObstacle.None;
        Emit(new DropFetch());
    }

    private void RecordFetchProgress(long progress)
    {
        if (progress != _fetchProgress && _fetch is not null)
        {
            _fetchObstacle = SnapshotObstacle.None;
        }

        _fetchProgress = progress;
    }

    /// <summary>Fetches an offered snapshot if it is useful and not already being fetched.</summary>
    private void OnOffer(Header leader, SnapshotOffer offer)
    {
        // If this log contains the snapshot's last entry, commit it: a snapshot contains only committed entries. Otherwise the leader
        // could be stuck. Example: this log ends at 12, but the leader got only the acknowledgement of 8, and has trimmed its log up to 10.
        // So it cannot send a batch from 9 on, and a snapshot at 11 has nothing new. When the leader hears that 11 is applied here, it
        // continues with 12.
        if (Log.Contains(offer.Snapshot.At))
        {
            _local.CommitThrough(offer.Snapshot.At.Index);
        }

        var isFetched = _fetch?.Snapshot == offer.Snapshot;
        if (IsUseful(offer.Snapshot) && offer.Repairs == _local.Integrity.IsDamaged && !isFetched && Clock >= _nextFetchAt)
        {
            _fetch = new(offer.Snapshot, leader, offer.MajorityAgrees, Done: false);
            Emit(new FetchSnapshot(leader.From, offer.Snapshot));
        }
    }

    /// <summary>Whether the snapshot has new entries, or can repair the damaged state without going back to an older one.</summary>
    private bool IsUseful(Snapshot snapshot) => _local.Integrity.IsDamaged
        ? snapshot.At.Index >= _local.Applied
        : snapshot.At.Index > _local.Commit && !Log.Contains(snapshot.At);

    private void OnFetched(Guid id, bool done)
    {
        if (_fetch?.Snapshot.Id != id)
        {
            return;
        }

        _fetch = done ? _fetch with { Done = true } : null;
        _fetchObstacle = done ? SnapshotObstacle.None : SnapshotObstacle.NotFetched;
        _nextFetchAt = Clock + (done ? TimeSpan.Zero : OwnSnapshot.RetryDelay);
    }

    /// <summary>
    /// Installs a fetched snapshot while this node follows a leader. No save may be in progress, because its entries would be missing from
    /// the new file.
    /// </summary>
    private void InstallWhenReady()
    {
        if (_fetch is not { Done: true } fetch)
        {
            return;
        }

        if (_leader is not null || !IsUseful(fetch.Snapshot))
        {
            DropFetch();
        }
        else if (KnownLeader is not null && _local.Saves.OldestSince is null)
        {
            _ended = true;
            Emit(new InstallSnapshot(fetch.Snapshot, new(_local.Term, _local.VotedFor), KeepsLog: Log.Contains(fetch.Snapshot.At)));
        }
    }

    /// <param name="Sender">The leader that offered the snapshot.</param>
    /// <param name="MajorityAgrees">See <see cref="SnapshotOffer.MajorityAgrees"/>.</param>
    /// <param name="Done">Whether the snapshot is complete, and can be installed.</param>
    private sealed record Fetch(Snapshot Snapshot, Header Sender, bool MajorityAgrees, bool Done)
    {
        /// <summary>
        /// Whether the snapshot can be installed under this leader. Committed state is valid under every later leader, but a snapshot that
        /// no majority has confirmed may be damaged.
        /// </summary>
        public bool IsValidUnder(Header leader) => leader.Cluster == Sender.Cluster && (MajorityAgrees || leader.Disk == Sender.Disk);
    }
}
