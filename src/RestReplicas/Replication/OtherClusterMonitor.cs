using RestReplicas.Common;
using RestReplicas.Replication.Peers;

namespace RestReplicas.Replication;

/// <summary>
/// Warns of nodes that look for their leader here, but belong to an unrelated cluster. That happens if all voters have lost their disks and
/// have started an empty cluster, while learners still have the old one.
/// </summary>
internal sealed class OtherClusterMonitor(Node node) : PollingService(TimeSpan.FromSeconds(1))
{
    private const int MaxNodes = 32;

    /// <summary>A node without a leader announces itself at least every two seconds.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<NodeName, TimeSpan> _announcedAt = [];

    /// <summary>Records an announcement that was refused because of its cluster. A restore explains one of a related cluster.</summary>
    /// <param name="restoredFrom">The sender's <see cref="PeerStatusHeaders.RestoredFromHeader"/>.</param>
    public void Record(Header sender, string? restoredFrom)
    {
        var own = node.Status.View.Configuration?.Cluster;
        var isRelated = node.RestoredFrom.Any(id => id == sender.Cluster) || PeerStatusHeaders.ReadIds(restoredFrom).Any(id => id == own);
        if (!isRelated && (_announcedAt.Count < MaxNodes || _announcedAt.ContainsKey(sender.From)))
        {
            _announcedAt[sender.From] = NodeClock.Elapsed;
        }
    }

    protected internal override Task Poll(CancellationToken stopping)
    {
        foreach (var expired in _announcedAt.Where(announced => NodeClock.Elapsed - announced.Value > Lifetime))
        {
            _announcedAt.TryRemove(expired);
        }

        var names = string.Join(", ", _announcedAt.Keys.Select(name => name.Value).Order(StringComparer.Ordinal));
        node.Warnings.Set(Topics.OtherCluster, names.Length == 0 ? null : Describe(names));
        return Task.CompletedTask;
    }

    private static Trouble Describe(string names) => new(
        $"These nodes belong to another cluster, and may have data that this cluster lacks: {names}.",
        "That happens if all voters have lost their data directories, and have started an empty cluster. Keep the data directories of "
        + "those nodes. docs/operate/troubleshooting.md says how to get the data back (Nodes belong to another cluster).");
}
