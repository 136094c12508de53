using RestReplicas.Peers;
using RestReplicas.Replication;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.Cluster;

/// <summary>Collects the status of every node and derives the status of the cluster.</summary>
public sealed class ClusterStatusCollector(Node node, PeerClient peers, ClusterOptions options, NeighbourClusters neighbours)
{
    /// <summary>
    /// The time limit for a node's status. Slower nodes are reported as unreachable: operators need a quick response when something is
    /// wrong.
    /// </summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The minimum time between two collections. Requests that come sooner share the next collection, to limit the load on other nodes.
    /// </summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private long _startedAt;
    private Task<ClusterBody>? _next;

    /// <summary>Returns a status that is collected after this call.</summary>
    public Task<ClusterBody> Take(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            return (_next ??= Task.Run(CollectNext, CancellationToken.None)).WaitAsync(cancellationToken);
        }
    }

    private async Task<ClusterBody> CollectNext()
    {
        var wait = Interval - Stopwatch.GetElapsedTime(_startedAt);
        await Task.Delay(wait > TimeSpan.Zero ? wait : TimeSpan.Zero);
        lock (_lock)
        {
            _next = null;
            _startedAt = Stopwatch.GetTimestamp();
        }

        return await Collect();
    }

    private async Task<ClusterBody> Collect()
    {
        var own = node.Status;
        var answers = await AskAll(own);
        var reached = answers.Select(a => a.Status).OfType<PeerStatus>().ToList();
        var leader = reached.Where(s => s.Role == "leader").MaxBy(s => s.Term);
        var voters = (leader ?? reached.Where(s => s.Voters is not null).MaxBy(s => s.Term))?.Voters ?? [];
        var committed = reached.Max(s => s.Commit);

        // A voter is up if it responds and has the disk that the configuration names.
        var up = reached.Where(s => s.CanSave() && voters.Any(v => s.Name == v.Name && s.Disk == v.Disk)).ToList();
        var majority = (voters.Count / 2) + 1;
        var level = reached.Max(s => s.Level);
        var readByAll = answers.Min(a => a.Status?.MaxLevel ?? ClusterLevel.First);
        var tolerates = FaultTolerance.Count(majority, up.Count(s => s.StorageLow != true), up.Count(s => s.Damage is null));
        var cluster = new ClusterBody(
            reached.Select(s => s.Cluster).FirstOrDefault(id => id is not null),
            own.Name.Value,
            leader?.Name,
            leader?.PublicUrl,
            leader?.Term,
            Voters: voters.Count,
            Quorum: voters.Count > 0 && up.Count >= majority,
            Tolerates: FaultTolerance.CountConnected(tolerates, majority, up, (from, to) => from.Reach?.Blocked.Contains(to.Name) == true),
            Nodes: [.. answers.Select(a => Describe(a.Name, a.Status, voters, committed))])
        {
            Name = options.Name,
            Neighbours = neighbours.Known is { Count: > 0 } known ? known : null,
            Level = level,
            NextLevel = readByAll > level ? readByAll : null,
            Invocation = Environment.GetEnvironmentVariable("INVOCATION_ID"),
        };
        return cluster with { Checks = ClusterChecks.Run(cluster) };
    }

    private Task<(string Name, PeerStatus? Status)[]> AskAll(NodeStatus own) =>
        Task.WhenAll(Names(own).Select(async name => (name.Value, name == own.Name ? node.Report : await Ask(name))));

    /// <summary>
    /// A known node at a former address of this one does not take its row. An unknown node does, because its warning may be about its name.
    /// </summary>
    private async Task<PeerStatus?> Ask(NodeName name)
    {
        var status = await peers.GetStatus(name, Timeout, CancellationToken.None);
        if (status is null || status.Name == name.Value)
        {
            return status;
        }

        var other = new NodeName(status.Name);
        return other == node.Status.Name || peers.UrlOf(other) is not null ? null : status;
    }

    private static ClusterNode Describe(
        string name, PeerStatus? status, IReadOnlyList<PeerStatus.VoterStatus> voters, long? committed) =>
        status is null ? new(name) { Voter = voters.Any(v => v.Name == name) } : new(status)
        {
            Voter = voters.Any(v => v.Name == name && v.Disk == status.Disk),
            LagEntries = Position.TryParse(status.Applied, out var applied) ? Math.Max(0, (committed ?? 0) - applied.Index) : null,
        };

    private static IEnumerable<NodeName> Names(NodeStatus own) =>
        own.ConfiguredVoters
            .Concat(own.View.Configuration?.Voters.Select(v => v.Name) ?? [])
            .Concat(own.View.Followers.Select(f => f.Name))
            .Append(own.Name)
            .Distinct()
            .OrderBy(name => name.Value, StringComparer.Ordinal);
}
