namespace RestReplicas.Protocol;

/// <summary>Whether and when this node may campaign (PROTOCOL.md, Becoming leader).</summary>
public sealed partial class Replica
{
    /// <summary>The maximum length of a campaign, as a multiple of <see cref="ReplicaOptions.CampaignLimit"/>.</summary>
    public const int MaxCampaignFactor = 8;

    /// <summary>Why this node must neither lead nor campaign; null if it may.</summary>
    private string? _yieldReason;

    private IReadOnlyList<NodeName> BootstrapVoters => field ??= [.. Options.Voters.OrderBy(v => v.Value, StringComparer.Ordinal)];

    /// <summary>
    /// Whether this node may campaign. Its disk must be in the configuration. If there is none yet, this node must be a configured
    /// voter with an empty disk. Saving must work: there is space, nothing hangs, and a save has succeeded since the last failure.
    /// </summary>
    private bool CanCampaign =>
        !_candidacy.IsRemoved
        && _yieldReason is null
        && !_saveFailed
        && !_local.StoreHangs
        && !_local.Machine.IsOutOfSpace
        && (_local.Configurations.InForce is null
            ? _local.IsEmpty && Options.Voters.Contains(_local.Name)
            : _local.Configurations.MayVote(_local.Name, _local.Disk, _local.Commit));

    /// <summary>Whether it is time for this follower to campaign: it has no leader, and has waited long enough after a failure.</summary>
    private bool WantsToCampaign => Role == Role.Follower && !HasRecentLeader && _candidacy.IsDue && CanCampaign;

    /// <summary>Starts a campaign if one is due. It first tries to remove what a failed or full disk has put in the way.</summary>
    private void TryStartCampaign()
    {
        RetryFailedSave();
        GiveUpEntriesWithoutSpace();
        if (WantsToCampaign && !DefersToOthers())
        {
            ContendForLease();
        }
    }

    /// <summary>Whether others campaign first, because this node's state is damaged or its machine was slow.</summary>
    private bool DefersToOthers()
    {
        if (_local.Integrity.IsDamaged)
        {
            return Clock - (_contact?.HeardAt ?? _local.StartedAt) < Options.ElectionSilence * 3;
        }

        return _local.Machine.Report.StandsBack && !_candidacy.IsHeadStartOver();
    }

    /// <summary>
    /// Forbids this node to lead and campaign, or allows it again if <paramref name="why"/> is null. It still votes and acknowledges
    /// entries, because other voters may need that for a majority.
    /// </summary>
    private void OnYield(string? why)
    {
        _yieldReason = why;
        if (why is not null && Role != Role.Follower)
        {
            BecomeFollower(_local.Term, why);
        }
    }
}
