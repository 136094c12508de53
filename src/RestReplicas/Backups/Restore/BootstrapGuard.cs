using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Backups.Restore;

/// <summary>
/// Keeps nodes that have lost all disks from starting an empty cluster (<c>Backups:GuardBootstrap</c>). The node only does not campaign,
/// so it still joins a cluster that exists. It also still votes, so no node campaigns while any voter has one of this class's warnings.
/// </summary>
internal sealed class BootstrapGuard(BackupOptions options, ClusterOptions cluster, Node node, PeerClient peers, DataDirectory directory)
    : BackgroundService
{
    private const string StartsNothing = "This node has no data, and starts no empty cluster";

    /// <summary>The warning until the first check has ended.</summary>
    private static readonly Diagnostic Checking =
        new("This node has no data, and is checking whether its backup location has any.") { Effect = Effects.ChecksLocation };

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ListingTimeout = TimeSpan.FromSeconds(20);

    private readonly BootstrapPermits _permits = new(directory.Root);

    /// <summary>The listing under way. A mount that hangs blocks a thread for each, so there is only one.</summary>
    private Task<Catalog>? _listing;

    /// <summary>Runs after the node has started, and before peers can ask for its status.</summary>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.IsGuarded && node.Status.View.Configuration is null)
        {
            node.Warnings.Set(Topics.Bootstrap, Checking);
        }

        return base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!options.IsGuarded)
        {
            return;
        }

        using var joined = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        var checking = CheckRepeatedly(joined.Token);
        while (node.Status.View.Configuration is null && !stoppingToken.IsCancellationRequested && !checking.IsFaulted)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), CancellationToken.None);
        }

        await joined.CancelAsync();
        await checking;
        if (node.Status.View.Configuration is not null)
        {
            node.HoldBootstrap(false);
            node.Warnings.Set(Topics.Bootstrap, null);
            _permits.Revoke();
        }
    }

    private async Task CheckRepeatedly(CancellationToken stop)
    {
        try
        {
            while (node.Status.View.Configuration is null)
            {
                node.HoldBootstrap(!await MayBootstrap(stop));
                await Task.Delay(Interval, stop);
            }
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The node has a cluster, or stops.
        }
    }

    private async Task<bool> MayBootstrap(CancellationToken stop)
    {
        var own = node.Status.Name;
        var others = cluster.VoterNames.Where(name => name != own);
        var replies = await Task.WhenAll(others.Select(name => peers.GetStatus(name, PeerTimeout, stop)));
        var isJoining = !cluster.VoterNames.Contains(own) || replies.Any(reply => reply?.Cluster is not null);
        if (isJoining || File.Exists(_permits.StartEmpty))
        {
            node.Warnings.Set(Topics.Bootstrap, null);
            return !isJoining;
        }

        var refusing = others.Where(peers.RefusesSecret).Select(name => name.Value).ToList();
        var obstacle = refusing.Count > 0 ? DescribeRefusal(refusing) : await FindObstacle(stop);
        node.Warnings.Set(Topics.Bootstrap, obstacle);
        return obstacle is null && replies.All(reply => reply is not null && !Holds(reply));
    }

    private static Diagnostic DescribeRefusal(List<string> refusing) =>
        new($"{StartsNothing}, because {RefusedSecret.Cause(refusing)}", RefusedSecret.Advice)
        {
            Effect = Effects.HoldsBootstrap,
        };

    private static bool Holds(PeerStatus peer) =>
        peer.Findings?.Any(finding => finding.Effect is Effects.ChecksLocation or Effects.HoldsBootstrap) == true;

    /// <summary>Returns why an empty cluster might hide data; null if it cannot.</summary>
    private async Task<Diagnostic?> FindObstacle(CancellationToken stop)
    {
        if (_listing is not { IsCompleted: false })
        {
            _listing = List(stop);
        }

        try
        {
            var catalog = await _listing.WaitAsync(ListingTimeout, stop);
            if (catalog.MayHaveData)
            {
                const string OfAnother = "If they are of another 'cluster init', use that cluster's folder, or give this cluster its own "
                    + "location or name.";
                return Warning($"has backups of '{cluster.Name}'.", _permits.IsFirstStart ? OfAnother : null);
            }

            var mayBeNew = options.GuardBootstrap == BootstrapGuardMode.UnlessEmpty || _permits.IsFirstStart;
            return catalog.Clusters.Count > 0 || mayBeNew
                ? null
                : Warning(
                    $"has no backups of '{cluster.Name}', although this node is not new.",
                    "Check the location, and that its disk is mounted.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StartupException or TimeoutException)
        {
            return Warning($"cannot be read: {e.Message.TrimEnd('.')}.", "The node keeps trying.");
        }
    }

    private async Task<Catalog> List(CancellationToken stop)
    {
        using var store = BackupStores.Open(options.To!, options);
        var catalog = new Catalog(await store.ListBackupsAndRecords(cluster.Name, stop), DateTime.UtcNow);

        // The log can have a hundred thousand files, so it is listed only if the backups leave the question open.
        return catalog.Clusters.Any(each => each.HasBackupWithData)
            ? catalog
            : new Catalog(await store.ListAll(cluster.Name, stop), DateTime.UtcNow);
    }

    /// <param name="obstacle">The words that follow the location's name.</param>
    private Diagnostic Warning(string obstacle, string? firstAdvice)
    {
        const string Recover = "restreplicas recover";
        var startEmpty = $"touch {ShellWord.Of(_permits.StartEmpty)}";
        var advice = $"{firstAdvice} If other nodes still have their data, start them. To restore the backups, run '{Recover}' for one "
            + "node: with sudo for a service, or else in the stopped node's folder, or in a container with its volume and settings. "
            + $"To start empty this once, run as root or as the node's user: {startEmpty}";
        return new($"{StartsNothing}, because {options.To} {obstacle}", advice.TrimStart(), Severity.Critical)
        {
            Effect = Effects.HoldsBootstrap,
            Commands = [Recover, startEmpty],
        };
    }
}
