using RestReplicas.Replication;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.Cluster;

/// <summary>Collects the status of every node and derives the status of the cluster.</summary>
internal sealed class ClusterStatusCollector(
    INodeView node, NodeReporter reporter, PeerClient peers, ClusterOptions options, NeighbourClusters neighbours)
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

    /// <summary>The time limit for a learner that only the leader has named. It is asked after all other nodes.</summary>
    private static readonly TimeSpan LearnerTimeout = TimeSpan.FromMilliseconds(500);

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
        var known = await AskAll(own);
        var leader = known.Select(a => a.Status).Where(s => s?.Role == "leader").MaxBy(s => s!.Term);
        var unasked = leader?.Followers.ExceptBy(known.Select(a => a.Name), learner => learner.Name) ?? [];
        var learners = await Task.WhenAll(unasked.Select(AskLearner));
        var remote = Array.FindAll(learners, learner => learner.IsRemote);
        List<Answer> answers = [.. known, .. learners.Except(remote)];
        var reached = answers.Select(a => a.Status).OfType<PeerStatus>().ToList();
        var voters = (leader ?? reached.Where(s => s.Voters is not null).MaxBy(s => s.Term))?.Voters ?? [];
        var committed = reached.Max(s => s.Commit);

        // A voter is up if it responds and has the disk that the configuration names.
        var up = reached.Where(s => s.CanSave() && voters.Any(v => s.Name == v.Name && s.Disk == v.Disk)).ToList();
        var majority = (voters.Count / 2) + 1;
        var level = reached.Max(s => s.Level);
        var readByAll = answers.Min(a => a.Status?.MaxLevel ?? ClusterLevel.First);
        var tolerates = FaultTolerance.Count(majority, up.Count(s => s.StorageLow != true), up.Count(s => s.Damage is null));
        var cluster = new ClusterBody(
            own.View.Configuration?.Cluster.ToString() ?? reached.Select(s => s.Cluster).FirstOrDefault(id => id is not null),
            own.Name.Value,
            leader?.Name,
            leader?.PublicUrl,
            leader?.Term,
            Voters: voters.Count,
            Quorum: voters.Count > 0 && up.Count >= majority,
            Tolerates: FaultTolerance.CountConnected(tolerates, majority, up, (from, to) => from.Reach?.Blocked.Contains(to.Name) == true),
            Nodes: DescribeAll(answers))
        {
            Name = options.Name,
            RemoteLearners = remote.Length > 0 ? DescribeAll(remote) : null,
            Neighbours = neighbours.Known is { Count: > 0 } neighbouring ? neighbouring : null,
            Level = level,
            NextLevel = readByAll > level ? readByAll : null,
            Invocation = Environment.GetEnvironmentVariable("INVOCATION_ID"),
        };
        return cluster with { Checks = ClusterChecks.Run(cluster) };

        List<ClusterNode> DescribeAll(IEnumerable<Answer> all) =>
        [
            .. all.OrderBy(a => a.Name, StringComparer.Ordinal)
                .Select(a => a.Status is { } status ? Describe(status, a.Name, voters, committed) : DescribeSilent(a, voters, leader))
                .Select(row => GetsVoteFrom(leader, row) ? row with { AwaitsVote = true } : row),
        ];
    }

    private Task<Answer[]> AskAll(NodeStatus own) =>
        Task.WhenAll(Names(own).Select(async name => new Answer(name.Value, name == own.Name ? reporter.Describe() : await Ask(name))));

    /// <summary>Followers send learners nothing, so a firewall between them is no fault.</summary>
    private async Task<Answer> AskLearner(PeerStatus.FollowerStatus learner)
    {
        var isHeard = learner.LastAnswerMs < ClusterChecks.MaxLagMs;
        var status = isHeard && Uri.TryCreate(learner.PeerUrl, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            ? await peers.GetStatus(url, LearnerTimeout, CancellationToken.None)
            : null;
        return new Answer(learner.Name, status?.Name == learner.Name ? status : null) { IsHeardByLeader = isHeard };
    }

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

    /// <summary>The leader knows this also of a node that has not started, or has no data yet.</summary>
    private static bool GetsVoteFrom(PeerStatus? leader, ClusterNode node) =>
        !node.Voter && leader?.AutomaticVoters?.Contains(node.Name) == true && (node.Cluster ?? leader.Cluster) == leader.Cluster;

    private static ClusterNode Describe(PeerStatus status, string name, IReadOnlyList<PeerStatus.VoterStatus> voters, long? committed) =>
        new(status)
        {
            Voter = voters.Any(v => v.Name == name && v.Disk == status.Disk),
            LagEntries = Position.TryParse(status.Applied, out var applied) ? Math.Max(0, (committed ?? 0) - applied.Index) : null,
        };

    /// <summary>Describes a node that has not answered, by what the leader knows of it.</summary>
    private ClusterNode DescribeSilent(Answer silent, IReadOnlyList<PeerStatus.VoterStatus> voters, PeerStatus? leader)
    {
        var node = new ClusterNode(silent.Name)
        {
            Voter = voters.Any(v => v.Name == silent.Name),
            RefusesSecret = peers.RefusesSecret(new NodeName(silent.Name)) ? true : null,
        };
        if (leader?.Followers.FirstOrDefault(f => f.Name == silent.Name) is not { LastAnswerMs: { } silence } follower)
        {
            return node;
        }

        return node with
        {
            HeardByLeader = silent.IsRemote ? true : null,
            PublicUrl = silent.IsRemote ? follower.PublicUrl : null,
            LagEntries = Math.Max(0, (leader.Commit ?? 0) - follower.Match),
            SilentMs = Math.Round(silence),
        };
    }

    private static IEnumerable<NodeName> Names(NodeStatus own) =>
        own.ConfiguredVoters
            .Concat(own.View.Configuration?.Voters.Select(v => v.Name) ?? [])
            .Concat(own.View.Followers.Select(f => f.Name))
            .Append(own.Name)
            .Distinct()
            .OrderBy(name => name.Value, StringComparer.Ordinal);

    /// <param name="Status">Null if the node has not answered.</param>
    private sealed record Answer(string Name, PeerStatus? Status)
    {
        /// <summary>Whether the node is a learner that only the leader has named, and that has recently answered the leader.</summary>
        public bool IsHeardByLeader { get; init; }

        public bool IsRemote => IsHeardByLeader && Status is null;
    }
}
