namespace RestReplicas.Protocol;

/// <summary>The Redis lease. It only decides who campaigns, never who leads (PROTOCOL.md, Two authorities).</summary>
public sealed partial class Replica
{
    private string? _token;
    private TimeSpan _validUntil;
    private bool _leaseCallUnderWay;
    private bool _leaseUnknown;
    private TimeSpan _leaseCallAt;
    private TimeSpan _callStartedAt;
    private TimeSpan? _redisSilentSince;
    private (string Token, TimeSpan FirstSeen)? _otherToken;
    private string? _releasedToken;
    private string? _predecessorsToken;

    /// <summary>Whether voters campaign without a lease: Redis is not configured, or has been silent for too long.</summary>
    private bool CampaignsWithoutLease =>
        _options.Lease is not { } rules
        || (!rules.StepDownOnLoss && _redisSilentSince is { } since && _now.Clock - since >= rules.GiveUpAfter);

    /// <summary>Starts a call to Redis. False if another one is in progress, or the last one was too recent.</summary>
    private bool Call(LeaseCall call)
    {
        if (_leaseCallUnderWay || (_now.Clock < _leaseCallAt && call is not LeaseCall.Replace))
        {
            return false;
        }

        _leaseCallUnderWay = true;
        _callStartedAt = _now.Clock;
        _leaseCallAt = _now.Clock + (_options.Heartbeat * 2);
        Emit(call);
        return true;
    }

    private void OnLeaseAnswer(LeaseAnswer answer)
    {
        _leaseCallUnderWay = false;
        _leaseUnknown = answer is LeaseAnswer.Unknown;
        _redisSilentSince = _leaseUnknown ? _redisSilentSince ?? _callStartedAt : null;
        switch (answer)
        {
            case LeaseAnswer.Granted granted when granted.Token == _releasedToken:
                break; // The lease was released while the renewal was in progress.
            case LeaseAnswer.Granted granted:
                (_token, _validUntil, _otherToken) = (granted.Token, granted.ValidUntil, null);
                break;
            case LeaseAnswer.HeldByOther held:
                _token = null;
                RecordLeaseToken(held.Token);
                break;
            case LeaseAnswer.Lost: _token = null; break;
            default: break;
        }

        _predecessorsToken = _leaseUnknown ? _predecessorsToken : null;
        _campaignWithoutLeaseAt = _leaseUnknown ? _campaignWithoutLeaseAt : null;
        if (_role == Role.Leader)
        {
            _leaseCallAt = _now.Clock + (_token is null && _now.Clock - _leaderSince < _options.CampaignLimit ? _options.Heartbeat * 2 : _options.Lease!.RenewEvery);
            StepDownWithoutLease();
        }
        else if (_campaign is { Stage: CampaignStage.Replace } replacing)
        {
            if (answer is LeaseAnswer.Granted)
            {
                VoteForSelf(replacing);
            }
            else
            {
                EndCampaign(replacing);
            }
        }
        else if (_token is not null && _role == Role.Follower && (HasRecentLeader || !CanCampaign || _now.Clock < _campaignAt))
        {
            ReleaseLease();
        }
        else if (answer is LeaseAnswer.HeldByOther { Token: var token } && _role == Role.Follower && CanReplaceLease(token))
        {
            StartCampaign(token);
        }
        else
        {
            TryStartCampaign();
        }
    }

    /// <summary>
    /// Whether this voter may replace another node's lease. It must have had no leader for
    /// <see cref="ReplicaOptions.ElectionSilence"/>, and the lease must not be so new that its holder may still be campaigning.
    /// </summary>
    private bool CanReplaceLease(string token) =>
        CanCampaign
        && _now.Clock >= _campaignAt
        && _now.Clock - _startedAt >= _options.ElectionSilence
        && Silence >= _options.ElectionSilence
        && _otherToken is { } seen && seen.Token == token
        && _now.Clock - seen.FirstSeen >= _options.CampaignLimit;

    private void RecordLeaseToken(string? token)
    {
        if (token is not null && _otherToken?.Token != token)
        {
            _otherToken = (token, _now.Clock);
        }
    }

    /// <summary>Tries to acquire the lease without the usual delay, because it may be free.</summary>
    private void RetryLeaseNow()
    {
        _leaseCallAt = _now.Clock;
        if (_role == Role.Follower)
        {
            TryStartCampaign();
        }
    }

    /// <summary>A leader renews its lease, or acquires it again after losing it.</summary>
    private void CheckLease()
    {
        if (_role == Role.Leader && _options.Lease is not null)
        {
            // After a leadership transfer, the previous leader may still hold the lease: replace it instead of waiting until it expires.
            Call(_token is { } token ? new LeaseCall.Renew(token)
                : _predecessorsToken is { } old ? new LeaseCall.Replace(old)
                : new LeaseCall.Acquire());
            StepDownWithoutLease();
        }
    }

    /// <summary>Makes a leader that has lost its lease step down, but only with <c>Lease:OnLoss = StepDown</c>.</summary>
    private void StepDownWithoutLease()
    {
        var lost = _token is null ? !_campaignOrdered || _now.Clock - _leaderSince >= _options.CampaignLimit : _now.Clock >= _validUntil;
        if (_options.Lease!.StepDownOnLoss && lost)
        {
            BecomeFollower(_term, "the lease is lost, and Lease:OnLoss is StepDown");
        }
    }

    /// <summary>
    /// Releases the lease when this node neither campaigns nor leads. If a call in progress still grants a lease, <see cref="OnLeaseAnswer"/>
    /// releases that one.
    /// </summary>
    private void ReleaseLease()
    {
        if (_token is { } token)
        {
            (_token, _releasedToken) = (null, token);
            Emit(new LeaseCall.Release(token));
        }
    }

    private LeaseView CurrentLease => new(
        _options.Lease is null ? LeaseState.NotConfigured
        : _token is not null && !_leaseUnknown && _now.Clock < _validUntil ? LeaseState.Held
        : _role == Role.Leader ? LeaseState.Failsafe
        : LeaseState.None,
        _token ?? _otherToken?.Token);
}
