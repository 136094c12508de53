using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Files;

namespace RestReplicas.Replication.Identity;

/// <summary>
/// After a restore, the restored cluster and nodes with the old disks may run at the same time. Each would accept writes that the
/// other never sees, so one of them yields (PROTOCOL.md, Restored clusters). This class looks for such a cluster and decides
/// whether this node yields to it.
/// </summary>
internal sealed class RelatedClusters(DataDirectory directory, PeerClient peers, ClusterOptions options, NodeName self) : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// For a restored cluster that has never led. Its first leader counts for ever, so it must not take a slow node for an absent one.
    /// </summary>
    private static readonly TimeSpan TimeoutBeforeLeading = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly TimeSpan _startedAt = NodeClock.Elapsed;
    private readonly ConcurrentDictionary<NodeName, bool> _otherClusterPeers = new();
    private readonly SemaphoreSlim _checkNow = new(0);
    private readonly Lock _writeLock = new();
    private volatile ClusterLineage? _lineage = ClusterLineage.Read(directory.Root);
    private ClusterId? _found;
    private Term _askedForOriginIn;

    public bool Enabled => options.Yield == YieldToRelated.Automatic;

    /// <summary>Why the last attempt to write the lineage failed; null if it did not.</summary>
    public Diagnostic? WriteProblem { get; private set; }

    /// <summary>The recorded origin of a cluster; null if it is unknown.</summary>
    public ClusterLineage? LineageOf(ClusterId? cluster) => _lineage is { } known && known.Cluster == cluster ? known : null;

    /// <summary>A restored cluster has a lease of its own, so that it does not compete with the original cluster for one.</summary>
    public string LeaseName(ClusterLineage? lineage) =>
        lineage is { RestoredFrom.Count: > 0 } ? $"{options.Name}:{lineage.Cluster}" : options.Name;

    /// <summary>True if a restored cluster has replaced the given one, whose nodes then no longer vote.</summary>
    public bool IsReplaced(ClusterId? cluster) => Enabled && LineageOf(cluster)?.ReplacedBy is not null;

    /// <summary>The status that this node reports to its peers.</summary>
    public PeerStatus Report(NodeStatus status, ClockReading now)
    {
        var lineage = LineageOf(status.View.Configuration?.Cluster);
        return status.ToPeerStatus(now) with
        {
            ClusterName = options.Name,
            MaxLevel = options.MaxLevel,
            RestoredFrom = lineage?.RestoredFrom ?? [],
            Origin = lineage?.Origin,
            LeaderAgo = HasLed(status, lineage) switch
            {
                null => NodeClock.Elapsed - status.LeaderKnownAt,
                true => TimeSpan.Zero,
                false => null,
            },
            ReplacedBy = lineage?.ReplacedBy ?? _found,
        };
    }

    /// <summary>Records the clusters that the leader's cluster was restored from, as the leader reports them.</summary>
    public void Record(ClusterId cluster, string? restoredFrom)
    {
        if (restoredFrom is null || LineageOf(cluster) is not null)
        {
            return;
        }

        lock (_writeLock)
        {
            if (LineageOf(cluster) is null && PeerStatusHeaders.ReadIds(restoredFrom) is { Count: > 0 } ids)
            {
                Save(new ClusterLineage(cluster) { RestoredFrom = ids });
            }
        }
    }

    /// <summary>
    /// Asks each leader of a restored cluster for the origin that <c>recover</c> stored, until this node has the origin. A node with a
    /// place of its own for backups must record the origin there.
    /// </summary>
    public async Task LearnOrigin(NodeStatus status, CancellationToken stopping)
    {
        var view = status.View;
        if (LineageOf(view.Configuration?.Cluster) is not { Origin: null, RestoredFrom.Count: > 0, Cluster: var cluster })
        {
            return;
        }

        if (view.Leader is not { } leader || leader == self || view.Term == _askedForOriginIn)
        {
            return;
        }

        if (await peers.GetStatus(leader, Timeout, stopping) is not { } reply)
        {
            return;
        }

        lock (_writeLock)
        {
            if (reply.Origin is not null && reply.Cluster == cluster.ToString() && LineageOf(cluster) is { } lineage)
            {
                SaveOrWarn(lineage with { Origin = reply.Origin });
            }
        }

        if (WriteProblem is null)
        {
            _askedForOriginIn = view.Term;
        }
    }

    /// <summary>Reports that a peer has replied that it belongs to another cluster.</summary>
    public void ReportOtherCluster(NodeName peer)
    {
        if (_otherClusterPeers.TryAdd(peer, true))
        {
            _checkNow.Release();
        }
    }

    /// <summary>Waits until the next check is due.</summary>
    public Task WaitForNextCheck(CancellationToken stopping) => _checkNow.WaitAsync(CheckInterval, stopping);

    public void Dispose() => _checkNow.Dispose();

    /// <summary>Returns why this node yields; null if it does not.</summary>
    /// <param name="first">
    /// The first check since the start. It asks all known nodes, not only those that belong to another cluster.
    /// </param>
    public async Task<Diagnostic?> Check(NodeStatus status, bool first, CancellationToken stopping)
    {
        if (!Enabled || status.View.Configuration is not { } configuration)
        {
            return null;
        }

        var names = first || configuration.Voters.Count == 1 ? Others(configuration) : [.. _otherClusterPeers.Keys];
        var timeout = HasLed(status, LineageOf(configuration.Cluster)) == false ? TimeoutBeforeLeading : Timeout;
        var requests = names.Select(async name => (Name: name, Status: await peers.GetStatus(name, timeout, stopping)));
        var replies = await Task.WhenAll(requests);
        var related = new List<RelatedNode>();
        foreach (var (name, reply) in replies)
        {
            if (Guid.TryParseExact(reply?.Cluster, "N", out var id) && new ClusterId(id) != configuration.Cluster)
            {
                _otherClusterPeers.TryAdd(name, true);
                if (reply!.ClusterName == options.Name)
                {
                    related.Add(new RelatedNode(name, new ClusterId(id), reply));
                }
            }
            else
            {
                _otherClusterPeers.TryRemove(name, out _);
            }
        }

        return YieldsToRestored(status, configuration, related) ?? YieldsToOriginal(status, configuration, related);
    }

    private IReadOnlyList<NodeName> Others(ClusterConfiguration configuration) =>
        [.. configuration.Voters.Select(v => v.Name).Union(options.VoterNames).Where(name => name != self)];

    private Diagnostic? YieldsToRestored(NodeStatus status, ClusterConfiguration configuration, IReadOnlyList<RelatedNode> related)
    {
        var lineage = LineageOf(configuration.Cluster);
        var restored = related.Where(s => s.Status.RestoredFrom.Contains(configuration.Cluster)).ToList();
        var inPlace = restored.Find(s => configuration.Find(s.Name) is not null);
        _found = inPlace?.Cluster;
        if (lineage?.ReplacedBy is null)
        {
            var otherHasHadLeader = restored.Exists(s => HasHadLeader(s.Status));
            if (inPlace is null || !Yields(isRestored: false, HasHadLeader(status, lineage), otherHasHadLeader, inPlace: true))
            {
                return null;
            }

            if (otherHasHadLeader)
            {
                lock (_writeLock)
                {
                    lineage ??= new ClusterLineage(configuration.Cluster);
                    SaveOrWarn(lineage with { ReplacedBy = inPlace.Cluster });
                }
            }
        }

        var other = inPlace?.NameAndUrl ?? "Another node";
        return new(
            $"{other} runs a cluster that was restored from this one's data and has taken its place.",
            $"To join it, stop this node, empty '{directory.Root}', and start it again. "
            + "(Cluster:Yield=Never lets this node continue with its old data.)",
            Severity.Critical);
    }

    private Diagnostic? YieldsToOriginal(NodeStatus status, ClusterConfiguration configuration, IReadOnlyList<RelatedNode> related)
    {
        var lineage = LineageOf(configuration.Cluster);
        var originals = related.Where(s => lineage?.RestoredFrom.Contains(s.Cluster) ?? false).ToList();
        if (originals.Count == 0)
        {
            return null;
        }

        var inPlace = originals.Exists(s => s.Status.ReplacedBy == configuration.Cluster);
        var otherHasHadLeader = originals.Exists(s => HasHadLeader(s.Status));
        if (!Yields(isRestored: true, HasHadLeader(status, lineage), otherHasHadLeader, inPlace))
        {
            return null;
        }

        return new(
            $"The cluster that this one was restored from still runs: {string.Join(", ", originals.Select(s => s.NameAndUrl))}.",
            "To let this one take its place, stop those nodes and empty their data directories. "
            + "To run both, recover the backup again under another Cluster:Name.",
            Severity.Critical);
    }

    /// <summary>
    /// The rule that decides whether a cluster yields. <c>RelatedClustersTests</c> runs the schedules that break simpler rules.
    /// </summary>
    /// <param name="inPlace">Whether the restored cluster has a node at the address of a voter of the original cluster.</param>
    internal static bool Yields(bool isRestored, bool hasHadLeader, bool otherHasHadLeader, bool inPlace)
    {
        if (!isRestored && !inPlace)
        {
            return false;
        }

        if (hasHadLeader != otherHasHadLeader)
        {
            return otherHasHadLeader;
        }

        return isRestored != inPlace;
    }

    /// <summary>For a restored cluster: whether it ever had a leader. Null if it was not restored.</summary>
    private static bool? HasLed(NodeStatus status, ClusterLineage? lineage) =>
        lineage is { RestoredFrom.Count: > 0 } ? status.View.Last.Index > lineage.RestoredAt : null;

    private static bool HasHadLeader(NodeStatus status, ClusterLineage? lineage) =>
        HasLed(status, lineage) ?? status.LeaderKnownAt is not null;

    /// <summary>Whether the other node had a leader since this node's start.</summary>
    private bool HasHadLeader(PeerStatus other) => other.LeaderAgo <= NodeClock.Elapsed - _startedAt;

    private void Save(ClusterLineage lineage)
    {
        lineage.Write(directory.Root);
        _lineage = lineage;
        WriteProblem = null;
    }

    /// <summary>If the file cannot be written, the next check tries again.</summary>
    private void SaveOrWarn(ClusterLineage lineage)
    {
        try
        {
            Save(lineage);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            WriteProblem = new(
                $"This node cannot record in '{directory.Root}' what it knows of a restored cluster, and keeps trying: {e.Message}",
                "Check the disk's free space and the directory's permissions.");
        }
    }

    private sealed record RelatedNode(NodeName Name, ClusterId Cluster, PeerStatus Status)
    {
        public string NameAndUrl => $"{Name} ({Status.PublicUrl})";
    }
}
