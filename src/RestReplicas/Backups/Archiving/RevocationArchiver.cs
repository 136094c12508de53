using RestReplicas.Backups.Locations;
using RestReplicas.Common;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.Revocations;

namespace RestReplicas.Backups.Archiving;

/// <summary>
/// Gives the backup location and this node the revoked API keys of each other, so that a restore to any time finds all of them. Every node
/// does this, because each may have a location of its own.
/// </summary>
internal sealed class RevocationArchiver(
    BackupOptions options, ClusterOptions cluster, AccessOptions access, NodeWarnings warnings, RevokedKeys revoked)
    : PollingService(TimeSpan.FromSeconds(0.25))
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    /// <summary>The time after which the node warns, because a network disk may never respond.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>The time after which the location is compared again, because somebody may have emptied it.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(10);

    /// <summary>How long a stopping node waits for the location.</summary>
    private static readonly TimeSpan LastWriteLimit = TimeSpan.FromSeconds(2);

    private Deadline _next = Deadline.After(TimeSpan.Zero);
    private int _tried;
    private int _archived;

    private bool IsNeeded => options.To is not null && access.NeedsKey;

    /// <summary>People stop the nodes for a restore right after they have revoked a leaked key.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (IsNeeded && revoked.All.Count > _archived)
        {
            using var limit = new CancellationTokenSource(LastWriteLimit);
            Report(await TryExchange(limit.Token));
        }
    }

    protected internal override async Task Poll(CancellationToken stopping)
    {
        if (IsNeeded && (revoked.All.Count > _tried || _next.IsOver))
        {
            _tried = revoked.All.Count;
            var exchange = TryExchange(stopping);
            while (await Task.WhenAny(exchange, Task.Delay(Patience, CancellationToken.None)) != exchange)
            {
                Report("It has not answered yet.");
            }

            var failure = await exchange;
            Report(stopping.IsCancellationRequested ? null : failure);
            _next = Deadline.After(failure is null ? CheckInterval : RetryPause);
        }
    }

    private void Report(string? failure)
    {
        var warning = new Diagnostic($"Revoked keys cannot be recorded in {options.To}, so a restore could bring them back: {failure}");
        warnings.Set(Topics.RevokedKeysBackup, failure is not null && revoked.All.Count > _archived ? warning : null);
    }

    /// <summary>Returns why it has failed; null if it has not.</summary>
    private async Task<string?> TryExchange(CancellationToken cancellation)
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
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StartupException or OperationCanceledException)
        {
            return e.Message;
        }
    }
}
