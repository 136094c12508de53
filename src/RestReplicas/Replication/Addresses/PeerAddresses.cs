using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Replication.Addresses;

/// <summary>
/// Decides where the other nodes are, and tells the <see cref="PeerClient"/> (PROTOCOL.md, Addresses). The node's loop owns this class.
/// </summary>
/// <param name="quorumTimeout">The time for which a follower that has responded keeps its name and its address.</param>
internal sealed class PeerAddresses(PeerClient peers, TimeSpan quorumTimeout)
{
    /// <summary>Records the addresses that this node knew before its restart.</summary>
    public void RecordStored(IEnumerable<PeerAddress> addresses)
    {
        foreach (var address in addresses)
        {
            peers.AddStored(address);
        }
    }

    /// <summary>Records the address of a node that announces itself, unless it belongs to another cluster or its name is in use.</summary>
    public void RecordAnnounced(AnnounceRequest announce, ReplicaView view)
    {
        var sender = announce.Header;
        var isOfOtherCluster = sender.Cluster is { } cluster && cluster != view.Configuration?.Cluster;
        var isNameInUse = view.Followers.Any(f => f.Name == sender.From && f.Disk != sender.Disk && f.LastAnswerAgo < quorumTimeout);
        if (isOfOtherCluster || isNameInUse)
        {
            return;
        }

        // A follower leaves this to its leader, which knows whether the disk that votes under this name still responds.
        var votesWithOtherDisk = view.Configuration?.Find(sender.From) is { } voter && voter.Disk != sender.Disk;
        if (votesWithOtherDisk && view is { LeaderHeard: true, Role: not Role.Leader })
        {
            peers.AddHint(new PeerAddress(sender.From, announce.Address.PeerUrl));
        }
        else
        {
            peers.SetReported(sender.From, announce.Address.PeerUrl);
        }
    }

    /// <summary>Records the addresses with which a node has responded to this node's announcement.</summary>
    public void RecordResponse(AnnounceResponse response, ReplicaView view)
    {
        var cluster = view.Configuration?.Cluster;
        if (cluster is not null && cluster != response.Header.Cluster)
        {
            return;
        }

        if (response is { Leader: { } leader, Address: { } address })
        {
            peers.SetReported(leader, address.PeerUrl);
        }

        // The settings of an empty node may name nodes of two clusters. It joins the cluster whose leader it reaches.
        if (cluster is not null || response.Leader == response.Header.From)
        {
            RecordHints(response.KnownPeers);
        }
    }

    /// <summary>Records the addresses of the leader and the followers that respond. A silent node may have announced a new one.</summary>
    public void RecordReported(ReplicaView view)
    {
        if (view is { Leader: { } leader, LeaderAddress: { } address, LeaderHeard: true })
        {
            peers.SetReported(leader, address.PeerUrl);
        }

        foreach (var follower in view.Followers)
        {
            if (follower.Address is { } reported && follower.LastAnswerAgo < quorumTimeout)
            {
                peers.SetReported(follower.Name, reported.PeerUrl);
            }
        }
    }

    /// <summary>Records the addresses in a status, if it is that of this node's leader. Forgets the nodes that it does not list.</summary>
    public void RecordLeaderStatus(PeerStatus leader, ReplicaView view)
    {
        var isOfThisCluster = leader.Cluster == view.Configuration?.Cluster.ToString();
        if (!isOfThisCluster || leader.Role != "leader" || leader.Term != view.Term.Value)
        {
            return;
        }

        foreach (var follower in leader.Followers)
        {
            if (follower.PeerUrl is { } reported && follower.LastAnswerMs < quorumTimeout.TotalMilliseconds)
            {
                peers.SetReported(new NodeName(follower.Name), reported);
            }
        }

        var followers = leader.Followers.Select(follower => new NodeName(follower.Name)).ToList();
        RecordHints(leader.KnownPeers.Where(address => followers.Contains(address.Name)));
        KeepMembers(view, followers.Append(new NodeName(leader.Name)));
    }

    /// <summary>Forgets the nodes to which this node no longer replicates, if it leads.</summary>
    public void ForgetDeparted(ReplicaView view)
    {
        if (view.Role == Role.Leader)
        {
            KeepMembers(view, view.Followers.Select(follower => follower.Name));
        }
    }

    /// <summary>Forgets nobody during a change of the voters: if that change is lost, a removed node votes again.</summary>
    private void KeepMembers(ReplicaView view, IEnumerable<NodeName> knownToLeader)
    {
        if (view is { IsConfigurationCommitted: true, Configuration.Voters: var voters })
        {
            peers.KeepOnly(voters.Select(voter => voter.Name).Concat(knownToLeader));
        }
    }

    private void RecordHints(IEnumerable<PeerAddress> addresses)
    {
        foreach (var address in addresses)
        {
            peers.AddHint(address);
        }
    }
}
