namespace RestReplicas.Protocol;

/// <summary>The use of the lease in each role. It only decides who campaigns, never who leads (PROTOCOL.md, Two authorities).</summary>
public sealed partial class Replica
{
    private void OnLeaseResponse(LeaseResponse answer)
    {
        _lease.OnAnswer(answer);
        if (answer is not LeaseResponse.Unknown)
        {
            _candidacy.OnRedisAnswered();
        }

        if (_leader is not null)
        {
            _lease.ScheduleNextCall(_leader);
            StepDownWithoutLease(_leader);
        }
        else if (_campaign is { Stage: CampaignStage.Replace } replacing)
        {
            if (answer is LeaseResponse.Granted)
            {
                VoteForSelf(replacing);
            }
            else
            {
                EndCampaign(replacing);
            }
        }
        else if (_lease.Token is not null && Role == Role.Follower && !WantsToCampaign)
        {
            _lease.Release();
        }
        else if (answer is LeaseResponse.HeldByOther { Token: var token } && CanReplaceLease(token))
        {
            StartCampaign(token);
        }
        else
        {
            TryStartCampaign();
        }
    }

    /// <summary>A voter may replace another node's lease if it has run without a leader for <c>ElectionSilence</c>.</summary>
    private bool CanReplaceLease(string token) =>
        WantsToCampaign && Clock - _local.StartedAt >= Options.ElectionSilence && _lease.HasOutlastedCampaign(token);

    /// <summary>Tries to acquire the lease without the usual delay, because it may be free.</summary>
    private void RetryLeaseNow()
    {
        _lease.AllowCallNow();
        if (Role == Role.Follower)
        {
            TryStartCampaign();
        }
    }

    private void KeepLease()
    {
        if (_leader is not null)
        {
            _lease.Keep();
            StepDownWithoutLease(_leader);
        }
    }

    private void StepDownWithoutLease(Leader leader)
    {
        if (_lease.EndsLeadership(leader))
        {
            BecomeFollower(_local.Term, "the lease is lost, and Lease:OnLoss is StepDown");
        }
    }
}
