using RestReplicas.Api.Cluster;
using RestReplicas.Backups.Restore;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Administration;

/// <summary>Asks all nodes, and compares what they say with each other and with the cluster's folder.</summary>
internal sealed class StatusCollector(ClusterApi api)
{
    public async Task<StatusReport> Collect(CancellationToken stop)
    {
        var replies = await ProgressLine.Show("Asking the nodes", api.AskAll(stop));
        var views = replies.Select(reply => reply.State).OfType<ClusterBody>().ToList();
        var state = views.Count == 0 ? null : await api.PreferLeader(views.Find(view => view.Leader is not null) ?? views[0], stop);
        var description = api.Folder?.Description;
        var joined = state is null ? null : new ClusterViews([state, .. views], description);
        var nodes = joined?.Nodes
            ?? [.. description?.Nodes.Keys.Order(StringComparer.Ordinal).Select(name => new ClusterNode(name)) ?? []];
        var rows = await Task.WhenAll(nodes.Select(node => Describe(state, node, stop)));
        var checks = DescribeFailures(replies, state).ToList();
        var ofFiles = await CompareFiles(nodes, rows, stop);
        if (joined is null)
        {
            checks.AddRange(ClusterChecks.Group(ofFiles));
        }
        else
        {
            checks = [.. joined.RunChecks(checks), .. description is null ? [] : FolderCheck.Run(joined, description, ofFiles)];
        }

        return new StatusReport(state?.Leader, state?.Tolerates ?? 0, rows, checks)
        {
            Copies = [.. state?.DescribeCopies() ?? []],
            LastBackup = nodes.Max(node => node.Backup?.At),
            RestorableUntil = nodes.Max(node => node.Backup?.RestorableUntil),
            AuthorityExpires = api.Credentials.Authorities?.Max(authority => authority.NotAfter.ToUniversalTime()),
        };
    }

    private static IEnumerable<CheckResult> DescribeFailures(NodeReply[] replies, ClusterBody? state)
    {
        foreach (var error in replies.Select(reply => reply.Error).OfType<string>())
        {
            yield return Check.PublicPorts.Warning(error);
        }

        if (state?.LeaderObstacle is { } obstacle && replies.Any(reply => reply.Url == state.LeaderUri && reply.State is null))
        {
            yield return Check.PublicPorts.Warning($"This machine: {obstacle}");
        }
    }

    private static string RoleOf(ClusterBody? state, ClusterNode node) => node switch
    {
        { Reachable: false } => "unreachable",
        _ when node.Name == state?.Leader => "leader",
        _ when state?.Cluster is null => "waiting",
        { Voter: true } => "follower",
        _ => "learner",
    };

    private async Task<List<CheckResult>> CompareFiles(List<ClusterNode> nodes, StatusRow[] rows, CancellationToken stop)
    {
        var results = new List<CheckResult>();
        var comparisons = await Task.WhenAll(nodes.Zip(rows, (node, row) => Compare(node, row, stop)));
        var silent = nodes.Where(node => !node.Reachable).Select(node => node.Name).ToHashSet();
        foreach (var node in comparisons.OfType<FolderComparison>())
        {
            results.AddRange(node.Warnings.Select(text => FolderCheck.Folder.Warning(text, node.Name)));
            var topic = silent.Contains(node.Name) ? Topics.NoStatus : null;
            var unknown = node.Notes.Select(text => FolderCheck.Folder.Result(CheckStates.Unknown, text, node.Name));
            results.AddRange(unknown.Select(result => result with { Topic = topic }));
        }

        return api.Folder is null ? results : [.. results, .. await BalancerCheck.Run(api.Folder.Description, stop)];
    }

    /// <summary>Returns null if there is no folder that has the node.</summary>
    private async Task<FolderComparison?> Compare(ClusterNode node, StatusRow row, CancellationToken stop)
    {
        if (api.Folder?.Description.Nodes.GetValueOrDefault(node.Name) is not { } described)
        {
            return null;
        }

        var revocations = node.Reachable ? await api.ReadRevocations(new Uri(described.Endpoint.PublicUrl), stop) : null;
        var comparison = new FolderComparison(api.Folder, node, revocations);
        comparison.Run(row.CertificateExpires);
        return comparison;
    }

    private async Task<StatusRow> Describe(ClusterBody? state, ClusterNode node, CancellationToken stop)
    {
        var described = api.Folder?.Description.Nodes.GetValueOrDefault(node.Name);
        var url = node.PublicUri ?? (described is null ? null : new Uri(described.Endpoint.PublicUrl));
        var end = url?.Scheme == Uri.UriSchemeHttps ? (await CertificateProbe.ReadValidity(url, stop))?.End : null;
        return new StatusRow(node.Name, url?.GetLeftPart(UriPartial.Authority), RoleOf(state, node), node.LagEntries, node.Version, end)
        {
            SilentMs = node.SilentMs,
        };
    }
}
