namespace RestReplicas.Protocol;

public sealed partial class Replica
{
    private ReplicaView? _view;

    /// <summary>
    /// No <see cref="Tick"/> is needed before this time (monotonic clock), unless there is another input: until then, a leader has no
    /// heartbeat to send, and a follower's leader is not overdue. Null: send ticks at the normal rate.
    /// </summary>
    public TimeSpan? QuietUntil => Role switch
    {
        Role.Leader when _leader!.IsQuiet => _leader.HeartbeatAt,
        Role.Follower => _contact?.QuietUntil,
        _ => null,
    };

    /// <summary>The time when a delayed message needs <see cref="DelayEnded"/>, or any other input; null if none is delayed.</summary>
    public TimeSpan? DelayedUntil => _leader?.DelayedUntil;

    /// <summary>Whether this replica leads. This is cheaper than reading the role from <see cref="View"/>.</summary>
    public bool IsLeader => _leader is not null;

    /// <summary>A view of the replica after the last step. It is the same object until the next step.</summary>
    public ReplicaView View => _view ??= CreateView(confirmation: _leader is null ? null : FreshnessOf(_leader));

    /// <param name="confirmation">A leader's own staleness bound. Until it has one, its bound from before the election holds.</param>
    private ReplicaView CreateView(StalenessBound? confirmation) => new(
        Role: Role == Role.Follower && _local.Configurations.InForce is not null && !_local.IsVoter ? Role.Learner : Role,
        Term: _local.Term,
        Leader: LeaderOfTerm?.Name,
        LeaderAddress: LeaderOfTerm?.Address,
        LeaderHeard: HasRecentLeader,
        Serving: _leader?.Serving ?? false,
        Last: Log.Last,
        Saved: Saves.SavedIndex,
        Commit: _local.Commit,
        Applied: _local.Applied,
        Freshness: confirmation ?? _staleness.Best,
        Lease: _lease.View(leads: _leader is not null),
        Configuration: _local.Configurations.InForce,
        Followers: _leader is null ? [] : [.. _leader.Followers.All.Select(follower => ViewOf(_leader, follower))],
        Refusal: _leader is null ? _yieldReason ?? _candidacy.LastFailure ?? _candidacy.StepDownReason : null,
        TransferTo: _leader?.Transfer?.To,
        LeaderOverdue: _leader is null && (_contact?.IsOverdue ?? true),
        Base: Log.Base,
        Damaged: _local.Integrity.Damage,
        Disputed: _leader is null ? null : _local.Integrity.DisputedIndex,
        Low: _local.Machine.IsStorageLow,
        StorageFull: _leader?.IsStorageFull ?? false,
        Level: _local.Configurations.LevelAt(Math.Max(_local.Applied, _leader?.NoopIndex ?? 0)),
        Unreadable: _contact?.Level > Options.MaxLevel ? _contact.Level : null,
        Time: _leader?.Clock.Time ?? _local.Time,
        Ahead: _leader?.Clock.Ahead ?? TimeSpan.Zero,
        Machine: _local.Machine.Report,
        IsSlow: _local.Machine.IsSlow,
        IsNetworkSlow: _leader?.Slowness.IsNetworkSlow ?? false,
        HoldsWrites: _leader?.HoldsWrites ?? false,
        OutOfSpace: _local.Machine.IsOutOfSpace,
        HeldWork: _leader?.HeldWork ?? IoWork.None,
        IsDiskLimit: _local.Machine.IsDiskLimit,
        SnapshotObstacle: _leader is null ? _fetchObstacle : _snapshot.Obstacle,
        AbsentLearners: _leader?.Retention.AbsentLearners,
        Confirmation: confirmation,
        IsConfigurationCommitted: _local.Configurations.LastIndex <= _local.Commit,
        AwaitsRaise: _local.Applied > 0 && _local.Configurations.LevelAt(_local.Applied) < Options.MinLevel,
        Unserved: HasRecentLeader && _contact?.Level < Options.MinLevel ? _contact.Level : null);

    /// <summary>
    /// Returns the leader's staleness bound. A serving leader has all that was acknowledged when it sent the messages that a majority has
    /// answered.
    /// </summary>
    private static StalenessBound? FreshnessOf(Leader leader) =>
        leader.Serving && leader.Followers.QuorumReading is { } reading ? new(reading, TimeSpan.Zero) : null;

    private FollowerView ViewOf(Leader leader, Progress follower) => new(
        follower.Name,
        follower.Disk,
        follower.Address,
        follower.Match,
        LastAnswerAgo: Clock - follower.AnsweredAt,
        Counts: leader.Followers.Counts(follower),
        Damaged: follower.Report.Damaged,
        Low: follower.Report.Low,
        NeedsSnapshot: leader.Followers.NeedsSnapshot(follower),
        Outstanding: follower.OutstandingCount,
        CanRead: leader.Followers.CanRead(follower),
        IsWell: leader.Slowness.IsWell(follower),
        RoundTrip: follower.RoundTrip);
}
