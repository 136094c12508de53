namespace RestReplicas.Protocol;

/// <summary>Campaigns: acquire the lease, collect pre-votes, then votes, and become leader (PROTOCOL.md, Becoming leader).</summary>
public sealed partial class Replica
{
    /// <summary>The maximum length of a campaign, as a multiple of <see cref="ReplicaOptions.CampaignLimit"/>.</summary>
    public const int MaxCampaignFactor = 8;

    /// <summary>The last term in which this node obeyed an order to campaign.</summary>
    private Term _orderObeyedIn;

    private IReadOnlyList<NodeName> BootstrapVoters => field ??= [.. Options.Voters.OrderBy(v => v.Value, StringComparer.Ordinal)];

    /// <summary>Starts a campaign if one is due, or first requests the lease if one is needed.</summary>
    private void TryStartCampaign()
    {
        RetryFailedSave();
        GiveUpEntriesWithoutSpace();
        if (!WantsToCampaign || DefersToOthers())
        {
            return;
        }

        // Step 2 of PROTOCOL.md, The life of a failover: the voters contend for the lease, and its holder campaigns.
        if (!_lease.IsNeeded)
        {
            _lease.Acquire(); // Redis may respond again during the random delay
            if (_candidacy.IsDueWithoutLease())
            {
                StartCampaign(leaseToReplace: null);
            }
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

    /// <summary>Campaigns without a lease and without pre-votes, if the order is recent and comes from this node's leader.</summary>
    private void OnTransferRequest(long correlation, TransferRequest order)
    {
        var obeys = order.Header.Term == _local.Term
            && KnownLeader?.Name == order.Header.From
            && KnownLeader.Disk == order.Header.Disk
            && _orderObeyedIn != _local.Term
            && Log.Last >= order.Last
            && order.Stamp.Nonce == _local.Nonce
            && Clock - order.Stamp.At.Clock <= order.Within
            && CanCampaign
            && !_local.Integrity.IsDamaged;
        Emit(new Reply(correlation, new TransferResponse(Header, Wall, obeys)));
        if (obeys)
        {
            _orderObeyedIn = _local.Term;
            _lease.Inherit();
            VoteForSelf(BecomeCandidate(leaseToReplace: null, ordered: true));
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
