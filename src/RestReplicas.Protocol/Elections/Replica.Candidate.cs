namespace RestReplicas.Protocol;

/// <summary>Campaigns: acquire the lease, collect pre-votes, then votes, and become leader (PROTOCOL.md, Becoming leader).</summary>
public sealed partial class Replica
{
    // Step 2 of PROTOCOL.md, The life of a failover: the voters contend for the lease, and its holder campaigns.
    private void ContendForLease()
    {
        if (!_lease.IsNeeded)
        {
            CampaignWithoutLease();
        }
        else if (_lease.Token is null)
        {
            _lease.Acquire();
        }
        else
        {
            StartCampaign(leaseToReplace: null);
        }
    }

    // Step 3 of a failover: pre-votes show whether this node can win, and change no term.
    private void StartCampaign(string? leaseToReplace)
    {
        BecomeCandidate(leaseToReplace, ordered: false);
        RequestVotes(preVote: true);
        CountBallots();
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
                    if (!_lease.TryReplace(token))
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

    // Step 4 of a failover: the candidate raises its term. OnVoteSaved then asks for the votes.
    private void VoteForSelf(Campaign campaign)
    {
        campaign.Stage = CampaignStage.SaveVote;
        _local.RaiseTerm(_local.Term.Next, _local.Disk);
    }

    /// <summary>Without Redis, or while it is down, a random delay picks the candidate.</summary>
    private void CampaignWithoutLease()
    {
        _lease.Acquire(); // Redis may respond again during the delay
        if (_candidacy.IsDueWithoutLease())
        {
            StartCampaign(leaseToReplace: null);
        }
    }

    private Campaign BecomeCandidate(string? leaseToReplace, bool ordered)
    {
        _contact?.ForgetLeader();
        _reads.FailAll();
        var configuration = _local.Configurations.InForce;
        _campaign = new(configuration, configuration is null ? BootstrapVoters : [.. configuration.Voters.Select(v => v.Name)])
        {
            LeaseToReplace = leaseToReplace,
            Ordered = ordered,
            Until = Clock + _candidacy.CampaignLength,
        };
        return _campaign;
    }

    /// <summary>Requests votes from the other voters, and counts this node's own, which is on disk unless this is a pre-vote.</summary>
    private void RequestVotes(bool preVote)
    {
        var campaign = _campaign!;
        campaign.StartStage(preVote ? CampaignStage.PreVote : CampaignStage.Vote);
        if (campaign.Voters.Contains(_local.Name))
        {
            campaign.Grant(_local.Name, _local.Disk, Wall, emptyDisk: _local.IsEmpty, Options.MaxLevel);
        }

        Ask(campaign, campaign.Voters.Where(voter => voter != _local.Name));
    }

    private void Ask(Campaign campaign, IEnumerable<NodeName> voters)
    {
        var preVote = campaign.Stage == CampaignStage.PreVote;
        var header = preVote ? Header with { Term = _local.Term.Next } : Header;
        var bootstrap = campaign.Configuration is null ? BootstrapVoters : null;
        var request = new VoteRequest(header, preVote, Log.Last, bootstrap, campaign.Ordered);
        campaign.AskAgainAt = Clock + Options.CampaignLimit;
        foreach (var voter in voters)
        {
            campaign.AddRequest(_local.Send(voter, request), voter);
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
            _candidacy.IsRemoved |= response.OmitsCandidate;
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
        if (_campaign is not { } campaign || !campaign.CompleteRequest(failed.Sequence))
        {
            return;
        }

        if (!campaign.HasAnswer(failed.To) && !campaign.IsAwaited(failed.To))
        {
            campaign.Refuse(failed.To, refusal: null, silence: default);
            CountBallots();
        }
    }

    /// <summary>
    /// Requests votes once this candidate's own vote is on disk. Otherwise it could vote again in the same term after a crash.
    /// </summary>
    private void OnVoteSaved()
    {
        if (_campaign is { Stage: CampaignStage.SaveVote } && Saves.CompletedTicket >= _local.TermTicket)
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

        if (_local.StoreHangs)
        {
            EndCampaign(campaign);
        }
        else if (Clock >= campaign.Until)
        {
            _candidacy.OnCampaignTimedOut();
            EndCampaign(campaign);
        }
        else if (Clock >= campaign.AskAgainAt && campaign.Stage is CampaignStage.PreVote or CampaignStage.Vote)
        {
            Ask(campaign, [.. campaign.Silent]);
        }
    }

    /// <summary>Releases the lease, so that nobody waits until it expires.</summary>
    private void EndCampaign(Campaign campaign)
    {
        _candidacy.OnCampaignFailed(campaign);
        _campaign = null;
        _lease.Release();
    }
}
