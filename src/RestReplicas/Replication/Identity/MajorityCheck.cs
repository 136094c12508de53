using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Status;

namespace RestReplicas.Replication.Identity;

/// <summary>Finds out why a cluster has no leader, and names the node and the command with which the operator recovers it.</summary>
/// <param name="root">This node's data directory.</param>
internal sealed class MajorityCheck(PeerClient peers, string root)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>An election takes less, so the other nodes are asked only after this time.</summary>
    private static readonly TimeSpan AskAfter = TimeSpan.FromSeconds(5);

    /// <summary>Nodes that start or restart one after the other do not answer for a while.</summary>
    private static readonly TimeSpan AbsentAfter = TimeSpan.FromSeconds(30);

    private readonly TimeSpan _startedAt = NodeClock.Elapsed;

    /// <param name="data">The node's data directory; null for another node, whose directory is unknown here.</param>
    public static string RecoverCommand(string? data, string name) =>
        $"restreplicas recover --data {data ?? "ITS_DATA_DIRECTORY"} --name {name}";

    /// <summary>Returns the warning; null if there is a leader, or if a majority of the voters can elect one.</summary>
    public async Task<Diagnostic?> FindProblem(NodeStatus status, PeerStatus own, CancellationToken stopping)
    {
        var withoutLeader = NodeClock.Elapsed - (status.LeaderKnownAt ?? _startedAt);
        if (status.View.LeaderHeard || status.Yields is not null || withoutLeader < AskAfter)
        {
            return null;
        }

        var inForce = status.View.Configuration?.Voters.Select(voter => voter.Name) ?? [];
        var others = status.ConfiguredVoters.Union(inForce).Where(name => name != status.Name);
        var replies = await Task.WhenAll(others.Select(name => peers.GetStatus(name, Timeout, stopping)));
        var refusing = others.Where(peers.RefusesSecret).Select(name => name.Value).ToList();
        var countsAbsent = withoutLeader >= AbsentAfter || refusing.Count > 0;
        var diagnostic = Describe(own, [.. replies.OfType<PeerStatus>()], peers.UrlsOf, ShellWord.Of(root), countsAbsent);
        return diagnostic is not null && refusing.Count > 0 ? RefusedSecret.WithoutLeader(refusing) : diagnostic;
    }

    /// <param name="others">The replies of the other nodes.</param>
    /// <param name="urlsOf">Returns the addresses at which a node was asked.</param>
    /// <param name="countsAbsent">Whether voters that do not answer count as lost.</param>
    internal static Diagnostic? Describe(
        PeerStatus own, IReadOnlyList<PeerStatus> others, Func<NodeName, IReadOnlyList<Uri>> urlsOf, string data, bool countsAbsent)
    {
        var nodes = others.Prepend(own).ToList();
        var ofCluster = nodes.FindAll(node => node.Cluster is not null && node.Cluster == (own.Cluster ?? node.Cluster));

        // A leader copies its log to emptied nodes until it notices that they do not count. Their disks are then as new as its own.
        var newest = ofCluster.OrderByDescending(LastPosition)
            .ThenByDescending(HasDiskOfVoter)
            .ThenBy(node => node.Name, StringComparer.Ordinal)
            .FirstOrDefault();
        if (newest?.Voters is not { } voters || ofCluster.Exists(node => node.LeaderHeard))
        {
            return null;
        }

        var absent = voters.Where(voter => !nodes.Exists(node => node.Name == voter.Name)).ToList();
        var lost = voters.Where(voter => nodes.Exists(node => node.Name == voter.Name && node.Disk != voter.Disk)).ToList();
        var majority = (voters.Count / 2) + 1;
        var command = RecoverCommand(newest == own ? data : null, newest.Name);
        var listing = own.ConfiguredVoters?.Contains(newest.Name) == false ? $"add {newest.Name} to Cluster:Voters on all nodes, " : "";
        var advice = $"stop all nodes, and run '{command}' on {newest.Name}, which has the newest data of the nodes that answer. "
            + $"Then {listing}move the other nodes' data directories aside, and start all.";
        if (voters.Count - lost.Count < majority)
        {
            var ofDisks = $"No leader can be elected, because the disks of {Names(lost)} are lost.";
            return new(ofDisks, $"Unless you can put them back, {advice}", Severity.Critical) { Commands = [command] };
        }

        if (voters.Count - lost.Count - absent.Count >= majority)
        {
            return null;
        }

        const string UpdateVoters = "put all voters' addresses into this node's Cluster:Voters, and restart this node.";
        var attempts = absent.Select(voter => DescribeAbsent(voter.Name, urlsOf(new NodeName(voter.Name)))).Order(StringComparer.Ordinal);
        var problem = $"No leader can be elected, because no majority of the voters answers: {string.Join(", and ", attempts)}.";
        var withoutAddress = absent.Count(voter => urlsOf(new NodeName(voter.Name)).Count == 0);
        var remedy = withoutAddress == absent.Count
            ? $"First {UpdateVoters}"
            : $"Start the voters that are stopped, or repair the network. If an address is missing or outdated, {UpdateVoters}";
        if (countsAbsent)
        {
            // The command is not offered for copying, because it gives up the writes that only the absent voters have.
            return new(problem, $"{remedy} Only if those disks are lost for good, {advice}", Severity.Critical);
        }

        return withoutAddress > 0 ? new(problem, remedy, Severity.Critical) : null;
    }

    /// <summary>Sorts the URLs, which take turns, because every change of a warning is logged.</summary>
    private static string DescribeAbsent(string name, IReadOnlyList<Uri> urls) => urls.Count == 0
        ? $"{name} has no known address"
        : $"{name} does not answer at {string.Join(" or ", urls.Select(url => url.OriginalString).Order(StringComparer.Ordinal))}";

    private static bool HasDiskOfVoter(PeerStatus node) =>
        node.Voters?.Any(voter => voter.Name == node.Name && voter.Disk == node.Disk) ?? false;

    private static Position LastPosition(PeerStatus node) => Position.TryParse(node.Last, out var last) ? last : Position.Zero;

    private static string Names(IEnumerable<PeerStatus.VoterStatus> voters) =>
        string.Join(" and ", voters.Select(voter => voter.Name).Order(StringComparer.Ordinal));
}
