namespace RestReplicas.Replication.Status;

/// <summary>Logs changes of a node's role, its leader and its lease.</summary>
internal sealed class ViewLog(NodeName name, ILogger log)
{
    /// <summary>A node that cannot win keeps trying, so only some failures are logged. The status always shows the latest reason.</summary>
    private static readonly TimeSpan CampaignLogInterval = TimeSpan.FromSeconds(5);

    private TimeSpan _nextCampaignLogAt;

    /// <param name="hasReplica">False if the view's refusal is the reason why the replica has stopped.</param>
    public void Write(ReplicaView before, ReplicaView view, bool hasReplica, TimeSpan now)
    {
        if (before.Role != Role.Leader && view.Role == Role.Leader)
        {
            log.Elected(name, view.Term, view.Last);
        }
        else if (before.Role == Role.Leader && view.Role != Role.Leader)
        {
            log.SteppedDown(name, before.Term, view.Refusal);
        }
        else if (hasReplica && view.Refusal is { } refusal && refusal != before.Refusal && now >= _nextCampaignLogAt)
        {
            _nextCampaignLogAt = now + CampaignLogInterval;
            log.CampaignFailed(name, refusal);
        }

        if (!before.Serving && view.Serving)
        {
            log.Serves(name, view.Term);
        }

        if (view.Role == Role.Follower && view.Leader is { } leader && (leader != before.Leader || view.Term != before.Term))
        {
            log.Follows(name, leader, view.Term);
        }
        else if (before.LeaderHeard && !view.LeaderHeard && before is { Role: not Role.Leader, Leader: { } silent })
        {
            log.LeaderSilent(name, silent);
        }

        if (before.Lease.State != view.Lease.State)
        {
            log.LeaseChanged(before.Lease.State, view.Lease.State);
        }
    }
}
