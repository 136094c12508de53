using RestReplicas.Common;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Peers.Transport;
using RestReplicas.Replication.Status;

namespace RestReplicas.Replication;

/// <summary>
/// Connects to the other voters' ports. Followers send each other nothing, so a closed port would otherwise show only in the next election.
/// A voter that is down causes no warning here: only one that shows in another way that it runs.
/// </summary>
public sealed class PortMonitor(Node node, PeerClient peers, WriteOptions writes, ClusterOptions cluster)
    : PollingService(TimeSpan.FromSeconds(1))
{
    /// <summary>The interval while all ports are open.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(3);

    /// <summary>The time for which a voter's own check shows that it runs.</summary>
    private static readonly TimeSpan CallLifetime = Interval + TimeLimit;

    /// <summary>The time before a warning. It exceeds the time for which a voter that has stopped still seems to run.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(12);

    private readonly ConcurrentDictionary<string, Voter> _voters = [];
    private TimeSpan _dueAt;

    /// <summary>The result of the last check.</summary>
    internal PeerReach Reach { get; private set; } = new(Reached: [], Blocked: []);

    /// <summary>The statuses of the other voters that answered the last check.</summary>
    internal IEnumerable<PeerStatus> Replies => _voters.Values.Select(voter => voter.Status).OfType<PeerStatus>();

    /// <summary>Records that another node has checked this node's port.</summary>
    internal void RecordCall(string caller)
    {
        if (_voters.TryGetValue(caller, out var voter))
        {
            voter.RunsUntil = NodeClock.Elapsed + CallLifetime;
        }
    }

    protected internal override async Task Poll(CancellationToken stopping)
    {
        var names = OtherVoters(node.Status);
        if (NodeClock.Elapsed >= _dueAt || !names.SequenceEqual(Reach.Reached))
        {
            await Check(names).WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static List<string> OtherVoters(NodeStatus status)
    {
        var voters = status.View.Configuration?.Voters.Select(voter => voter.Name) ?? status.ConfiguredVoters;
        return [.. voters.Where(name => name != status.Name).Select(name => name.Value).Order(StringComparer.Ordinal)];
    }

    private static bool HasLasted(TimeSpan? since) => NodeClock.Elapsed - since >= Grace;

    private async Task Check(List<string> names)
    {
        foreach (var former in _voters.Keys.Except(names))
        {
            _voters.TryRemove(former, out _);
            Report(new Voter(former));
        }

        var voters = names.ConvertAll(name => _voters.GetOrAdd(name, static name => new Voter(name)));
        await Task.WhenAll(voters.Select(Connect));
        var now = NodeClock.Elapsed;
        foreach (var voter in voters)
        {
            voter.BlockedSince = voter.Status is null && Runs(voter) ? voter.BlockedSince ?? now : null;
            voter.PublicClosedSince = voter.PublicError == SocketError.Success ? null : voter.PublicClosedSince ?? now;
            Report(voter);
        }

        _dueAt = now + Interval;
        Reach = new PeerReach(
            Reached: [.. voters.Where(voter => voter.Status is not null).Select(voter => voter.Name)],
            Blocked: [.. voters.Where(voter => HasLasted(voter.BlockedSince)).Select(voter => voter.Name)]);
    }

    private async Task Connect(Voter voter)
    {
        voter.Result = await peers.Reach(new NodeName(voter.Name), node.Status.Name, TimeLimit);
        voter.PublicError = voter.Status is { Draining: not true } status && Uri.TryCreate(status.PublicUrl, UriKind.Absolute, out var url)
            ? await PeerProbe.Connect(url, TimeLimit)
            : SocketError.Success;
    }

    private bool Runs(Voter voter)
    {
        var status = node.Status;
        return NodeClock.Elapsed < voter.RunsUntil
            || (status.LeaderElsewhere is not null && status.View.Leader?.Value == voter.Name)
            || _voters.Values.Any(other => other.Status?.Reach?.Reached.Contains(voter.Name) == true);
    }

    private void Report(Voter voter)
    {
        var own = node.Status.Name;
        node.Warnings.Set(Topics.PeerPort.For(voter.Name), JudgePeerPort(voter, own));
        node.Warnings.Set(Topics.PublicPort.For(voter.Name), JudgePublicPort(voter, own));
        node.Warnings.Set(Topics.Release.For(voter.Name), JudgeRelease(voter));
    }

    private Diagnostic? JudgeRelease(Voter voter) =>
        voter.Status?.MaxLevel < cluster.MinLevel ? new($"{voter.Name} is refused: {PeerLevel.TooOld}.", PeerLevel.UpgradeStep) : null;

    private static Diagnostic? JudgePeerPort(Voter voter, NodeName own)
    {
        // This is a mistake even if the voter is down. And if all nodes have it, none learns that another one runs.
        if (voter.Result is { IsOtherPort: true })
        {
            return new(
                $"{own} has a wrong address of {voter.Name}: {voter.Result.Failure}.",
                "Something else responds there, such as a public port or a proxy. "
                + $"In the Cluster:Voters of {own}, give {voter.Name} the address in its Node:PeerUrl, and restart {own}.");
        }

        return !HasLasted(voter.BlockedSince) ? null : new(
            $"{own} cannot reach the peer port of {voter.Name}, although that node runs: {voter.Result?.Failure}.",
            $"An election or a write may need that connection. Let {own} through the firewall of {voter.Name}, "
            + "or correct the address or credentials.");
    }

    private Diagnostic? JudgePublicPort(Voter voter, NodeName own)
    {
        if (voter is not { PublicClosedSince: { } since, Status: { PublicUrl: { } url, PeerUrl: { } peerUrl } })
        {
            return null;
        }

        var problem = $"{own} cannot reach the public port of {voter.Name}: {url} {SocketErrors.Describe(voter.PublicError)}.";
        if (!HasLasted(since))
        {
            return new(problem, "It tries again.", Severity.Pending);
        }

        // Clients may be in another network than the nodes, as with containers.
        var mustReach = writes.OnFollower == OnFollower.Forward || new Uri(url).Host == new Uri(peerUrl).Host;
        return mustReach
            ? new(problem, "Writes go there while that node leads. Open the port, or correct its Node:PublicUrl.")
            : new(problem, "So it cannot tell whether clients can.", Severity.Unknown);
    }

    private sealed class Voter(string name)
    {
        public string Name => name;

        /// <summary>The result of the last attempt; null before the first.</summary>
        public ReachResult? Result { get; set; }

        public PeerStatus? Status => Result?.Status;

        public SocketError PublicError { get; set; }

        public TimeSpan RunsUntil { get; set; }

        public TimeSpan? BlockedSince { get; set; }

        public TimeSpan? PublicClosedSince { get; set; }
    }
}
