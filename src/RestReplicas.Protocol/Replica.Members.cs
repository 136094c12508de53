namespace RestReplicas.Protocol;

/// <summary>
/// Membership (PROTOCOL.md, Members). New nodes announce themselves, and the leader replicates to them as learners. Voters change one
/// at a time, by an entry that is in force when it is appended (dissertation §4.1).
/// </summary>
public sealed partial class Replica
{
    /// <summary>If a leader has this many followers, it adds no more learners.</summary>
    private const int MaxFollowers = 64;

    /// <summary>A node counts as caught up if it lacks at most this many entries: one batch, if they are small.</summary>
    private const long MaxCatchUpGap = 1024;

    private static readonly TimeSpan AnnounceInterval = TimeSpan.FromSeconds(2);

    private TimeSpan _announceAt;
    private int _announcements;

    /// <summary>A node without a leader sends its address to the voters that it knows, one at a time.</summary>
    private void Announce()
    {
        if (HasRecentLeader || _now.Clock < _announceAt || _now.Clock - _startedAt < _options.ElectionSilence)
        {
            return;
        }

        _announceAt = _now.Clock + (AnnounceInterval / 2) + _jitter.Next(AnnounceInterval / 2);
        var known = _options.Voters.Concat(_configurations.InForce?.Voters.Select(v => v.Name) ?? [])
            .Where(v => v != _options.Name).Distinct().ToList();
        if (known.Count > 0)
        {
            SendTo(known[_announcements++ % known.Count], new AnnounceRequest(Header, _options.Address));
        }
    }

    private void OnAnnounce(long correlation, Header sender)
    {
        if (_role == Role.Leader && sender.From != _options.Name)
        {
            AddFollower(sender);
        }

        Emit(new Reply(correlation, new AnnounceResponse(
            Header, _now.Wall, HasRecentLeader ? _leader : null, HasRecentLeader ? _leaderAddress : null)));
    }

    private void AddFollower(Header sender)
    {
        if (_followers.TryGetValue(sender.From, out var known))
        {
            if (known.Disk != sender.Disk)
            {
                known.ReplaceDisk(sender.Disk, _now.Clock, _log);
                known.MaxLevel = sender.MaxLevel;
            }
        }
        else if (_followers.Count < MaxFollowers || IsVoterOrReplacing(sender.From))
        {
            // Start with the last entry, not after it: sending it shows whether the logs differ.
            _followers.Add(sender.From, new(sender.From, _log.LastIndex, _now.Clock, _options.DigestEvery) { MaxLevel = sender.MaxLevel });
        }
    }

    /// <summary>Whether the node is a voter, or one whose disk is being replaced. Such a node is added even if there are too many learners.</summary>
    private bool IsVoterOrReplacing(NodeName name) =>
        _configurations.InForce is { } configuration && (configuration.Find(name) is not null || configuration.Replacing.Contains(name));

    /// <summary>If the reply names the leader, announces this node to it immediately.</summary>
    private void OnAnnounceResponse(AnnounceResponse response)
    {
        if (response.Leader is { } leader && leader != response.Header.From && leader != _options.Name && !HasRecentLeader)
        {
            SendTo(leader, new AnnounceRequest(Header, _options.Address));
        }
    }

    private void OnChangeVoters(ChangeVoters change)
    {
        if (change.Votes && Serving && IsVoterWithItsDisk(change.Name))
        {
            // Nothing is appended. The position is in this leader's term, and the node votes once that position is committed.
            Emit(new ConfigurationChanged(PositionAt(Math.Max(_commit, _configurations.LastIndex))));
            return;
        }

        if (RefusalReason(change) is { } why)
        {
            Emit(new ConfigurationRefused(why));
            return;
        }

        var configuration = _configurations.InForce!;
        Emit(new ConfigurationChanged(Change(change.Votes
            ? configuration.With(new(change.Name, _followers[change.Name].Disk!.Value))
            : configuration.Without(change.Name))));
    }

    /// <summary>
    /// Raises the level if all voters and learners can read it: learners copy the log, too, and may become voters. A new leader knows all
    /// learners only after <see cref="ReplicaOptions.LearnerTimeout"/>.
    /// </summary>
    private void OnRaiseLevel()
    {
        var configuration = _configurations.InForce;
        var late = _followers.Values.FirstOrDefault(f => !HasConfirmedLevel(f, _options.MaxLevel));
        var why = ChangeRefusal ?? late switch
        {
            _ when configuration!.Level >= _options.MaxLevel => $"The cluster is at level {configuration.Level}, the newest that this node knows.",
            _ when _now.Clock - _leaderSince < _options.LearnerTimeout =>
                $"This node has led for less than {_options.LearnerTimeout.TotalSeconds:0} s, so it may not know all nodes yet. Try again after that.",
            { AnsweredAt: not null } old when old.MaxLevel < _options.MaxLevel => $"{old.Name} runs a release that reads levels up to {old.MaxLevel}. Upgrade it first.",
            { } silent => $"{silent.Name} does not answer, so it is not known which levels it can read.",
            null => null,
        };
        Emit(why is null ? new ConfigurationChanged(Change(configuration! with { Level = _options.MaxLevel })) : new ConfigurationRefused(why));
    }

    private Position Change(ClusterConfiguration configuration) => AppendAsLeader(EntryKind.Configuration, [configuration.Encode()]);

    /// <summary>Why no change of the configuration is possible now; null if a change is possible.</summary>
    private string? ChangeRefusal =>
        !Serving || _transfer is not null ? "This node does not lead, or is handing leadership over."
        : _configurations.LastIndex > _commit ? "Another change of voters or of the level is under way."
        : null;

    /// <summary>
    /// Whether the follower's reply to a recent message says that it can read the level. The reply still holds, because a rollback to an older
    /// release takes longer than <c>QuorumTimeout</c>.
    /// </summary>
    private bool HasConfirmedLevel(Progress follower, int level) =>
        follower.MaxLevel >= level && _now.Clock - follower.AnsweredSentAt?.Clock < _options.QuorumTimeout;

    /// <summary>Whether the follower can read this log, as far as this leader knows.</summary>
    private bool CanRead(Progress follower) => follower.MaxLevel >= (_configurations.InForce?.Level ?? ClusterLevel.First);

    /// <summary>Whether the node is a voter, and is not known to have another disk than the one that votes.</summary>
    private bool IsVoterWithItsDisk(NodeName name) =>
        _configurations.InForce!.Find(name) is { } voter && (_followers.GetValueOrDefault(name)?.Disk ?? voter.Disk) == voter.Disk;

    /// <summary>Why a change of voters is impossible now; null if it is possible.</summary>
    private string? RefusalReason(ChangeVoters change)
    {
        if (ChangeRefusal is { } busy)
        {
            return busy;
        }

        var configuration = _configurations.InForce!;
        var follower = _followers.GetValueOrDefault(change.Name);
        if (!change.Votes)
        {
            return change.Name == _options.Name ? $"{change.Name} leads; hand leadership over first (POST /cluster/transfer)."
                : configuration.Find(change.Name) is null && !configuration.Replacing.Contains(change.Name) ? $"{change.Name} is not a voter."
                : !HasLiveMajority(configuration.Without(change.Name)) ? "Too few of the remaining voters are alive."
                : null;
        }

        if (configuration.Find(change.Name) is not null)
        {
            return $"{change.Name} votes with another disk; remove that voter first.";
        }

        return follower is not null && !CanRead(follower) ? $"{change.Name} runs a release that reads levels up to {follower.MaxLevel}, and the cluster is at level {configuration.Level}. Upgrade it first."
            : follower is null || !IsCaughtUp(follower) ? $"{change.Name} has not caught up as a learner."
            : !HasLiveMajority(configuration.With(new(change.Name, follower.Disk!.Value))) ? "Too few of the voters would be alive."
            : null;
    }

    /// <summary>
    /// Whether a node may become a voter: it can read this log, has all entries from before this leader's term, and lacks at most
    /// <see cref="MaxCatchUpGap"/> entries. A node with a copy of another voter's data directory has that voter's disk id, so it is never accepted.
    /// </summary>
    private bool IsCaughtUp(Progress follower) =>
        follower.Disk is { } disk
        && !_configurations.InForce!.Voters.Any(v => v.Disk == disk && v.Name != follower.Name)
        && !follower.LostEntries
        && HasConfirmedLevel(follower, _configurations.InForce.Level)
        && follower.Match >= _noopIndex
        && _log.LastIndex - follower.Match <= MaxCatchUpGap;

    /// <summary>Whether a majority of these voters, including this node, has replied recently.</summary>
    private bool HasLiveMajority(ClusterConfiguration configuration) =>
        configuration.Voters.Count(v => IsSelf(v)
            || (_followers.TryGetValue(v.Name, out var follower) && follower.Disk == v.Disk && !follower.LostEntries
                && _now.Clock - follower.AnsweredAt < _options.QuorumTimeout)) >= configuration.Majority;

    /// <summary>
    /// Removes learners that have been silent for too long. If a voter's disk was exchanged or has lost entries, removes that disk from the
    /// configuration, and adds the new one later.
    /// </summary>
    private void CheckMembers()
    {
        var configuration = _configurations.InForce!;
        foreach (var gone in _followers.Values.Where(f =>
            configuration.Find(f.Name) is null && _now.Clock - f.HeardAt > _options.LearnerTimeout).ToList())
        {
            _followers.Remove(gone.Name);
        }

        if (_options.ReplaceAfter is not { } timeout || !Serving || _transfer is not null || _configurations.LastIndex > _commit)
        {
            return;
        }

        foreach (var follower in _followers.Values)
        {
            if (NextReplacementStep(follower, configuration, timeout) is { } next && HasLiveMajority(next))
            {
                Change(next);
                return;
            }
        }
    }

    /// <summary>The next configuration for replacing a follower's disk; null if there is nothing to do.</summary>
    private ClusterConfiguration? NextReplacementStep(Progress follower, ClusterConfiguration configuration, TimeSpan timeout)
    {
        return configuration.Find(follower.Name) switch
        {
            var voter when follower.LostEntries && voter?.Disk == follower.Disk => configuration.Without(follower.Name, replacing: true),
            _ when !IsCaughtUp(follower) => null,
            _ when configuration.Replacing.Contains(follower.Name) && !_configurations.HasNamed(follower.Name, follower.Disk!.Value) =>
                configuration.With(new(follower.Name, follower.Disk!.Value)),
            { } voter when voter.Disk != follower.Disk && _now.Clock - follower.DiskSince > timeout => configuration.Without(follower.Name, replacing: true),
            _ => null,
        };
    }

    /// <summary>
    /// Quarantines this disk if a committed configuration has removed it so that another one can replace it. The node then continues with a new disk
    /// (PROTOCOL.md, Members).
    /// </summary>
    private void QuarantineReplacedDisk()
    {
        if (_configurations.Replaces(_options.Name, _disk, _commit))
        {
            _ended = true;
            Emit(new QuarantineDisk("the cluster has replaced this disk, because it lost acknowledged entries or was offline for too long"));
        }
    }
}
