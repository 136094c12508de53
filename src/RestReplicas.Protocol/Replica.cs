namespace RestReplicas.Protocol;

/// <summary>
/// The Raft state machine of one node (PROTOCOL.md). <see cref="Step"/> takes an input and returns effects. It does no I/O, reads no
/// clock, and takes random delays from a seed, so that every run can be replayed. It is not thread-safe: one loop owns it.
/// </summary>
/// <remarks>
/// This file passes inputs to the parts, changes roles, and is the only place that decides whether a message's term is old or new. A role
/// is the presence of its object, so nothing of it is left when it ends.
/// </remarks>
public sealed partial class Replica
{
    private readonly LocalState _local;
    private readonly Lease _lease;
    private readonly ReadRounds _reads;
    private readonly OwnSnapshot _snapshot;
    private readonly StalenessTracker _staleness;

    /// <summary>The leader's state; null unless this node leads.</summary>
    private Leader? _leader;

    /// <summary>The current campaign; null unless this node is a candidate.</summary>
    private Campaign? _campaign;

    /// <summary>The contact with the last leader; null if this node has heard no leader since it started, or since it led.</summary>
    private LeaderContact? _contact;
    private Candidacy _candidacy;
    private TimeSpan _lastTick;

    /// <summary>Whether the disk is being replaced, so that the node continues with another replica.</summary>
    private bool _ended;

    public Replica(ReplicaOptions options, StartState start, ClockReading now)
    {
        _local = new(options, start, now);
        _lease = new(_local);
        _reads = new(_local);
        _snapshot = new(_local);
        _candidacy = new(_local);
        _staleness = new(start.Nonce);
        _lastTick = now.Clock;
        _applyRequested = start.Applied.Index;
        _saveFailed = start.SaveFailed;
        _yieldReason = start.Yields;
    }

    private Role Role =>
        _leader is not null ? Role.Leader
        : _campaign is not null ? Role.Candidate
        : Role.Follower;

    /// <summary>The leader, which may be this node; null if no leader is known in this term.</summary>
    private LeaderIdentity? LeaderOfTerm => _leader is null ? KnownLeader : new(_local.Name, _local.Disk, Options.Address);

    private ReplicaOptions Options => _local.Options;

    private LogTerms Log => _local.Log;

    private Header Header => _local.Header;

    private TimeSpan Clock => _local.Clock;

    private long Wall => _local.Now.Wall;

    /// <summary>Handles an input. Execute the returned effects in order; the list is valid until the next call.</summary>
    /// <exception cref="InvariantBrokenException">An invariant is broken. Stop the process.</exception>
    public IReadOnlyList<Effect> Step(Input input, ClockReading now)
    {
        Ensure.That(now.Clock >= Clock, "the monotonic clock does not go back");
        _local.Effects.Clear();
        if (_ended)
        {
            return _local.Effects;
        }

        _local.Now = now;
        _view = null;
        if (Clock - _lastTick > Options.Heartbeat && input is not Tick)
        {
            // The process may have been frozen. Check deadlines first: this replica may no longer lead.
            OnTick();
        }

        Handle(input);
        _leader?.Replicate();
        RequestApply();
        InstallWhenReady();
        return _local.Effects;
    }

    private void Handle(Input input)
    {
        switch (input)
        {
            case Tick tick: OnTick(tick); break;
            case DelayEnded: break; // each step ends by sending what is due
            case Propose proposal: Emit(_leader?.Propose(proposal) ?? new NotProposed()); break;
            case TransferLeadership transfer: OnTransfer(transfer.To); break;
            case ChangeVoters change: Emit(_leader?.ChangeVoters(change) ?? new ConfigurationRefused(Leader.NotInCharge)); break;
            case RaiseLevel: Emit(_leader?.RaiseLevel() ?? new ConfigurationRefused(Leader.NotInCharge)); break;
            case Read read: OnRead(read.Id); break;
            case RequestReceived received: OnRequest(received.Correlation, received.Request); break;
            case ResponseReceived received: OnResponse(received); break;
            case BatchStreamed streamed: _leader?.Followers.Find(streamed.To)?.RecordStreamed(streamed); break;
            case RequestFailed failed: OnRequestFailed(failed); break;
            case Saved saved: OnSaved(saved.Ticket); break;
            case Applied applied: OnApplied(applied.Index, applied.Digests ?? []); break;
            case LogBounds bounds: _local.Bounds = bounds; break;
            case SnapshotTaken taken: OnSnapshotTaken(taken.Snapshot); break;
            case SnapshotNotTaken: _snapshot.OnNotTaken(); break;
            case SnapshotFetched fetched: OnFetched(fetched.Snapshot.Id, done: true); break;
            case SnapshotNotFetched not: OnFetched(not.Id, done: false); break;
            case StateDamaged damage: _local.Integrity.MarkDamaged(damage.Why, damage.IsPermanent); break;
            case DiskSpace space: _local.Machine.IsBelowReserve = space.Low; break;
            case IoMeasured disk: _local.Machine.RecordDisk(disk); break;
            case OutOfSpace space: OnOutOfSpace(space.IsOut); break;
            case PeersKnown known: _knownPeers = known.Names; break;
            case Yield yields: OnYield(yields.Why); break;
            case LeaseResponse answer: OnLeaseResponse(answer); break;
            case LeaseFreed: RetryLeaseNow(); break;
            case RedisChecked check: _lease.OnRedisChecked(check.SilentSince); break;
            case ConnectionEnded ended: _contact?.OnConnectionEnded(ended.Peer); break;
            case ConnectionRefused refused: OnConnectionRefused(refused.Peer); break;
            default: throw new InvariantBrokenException($"input {input} is known");
        }
    }

    private void OnTick(Tick tick)
    {
        _local.Machine.RecordTick(tick.Late);
        RecordFetchProgress(tick.FetchProgress);
        if (tick.HasStoreAdvanced)
        {
            RecordApplyProgress();
        }

        OnTick();
    }

    /// <summary>Refuses other clusters and older terms. A newer term is adopted before the request is handled.</summary>
    private void OnRequest(long correlation, Request request)
    {
        var sender = request.Header;
        if (IsOfAnotherCluster(sender) || (request is AppendRequest && sender.Cluster is null))
        {
            Refuse(correlation, RequestRefusal.OtherCluster);
            return;
        }

        if (request is AnnounceRequest)
        {
            OnAnnounce(correlation, sender);
            return;
        }

        if (request is ReadIndexRequest)
        {
            OnReadIndexRequest(correlation, sender);
            return;
        }

        if (sender.Term < _local.Term)
        {
            Refuse(correlation, RequestRefusal.OlderTerm);
            return;
        }

        // A pre-vote does not raise the term. Nor does a vote request that is refused because there is a leader.
        var raises = request is not VoteRequest { PreVote: true } && !(request is VoteRequest { Ordered: false } && HasRecentLeader);
        if (sender.Term > _local.Term && raises)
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
        if (response.Header.Term > _local.Term && response is not VoteResponse { PreVote: true, Refusal: null })
        {
            _candidacy.IsRemoved |= response is VoteResponse { OmitsCandidate: true };
            BecomeFollower(response.Header.Term, $"{received.From} is at term {response.Header.Term}");
        }

        var isOfThisTerm = response.Header.Term == _local.Term;
        switch (response)
        {
            case AppendResponse append when isOfThisTerm: _leader?.OnAppendResponse(received, append); break;
            case VoteResponse vote: OnVoteResponse(received, vote); break;
            case TransferResponse transfer when isOfThisTerm: _leader?.OnTransferResponse(received.Sequence, transfer); break;
            case AnnounceResponse announced: OnAnnounceResponse(announced); break;
            case ReadIndexResponse read: OnReadIndexResponse(received.Sequence, read.Index); break;
            default: OnRequestFailed(new(received.From, received.Sequence)); break;
        }
    }

    private void OnRequestFailed(RequestFailed failed)
    {
        OnVoteRequestFailed(failed);
        OnReadIndexResponse(failed.Sequence, index: null);
        _leader?.Followers.Find(failed.To)?.Failed(failed.Sequence);
    }

    private void OnConnectionRefused(NodeName peer)
    {
        if (_contact is not null && _contact.OnConnectionRefused(peer))
        {
            TryStartCampaign();
        }
    }

    private void OnTransfer(NodeName? to)
    {
        if ((_leader is null ? Leader.NotLeading : _leader.TryStartTransfer(to)) is { } why)
        {
            Emit(new TransferRefused(why));
        }
    }

    private void OnTick()
    {
        _lastTick = Clock;
        if (_leader is null)
        {
            _contact?.ProbeIfSilent();
            Announce();
            CheckCampaign();
        }
        else if (_leader.Tick() is { } why)
        {
            BecomeFollower(_local.Term, why);
        }

        KeepLease();
        TrimLog();
        TryStartCampaign();
    }

    // Step 5 of PROTOCOL.md, The life of a failover: a majority has voted. The new leader serves once its noop is applied.
    private void BecomeLeader(Campaign campaign)
    {
        _campaign = null;
        _contact = null;
        _candidacy = new(_local);
        _leader = new(_local, campaign, _reads, _snapshot, _lease);
    }

    /// <summary>Ends the current role, and everything that was pending in it.</summary>
    private void BecomeFollower(Term term, string why)
    {
        Ensure.That(term >= _local.Term, "the term never goes back");
        if (_leader is not null)
        {
            StepDown(_leader, why);
        }

        _leader = null;
        _campaign = null;
        if (term > _local.Term)
        {
            _contact?.ForgetLeader();
            _local.RaiseTerm(term, votedFor: null);
        }

        _lease.Release();
        _reads.FailAll();
    }

    /// <summary>Keeps what outlasts a leadership: how fresh the state is, and why it ended.</summary>
    private void StepDown(Leader leader, string why)
    {
        if (FreshnessOf(leader) is { } bound)
        {
            _staleness.Improve(bound);
        }

        var machineFault = leader.Transfer?.MachineFault;
        if (machineFault is not null)
        {
            _local.Machine.StandBack();
        }

        _candidacy.OnSteppedDown(machineFault ?? why);
    }

    private bool IsOfAnotherCluster(Header sender) => sender.Cluster is { } theirs && _local.Cluster is { } ours && theirs != ours;

    private void Refuse(long correlation, RequestRefusal why) => Emit(new Reply(correlation, new RefusedResponse(Header, Wall, why)));

    private void Emit(Effect effect) => _local.Emit(effect);
}
