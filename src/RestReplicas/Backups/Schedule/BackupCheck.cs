using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Files;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Storage;

namespace RestReplicas.Backups.Schedule;

/// <summary>Reads the newest backup back, and the log since the backup before it, as a restore does (<c>Backups:CheckEvery</c>).</summary>
/// <param name="catalog">All files of the location.</param>
/// <param name="archived">The index up to which the node knew the log to be archived, before the files were listed.</param>
internal sealed class BackupCheck(
    BackupOptions options, IBackupNode node, LocationCache location, IBackupStore store, Catalog catalog, long archived)
{
    private bool IsDue => options.CheckEvery > TimeSpan.Zero
        && !(node.LastCheck is { } last && last <= catalog.Now && last + options.CheckEvery > catalog.Now + options.Every);

    /// <summary>Checks if that is due. Returns false if the backup cannot be read back.</summary>
    /// <param name="made">The backup that this node has just made; null to check the newest one that its key reads.</param>
    public async Task<bool> CanRestore(ArchivedCluster own, BackupName? made, BackupKey key, CancellationToken stop)
    {
        var backups = own.Backups.Where(backup => catalog.CanRead(backup.Name)).ToList();
        var name = made ?? backups.Find(backup => backup.Record.Key == key.Fingerprint || !backup.Name.IsEncrypted)?.Name;
        if (!IsDue || name is null)
        {
            return true;
        }

        try
        {
            await RecordDamage(own, name, () => node.OpenReader(store, key).ReadBackup(name, stop), stop);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            var finding = e is BackupYieldedException ? "could not check" : "cannot restore";
            var diagnostic = new Diagnostic(
                $"This node {finding} {name} from {options.To}: {e.Message}",
                "It tries again with the next backup, and removes no older one until then, unless Backups:CheckEvery is 0.");
            node.Warn(Topics.Restore, diagnostic);
            return false;
        }

        var previous = backups.SkipWhile(backup => backup.Name != name).Skip(1).FirstOrDefault()?.Name ?? name;
        try
        {
            await CheckLog(own, previous, key, stop);
            if (made is not null || name == own.Backups[0].Name) // after a damaged backup, the next one is checked, too
            {
                node.LastCheck = catalog.Now;
                node.Warn(Topics.Restore, null);
            }
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            var diagnostic = new Diagnostic(
                $"This node can restore {name} from {options.To}, but not the log after {previous}: {e.Message}",
                "Check that nothing else changes or removes files there. It checks again with the next backup.");
            node.Warn(Topics.Restore, diagnostic);
        }

        return true;
    }

    /// <exception cref="InvalidDataException">A part of the log is missing or damaged.</exception>
    private async Task CheckLog(ArchivedCluster own, BackupName from, BackupKey key, CancellationToken stop)
    {
        if (options.LogEvery == TimeSpan.Zero || BeganAfter(own, from) || own.IsForked) // a fork has a warning of its own
        {
            return;
        }

        var decision = ArchivePlanner.Plan(catalog, new(options.To!, catalog.Now) { ClusterId = own.Id, Backup = from });
        var plan = decision as ArchivePlan ?? throw new InvalidDataException(((RestoreRefusal)decision).Reason);
        var reader = node.OpenReader(store, key);
        foreach (var file in plan.Log.Select(part => part.File).Where(file => !own.HasOtherKey(file, key.Fingerprint)))
        {
            try
            {
                await RecordDamage(own, file, () => reader.ReadLog(file, stop), stop);
            }
            catch (Exception e) when (BackupErrors.IsAboutTheFile(e))
            {
                throw new InvalidDataException($"{file} cannot be read: {e.Message}", e);
            }
        }

        // The leader may not have written the last entries of the new backup yet.
        if (plan.Missing is { } missing && (plan.Reached.Index < archived || own.Logs.Any(file => file.Last.Index > plan.Reached.Index)))
        {
            throw new InvalidDataException(missing);
        }
    }

    /// <summary>Whether the cluster began to archive its log only after that backup, as after an upgrade.</summary>
    private static bool BeganAfter(ArchivedCluster own, BackupName backup) =>
        own.Records.OfType<LogRecord>().Min(record => (long?)record.First) is { } first
        && first > backup.Position.Index + 1
        && own.Logs is [var oldest, ..]
        && oldest.First >= first - 1
        && oldest.First <= first;

    /// <summary>The copy on this node's disk could not be read, or has a format that this release does not know.</summary>
    private static bool IsThisNodesFault(InvalidDataException e) =>
        e.InnerException is StartupException || (e.InnerException is SqliteException cause && DamageEvidence.Evidence(cause) is null);

    /// <summary>Reads a file. If it is damaged, a record keeps all nodes from counting on it.</summary>
    private async Task RecordDamage(ArchivedCluster own, LocationFile file, Func<Task> read, CancellationToken stop)
    {
        try
        {
            await read();
        }
        catch (InvalidDataException e) when (!IsThisNodesFault(e))
        {
            await location.Enqueue(new DamagedRecord(location.Name, own.Id, DamagedRecord.HashOf(file)), stop);
            throw;
        }
    }
}
