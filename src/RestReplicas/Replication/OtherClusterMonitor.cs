using RestReplicas.Common;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Reports;

namespace RestReplicas.Replication;

/// <summary>
/// Warns of nodes that look for their leader here, but belong to an unrelated cluster of the same name. That happens if all voters have
/// lost their disks and have started an empty cluster, while learners still have the old one.
/// </summary>
internal sealed class OtherClusterMonitor(Node node, PeerClient peers, ClusterOptions options) : PollingService(TimeSpan.FromSeconds(1))
{
    private const int MaxNodes = 32;

    /// <summary>A node without a leader announces itself at least every two seconds.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(2);

    private static readonly Diagnostic MayHaveData = new(
        "The node belongs to another cluster, and may have data that this cluster lacks.",
        "That happens if all voters have lost their data directories, and have started an empty cluster. Keep the node's data directory. "
        + "docs/operate/troubleshooting.md says how to get the data back (Nodes belong to another cluster).");

    private readonly ConcurrentDictionary<NodeName, (Uri Url, TimeSpan At)> _announced = [];

    /// <summary>Records an announcement that was refused because of its cluster.</summary>
    public void Record(AnnounceRequest announcement)
    {
        var name = announcement.Header.From;
        var hasRoom = _announced.Count < MaxNodes || _announced.ContainsKey(name);
        if (hasRoom && Uri.TryCreate(announcement.Address.PeerUrl, UriKind.Absolute, out var url) && url.Scheme is "http" or "https")
        {
            _announced[name] = (url, NodeClock.Elapsed);
        }
    }

    protected internal override async Task Poll(CancellationToken stopping)
    {
        foreach (var expired in _announced.Where(announced => NodeClock.Elapsed - announced.Value.At > Lifetime))
        {
            _announced.TryRemove(expired);
            node.Warnings.Set(Topics.OtherCluster.For(expired.Key.Value), null);
        }

        await Task.WhenAll(_announced.Select(announced => Judge(announced.Key, announced.Value.Url, stopping)));
    }

    /// <summary>A node that gives no status keeps its last verdict.</summary>
    private async Task Judge(NodeName name, Uri url, CancellationToken stopping)
    {
        if (await peers.GetStatus(url, StatusTimeout, stopping) is { } status && status.Name == name.Value)
        {
            node.Warnings.Set(Topics.OtherCluster.For(name.Value), MayBeReplaced(status) ? MayHaveData with { About = name.Value } : null);
        }
    }

    /// <summary>Whether this cluster may have begun empty in place of the other node's, and no restore explains both.</summary>
    private bool MayBeReplaced(PeerStatus other)
    {
        var own = node.Report;
        return other.Cluster is not null
            && other.Cluster != own.Cluster
            && other.ClusterName == options.Name
            && own.RestoredFrom.Count == 0
            && other.RestoredFrom.All(id => id.ToString() != own.Cluster);
    }
}
