using RestReplicas.Peers;

namespace RestReplicas.Replication;

/// <summary>Tells the <see cref="PeerClient"/> where the other nodes are, from their messages and from the replica's view.</summary>
/// <param name="quorumTimeout">The time for which a follower that has responded keeps its name and its address.</param>
internal sealed class PeerAddresses(PeerClient peers, TimeSpan quorumTimeout)
{
    /// <summary>Records the address of a node that announces itself, unless it belongs to another cluster or its name is in use.</summary>
    public void RecordAnnounced(AnnounceRequest announce, ReplicaView view)
    {
        var sender = announce.Header;
        var isOfOtherCluster = sender.Cluster is { } cluster && cluster != view.Configuration?.Cluster;
        var isNameInUse = view.Followers.Any(f => f.Name == sender.From && f.Disk != sender.Disk && f.LastAnswerAgo < quorumTimeout);
        if (!isOfOtherCluster && !isNameInUse)
        {
            peers.SetPeerUrl(sender.From, announce.Address.PeerUrl);
        }
    }

    /// <summary>Records the address of the leader that a voter has named.</summary>
    public void RecordLeader(AnnounceResponse response)
    {
        if (response is { Leader: { } leader, Address: { } address })
        {
            peers.SetPeerUrl(leader, address.PeerUrl);
        }
    }

    /// <summary>Records the addresses of the leader and the followers that respond. A silent node may have announced a new one.</summary>
    public void RecordReported(ReplicaView view)
    {
        if (view is { Leader: { } leader, LeaderAddress: { } address, LeaderHeard: true })
        {
            peers.SetPeerUrl(leader, address.PeerUrl);
        }

        foreach (var follower in view.Followers)
        {
            if (follower.Address is { } reported && follower.LastAnswerAgo < quorumTimeout)
            {
                peers.SetPeerUrl(follower.Name, reported.PeerUrl);
            }
        }
    }
}
