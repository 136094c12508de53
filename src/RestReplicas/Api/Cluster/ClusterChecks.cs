using RestReplicas.Backups.Restore;
using RestReplicas.Lease;
using RestReplicas.Peers;

namespace RestReplicas.Api.Cluster;

/// <summary>
/// Decides whether a cluster is well: from the nodes' own findings, and from what only a view of all nodes shows. The tool runs the same
/// checks, so it has them also for nodes of earlier releases.
/// </summary>
internal static class ClusterChecks
{
    public const string NoBackupYet = "No node knows of a backup yet. A new cluster makes its first one now.";

    /// <summary>The largest acceptable lag. A healthy follower is only a heartbeat behind.</summary>
    public const double MaxLagMs = 10_000;

    /// <param name="more">Results that only the caller knows.</param>
    public static List<CheckResult> Run(ClusterBody cluster, params IEnumerable<CheckResult> more)
    {
        var ofNodes = cluster.Nodes.SelectMany(node => OfNode(cluster, node));
        var found = Group([.. OfLeader(cluster), .. OfCluster(cluster), .. ofNodes, .. more]).ToLookup(result => result.Name);
        return [.. Check.All.SelectMany(check => found[check.Name].DefaultIfEmpty(WithoutFinding(check, cluster)))];
    }

    /// <summary>Returns each result once, with all nodes to which it applies.</summary>
    public static IEnumerable<CheckResult> Group(IEnumerable<CheckResult> results) => results
        .GroupBy(result => (result.Name, result.State, result.Detail))
        .Select(same => same.First() with { Nodes = [.. same.SelectMany(result => result.Nodes).Distinct()] });

    private static CheckResult WithoutFinding(Check check, ClusterBody cluster)
    {
        var reached = cluster.Nodes.Where(node => node.Reachable).ToList();
        if (check == Check.Redis && reached.TrueForAll(node => node.Lease == "not-configured"))
        {
            return check.Result(CheckStates.Off, "Lease:Redis is not set, so elections need no lease.");
        }

        if (check == Check.Backups && reached.TrueForAll(node => node.Backup is null))
        {
            return check.Result(CheckStates.Off, "Backups:To is not set, so the nodes make no backups.");
        }

        if (cluster.Leader is null && (check == Check.Nodes || check == Check.Voters || check == Check.Backups || check == Check.Clocks))
        {
            return check.Result(CheckStates.Unknown, "This check needs a leader.");
        }

        var needsFindings = check != Check.Leader && check != Check.Nodes && check != Check.Voters && check != Check.Releases;
        string[] silent = [.. cluster.Nodes.Where(node => node.Findings is null).Select(node => node.Name)];
        return needsFindings && silent.Length > 0
            ? check.Result(CheckStates.Unknown, "The node does not answer, or has an earlier release without this check.", silent)
            : check.Result(CheckStates.Ok, check.Holds);
    }

    private static IEnumerable<CheckResult> OfLeader(ClusterBody cluster)
    {
        if (cluster is { Cluster: not null, Leader: not null, Quorum: true })
        {
            yield break;
        }

        var warnings = cluster.Nodes.SelectMany(node => node.Warnings ?? []).ToList();
        yield return Check.Leader.Warning(cluster.Cluster switch
        {
            not null => "The cluster has no leader with a majority, so it takes no writes.",
            _ when warnings.Exists(BootstrapGuard.IsWaiting) => "The cluster has not started, because of its backup location.",
            _ => "The cluster has not started. For its first start, all voters must run, and reach each other's peer ports.",
        });

        var candidates = cluster.Nodes.Where(node => node.Reachable && (node.Voter || cluster.Cluster is null)).ToList();
        if (candidates.Count > 0 && candidates.TrueForAll(node => node.Warnings?.Any(LeaseMonitor.PreventsLeading) == true))
        {
            yield return Check.Leader.Warning("Nobody can lead because of Redis. Repair it, or take Lease:OnLoss out of the settings.");
        }
    }

    private static IEnumerable<CheckResult> OfCluster(ClusterBody cluster)
    {
        if (cluster.Cluster is null)
        {
            yield break;
        }

        if (cluster.Nodes.Where(node => node.Reachable).DistinctBy(node => node.Version).Count() > 1)
        {
            yield return Check.Releases.Warning("The nodes have different releases. Install the same on all.");
        }
        else if (cluster.NextLevel is not null)
        {
            yield return Check.Releases.Warning("The upgrade is not finished: restreplicas cluster finish-upgrade");
        }

        if (cluster.Nodes.Any(node => node.Backup is not null) && cluster.Nodes.All(node => node.Backup?.At is null))
        {
            yield return Check.Backups.Warning(NoBackupYet);
        }
    }

    private static IEnumerable<CheckResult> OfNode(ClusterBody cluster, ClusterNode node)
    {
        if (FindIllness(cluster, node) is { } illness)
        {
            yield return Check.Nodes.Warning(illness, node.Name);
        }

        if (cluster.Leader is not null && !node.Voter && (node.AwaitsVote == true || node.ConfiguredVoters?.Contains(node.Name) == true))
        {
            yield return Check.Voters.Warning(
                "The node does not vote. A new disk gets its vote soon after it has caught up; otherwise use 'cluster promote'.",
                node.Name);
        }

        var others = cluster.Nodes.Where(other => other is { Reachable: true, Voter: true } && other.Name != node.Name);
        if (node.Reach is var (reached, blocked) && others.Select(other => other.Name).Except([.. reached, .. blocked]).Any())
        {
            yield return Check.PeerPorts.Result(CheckStates.Pending, "The node has not reached all other voters yet.", node.Name);
        }

        var findings = node.Findings ?? node.Warnings?.Select(warning => new Finding(Topic: "", CheckStates.Warning, warning));
        foreach (var (topic, state, detail) in findings ?? [])
        {
            yield return Check.Of(topic).Result(state, detail, node.Name);
        }
    }

    private static string? FindIllness(ClusterBody cluster, ClusterNode node) => node switch
    {
        { Reachable: false } =>
            "The node does not answer. Its log or console output may say why. For a systemd service, run: journalctl -u restreplicas",
        { Damage: { } damage } => $"The node's state is damaged: {damage}",
        { Draining: true } => "The node is stopping.",
        { LagMs: not < MaxLagMs } when cluster.Leader is not null =>
            $"The node has not caught up with the leader. {node.LastError}".TrimEnd(),
        _ => null,
    };
}
