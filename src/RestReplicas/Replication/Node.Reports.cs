using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Status;

namespace RestReplicas.Replication;

/// <summary>Describes this node to its peers, and asks for their descriptions.</summary>
public sealed partial class Node
{
    /// <summary>What the replica knows of this node. The report to peers adds the facts of other services.</summary>
    internal PeerStatus Report => _identity.Related.Report(Status, Now) with
    {
        LostFile = LostFile,
        Findings = ListFindings(),
        AwaitsVote = AwaitsVote(Status) ? true : null,
        AutomaticVoters = [.. AutomaticVoters(Status).Select(name => name.Value)],
        KnownPeers = KnownPeers,
        Copies = _directory.Copies.Progress is [_, ..] copies ? copies : null,
        Pushes = Pushes is [_, ..] pushes ? pushes : null,
    };

    /// <summary>The retries of this node's pushes to each follower; empty unless it leads.</summary>
    internal IReadOnlyList<PushStatus> Pushes =>
        [.. Status.View.Followers.Select(follower => _peers.PushesTo(follower.Name)).OfType<PushStatus>()];

    /// <inheritdoc/>
    public bool AwaitsVote(NodeStatus status) =>
        AutomaticVoters(status).Contains(_name) && !status.View.Configuration!.Names(_name, status.Disk);

    /// <summary>Returns the reports of the other nodes that this one knows, as far as they answer in time.</summary>
    internal async Task<IEnumerable<PeerStatus>> AskPeers(TimeSpan limit, CancellationToken cancellation)
    {
        var view = Status.View;
        var voters = view.Configuration?.Voters.Select(voter => voter.Name) ?? [];
        var others = voters.Union(view.Followers.Select(follower => follower.Name)).Where(name => name != _name);
        return (await Task.WhenAll(others.Select(name => _peers.GetStatus(name, limit, cancellation)))).OfType<PeerStatus>();
    }

    /// <inheritdoc cref="PeerStatus.AutomaticVoters"/>
    private IEnumerable<NodeName> AutomaticVoters(NodeStatus status) =>
        _cluster.ReplaceDisks == DiskReplacement.Automatic && status.View.Configuration is { } configuration
            ? configuration.Voters.Select(voter => voter.Name).Concat(configuration.Replacing)
            : [];

    private List<Finding> ListFindings()
    {
        var findings = Warnings.Findings.ToList();
        var hasRedisWarning = findings.Exists(finding => finding.Check == Check.Redis.Name && finding.State == CheckStates.Warning);
        if (_lease is { IsConnected: false } && !hasRedisWarning)
        {
            findings.Add(new Diagnostic("The node is connecting to Redis.", Severity: Severity.Pending).Under(Topics.LeaseConnection));
        }

        return findings;
    }
}
