namespace RestReplicas.Protocol;

/// <summary>
/// The Raft state machine of one node (PROTOCOL.md). <see cref="Step"/> takes an input and returns effects. It does no I/O, reads no
/// clock, and takes random delays from a seed, so that every run can be replayed. It is not thread-safe: one loop owns it.
/// </summary>
/// <remarks>
/// This file has what all roles share, and is the only place that decides whether a message's term is old or new. The other files
/// have one subject each.
/// </remarks>
public sealed partial class Replica
{
    private readonly ReplicaOptions _options;
    private readonly ClusterId _newClusterId;
    private readonly DiskId _disk;
    private readonly ulong _nonce;
    private readonly Jitter _jitter;
    private readonly LogTerms _log;
    private readonly LoggedConfigurations _configurations;
    private readonly StalenessTracker _staleness;
    private readonly TimeSpan _startedAt;
    private readonly List<Effect> _effects = [];
    private readonly bool _replacement;

    private ClockReading _now;
    private TimeSpan _lastTick;
    private ClusterId? _cluster;
    private Term _term;
    private DiskId? _votedFor;
    private Role _role;
    private long _commit;
    private long _applied;
    private long _sequence;
    private ReplicaView? _view;
    private bool _ended;

    public Replica(ReplicaOptions options, StartState start, ClockReading now)
    {
        _options = options;
        _newClusterId = start.NewClusterId;
        _disk = start.Disk;
        _nonce = start.Nonce;
        _jitter = new(start.Seed);
        _log = start.Log;
        _configurations = new(start.Configurations);
        _saves = new(start.Log.LastIndex);
        _staleness = new(start.Nonce);
        _startedAt = _lastTick = now.Clock;
        _now = now;
        _cluster = start.Cluster;
        _term = start.Term;
        _votedFor = start.VotedFor;
        _commit = _applied = _applyRequested = start.Applied.Index;
        _time = new(start.LastTimestamp, now.Clock);
        _saveFailed = start.SaveFailed;
        _replacement = start.Replacement;
        _damaged = start.Damaged;
        _yieldReason = start.Yields;
        _digests = new(options.DigestEvery);
        if (start.Digest is { } digest)
        {
            RecordDigests([new(_applied, digest)]);
        }

        Ensure.That(_applied <= _log.LastIndex && _applied >= _log.Base, "the applied index is within the log");
    }

    /// <summary>Whether this disk contains nothing except perhaps a vote, so that it may help to bootstrap a cluster (PROTOCOL.md, Becoming leader).</summary>
    private bool IsEmpty => _log.LastIndex == 0 && _applied == 0 && _cluster is null && !_replacement;

    private Header Header => new(_options.Name, _disk, _cluster, _term)
    {
        MaxLevel = _options.MaxLevel,
        Level = _configurations.InForce?.Level ?? ClusterLevel.First,
        Machine = Machine,
    };

    /// <summary>Handles an input. Execute the returned effects in order; the list is valid until the next call.</summary>
    /// <exception cref="InvariantBrokenException">An invariant is broken. Stop the process.</exception>
    public IReadOnlyList<Effect> Step(Input input, ClockReading now)
    {
        Ensure.That(now.Clock >= _now.Clock, "the monotonic clock does not go back");
        _effects.Clear();
        if (_ended)
        {
            return _effects;
        }

        _now = now;
        _view = null;
        if (_now.Clock - _lastTick > _options.Heartbeat && input is not Tick)
        {
            // The process may have been frozen. Check deadlines first: this replica may no longer lead.
            OnTick();
        }

        switch (input)
        {
            case Tick tick:
                _processorDelay.Add(tick.Late, _now.Clock);
                CheckMachine();
                OnTick();
                break;
            case Propose proposal: OnPropose(proposal); break;
            case TransferLeadership transfer: OnTransfer(transfer.To); break;
            case ChangeVoters change: OnChangeVoters(change); break;
            case RaiseLevel: OnRaiseLevel(); break;
            case Read read: OnRead(new(read.Id, Remote: false)); break;
            case RequestReceived received: OnRequest(received.Correlation, received.Request); break;
            case ResponseReceived received: OnResponse(received); break;
            case RequestFailed failed: OnRequestFailed(failed); break;
            case Saved saved: OnSaved(saved.Ticket); break;
            case Applied applied: OnApplied(applied.Index, applied.Digests ?? []); break;
            case LogBounds bounds: _bounds = bounds; break;
            case SnapshotTaken taken: OnSnapshotTaken(taken.Snapshot); break;
            case SnapshotNotTaken: OnSnapshotTaken(snapshot: null); break;
            case SnapshotFetched fetched: OnFetched(fetched.Snapshot.Id, done: true); break;
            case SnapshotNotFetched not: OnFetched(not.Id, done: false); break;
            case StateDamaged damage: BecomeDamaged(damage.Why); break;
            case DiskSpace space: _belowReserve = space.Low; break;
            case OutOfSpace space: OnOutOfSpace(space.IsOut); break;
            case Yield yields: OnYield(yields.Why); break;
            case LeaseAnswer answer: OnLeaseAnswer(answer); break;
            case LeaseFreed: RetryLeaseNow(); break;
            case ConnectionEnded ended: OnConnectionEnded(ended.Peer); break;
            case ConnectionRefused refused: OnConnectionRefused(refused.Peer); break;
            default: throw new InvariantBrokenException($"input {input} is known");
        }

        if (_role == Role.Leader)
        {
            Replicate();
        }

        RequestApply();
        InstallWhenReady();
        return _effects;
    }

    /// <summary>Refuses other clusters and older terms. A newer term is adopted before the request is handled.</summary>
    private void OnRequest(long correlation, Request request)
    {
        var sender = request.Header;
        if (IsOfAnotherCluster(sender) || (request is AppendRequest && sender.Cluster is null))
        {
            Emit(new Reply(correlation, new RefusedResponse(Header, _now.Wall, RequestRefusal.OtherCluster)));
            return;
        }

        if (request is AnnounceRequest)
        {
            OnAnnounce(correlation, sender);
            return;
        }

        if (request is ReadIndexRequest)
        {
            if (_followers.TryGetValue(sender.From, out var reader))
            {
                reader.RequiredIndex = _log.LastIndex;
            }

            // The terms may differ: it is enough that this node is confirmed as leader after the request arrived. If the terms are equal,
            // the request itself is the sender's confirmation, because the sender sent it after its reads had arrived.
            OnRead(new(correlation, Remote: true), confirmed: sender.Term == _term && IsMajorityWith(sender));
            return;
        }

        if (sender.Term < _term)
        {
            Emit(new Reply(correlation, new RefusedResponse(Header, _now.Wall, RequestRefusal.OlderTerm)));
            return;
        }

        // A pre-vote does not raise the term. Nor does a vote request that is refused because there is a leader.
        var raises = request is not VoteRequest { PreVote: true } && !(request is VoteRequest { Ordered: false } && HasRecentLeader);
        if (sender.Term > _term && raises)
        {
            BecomeFollower(sender.Term, $"{sender.From} is at term {sender.Term}");
        }

        switch (request)
        {
            case AppendRequest append: OnAppend(correlation, append); break;
            case VoteRequest vote: OnVoteRequest(correlation, vote); break;
            case TransferRequest transfer: OnTransferRequest(correlation, transfer); break;
            default: throw new InvariantBrokenException($"request {request} is known");
        }
    }

    /// <summary>A reply with a newer term ends leadership or a campaign. A reply to a request of an older term is ignored.</summary>
    private void OnResponse(ResponseReceived received)
    {
        var response = received.Response;
        if (IsOfAnotherCluster(response.Header) || response.Header.From != received.From)
        {
            OnRequestFailed(new(received.From, received.Sequence));
            return;
        }

        // A voter may have a newer term and still grant a pre-vote. That is no reason to stop the campaign.
        if (response.Header.Term > _term && response is not VoteResponse { PreVote: true, Refusal: null })
        {
            _removed |= response is VoteResponse { OmitsCandidate: true };
            BecomeFollower(response.Header.Term, $"{received.From} is at term {response.Header.Term}");
        }

        switch (response)
        {
            case AppendResponse append when response.Header.Term == _term:
                OnAppendResponse(received, append);
                break;
            case VoteResponse vote: OnVoteResponse(received, vote); break;
            case TransferResponse transfer when response.Header.Term == _term: OnTransferResponse(received.Sequence, transfer); break;
            case AnnounceResponse announced: OnAnnounceResponse(announced); break;
            case ReadIndexResponse read: OnReadIndexResponse(received.Sequence, read.Index); break;
            default: OnRequestFailed(new(received.From, received.Sequence)); break;
        }
    }

    private void OnRequestFailed(RequestFailed failed)
    {
        OnVoteRequestFailed(failed);
        OnReadIndexResponse(failed.Sequence, index: null);
        if (_followers.TryGetValue(failed.To, out var follower))
        {
            follower.Failed(failed.Sequence);
        }
    }

    private bool IsOfAnotherCluster(Header sender) => sender.Cluster is { } theirs && _cluster is { } ours && theirs != ours;

    private void OnTick()
    {
        _lastTick = _now.Clock;
        if (_role == Role.Leader)
        {
            TickLeader();
            TransferIfUnfit();
        }
        else
        {
            ProbeSilentLeader();
            Announce();
            CheckCampaign();
        }

        CheckLease();
        TrimLog();
        TryStartCampaign();
    }

    /// <summary>Ends the current role, and everything that was pending in it.</summary>
    private void BecomeFollower(Term term, string why)
    {
        Ensure.That(term >= _term, "the term never goes back");
        if (_role == Role.Leader)
        {
            LeaveLeadership(why);
        }

        _campaign = null;
        _role = Role.Follower;
        if (term > _term)
        {
            _leader = null;
            _leaderAddress = null;
            RaiseTerm(term, votedFor: null);
        }

        ReleaseLease();
        FailReads();
    }

    private long SendTo(NodeName to, Request request, long through = 0)
    {
        Emit(new Send(to, ++_sequence, request, through));
        return _sequence;
    }

    private void Emit(Effect effect) => _effects.Add(effect);
}
