namespace RestReplicas.Protocol;

/// <summary>A leader's view of the snapshot from which one follower catches up.</summary>
internal sealed class SnapshotProgress
{
    /// <summary>
    /// The snapshot's index; null if there is no snapshot. The leader keeps later entries until the follower has caught up.
    /// </summary>
    public long? Index { get; private set; }

    /// <summary>
    /// Whether the follower needed a snapshot when it last replied. No snapshot is taken for a node that has left earlier.
    /// </summary>
    public bool IsAwaited { get; set; }

    /// <summary>The snapshot that the follower is fetching, from its last reply to a heartbeat.</summary>
    public SnapshotReceipt? Receiving { get; private set; }

    /// <summary>The last time when the follower got a new snapshot, more of a snapshot, or the entries after one.</summary>
    public TimeSpan AdvancedAt { get; set; }

    public void Use(long? index, TimeSpan now)
    {
        AdvancedAt = index == Index ? AdvancedAt : now;
        Index = index;
    }

    /// <summary>
    /// Records the follower's progress with a snapshot. Starting a new attempt is no progress, because that attempt may fail, too.
    /// </summary>
    public void RecordReceipt(SnapshotReceipt? receipt, TimeSpan now)
    {
        var hasAdvanced = Receiving is not null && receipt is not null && receipt != Receiving;
        AdvancedAt = hasAdvanced ? now : AdvancedAt;
        Receiving = receipt;
    }
}
