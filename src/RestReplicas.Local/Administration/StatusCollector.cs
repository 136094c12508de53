using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using RestReplicas.Api.Hosting;
using RestReplicas.Backups.Restore;
using RestReplicas.Local.Connections;

namespace RestReplicas.Local.Administration;

/// <summary>Asks all nodes, and compares what they say with each other and with the cluster's folder.</summary>
internal sealed class StatusCollector(ClusterApi api)
{
    private const string CurrentReadsAdvice =
        "Through the balancer, a read may miss a write that was just acknowledged. When all nodes have a release after 1.0.1931, add "
        + "\"Reads\": { \"Current\": true } to Settings in cluster.json, and run 'cluster deploy'. "
        + "To keep the quicker reads without this note, set it to false.";

    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);

    public async Task<StatusReport> Collect(CancellationToken stop)
    {
        var replies = await ProgressLine.Show("Asking the nodes", api.AskAll(stop));
        var views = replies.Select(reply => reply.State).OfType<ClusterState>().ToList();
        var state = views.Count == 0 ? null : await api.PreferLeader(views.Find(view => view.Leader is not null) ?? views[0], stop);

        // Include the reports of the nodes: a node may know why the leader cannot reach it, and older leaders omit fingerprints.
        var nodes = (state?.Nodes ?? [])
            .Concat(views.Select(view => view.Own))
            .Concat(api.Folder?.Description.Nodes.Keys.Select(name => new NodeState(name)) ?? [])
            .GroupBy(node => node.Name, (_, reports) => reports.MaxBy(node => (node.Reachable, node.Folder is not null))!)
            .Where(node => !IsRemovedAndStopped(node))
            .OrderBy(node => node.Name, StringComparer.Ordinal)
            .ToList();
        var rows = await Task.WhenAll(nodes.Select(node => Describe(state, node, stop)));
        var warnings = replies.Select(reply => reply.Error).OfType<string>().ToList();
        if (views.Select(view => view.Cluster).OfType<string>().Distinct().Count() > 1)
        {
            warnings.Add("The nodes belong to different clusters.");
        }

        if (state is not null)
        {
            warnings.AddRange(new StatusWarnings(state, api.Folder).Find(nodes));
        }

        if (state?.LeaderObstacle is { } obstacle && replies.Any(reply => reply.Url == state.LeaderUrl && reply.State is null))
        {
            warnings.Add($"This machine: {obstacle}");
        }

        var comparisons = await Task.WhenAll(nodes.Zip(rows, (node, row) => Compare(node, row, stop)));
        var compared = comparisons.OfType<FolderComparison>().ToList();
        warnings.AddRange(StatusWarnings.Group(compared.SelectMany(node => node.Warnings, (node, text) => (node.Name, text))));
        var notes = StatusWarnings.Group(compared.SelectMany(node => node.Notes, (node, text) => (node.Name, text))).ToList();
        if (api.Folder?.Description is { Balancer: not null, HasChosenReads: false })
        {
            notes.Add(CurrentReadsAdvice);
        }

        await CheckBalancer(warnings, notes, stop);
        return new StatusReport(state?.Leader, state?.Tolerates ?? 0, rows, warnings)
        {
            Notes = notes,
            Copies = [.. state?.DescribeCopies() ?? []],
            LastBackup = nodes.Max(node => node.Backup?.At),
            RestorableUntil = nodes.Max(node => node.Backup?.RestorableUntil),
            AuthorityExpires = api.Connection.Authorities?.Max(authority => authority.NotAfter.ToUniversalTime()),
        };
    }

    private static string RoleOf(ClusterState? state, NodeState node) => node switch
    {
        { Reachable: false } => "unreachable",
        _ when node.Name == state?.Leader => "leader",
        _ when state?.Cluster is null => "waiting",
        { Voter: true } => "follower",
        _ => "learner",
    };

    /// <summary>Returns the dates of the certificate that a server presents, even of an expired one; null if it presents none.</summary>
    private static async Task<(DateTime Start, DateTime End)?> ReadValidity(Uri url, CancellationToken stop)
    {
        (DateTime, DateTime)? validity = null;
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = url.IdnHost,
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            {
                if (certificate is X509Certificate2 shown)
                {
                    validity = (shown.NotBefore.ToUniversalTime(), shown.NotAfter.ToUniversalTime());
                }

                return false;
            },
        };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(HandshakeTimeout);
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(url.IdnHost, url.Port, limit.Token);
            await using var tls = new SslStream(client.GetStream());
            await tls.AuthenticateAsClientAsync(options, limit.Token);
        }
        catch (Exception e) when (e is AuthenticationException or SocketException or IOException or OperationCanceledException)
        {
            // The handshake always ends here, because nothing is sent.
        }

        return validity;
    }

    /// <summary>Warns before the balancer's certificate expires. No node sees that certificate, so no node can warn.</summary>
    private async Task CheckBalancer(List<string> warnings, List<string> notes, CancellationToken stop)
    {
        if (api.Folder?.Description.Balancer?.Endpoint.PublicUrl is not { } url)
        {
            return;
        }

        if (await ReadValidity(new Uri(url), stop) is not var (start, end))
        {
            notes.Add($"The balancer does not answer at {url}, so its certificate was not checked.");
        }
        else if (CredentialMonitor.EndsSoon(end, end - start))
        {
            warnings.Add(
                $"The certificate of the balancer at {url} is valid only until {end:yyyy-MM-dd}. "
                + "Run 'cluster renew', or renew your own certificate. Then install the balancer's files again.");
        }
    }

    private bool IsRemovedAndStopped(NodeState node) =>
        node is { Reachable: false, Voter: false } && api.Folder?.Description.Nodes.ContainsKey(node.Name) == false;

    /// <summary>Returns null if there is no folder that has the node.</summary>
    private async Task<FolderComparison?> Compare(NodeState node, StatusRow row, CancellationToken stop)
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

    private async Task<StatusRow> Describe(ClusterState? state, NodeState node, CancellationToken stop)
    {
        var described = api.Folder?.Description.Nodes.GetValueOrDefault(node.Name);
        var url = node.PublicUrl ?? (described is null ? null : new Uri(described.Endpoint.PublicUrl));
        var end = url?.Scheme == Uri.UriSchemeHttps ? (await ReadValidity(url, stop))?.End : null;
        return new StatusRow(node.Name, url?.GetLeftPart(UriPartial.Authority), RoleOf(state, node), node.LagEntries, node.Version, end);
    }
}
