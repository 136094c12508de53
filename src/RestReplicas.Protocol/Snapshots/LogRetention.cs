namespace RestReplicas.Protocol;

/// <summary>Decides how much of its log a leader keeps for other nodes (PROTOCOL.md, Trimming and snapshots).</summary>
internal sealed class LogRetention(LocalState local, Followers followers, OwnSnapshot snapshot)
{
    private const long Nothing = long.MaxValue;

    /// <summary>
    /// The longest time for which the log is kept for a silent learner. After this time, the learner has probably been removed.
    /// </summary>
    private static readonly TimeSpan LongestAbsenceOfLearner = TimeSpan.FromHours(2);

    private readonly Dictionary<NodeName, (long Index, TimeSpan Since)> _absentLearners = [];
    private readonly TimeSpan _electedAt = local.Clock;
    private readonly long _baseAtElection = local.Log.Base;
    private readonly long _inherited = local.KeptAfter ?? Nothing;

    /// <summary>The learners that the leader has dropped lately; null if there are none.</summary>
    public IReadOnlyList<NodeName>? AbsentLearners => _absentLearners.Count == 0 ? null : [.. _absentLearners.Keys];

    /// <summary>The index after which the log is needed, as of the last <see cref="Update"/>.</summary>
    public long KeepAfter { get; private set; } = local.Log.Base;

    /// <summary>
    /// The trim bound for the receiver of a snapshot. It keeps as much log as the disk allows, and at least as much as for any follower.
    /// </summary>
    private long BoundForReceivers => Math.Min(local.Bounds.Hard, local.Bounds.Full);

    /// <summary>Returns the new <see cref="KeepAfter"/>.</summary>
    public long Update()
    {
        // Keep the log that the previous leader kept, until this leader knows which nodes need it.
        var inherited = local.Clock - _electedAt < local.Options.DiscoveryTime ? _inherited : Nothing;
        var keepAfter = Math.Max(BoundForReceivers, Math.Min(inherited, snapshot.RequestedIndex ?? Nothing));
        foreach (var follower in followers.All)
        {
            keepAfter = Math.Min(keepAfter, KeepFor(follower));
            _absentLearners.Remove(follower.Name);
        }

        foreach (var (name, (index, since)) in _absentLearners)
        {
            keepAfter = Math.Min(keepAfter, KeepForAbsent(index));
            if (local.Clock - since > LongestAbsenceOfLearner)
            {
                _absentLearners.Remove(name);
            }
        }

        KeepAfter = keepAfter;
        local.KeptAfter = keepAfter;
        return keepAfter;
    }

    /// <summary>Called when the leader stops sending to a silent learner.</summary>
    public void RecordAbsence(Progress learner) => _absentLearners[learner.Name] = (learner.ContinuesAfter, local.Clock);

    private long KeepFor(Progress follower)
    {
        if (!followers.IsRecent(follower))
        {
            return KeepForAbsent(follower.AnsweredAt is null ? _baseAtElection : follower.Match);
        }

        if (follower.Snapshot.Index is not { } index)
        {
            return follower.State == ProgressState.Snapshot ? Nothing : Math.Max(local.Bounds.Full, follower.Match);
        }

        var isAdvancing = local.Clock - follower.Snapshot.AdvancedAt < local.Options.SnapshotPin;
        var needed = followers.NeedsSnapshot(follower) ? index : follower.ContinuesAfter;
        return Math.Max(isAdvancing ? BoundForReceivers : local.Bounds.Full, needed);
    }

    /// <summary>
    /// Returns the index after which to keep the log for an absent node. Keeps nothing unless all entries that the node lacks can stay.
    /// </summary>
    private long KeepForAbsent(long index) => index >= Math.Max(local.Bounds.Away, local.Log.Base) ? index : Nothing;
}
