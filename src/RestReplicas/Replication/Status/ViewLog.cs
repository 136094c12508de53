namespace RestReplicas.Replication.Status;

/// <summary>
/// Logs changes of a node's role, its leader and its lease. A node that cannot win keeps trying, and takes the lease for each campaign.
/// Such a series is logged once for each reason, until there is a leader. The status always shows the latest reason.
/// </summary>
internal sealed class ViewLog(NodeName name, ILogger log)
{
    private const int MaxReasons = 8;

    private readonly HashSet<string> _reasonsOfSeries = [];
    private LeaseState? _loggedLease;

    /// <param name="hasReplica">False if the view's refusal is the reason why the replica has stopped.</param>
    public void Write(ReplicaView before, ReplicaView view, bool hasReplica)
    {
        if (view.LeaderHeard)
        {
            _reasonsOfSeries.Clear();
        }

        _loggedLease ??= before.Lease.State;
        if (_loggedLease != view.Lease.State && _reasonsOfSeries.Count == 0)
        {
            log.LeaseChanged(_loggedLease.Value, view.Lease.State);
            _loggedLease = view.Lease.State;
        }

        if (before.Configuration is null && view is { Role: Role.Leader, Configuration: { } first })
        {
            log.Created(name, first.Cluster, string.Join(", ", first.Voters.Select(voter => voter.Name)));
        }

        if (before.Role != Role.Leader && view.Role == Role.Leader)
        {
            log.Elected(name, view.Term, view.Last);
        }
        else if (before.Role == Role.Leader && view.Role != Role.Leader)
        {
            var otherwise = view.Term == before.Term ? "it has stepped down" : $"term {view.Term} has begun";
            log.SteppedDown(name, before.Term, view.Refusal ?? otherwise);
        }
        else if (hasReplica && view.Refusal is { } refusal && refusal != before.Refusal && TryAddReason(refusal))
        {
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
        else if (HasLostLeader(before, view) && hasReplica && before is { Role: not Role.Leader, Leader: { } silent })
        {
            log.LeaderSilent(name, silent);
        }
    }

    /// <summary>A new term is a handover or an election, which have their own messages.</summary>
    private static bool HasLostLeader(ReplicaView before, ReplicaView view) =>
        before.LeaderHeard && !view.LeaderHeard && view.Term == before.Term;

    private bool TryAddReason(string reason) => _reasonsOfSeries.Count < MaxReasons && _reasonsOfSeries.Add(reason);
}
