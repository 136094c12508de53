using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Replication.Status;

/// <summary>A leader that this node has asked for, and does not hear itself.</summary>
public sealed record FoundLeader(NodeName Name, NodeAddress Address);

/// <summary>
/// Asks the peers who leads, from the moment at which the replica stops until a new replica hears a leader. Meanwhile, the node can still
/// pass requests on. The loop owns this class.
/// </summary>
/// <param name="askPeers">Returns the reports of the peers that respond in time.</param>
/// <param name="post">Runs an action on the loop. Returns false if the node has stopped.</param>
internal sealed class LeaderFinder(Func<Task<IEnumerable<PeerStatus>>> askPeers, Func<Action, bool> post)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Identifies the running search; null if there is none.</summary>
    private volatile object? _search;

    /// <summary>Null if no search runs, or if no leader responds.</summary>
    public FoundLeader? Leader { get; private set; }

    /// <summary>Whether a search runs, and has found no leader yet.</summary>
    public bool SeeksLeader => _search is not null && Leader is null;

    /// <param name="last">The view of the replica that stops.</param>
    public void Begin(ReplicaView last)
    {
        if (_search is not null || last.Configuration is not { Cluster: var cluster })
        {
            return;
        }

        if (last is { Role: not Role.Leader, LeaderHeard: true, Leader: { } name, LeaderAddress: { } address })
        {
            Leader = new FoundLeader(name, address);
        }

        var search = new object();
        _search = search;
        _ = Task.Run(() => Search(search, cluster));
    }

    public void End()
    {
        _search = null;
        Leader = null;
    }

    private async Task Search(object search, ClusterId cluster)
    {
        while (_search == search)
        {
            var leaders = (await askPeers()).Where(peer => peer.Role == "leader" && peer.Cluster == cluster.ToString());
            var newest = leaders.MaxBy(peer => peer.Term);
            if (!post(() => Record(search, newest)))
            {
                return;
            }

            await Task.Delay(Interval);
        }
    }

    private void Record(object search, PeerStatus? leader)
    {
        if (_search == search)
        {
            Leader = leader is { PublicUrl: { } publicUrl, PeerUrl: { } peerUrl }
                ? new FoundLeader(new NodeName(leader.Name), new NodeAddress(publicUrl, peerUrl))
                : null;
        }
    }
}
