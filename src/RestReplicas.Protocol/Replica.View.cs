namespace RestReplicas.Protocol;

public sealed partial class Replica
{
    /// <summary>
    /// No <see cref="Tick"/> is needed before this time (monotonic clock), unless there is another input: until then, a leader has no
    /// heartbeat to send, and a follower's leader is not overdue. Null: send ticks at the normal rate.
    /// </summary>
    public TimeSpan? QuietUntil =>
        _role == Role.Leader ? (_commit == _log.LastIndex && _followers.Values.All(HasCommitIndex) ? _heartbeatAt : null)
        : _role == Role.Follower && Silence <= MaxHeartbeatGap && !_leaderSuspect ? _leaderHeardAt + MaxHeartbeatGap
        : null;

    /// <summary>A view of the replica after the last step. It is the same object until the next step.</summary>
    public ReplicaView View => _view ??= new(
        Role: _role == Role.Follower && _configurations.InForce is not null && !IsVoter ? Role.Learner : _role,
        Term: _term,
        Leader: _leader,
        LeaderAddress: _leaderAddress,
        LeaderHeard: HasRecentLeader,
        Serving: Serving,
        Last: _log.Last,
        Saved: _saves.SavedIndex,
        Commit: _commit,
        Applied: _applied,
        Freshness: Serving && QuorumReading is { } reading ? new(reading, TimeSpan.Zero) : _role == Role.Leader ? null : _staleness.Best,
        Lease: CurrentLease,
        Configuration: _configurations.InForce,
        Followers: [.. _followers.Values.Select(ViewOf)],
        Refusal: _role == Role.Leader ? null : _yieldReason ?? _refusal ?? _stepDownReason,
        TransferTo: _transfer?.To,
        LeaderOverdue: _role != Role.Leader && Silence > MaxHeartbeatGap,
        Base: _log.Base,
        Damaged: _damaged,
        Disputed: _role == Role.Leader ? _disputedIndex : null,
        Low: StorageLow,
        StorageFull: StorageFull,
        Level: _configurations.LevelAt(_role == Role.Leader ? Math.Max(_applied, _noopIndex) : _applied),
        Unreadable: _role != Role.Leader && _leaderLevel > _options.MaxLevel ? _leaderLevel : null,
        Time: _role == Role.Leader ? _nextTime : _time,
        Ahead: _role == Role.Leader ? _ahead : TimeSpan.Zero,
        Machine: Machine,
        IsSlow: IsSlow,
        IsNetworkSlow: IsNetworkSlow,
        HoldsWrites: HoldsWrites,
        OutOfSpace: _outOfSpace);

    private FollowerView ViewOf(Progress follower) => new(
        follower.Name,
        follower.Disk,
        follower.Address,
        follower.Match,
        LastAnswerAgo: _now.Clock - follower.AnsweredAt,
        Counts: Counts(follower),
        Damaged: follower.Damaged,
        Low: follower.StorageLow,
        NeedsSnapshot: NeedsSnapshot(follower),
        Outstanding: follower.OutstandingCount,
        CanRead: CanRead(follower),
        IsWell: IsWell(follower));
}
