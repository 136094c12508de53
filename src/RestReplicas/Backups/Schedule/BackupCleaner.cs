using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Schedule;

/// <summary>
/// Removes old files: after the node's start, because <c>Backups:Keep</c> may have been lowered, and after each of its attempts to make a
/// backup. If a check is due, that comes first. While the newest backup cannot be read back, older ones may be the only good ones, and
/// stay.
/// </summary>
internal sealed class BackupCleaner(BackupOptions options, IBackupNode node, LocationCache location)
{
    /// <summary>The longest time that writing a file can take. Older unfinished files were left by nodes that stopped.</summary>
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(2);

    private bool _isRequested = true;
    private BackupName? _made;

    /// <param name="made">The backup that this node has just made; null if it failed to.</param>
    public void Request(BackupName? made)
    {
        _isRequested = true;
        _made = made;
    }

    /// <returns>Whether a file was removed.</returns>
    public async Task<bool> Clean(IBackupStore store, ClusterId id, BackupKey key, CancellationToken stop)
    {
        var catalog = location.Backups;
        if (!_isRequested || catalog.Find(id) is not { } own)
        {
            return false;
        }

        _isRequested = false;
        if (_made is null && !new Retention(catalog, own, options).OldBackups(made: null).Any())
        {
            return false;
        }

        try
        {
            return await CheckAndRemove(store, id, key, stop);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            var diagnostic = new Diagnostic(
                $"This node cannot remove old backups from {options.To}: {e.Message}",
                "Or let the storage remove them, and set Backups:Keep to 10000.");
            node.Warn(Topics.OldBackups, diagnostic);
            return false;
        }
    }

    private async Task<bool> CheckAndRemove(IBackupStore store, ClusterId id, BackupKey key, CancellationToken stop)
    {
        var archived = location.Archived;
        var catalog = await location.ListAll(store, stop);
        var check = new BackupCheck(options, node, location, store, catalog, archived);
        if (catalog.Find(id) is not { } own || !await check.CanRestore(own, _made, key, stop))
        {
            return false;
        }

        var old = new Retention(catalog, own, options).OldFiles(_made);
        foreach (var file in old)
        {
            await store.Remove(file, stop);
        }

        await store.RemoveUnfinished(location.Name, catalog.Now - MaxDuration, stop);
        await location.Refresh(store, stop);
        node.Warn(Topics.OldBackups, null);
        return old.Count > 0;
    }
}
