using RestReplicas.Backups.Planning;
using RestReplicas.Peers;
using RestReplicas.Replication;
using RestReplicas.Storage;

namespace RestReplicas.Backups;

/// <summary>
/// Keeps nodes that have lost all disks from starting an empty cluster (<c>Backups:GuardBootstrap</c>). The node only does not campaign,
/// so it still joins a cluster that exists.
/// </summary>
internal sealed class BootstrapGuard : BackgroundService
{
    /// <summary>The beginning of the warning, by which <c>service install</c> knows that waiting is of no use.</summary>
    public const string Waits = "This node has no data, and starts no empty cluster";

    private const string Topic = "bootstrap";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ListingTimeout = TimeSpan.FromSeconds(20);

    private readonly BackupOptions _options;
    private readonly ClusterOptions _cluster;
    private readonly Node _node;
    private readonly PeerClient _peers;
    private readonly BootstrapPermits _permits;

    /// <summary>The listing under way. A mount that hangs blocks a thread for each, so there is only one.</summary>
    private Task<Catalog>? _listing;

    /// <summary>The host creates all its services before it starts the node, so the node cannot campaign before the first check.</summary>
    public BootstrapGuard(BackupOptions options, ClusterOptions cluster, Node node, PeerClient peers, DataDirectory directory)
    {
        _options = options;
        _cluster = cluster;
        _node = node;
        _peers = peers;
        _permits = new BootstrapPermits(directory.Root);
        node.StartsWithBootstrapHeld = options.GuardBootstrap;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!_options.GuardBootstrap)
        {
            return;
        }

        using var joined = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        var checking = CheckRepeatedly(joined.Token);
        while (_node.Status.View.Configuration is null && !stoppingToken.IsCancellationRequested && !checking.IsFaulted)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), CancellationToken.None);
        }

        await joined.CancelAsync();
        await checking;
        if (_node.Status.View.Configuration is not null)
        {
            _node.HoldBootstrap(false);
            _node.Warnings.Set(Topic, null);
            _permits.Revoke();
        }
    }

    private async Task CheckRepeatedly(CancellationToken stop)
    {
        try
        {
            while (_node.Status.View.Configuration is null)
            {
                var isJoining = await IsJoining(stop);
                var obstacle = isJoining || File.Exists(_permits.StartEmpty) ? null : await FindObstacle(stop);
                _node.HoldBootstrap(isJoining || obstacle is not null);
                _node.Warnings.Set(Topic, obstacle is null ? null : Warning(obstacle));
                await Task.Delay(Interval, stop);
            }
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The node has a cluster, or stops.
        }
    }

    private async Task<bool> IsJoining(CancellationToken stop)
    {
        var own = _node.Status.Name;
        var others = _cluster.VoterNames.Where(name => name != own);
        var replies = await Task.WhenAll(others.Select(name => _peers.GetStatus(name, PeerTimeout, stop)));
        return !_cluster.VoterNames.Contains(own) || replies.Any(reply => reply?.Cluster is not null);
    }

    /// <summary>Returns why an empty cluster might hide documents, as what follows the location's name; null if it cannot.</summary>
    private async Task<string?> FindObstacle(CancellationToken stop)
    {
        if (_listing is not { IsCompleted: false })
        {
            _listing = List(stop);
        }

        try
        {
            var catalog = await _listing.WaitAsync(ListingTimeout, stop);
            if (catalog.Unidentified.Count > 0 || !catalog.Clusters.All(cluster => cluster.IsKnownToBeEmpty))
            {
                return $"has backups of '{_cluster.Name}'.";
            }

            return catalog.Clusters.Count > 0 || _permits.IsFirstStart
                ? null
                : $"has no backups of '{_cluster.Name}', although this node is not new. Check the location, and that its disk is mounted.";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StartupException or TimeoutException)
        {
            return $"cannot be read: {e.Message.TrimEnd('.')}. The node keeps trying.";
        }
    }

    private async Task<Catalog> List(CancellationToken stop)
    {
        using var store = BackupStores.Open(_options.To!, _options);
        var catalog = new Catalog(await store.ListBackupsAndRecords(_cluster.Name, stop), DateTime.UtcNow);

        // The log can have a hundred thousand files, so it is listed only if the backups leave the question open.
        return catalog.Clusters.Any(cluster => cluster.IsKnownToHaveDocuments)
            ? catalog
            : new Catalog(await store.ListAll(_cluster.Name, stop), DateTime.UtcNow);
    }

    private string Warning(string obstacle) =>
        $"{Waits}, because {_options.To} {obstacle} If other nodes still have their data, start them. "
        + "To restore the backups, run 'restreplicas recover' for one node: with sudo for a service, or else in the stopped node's folder. "
        + $"To start empty this once, run as root or as the node's user: touch {ShellWord.Of(_permits.StartEmpty)}";
}
