namespace RestReplicas.Protocol;

/// <summary>Followers: append the leader's entries, vote, and detect that the leader has failed.</summary>
public sealed partial class Replica
{
    /// <summary>After this many intervals of silence, the follower probes the leader's port (PROTOCOL.md, Becoming leader).</summary>
    private const double MissedHeartbeats = 2.5;

    /// <summary>The heartbeat interval that the leader announced in its last message.</summary>
    private TimeSpan ExpectedHeartbeat => _leaderIdle ? _options.QuietHeartbeat : _options.Heartbeat;

    private TimeSpan MaxHeartbeatGap => ExpectedHeartbeat * MissedHeartbeats;

    private NodeName? _leader;
    private DiskId? _leaderDisk;
    private NodeAddress? _leaderAddress;
    private int _leaderLevel;
    private TimeSpan? _leaderHeardAt;
    private bool _leaderIdle;
    private bool _leaderSuspect;
    private bool _leaderGone;
    private TimeSpan _probeAt;

    /// <summary>Whether this node leads, or has recently heard another leader. Then it refuses candidates. Its own past leadership does not count.</summary>
    private bool HasRecentLeader => _role == Role.Leader || Silence < _options.ElectionSilence;

    /// <summary>
    /// The time since the last message from a leader. The maximum value if there was no message, or if the leader's process is known to have ended.
    /// </summary>
    private TimeSpan Silence => _leaderHeardAt is { } heard && !_leaderGone ? _now.Clock - heard : TimeSpan.MaxValue;

    // Step 5 of PROTOCOL.md, The life of a write: a follower stores the entries, and replies when they are on its disk.
    private void OnAppend(long correlation, AppendRequest append)
    {
        Ensure.That(_role != Role.Leader, "at most one leader per term");
        Ensure.That(_leader is null || _leaderDisk is null || _leaderDisk == append.Header.Disk, "one disk leads in a term");
        if (_role == Role.Candidate)
        {
            BecomeFollower(_term, "another node leads in this term");
        }

        RecordLeader(append);
        if (append.DigestMismatch is { } mismatch)
        {
            OnDigestMismatch(mismatch);
        }

        if (append.Offer is { } offer)
        {
            OnOffer(append.Header, offer);
        }

        if (!_log.Contains(append.Previous))
        {
            Ensure.That(append.Previous.Index > _commit, "what is committed here is in every later leader's log");
            var hint = _log.LastAtOrBelow(append.Previous);
            ReplyToAppend(correlation, _termTicket, matched: false, () => hint);
            return;
        }

        var added = AppendNewEntries(append.Entries);
        var verified = append.Previous.Index + append.Entries.Count;
        _commit = Math.Max(_commit, Math.Min(append.Commit, verified));
        QuarantineReplacedDisk();
        if (append.Echo is { } echo)
        {
            _staleness.Offer(echo, append.Commit, _applied);
        }

        // The reply to a heartbeat waits only until the term is saved. Otherwise a slow disk would look like a dead node. It still
        // acknowledges only what is on disk.
        var ticket = added || (append.Entries.Count > 0 && verified > _saves.SavedIndex) ? _saves.LastTicket : _termTicket;
        ReplyToAppend(correlation, ticket, matched: true, () => PositionAt(Math.Min(verified, _saves.SavedIndex)));
    }

    private void RecordLeader(AppendRequest append)
    {
        _leader = append.Header.From;
        _leaderDisk = append.Header.Disk;
        _leaderAddress = append.Leader;
        _leaderLevel = append.Header.Level;
        _leaderHeardAt = _now.Clock;
        _leaderIdle = append.Quiet;
        _leaderSuspect = false;
        _leaderGone = false;
        _logBehindCount = 0;
        _campaignFactor = 1;
        _removed = false;
        _refusal = null;
        _stepDownReason = null;
        _campaignAt = _now.Clock;
        _campaignWithoutLeaseAt = null;
        _redisSilentSince = null;
        _predecessorsToken = null;
        _probeAt = _now.Clock + MaxHeartbeatGap;
        RecordLeaseToken(append.LeaseToken);
    }

    /// <summary>
    /// Appends the entries that the log lacks. Existing entries are removed only if one has another term, so late and duplicate
    /// messages do no harm. Example: the log has entries 1 to 5. A message with the same entries 2 and 3 changes nothing; one
    /// where entry 3 has another term replaces entries 3 to 5.
    /// </summary>
    /// <returns>Whether entries were appended.</returns>
    private bool AppendNewEntries(IReadOnlyList<Entry> entries)
    {
        var known = 0;
        while (known < entries.Count && _log.Contains(entries[known].Position))
        {
            known++;
        }

        if (known == entries.Count)
        {
            return false;
        }

        long? removeFrom = null;
        if (entries[known].Index <= _log.LastIndex)
        {
            removeFrom = entries[known].Index;
            Ensure.That(removeFrom > _commit, "nothing committed is ever removed");
            _log.RemoveFrom(removeFrom.Value);
            _configurations.RemoveFrom(removeFrom.Value);
        }

        var fresh = known == 0 ? entries : [.. entries.Skip(known)];
        foreach (var entry in fresh)
        {
            AppendToLog(entry);
        }

        RequestSave(hard: false, removeFrom, fresh);
        return true;
    }

    private void ReplyToAppend(long correlation, long ticket, bool matched, Func<Position> acknowledged) =>
        ReplyWhenSaved(new(ticket, _term, correlation, () => new AppendResponse(
            Header, _now.Wall, matched, acknowledged(), new(_nonce, _now), _options.Address, Report)));

    private Position PositionAt(long index) => new(_log.TermAt(index) ?? Term.Zero, index);

    private void OnVoteRequest(long correlation, VoteRequest request)
    {
        var candidate = request.Header;
        VoteRefusal? refusal =
            HasRecentLeader && !request.Ordered ? VoteRefusal.HeardLeader
            : request.Last < _log.Last ? VoteRefusal.LogBehind
            : request.Bootstrap is { } voters && !voters.SequenceEqual(BootstrapVoters) ? VoteRefusal.OtherVoters
            : request.Bootstrap is not null && !IsEmpty ? VoteRefusal.NotEmpty
            : candidate.Term == _term && _votedFor is { } voted && voted != candidate.Disk ? VoteRefusal.AlreadyVoted
            : null;

        var ticket = _termTicket;
        if (refusal is null && !request.PreVote && _votedFor != candidate.Disk)
        {
            Ensure.That(candidate.Term == _term, "a vote is given in the term that was asked for");
            if (_role == Role.Candidate)
            {
                BecomeFollower(_term, $"{candidate.From} has the vote");
            }

            RaiseTerm(_term, candidate.Disk);
            ticket = _termTicket;
            _campaignAt = _now.Clock + _jitter.Next(_options.CampaignLimit);
        }

        var silence = refusal == VoteRefusal.HeardLeader ? TimeUntilLeaderMayBeGone() : TimeSpan.Zero;
        var omits = refusal is not null && _configurations.HasRemoved(candidate, request.Last.Index, _commit);
        ReplyWhenSaved(new(ticket, _term, correlation, () => new VoteResponse(
            Header, _now.Wall, request.PreVote, refusal, silence, IsEmpty, omits)));
        if (refusal == VoteRefusal.LogBehind && _refusal is not null)
        {
            // Campaign immediately. The candidate cannot win, because its log is behind. And it has lost its leader, so it will no longer refuse this
            // node's request for a vote with HeardLeader.
            _campaignAt = _now.Clock;
            RetryLeaseNow();
        }
    }

    /// <summary>
    /// How long a candidate should wait if this voter refuses it because of a leader. If a heartbeat is overdue: until a probe can show that the
    /// leader's process has ended. Otherwise: the rest of <see cref="ReplicaOptions.ElectionSilence"/>.
    /// </summary>
    private TimeSpan TimeUntilLeaderMayBeGone()
    {
        if (_role == Role.Leader)
        {
            return _options.ElectionSilence;
        }

        var overdue = Silence - (ExpectedHeartbeat * 1.5);
        var probed = (ExpectedHeartbeat * (MissedHeartbeats + 0.5)) - Silence;
        return _leaderSuspect ? _options.Heartbeat / 2
            : overdue <= TimeSpan.Zero || overdue > ExpectedHeartbeat * 4 ? _options.ElectionSilence - Silence
            : probed > _options.Heartbeat / 2 ? probed
            : _options.Heartbeat / 2;
    }

    /// <summary>
    /// When heartbeats are missing, checks whether the leader's process still listens. Repeats the check once per heartbeat interval. If a connection
    /// to the leader has closed, its process has probably ended, but the port can stay open a little longer, so the check is repeated sooner.
    /// </summary>
    private void ProbeSilentLeader()
    {
        if (_leader is { } leader && !_leaderGone && _leaderHeardAt is not null && _now.Clock >= _probeAt
            && Silence < _options.ElectionSilence)
        {
            _probeAt = _now.Clock + (_leaderSuspect ? _options.Heartbeat / 4 : _options.Heartbeat);
            Emit(new Probe(leader));
        }
    }

    /// <summary>Probes the leader: connections of a killed process close immediately, before heartbeats are missing.</summary>
    private void OnConnectionEnded(NodeName peer)
    {
        if (peer == _leader && _role == Role.Follower)
        {
            (_leaderSuspect, _probeAt) = (true, _now.Clock);
            ProbeSilentLeader();
        }
    }

    private void OnConnectionRefused(NodeName peer)
    {
        if (peer == _leader && (_leaderSuspect || Silence >= ExpectedHeartbeat * 2))
        {
            _leaderGone = true;
            TryStartCampaign();
        }
    }
}
