namespace RestReplicas.Protocol;

/// <summary>
/// A node's attempts to become leader since it last had one: when it may campaign, for how long, and why it failed. A new one begins when
/// the node hears a leader or becomes one.
/// </summary>
internal sealed class Candidacy(LocalState local)
{
    private TimeSpan _nextAt;
    private TimeSpan? _withoutLeaseAt;
    private TimeSpan? _headStartEndsAt;
    private int _logBehindCount;

    /// <summary>The multiple of <c>CampaignLimit</c> for the next campaign. It doubles while replies come too late.</summary>
    private int _lengthFactor = 1;

    public bool IsDue => local.Clock >= _nextAt;

    public TimeSpan CampaignLength => local.Options.CampaignLimit * _lengthFactor;

    /// <summary>Whether a voter has said that this node is no longer one.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>Why the last campaign failed; null if there was none.</summary>
    public string? LastFailure { get; private set; }

    /// <summary>Why this node stepped down; null if it was not the last leader.</summary>
    public string? StepDownReason { get; private set; }

    private TimeSpan HalfSilence => local.Options.ElectionSilence / 2;

    public void Wait(TimeSpan time) => _nextAt = local.Clock + time;

    /// <summary>Whether the random delay before a campaign without a lease is over. The first call starts it.</summary>
    public bool IsDueWithoutLease()
    {
        _withoutLeaseAt ??= local.Clock + local.Jitter.Next(local.Options.ElectionSilence);
        return local.Clock >= _withoutLeaseAt;
    }

    /// <summary>Whether the other voters have had their <see cref="ReplicaOptions.HeadStart"/>. The first call starts it.</summary>
    public bool IsHeadStartOver()
    {
        _headStartEndsAt ??= local.Clock + local.Options.HeadStart;
        return local.Clock >= _headStartEndsAt;
    }

    public void OnRedisAnswered() => _withoutLeaseAt = null;

    public void OnCampaignTimedOut() => _lengthFactor = Math.Min(_lengthFactor * 2, Replica.MaxCampaignFactor);

    /// <summary>The delay before the next campaign depends on why this one failed.</summary>
    public void OnCampaignFailed(Campaign campaign)
    {
        var wait = local.Jitter.Next(HalfSilence);
        if (campaign.HasRefusal(VoteRefusal.LogBehind))
        {
            var longest = local.Options.ElectionSilence * Math.Min(2, 0.5 * Math.Pow(2, _logBehindCount));
            _logBehindCount++;
            wait = (longest / 2) + local.Jitter.Next(longest / 2);
        }
        else if (campaign.LongestSilence > TimeSpan.Zero)
        {
            wait = campaign.LongestSilence + (wait / 10);
        }

        LastFailure = campaign.ToString();
        _withoutLeaseAt = null;
        Wait(wait);
    }

    /// <summary>
    /// Others campaign first: a leader that cannot reach the voters may still reach Redis, and block them with its lease.
    /// </summary>
    public void OnSteppedDown(string why)
    {
        StepDownReason = why;
        Wait(HalfSilence + local.Jitter.Next(HalfSilence));
    }
}
