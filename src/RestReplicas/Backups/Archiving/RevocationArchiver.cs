using RestReplicas.Backups.Locations;
using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Storage.Revocations;

namespace RestReplicas.Backups.Archiving;

/// <summary>
/// Gives the backup location and this node the revoked API keys of each other, so that a restore to any time finds all of them. Every node
/// does this, because each may have a location of its own.
/// </summary>
internal sealed class RevocationArchiver(BackupOptions options, ClusterOptions cluster, Node node, RevokedKeys revoked)
    : PollingService(TimeSpan.FromSeconds(0.25))
{
    private const string Topic = "revoked-keys-backup";

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    /// <summary>The time after which the location is compared again, because somebody may have emptied it.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(10);

    /// <summary>How long a stopping node waits for the location.</summary>
    private static readonly TimeSpan LastWriteLimit = TimeSpan.FromSeconds(2);

    private Deadline _next = Deadline.After(TimeSpan.Zero);
    private int _tried;
    private int _archived;

    private bool IsNeeded => options.To is not null && node.NeedsRevokedKeys;

    /// <summary>People stop the nodes for a restore right after they have revoked a leaked key.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (IsNeeded && revoked.All.Count > _archived)
        {
            using var limit = new CancellationTokenSource(LastWriteLimit);
            await TryExchange(limit.Token);
        }
    }

    protected internal override async Task Poll(CancellationToken stopping)
    {
        if (IsNeeded && (revoked.All.Count > _tried || _next.IsOver))
        {
            _tried = revoked.All.Count;
            _next = Deadline.After(await TryExchange(stopping) ? CheckInterval : RetryPause);
        }
    }

    private async Task<bool> TryExchange(CancellationToken cancellation)
    {
        try
        {
            using var store = BackupStores.Open(options.To!, options);
            var listed = await store.ListRevocations(cluster.Name, cancellation);
            revoked.Add(listed);
            var all = revoked.All;
            foreach (var hash in all.Except(listed))
            {
                await store.AddSmall(LocationListing.RevocationFolderOf(cluster.Name) + hash, [], cancellation);
            }

            _archived = all.Count;
            node.Warnings.Set(Topic, null);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StartupException or OperationCanceledException)
        {
            var warning = $"Revoked keys cannot be recorded in {options.To}, so a restore could bring them back: {e.Message}";
            node.Warnings.Set(Topic, revoked.All.Count > _archived && e is not OperationCanceledException ? warning : null);
            return false;
        }
    }
}
