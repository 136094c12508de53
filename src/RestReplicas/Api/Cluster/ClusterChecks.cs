using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.Cluster;

/// <summary>
/// Decides whether a cluster is well: from the nodes' own findings, and from what only a view of all nodes shows. The tool runs the same
/// checks on the views of all nodes.
/// </summary>
internal static class ClusterChecks
{
    /// <summary>The largest acceptable lag. A healthy follower is only a heartbeat behind.</summary>
    public const double MaxLagMs = 10_000;

    /// <param name="more">Results that only the caller knows.</param>
    public static List<CheckResult> Run(ClusterBody cluster, params IEnumerable<CheckResult> more)
    {
        var ofNodes = cluster.Nodes.SelectMany(node => OfNode(cluster, node));
        var found = Group([.. OfLeader(cluster), .. OfCluster(cluster), .. ofNodes, .. more]).ToLookup(result => result.Name);
        return [.. Check.All.SelectMany(check => found.Contains(check.Name) ? found[check.Name] : WithoutFinding(check, cluster))];
    }

    /// <summary>Returns each result once, with all nodes to which it applies.</summary>
    public static IEnumerable<CheckResult> Group(IEnumerable<CheckResult> results) => results
        .GroupBy(result => (result.Name, result.State, result.Detail))
        .Select(same => same.First() with { Nodes = [.. same.SelectMany(each => each.Nodes).Distinct().Order(StringComparer.Ordinal)] });

    public static CheckResult Result(Topic topic, Diagnostic diagnostic, params string[] nodes) => diagnostic.Under(topic).ToResult(nodes);

    private static IEnumerable<Finding> FindingsOf(ClusterNode node) => node.Findings ?? [];

    private static bool HasEffect(ClusterNode node, string effect) => FindingsOf(node).Any(finding => finding.Effect == effect);

    private static List<CheckResult> WithoutFinding(Check check, ClusterBody cluster)
    {
        var reached = cluster.Nodes.Where(node => node.Reachable).ToList();
        if (check == Check.Redis && reached.TrueForAll(node => node.Lease == "not-configured"))
        {
            return [check.Result(CheckStates.Off, "Lease:Redis is not set, so elections need no lease.")];
        }

        if (check == Check.Backups && reached.TrueForAll(node => node.Backup is null))
        {
            return [check.Result(CheckStates.Off, "Backups:To is not set, so the nodes make no backups.")];
        }

        if (cluster.Leader is null && (check == Check.Nodes || check == Check.Voters || check == Check.Backups || check == Check.Clocks))
        {
            return [check.Result(CheckStates.Unknown, "This check needs a leader.")];
        }

        var needsFindings = check != Check.Leader && check != Check.Nodes && check != Check.Voters && check != Check.Releases;
        var unknown = cluster.Nodes.Where(node => needsFindings && node.Findings is null).Select(node => WithoutReport(check, node));
        return [.. Group(unknown).DefaultIfEmpty(check.Result(CheckStates.Ok, check.Holds))];
    }

    private static CheckResult WithoutReport(Check check, ClusterNode node) =>
        check.Result(CheckStates.Unknown, "The node gives no status.", node.Name) with { Topic = Topics.NoStatus };

    private static IEnumerable<CheckResult> OfLeader(ClusterBody cluster)
    {
        if (cluster is { Cluster: not null, Leader: not null, Quorum: true })
        {
            yield break;
        }

        if (cluster.Nodes.Where(node => node.RefusesSecret == true).Select(node => node.Name).ToList() is [_, ..] refusing)
        {
            yield return Result(Topics.Majority, RefusedSecret.WithoutLeader(refusing), cluster.Node);
            yield break;
        }

        var isHeld = cluster.Nodes.Any(node => HasEffect(node, Effects.HoldsBootstrap));
        var diagnostic = cluster.Cluster switch
        {
            not null => new Diagnostic("The cluster has no leader with a majority, so it takes no writes.", AdviseOnMajority(cluster)),
            _ when isHeld => new Diagnostic("The cluster has not started, because of its backup location."),
            _ => new Diagnostic(
                "The cluster has not started.", "For its first start, all voters must run, and reach each other's peer ports."),
        };
        yield return Result(Topics.Leader, diagnostic with { Severity = Severity.Critical });

        var candidates = cluster.Nodes.Where(node => node.Reachable && (node.Voter || cluster.Cluster is null)).ToList();
        if (candidates.Count > 0 && candidates.TrueForAll(node => HasEffect(node, Effects.PreventsLeading)))
        {
            const string Advice = "Repair it, or take Lease:OnLoss out of the settings.";
            yield return Result(Topics.Leader, new("Nobody can lead because of Redis.", Advice, Severity.Critical));
        }
    }

    /// <summary>Names the voters to start; null if a majority answers.</summary>
    private static string? AdviseOnMajority(ClusterBody cluster)
    {
        var silent = cluster.Nodes.Where(node => node is { Voter: true, Reachable: false }).Select(node => node.Name).ToList();
        var needed = (cluster.Voters / 2) + 1 - cluster.Nodes.Count(node => node is { Voter: true, Reachable: true });
        if (needed <= 0 || silent.Count < needed)
        {
            return null;
        }

        var names = needed switch
        {
            1 => string.Join(" or ", silent),
            _ when needed == silent.Count => string.Join(" and ", silent),
            _ => $"{needed} of {string.Join(", ", silent)}",
        };
        return $"Start {names}, or repair the network between the nodes.";
    }

    private static IEnumerable<CheckResult> OfCluster(ClusterBody cluster)
    {
        if (cluster.Cluster is null)
        {
            yield break;
        }

        if (cluster.Nodes.Any(node => node.Name == cluster.Leader && node.StorageFull == true))
        {
            const string Advice = "Other writes get 507 until a majority of the voters responds and has space. Enlarge the disks.";
            yield return Result(Topics.StorageFull, new("Disks are full: only deletes are accepted.", Advice, Severity.Critical));
        }

        if (cluster.Nodes.Where(node => node.Reachable).DistinctBy(node => node.Version).Count() > 1)
        {
            yield return Result(Topics.Level, new("The nodes have different releases.", "Install the same on all."));
        }
        else if (cluster.NextLevel is not null)
        {
            const string Finish = "restreplicas cluster finish-upgrade";
            yield return Result(Topics.Level, new("The upgrade is not finished.", $"To finish it: {Finish}") { Commands = [Finish] });
        }

        if (cluster.Nodes.Any(node => node.Backup is not null) && cluster.Nodes.All(node => node.Backup?.At is null))
        {
            yield return Result(Topics.FirstBackup, new("No node knows of a backup yet.", "A new cluster makes its first one now."));
        }
    }

    private static IEnumerable<CheckResult> OfNode(ClusterBody cluster, ClusterNode node)
    {
        var ofVote = NodeDiagnostics.OfVote(cluster, node);
        if (ofVote is not null)
        {
            yield return Result(Topics.Voters, ofVote, node.Name);
        }

        var mayBeRemoved = ofVote is not null && node is { Reachable: false, RefusesSecret: not true, AwaitsVote: not true };
        if (!mayBeRemoved && NodeDiagnostics.OfHealth(cluster, node) is { } illness)
        {
            yield return Result(Topics.Node, illness, node.Name);
        }

        if (NodeDiagnostics.OfDigest(cluster, node) is { } difference)
        {
            yield return Result(Topics.Digest, difference, node.Name);
        }

        if (node.Lease == LeaseState.Failsafe.Word())
        {
            yield return Result(Topics.Failsafe, NodeDiagnostics.WithoutLease, node.Name);
        }

        var others = cluster.Nodes.Where(other => other is { Reachable: true, Voter: true } && other.Name != node.Name);
        if (node.Reach is var (reached, blocked) && others.Select(other => other.Name).Except([.. reached, .. blocked]).Any())
        {
            yield return Check.PeerPorts.Result(CheckStates.Pending, "The node has not reached all other voters yet.", node.Name);
        }

        if (node is { Reachable: true, Findings: null })
        {
            var cause = "The release of this node, or of the one that reports on it, is too old for these checks.";
            yield return Result(Topics.Level, new(cause, PeerLevel.UpgradeStep), node.Name);
        }

        foreach (var finding in FindingsOf(node))
        {
            // A later release may have checks that this one lacks. Their findings still show.
            var check = Check.All.FirstOrDefault(known => known.Name == finding.Check) ?? Check.Nodes;
            yield return finding.ToResult(finding.About ?? node.Name) with { Name = check.Name };
        }
    }
}
