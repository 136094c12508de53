namespace RestReplicas.Protocol;

/// <summary>The leader: appends, replicates and commits entries (PROTOCOL.md, Staying leader and Replicating).</summary>
public sealed partial class Replica
{
    private readonly Dictionary<NodeName, Progress> _followers = [];
    private TimeSpan _leaderSince;

    /// <summary>The previous leader ordered the campaign, so this leader started without a lease. It must acquire one within <c>CampaignLimit</c>.</summary>
    private bool _campaignOrdered;
    private TimeSpan _heartbeatAt;
    private TimeSpan _lastActivity;
    private bool _idle;
    private long _noopIndex;
    private string? _stepDownReason;

    /// <summary>The cluster's time: the latest timestamp in the log, extrapolated since it was appended here. It keeps timestamps from decreasing.</summary>
    private ClusterTime _time;
    private ClusterTime _nextTime;
    private TimeSpan _ahead;

    /// <summary>Whether this node accepts writes and reads. Before its noop is applied, a leader does not know what is committed.</summary>
    private bool Serving => _role == Role.Leader && _applied >= _noopIndex && _damaged is null && IsVoter;

    /// <summary>
    /// Whether the configuration in force contains this disk. A leader can be a non-voter: it may have campaigned before the change that removed it
    /// was committed.
    /// </summary>
    private bool IsVoter => _configurations.InForce?.Names(_options.Name, _disk) ?? false;

    /// <summary>Whether a save takes so long that it counts as failed. Then this node neither leads nor campaigns.</summary>
    private bool SaveHangs => _saves.OldestSince is { } since && _now.Clock - since > _options.SaveLimit;

    private void BecomeLeader(Campaign campaign)
    {
        _role = Role.Leader;
        _campaign = null;
        _leader = _options.Name;
        _leaderDisk = _disk;
        _leaderAddress = _options.Address;
        _leaderHeardAt = null;
        _refusal = null;
        _stepDownReason = null;
        _logBehindCount = 0;
        _campaignFactor = 1;
        _leaderSince = _now.Clock;
        _campaignOrdered = campaign.Ordered;
        _heartbeatAt = _now.Clock;
        EndIdle();
        _noopIndex = _log.LastIndex + 1;
        _followers.Clear();
        foreach (var voter in campaign.Voters.Where(v => v != _options.Name))
        {
            // A voter can read the log, so it supports at least the cluster's level.
            var follower = new Progress(voter, _noopIndex, _now.Clock, _options.DigestEvery) { MaxLevel = campaign.Configuration?.Level ?? ClusterLevel.First };
            if (campaign.Granted.TryGetValue(voter, out var ballot))
            {
                follower.SetDisk(ballot.Disk, _now.Clock);
                follower.Wall = new(ballot.Wall, _now.Clock, RoundTrip: TimeSpan.Zero);
                follower.MaxLevel = ballot.MaxLevel;
            }

            _followers.Add(voter, follower);
        }

        // When the cluster is bootstrapped, its first configuration serves as the noop.
        var bootstrap = campaign.Configuration is null
            ? new ClusterConfiguration(_newClusterId, [.. campaign.Voters.Select(v => new Voter(v, campaign.Granted[v].Disk))])
            {
                Level = campaign.Granted.Values.Min(ballot => ballot.MaxLevel),
            }
            : null;
        AppendAsLeader(bootstrap is null ? EntryKind.Noop : EntryKind.Configuration, [bootstrap?.Encode() ?? default]);
        CompareClocks();
    }

    // Step 3 of PROTOCOL.md, The life of a write: append the commands and save them. Replicate sends them.
    private void OnPropose(Propose proposal)
    {
        var isDisplaced = proposal.OnlyAt is { } required && required != new Position(_term, _log.LastIndex + 1);
        if (!Serving || HoldsWrites || isDisplaced)
        {
            Emit(new NotProposed());
            return;
        }

        EndIdle();
        var first = AppendAsLeader(EntryKind.Command, proposal.Payloads);
        if (proposal.ToAll)
        {
            foreach (var follower in _followers.Values)
            {
                follower.RequiredIndex = _log.LastIndex;
            }
        }

        Emit(new Proposed(first, proposal.Payloads.Count));
    }

    /// <summary>Returns to the normal heartbeat interval, because a write or read has arrived.</summary>
    private void EndIdle()
    {
        (_lastActivity, _idle) = (_now.Clock, false);
        if (_heartbeatAt - _now.Clock > _options.Heartbeat)
        {
            _heartbeatAt = _now.Clock + _options.Heartbeat;
        }
    }

    /// <summary>Heartbeats may be less frequent: there are no requests, and every follower is healthy and up to date.</summary>
    private bool IsIdle => _now.Clock - _lastActivity >= _options.ElectionSilence
        && _followers.Values.All(f => f.Match == _log.LastIndex && f.Applied == _log.LastIndex && !f.Damaged && !f.StorageLow);

    private Position AppendAsLeader(EntryKind kind, IReadOnlyList<ReadOnlyMemory<byte>> payloads)
    {
        var first = new Position(_term, _log.LastIndex + 1);
        var timestamp = Timestamp();
        _nextTime = new(timestamp, _now.Clock); // the clocks may have been set forward since the last heartbeat
        var entries = new Entry[payloads.Count];
        for (var i = 0; i < entries.Length; i++)
        {
            Ensure.That(payloads[i].Length <= _options.MaxEntryBytes, "an entry fits into a message");
            entries[i] = Entry.Create(new(_term, first.Index + i), kind, timestamp, payloads[i]);
            AppendToLog(entries[i]);
        }

        RequestSave(hard: false, removeFrom: null, entries);
        return first;
    }

    /// <summary>
    /// The timestamp for new entries: the median of the voters' clocks, so that one wrong clock of three cannot set it. If <see cref="_time"/> is
    /// later, that is used instead (PROTOCOL.md, The life of a write).
    /// </summary>
    private long Timestamp() => _options.StopsTime ? _time.Milliseconds : Math.Max(_time.At(_now.Clock), MedianWall() ?? 0);

    /// <summary>
    /// The lower median of the voters' wall clocks, each extrapolated from the follower's last reply. Old replies are ignored, because the clock
    /// may have been corrected since. Null without recent replies from a majority.
    /// </summary>
    private long? MedianWall()
    {
        List<long> walls = [_now.Wall];
        foreach (var follower in _followers.Values)
        {
            if (follower.Wall is { } told && _now.Clock - told.ReceivedAt < _options.QuorumTimeout && Counts(follower))
            {
                walls.Add(told.EstimateAt(_now));
            }
        }

        walls.Sort();
        return walls.Count < _configurations.InForce?.Majority ? null : walls[(walls.Count - 1) / 2];
    }

    private void CompareClocks()
    {
        _nextTime = new(Timestamp(), _now.Clock);
        _ahead = MedianWall() is { } wall ? TimeSpan.FromMilliseconds(_nextTime.Milliseconds - wall) : _ahead;
    }

    /// <summary>Whether the follower counts for majorities.</summary>
    private bool Counts(Progress follower) =>
        !follower.LostEntries && follower.Disk is { } disk && (_configurations.InForce?.Names(follower.Name, disk) ?? true);

    /// <summary>The highest value that a majority of the voters has reached.</summary>
    /// <param name="own">This node's value.</param>
    /// <param name="nothing">The value of voters that do not count, or are unknown.</param>
    /// <param name="reached">The value of a follower.</param>
    private T ReachedByMajority<T>(T own, T nothing, Func<Progress, T> reached)
        where T : IComparable<T>
    {
        return _configurations.InForce!.ReachedByMajority(voter =>
            IsSelf(voter) ? own
            : _followers.TryGetValue(voter.Name, out var follower) && follower.Disk == voter.Disk && !follower.LostEntries
                ? reached(follower)
                : nothing);
    }

    /// <summary>Compares name and disk, so that a node with a copied data directory does not count as the original.</summary>
    private bool IsSelf(Voter voter) => voter.Disk == _disk && voter.Name == _options.Name;

    private void OnAppendResponse(ResponseReceived received, AppendResponse response)
    {
        if (_role == Role.Leader && _followers.TryGetValue(received.From, out var follower))
        {
            if (follower.HandleResponse(received.Sequence, response, _log, _now))
            {
                CompareDigests(follower);
            }
        }
    }

    /// <summary>Runs after every step: commits what a majority has saved, confirms reads, and sends new entries.</summary>
    private void Replicate()
    {
        // Step 6 of PROTOCOL.md, The life of a write. A leader commits only entries of its own term by counting (dissertation §3.6.2).
        var reached = ReachedByMajority(_saves.SavedIndex, 0L, f => f.Match);
        if (reached > _commit && _log.TermAt(reached) == _term)
        {
            _commit = reached;
        }

        ConfirmReads();
        OrderTransfer();
        foreach (var follower in _followers.Values)
        {
            if (HasBatchFor(follower) && !CanDelayBatch(follower))
            {
                SendAppend(follower, PositionAt(follower.Next - 1), through: _log.LastIndex);
            }
        }
    }

    /// <summary>
    /// Whether there are entries that can be sent now. A follower low on storage gets no entries while a majority has space. A follower that cannot
    /// read the log's level never gets any.
    /// </summary>
    private bool HasBatchFor(Progress follower) =>
        !follower.BatchUnderWay && !follower.BackingOff && follower.Next <= _log.LastIndex && follower.Next > _log.Base
        && (!follower.StorageLow || StorageFull) && CanRead(follower);

    /// <summary>
    /// Whether new entries for this follower can wait. They go immediately only to the fastest followers that a majority needs, and to the others in
    /// larger, less frequent batches. That costs all nodes less (<em>thrifty</em>: Moraru et al., There Is More Consensus in Egalitarian Parliaments,
    /// SOSP 2013). If one of the fastest fails, another follower soon takes its place.
    /// </summary>
    private bool CanDelayBatch(Progress follower) =>
        follower.CaughtUpAt is { } fedAt && _now.Clock - fedAt < _options.SpareBatchEvery
        && follower.Match >= follower.RequiredIndex
        && _followers.Values.Count(f => Counts(f) && f.IsAheadOf(follower)) >= RequiredFollowers;

    /// <summary>The number of followers that the leader needs for a majority.</summary>
    private int RequiredFollowers => _configurations.InForce!.Majority - (IsVoter ? 1 : 0);

    private void Heartbeat(Progress follower)
    {
        if (follower.CanSend)
        {
            SendAppend(follower, PositionAt(follower.Match), through: 0);
        }
    }

    /// <summary>
    /// Sends a batch or a heartbeat. A message has an echo only if this node is serving, because its commit index must cover all
    /// acknowledged writes (PROTOCOL.md, Reading).
    /// </summary>
    private void SendAppend(Progress follower, Position previous, long through)
    {
        var quorumAge = QuorumReading is { } reading ? _now.Since(reading) : null;
        Echo? echo = Serving && quorumAge is { } age && follower.Stamp is { } stamp ? new(stamp, age) : null;
        var batch = through > previous.Index;
        var sequence = SendTo(
            follower.Name,
            new AppendRequest(
                Header, _options.Address, previous, [], _commit, echo, _token, batch ? null : OfferTo(follower), batch ? null : follower.DigestMismatch, _idle),
            batch ? through : 0);
        follower.Sent(sequence, _now, batch ? through : 0);
        follower.SentCommit = Math.Max(follower.SentCommit, Math.Min(_commit, batch ? through : previous.Index));
    }

    /// <summary>When this leader sent the newest messages that a majority has answered; null if no majority has answered in this term.</summary>
    private ClockReading? QuorumReading
    {
        get
        {
            var clock = ReachedByMajority(_now.Clock, TimeSpan.MinValue, f => f.AnsweredSentAt?.Clock ?? TimeSpan.MinValue);
            return clock == TimeSpan.MinValue ? null
                : clock == _now.Clock ? _now
                : _followers.Values.First(f => f.AnsweredSentAt?.Clock == clock).AnsweredSentAt;
        }
    }

    private void TickLeader()
    {
        var heard = QuorumReading is { } reading && reading.Clock > _leaderSince ? reading.Clock : _leaderSince;
        if (_now.Clock - heard >= _options.QuorumTimeout)
        {
            BecomeFollower(_term, $"no majority answered for {_options.QuorumTimeout.TotalMilliseconds:0} ms");
        }
        else if (SaveHangs)
        {
            OrderCampaign();
            BecomeFollower(_term, $"a save took more than {_options.SaveLimit.TotalMilliseconds:0} ms");
        }
        else if (_transfer is { } transfer && _now.Clock >= transfer.Until)
        {
            _transfer = null;
        }
        else if (_now.Clock >= _heartbeatAt)
        {
            _idle = IsIdle;
            _heartbeatAt = _now.Clock + (_idle ? _options.QuietHeartbeat : _options.Heartbeat);
            CompareClocks();
            CheckMembers();
            VerifyOwnDigest();
            CheckSnapshots();
            HandOverIfSick();
            CheckNetwork();
            foreach (var follower in _followers.Values)
            {
                follower.BackingOff = false;
                Heartbeat(follower);
            }
        }
        else
        {
            SendCommitIndex();
        }
    }

    /// <summary>Sends a new commit index to followers that get no batch, so that they apply it before the next heartbeat.</summary>
    private void SendCommitIndex()
    {
        foreach (var follower in _followers.Values)
        {
            if (!HasCommitIndex(follower))
            {
                Heartbeat(follower);
            }
        }
    }

    /// <summary>Whether a message with the current commit index was sent to the follower, or a batch will soon bring it.</summary>
    private bool HasCommitIndex(Progress follower) =>
        follower.BatchUnderWay || HasBatchFor(follower) || follower.SentCommit >= Math.Min(_commit, follower.Match);

    private void LeaveLeadership(string why)
    {
        if (Serving && QuorumReading is { } reading)
        {
            _staleness.Improve(new(reading, TimeSpan.Zero));
        }

        if (_transfer?.MachineTrouble is not null)
        {
            StandBack();
        }

        _stepDownReason = _transfer?.MachineTrouble ?? why;
        _transfer = null;
        _sickSince = null;
        _networkSlowSince = null;
        _followers.Clear();
        _leader = null;
        _leaderAddress = null;
        // Let others campaign first: a leader that cannot reach the voters may still reach Redis, and would block them with its lease.
        _campaignAt = _now.Clock + (_options.ElectionSilence / 2) + _jitter.Next(_options.ElectionSilence / 2);
    }
}
