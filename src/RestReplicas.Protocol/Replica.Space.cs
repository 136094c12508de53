namespace RestReplicas.Protocol;

/// <summary>Disks that are low on space, or have none left (PROTOCOL.md, Disks that fail).</summary>
public sealed partial class Replica
{
    private bool _belowReserve;
    private bool _outOfSpace;

    private bool StorageLow => _belowReserve || _outOfSpace;

    /// <summary>On the leader: a disk is low, and no majority of healthy voters has enough space. Only deletes are accepted.</summary>
    private bool StorageFull => Serving && _configurations.InForce is { } configuration
        && (StorageLow || _followers.Values.Any(f => f.StorageLow && IsHealthy(f)))
        && configuration.Voters.Count(HasSpace) < configuration.Majority;

    /// <summary>
    /// Whether new writes must wait for the next leader. A leader that is low on space holds them back as soon as it has a successor,
    /// because they could use up its reserve before the transfer begins.
    /// </summary>
    private bool HoldsWrites => _transfer is not null || (StorageLow && Successor is not null);

    private bool HasSpace(Voter voter) =>
        IsSelf(voter) ? !StorageLow : _followers.GetValueOrDefault(voter.Name) is { StorageLow: false } follower && IsHealthy(follower);

    /// <summary>
    /// Without a leader, entries that wait for space would make this node refuse every candidate that lacks them, while it cannot campaign
    /// itself. So it saves its term again. That save does not wait: if it fails, the node restarts without those entries.
    /// </summary>
    private void GiveUpEntriesWithoutSpace()
    {
        var isSavingTerm = _termTicket > _saves.CompletedTicket;
        if (_outOfSpace && !HasRecentLeader && _saves.SavedIndex < _log.LastIndex && !isSavingTerm)
        {
            _termTicket = RequestSave(hard: true, removeFrom: null, []);
        }
    }

    /// <summary>A node that cannot save or apply entries cannot answer writes, so it neither leads nor campaigns.</summary>
    private void OnOutOfSpace(bool outOfSpace)
    {
        _outOfSpace = outOfSpace;
        if (!outOfSpace)
        {
            return;
        }

        if (_role == Role.Leader)
        {
            OrderCampaign();
        }

        if (_role != Role.Follower)
        {
            BecomeFollower(_term, "its disk is full");
        }
    }
}
