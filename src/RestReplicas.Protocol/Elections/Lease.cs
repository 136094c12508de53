namespace RestReplicas.Protocol;

/// <summary>This node's view of the Redis lease, and its calls to Redis: one at a time, and not too often.</summary>
internal sealed class Lease(LocalState local)
{
    /// <summary>Null if this node does not hold the lease.</summary>
    private LeaseResponse.Granted? _own;

    /// <summary>The last lease that another node was seen to hold; null if this node has held it since.</summary>
    private (string Token, TimeSpan FirstSeen)? _other;
    private string? _releasedToken;

    /// <summary>The token of the leader that handed over to this node, and may still hold the lease.</summary>
    private string? _predecessorsToken;

    /// <summary>Null if no call is in progress.</summary>
    private TimeSpan? _callStartedAt;
    private TimeSpan _nextCallAt;
    private bool _lastCallFailed;

    /// <summary>Since when this node's calls have failed, while it heard no leader.</summary>
    private TimeSpan? _callsFailSince;

    /// <summary>Since when the node's checks have found Redis silent. A follower makes no calls, so only the checks can tell it.</summary>
    private TimeSpan? _checksFailSince;

    /// <summary>The token of this node's lease; null if it holds none.</summary>
    public string? Token => _own?.Token;

    /// <summary>Whether a campaign needs the lease. It does not if Redis is not configured, or has been silent for too long.</summary>
    public bool IsNeeded => Rules is { } rules && (rules.StepDownOnLoss || !HasBeenSilentFor(rules.GiveUpAfter));

    private LeaseRules? Rules => local.Options.Lease;

    private TimeSpan RetryInterval => local.Options.Heartbeat * 2;

    public LeaseView View(bool leads)
    {
        var state = Rules is null ? LeaseState.NotConfigured
            : !_lastCallFailed && local.Clock < _own?.ValidUntil ? LeaseState.Held
            : leads ? LeaseState.Failsafe
            : LeaseState.None;
        return new(state, Token ?? _other?.Token);
    }

    public void Acquire() => CallIfDue(new LeaseCall.Acquire());

    /// <summary>Replaces another node's lease, however recent the last call was. Returns false if a call is in progress.</summary>
    public bool TryReplace(string token) => TryCall(new LeaseCall.Replace(token));

    /// <summary>
    /// A leader renews its lease, or acquires it again. It replaces its predecessor's instead of waiting until it expires.
    /// </summary>
    public void Keep()
    {
        if (Token is { } token)
        {
            CallIfDue(new LeaseCall.Renew(token));
        }
        else if (_predecessorsToken is { } old)
        {
            TryReplace(old);
        }
        else
        {
            Acquire();
        }
    }

    /// <summary>If a call in progress still grants a lease, the replica releases that one when the answer arrives.</summary>
    public void Release()
    {
        if (Token is { } token)
        {
            _own = null;
            _releasedToken = token;
            local.Emit(new LeaseCall.Release(token));
        }
    }

    /// <summary>Takes the known holder for this node's predecessor.</summary>
    public void Inherit() => _predecessorsToken = _other?.Token;

    public void AllowCallNow() => _nextCallAt = local.Clock;

    /// <summary>A new leader without the lease tries again soon. Otherwise it calls as often as it renews.</summary>
    public void ScheduleNextCall(Leader leader) =>
        _nextCallAt = local.Clock + (Token is null && IsNew(leader) ? RetryInterval : Rules!.RenewEvery);

    /// <summary>Whether a leader must step down, which it does only with <c>Lease:OnLoss = StepDown</c>.</summary>
    public bool EndsLeadership(Leader leader) =>
        Rules is { StepDownOnLoss: true } && (_own is null ? !leader.WasOrdered || !IsNew(leader) : local.Clock >= _own.ValidUntil);

    /// <summary>Whether another node has had this lease for so long that it cannot still be campaigning.</summary>
    public bool HasOutlastedCampaign(string token) =>
        _other is { } seen && seen.Token == token && local.Clock - seen.FirstSeen >= local.Options.CampaignLimit;

    /// <param name="token">The token of the leader's lease; null if it holds none.</param>
    public void OnLeaderHeard(string? token)
    {
        _callsFailSince = null;
        _predecessorsToken = null;
        RecordOther(token);
    }

    public void OnRedisChecked(TimeSpan? silentSince) => _checksFailSince = silentSince;

    public void OnAnswer(LeaseResponse answer)
    {
        var startedAt = _callStartedAt ?? local.Clock;
        _callStartedAt = null;
        _lastCallFailed = answer is LeaseResponse.Unknown;
        if (_lastCallFailed)
        {
            _callsFailSince ??= startedAt;
            return;
        }

        _callsFailSince = null;
        _checksFailSince = null;
        _predecessorsToken = null;
        switch (answer)
        {
            case LeaseResponse.Granted granted when granted.Token != _releasedToken: // else it was released during its renewal
                _own = granted;
                _other = null;
                break;
            case LeaseResponse.HeldByOther held:
                _own = null;
                RecordOther(held.Token);
                break;
            case LeaseResponse.Lost: _own = null; break;
            default: break;
        }
    }

    private bool HasBeenSilentFor(TimeSpan time) => local.Clock - _callsFailSince >= time || local.Clock - _checksFailSince >= time;

    private bool IsNew(Leader leader) => local.Clock - leader.Since < local.Options.CampaignLimit;

    private void RecordOther(string? token)
    {
        if (token is not null && _other?.Token != token)
        {
            _other = (token, local.Clock);
        }
    }

    private void CallIfDue(LeaseCall call)
    {
        if (local.Clock >= _nextCallAt)
        {
            TryCall(call);
        }
    }

    private bool TryCall(LeaseCall call)
    {
        if (Rules is null || _callStartedAt is not null)
        {
            return false;
        }

        _callStartedAt = local.Clock;
        _nextCallAt = local.Clock + RetryInterval;
        local.Emit(call);
        return true;
    }
}
