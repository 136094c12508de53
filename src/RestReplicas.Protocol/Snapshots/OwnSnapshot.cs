namespace RestReplicas.Protocol;

/// <summary>The snapshot that this node has taken for its followers. It outlasts a term, and so does a request for one.</summary>
internal sealed class OwnSnapshot(LocalState local)
{
    /// <summary>The delay after a snapshot could not be taken or fetched. Causes such as a full disk do not vanish immediately.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private TimeSpan _nextRequestAt;
    private TimeSpan _neededAt;

    public SnapshotObstacle Obstacle { get; private set; }

    /// <summary>This node's latest snapshot; null if there is none.</summary>
    public Snapshot? Last { get; private set; }

    /// <summary>The applied index when the snapshot that is being taken was requested; null if none is being taken.</summary>
    public long? RequestedIndex { get; private set; }

    public void Request()
    {
        if (!local.Integrity.IsDamaged && RequestedIndex is null && local.Clock >= _nextRequestAt)
        {
            Obstacle = Last?.At.Index < local.Log.Base ? SnapshotObstacle.Outrun : Obstacle;
            Last = null;
            RequestedIndex = local.Applied;
            local.Emit(new TakeSnapshot());
        }
    }

    /// <summary>Called while a follower needs a snapshot.</summary>
    public void RecordNeed() => _neededAt = local.Clock;

    /// <summary>
    /// Drops the snapshot if no node needs it. A former leader keeps its snapshot for a receiver, while its successor keeps the log after
    /// the snapshot.
    /// </summary>
    public void DropIfUnused(bool leads)
    {
        var unneededFor = local.Clock - _neededAt;
        var isUnused = leads
            ? unneededFor > local.Options.DiscoveryTime
            : unneededFor > local.Options.SnapshotPin || local.KeptAfter > Last?.At.Index;
        if (!isUnused)
        {
            return;
        }

        Obstacle = SnapshotObstacle.None;
        if (Last is not null)
        {
            Last = null;
            local.Emit(new DropSnapshot());
        }
    }

    public void OnNotTaken()
    {
        Obstacle = SnapshotObstacle.NotTaken;
        RequestedIndex = null;
        _nextRequestAt = local.Clock + RetryDelay;
    }

    /// <summary>Records a new snapshot. Returns false if the snapshot shows that the state is damaged.</summary>
    public bool OnTaken(Snapshot snapshot)
    {
        RequestedIndex = null;
        if (local.Integrity.Digests.At(snapshot.At.Index) is { } then && then.Version == snapshot.Digest.Version && then != snapshot.Digest)
        {
            local.Integrity.MarkDamaged($"its digest at index {snapshot.At.Index} has changed");
            return false;
        }

        Obstacle = Obstacle == SnapshotObstacle.Outrun ? Obstacle : SnapshotObstacle.None;
        Last = snapshot;
        return true;
    }
}
