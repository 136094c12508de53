namespace RestReplicas.Protocol;

/// <summary>Campaigns: acquire the lease, collect pre-votes, then votes, and become leader (PROTOCOL.md, Becoming leader).</summary>
public sealed partial class Replica
{
    /// <summary>The maximum length of a campaign, as a multiple of <see cref="ReplicaOptions.CampaignLimit"/>.</summary>
    public const int MaxCampaignFactor = 8;

    private Campaign? _campaign;

    /// <summary>The length of the next campaign, as a multiple of <c>CampaignLimit</c>. It doubles while replies come too late, as on overloaded machines.</summary>
    private int _campaignFactor = 1;
    private TimeSpan _campaignAt;
    private TimeSpan? _campaignWithoutLeaseAt;
    private int _logBehindCount;
    private bool _removed;
    private string? _refusal;
    private string? _yieldReason;

    private IReadOnlyList<NodeName> BootstrapVoters => field ??= [.. _options.Voters.OrderBy(v => v.Value, StringComparer.Ordinal)];

    /// <summary>
    /// Whether this node may campaign. Its disk must be in the configuration. If there is none yet, this node must be a configured
    /// voter with an empty disk. Saving must work: there is space, no save hangs, and one has succeeded since the last failure.
    /// </summary>
    private bool CanCampaign =>
        !_removed
        && _yieldReason is null
        && !_saveFailed
        && !SaveHangs
        && !_outOfSpace
        && (_configurations.InForce is null
            ? IsEmpty && _options.Voters.Contains(_options.Name)
            : _configurations.MayVote(_options.Name, _disk, _commit));

    /// <summary>Whether others campaign first, because this node's state is damaged or its machine was slow (PROTOCOL.md, Damage and Slow machines).</summary>
    private bool DefersToOthers => (_damaged is not null || Machine.StandsBack) && _now.Clock - (_leaderHeardAt ?? _startedAt) < _options.ElectionSilence * 3;

    /// <summary>Starts a campaign, or first requests the lease if one is needed. Does nothing while there is a leader, or soon after a failed campaign.</summary>
    private void TryStartCampaign()
    {
        if (_saveFailed && _saves.LastTicket == _saves.CompletedTicket)
        {
            // Find out whether the disk works again, by saving the term and vote once more.
            RequestSave(hard: true, removeFrom: null, []);
        }

        GiveUpEntriesWithoutSpace();
        if (_role != Role.Follower || HasRecentLeader || _now.Clock < _campaignAt || DefersToOthers || !CanCampaign)
        {
            return;
        }

        if (!CampaignsWithoutLease)
        {
            if (_token is not null)
            {
                StartCampaign(leaseToReplace: null);
            }
            else
            {
                Call(new LeaseCall.Acquire());
            }
        }
        else
        {
            CampaignWithoutLease();
        }
    }

    /// <summary>Campaigns after a random delay. Until then, it keeps trying to acquire the lease, because Redis may respond again.</summary>
    private void CampaignWithoutLease()
    {
        if (_options.Lease is not null)
        {
            Call(new LeaseCall.Acquire());
        }

        if (_now.Clock >= (_campaignWithoutLeaseAt ??= _now.Clock + _jitter.Next(_options.ElectionSilence)))
        {
            StartCampaign(leaseToReplace: null);
        }
    }

    private void StartCampaign(string? leaseToReplace)
    {
        BecomeCandidate(leaseToReplace, ordered: false);
        RequestVotes(preVote: true);
        CountBallots();
    }

    private void BecomeCandidate(string? leaseToReplace, bool ordered)
    {
        var configuration = _configurations.InForce;
        _role = Role.Candidate;
        _leader = null;
        _leaderAddress = null;
        FailReads();
        _campaign = new(configuration, configuration is null ? BootstrapVoters : [.. configuration.Voters.Select(v => v.Name)])
        {
            LeaseToReplace = leaseToReplace,
            Ordered = ordered,
            Until = _now.Clock + (_options.CampaignLimit * _campaignFactor),
        };
    }

    /// <summary>Requests votes from the other voters, and counts this node's own vote, which is already on disk unless this is a pre-vote.</summary>
    private void RequestVotes(bool preVote)
    {
        var campaign = _campaign!;
        campaign.StartStage(preVote ? CampaignStage.PreVote : CampaignStage.Vote);
        if (campaign.Voters.Contains(_options.Name))
        {
            campaign.Grant(_options.Name, _disk, _now.Wall, emptyDisk: IsEmpty, _options.MaxLevel);
        }

        Ask(campaign, campaign.Voters.Where(voter => voter != _options.Name));
    }

    private void Ask(Campaign campaign, IEnumerable<NodeName> voters)
    {
        var preVote = campaign.Stage == CampaignStage.PreVote;
        var header = preVote ? Header with { Term = _term.Next } : Header;
        var bootstrap = campaign.Configuration is null ? BootstrapVoters : null;
        var request = new VoteRequest(header, preVote, _log.Last, bootstrap, campaign.Ordered);
        campaign.AskAgainAt = _now.Clock + _options.CampaignLimit;
        foreach (var voter in voters)
        {
            campaign.AddRequest(SendTo(voter, request), voter);
        }
    }

    private void OnVoteResponse(ResponseReceived received, VoteResponse response)
    {
        if (_campaign is not { } campaign || !campaign.CompleteRequest(received.Sequence) || campaign.HasAnswer(received.From))
        {
            return;
        }

        if (response.Refusal is { } refusal)
        {
            _removed |= response.OmitsCandidate;
            campaign.Refuse(received.From, refusal, response.Silence);
        }
        else
        {
            campaign.Grant(received.From, response.Header.Disk, response.Wall, response.EmptyDisk, response.Header.MaxLevel);
        }

        CountBallots();
    }

    private void OnVoteRequestFailed(RequestFailed failed)
    {
        if (_campaign is { } campaign && campaign.CompleteRequest(failed.Sequence) && !campaign.HasAnswer(failed.To) && !campaign.IsAwaited(failed.To))
        {
            campaign.Refuse(failed.To, refusal: null, silence: default);
            CountBallots();
        }
    }

    private void CountBallots()
    {
        var campaign = _campaign!;
        if (campaign.IsLost)
        {
            EndCampaign(campaign);
        }
        else if (campaign.IsWon)
        {
            switch (campaign.Stage)
            {
                case CampaignStage.PreVote when campaign.LeaseToReplace is { } token:
                    campaign.Stage = CampaignStage.Replace;
                    if (!Call(new LeaseCall.Replace(token)))
                    {
                        EndCampaign(campaign);
                    }

                    break;
                case CampaignStage.PreVote: VoteForSelf(campaign); break;
                case CampaignStage.Vote: BecomeLeader(campaign); break;
                default: break;
            }
        }
    }

    private void VoteForSelf(Campaign campaign)
    {
        campaign.Stage = CampaignStage.SaveVote;
        RaiseTerm(_term.Next, _disk);
    }

    /// <summary>Requests votes once this candidate's own vote is on disk. Otherwise it could vote again in the same term after a crash.</summary>
    private void OnVoteSaved()
    {
        if (_campaign is { Stage: CampaignStage.SaveVote } && _saves.CompletedTicket >= _termTicket)
        {
            RequestVotes(preVote: false);
            CountBallots();
        }
    }

    private void CheckCampaign()
    {
        if (_campaign is not { } campaign)
        {
            return;
        }

        if (SaveHangs)
        {
            EndCampaign(campaign);
        }
        else if (_now.Clock >= campaign.Until)
        {
            _campaignFactor = Math.Min(_campaignFactor * 2, MaxCampaignFactor);
            EndCampaign(campaign);
        }
        else if (_now.Clock >= campaign.AskAgainAt && campaign.Stage is CampaignStage.PreVote or CampaignStage.Vote)
        {
            Ask(campaign, [.. campaign.Silent]);
        }
    }

    /// <summary>
    /// Forbids this node to lead and campaign, or allows it again if <paramref name="why"/> is null. It still votes and acknowledges entries, because
    /// other voters may need that for a majority.
    /// </summary>
    private void OnYield(string? why)
    {
        _yieldReason = why;
        if (why is not null && _role is Role.Leader or Role.Candidate)
        {
            BecomeFollower(_term, why);
        }
    }

    /// <summary>Releases the lease, so that nobody waits until it expires. The next delay depends on why this campaign failed.</summary>
    private void EndCampaign(Campaign campaign)
    {
        var wait = _jitter.Next(_options.ElectionSilence / 2);
        if (campaign.HasRefusal(VoteRefusal.LogBehind))
        {
            var longest = _options.ElectionSilence * Math.Min(2, 0.5 * Math.Pow(2, _logBehindCount++));
            wait = (longest / 2) + _jitter.Next(longest / 2);
        }
        else if (campaign.LongestSilence > TimeSpan.Zero)
        {
            wait = campaign.LongestSilence + (wait / 10);
        }

        _refusal = campaign.ToString();
        _campaignAt = _now.Clock + wait;
        _campaignWithoutLeaseAt = null;
        _campaign = null;
        _role = Role.Follower;
        ReleaseLease();
    }
}
