using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Archiving;

/// <summary>
/// Writes the committed log beside the backups (<see cref="LogFile"/>), so that a disaster loses seconds of writes, not a day. The leader
/// writes without listing the files. The other nodes list the new files periodically, and write the entries that have been missing since
/// their previous listing. Every node regularly checks that the files after the newest backup are still there, and replaces lost ones.
/// </summary>
internal sealed class LogArchiver(BackupOptions options, IBackupNode node, LocationCache location, TimeProvider time)
{
    /// <summary>The number of <see cref="BackupOptions.LogEvery"/> periods after which a follower lists the files again.</summary>
    private const int FollowerPollEvery = 6;

    private static readonly TimeSpan AuditEvery = TimeSpan.FromMinutes(50);

    private readonly ForkDetector _forks = new(options, node, location);
    private readonly RestorableReporter _reporter = new(options, node, location, time);

    /// <summary>The node knows all files that have this index, or a later one.</summary>
    private long _knownFrom;
    private long? _auditedAt;
    private long? _polledAt;
    private bool _hasLed;
    private BackupKey _key = BackupKey.None;

    /// <param name="isLast">Whether the node stops. It then writes all that it has applied, also if it does not lead.</param>
    public async Task Poll(bool isLast, CancellationToken cancellation)
    {
        var now = time.GetUtcNow().UtcDateTime; // first, so that the state has every write that was acknowledged until then
        var isDue = isLast || HasPassed(_polledAt, options.LogEvery * (FollowerPollEvery - 0.5));
        if (node.State is not { } state || !(isDue || state.Leads || state.IsCompacting))
        {
            return;
        }

        _polledAt = time.GetTimestamp();
        try
        {
            _key = node.ReadKey();
            using var store = node.OpenStore();
            await List(store, state, cancellation);
            _hasLed = state.Leads;
            var isOwnHistory = await _forks.Check(store, state, cancellation);
            await Write(store, state, _key, state.Leads || isLast ? state.Applied : _reporter.LastPolled.Applied, cancellation);
            _reporter.LostAt = _reporter.LostAt > FirstNeeded(state.Id) ? _reporter.LostAt : 0;
            _reporter.Report(state.Id, _key, new(isOwnHistory ? now - state.Staleness : null, state.Applied));
            ForgetOldFiles(state.Id);
            node.Warn(Topics.Log, null);
        }
        catch (Exception e) when (!cancellation.IsCancellationRequested) // no failure here may stop the node
        {
            var next = isLast
                ? "The node stops, so its last writes are only on the nodes' disks."
                : "It tries again, and keeps the log until then, up to Storage:LogBytes.";
            _polledAt = null; // a follower, too, tries again in the next period
            node.Warn(Topics.Log, new($"This node cannot write the log to {options.To}: {e.Message}", next));
            _reporter.WithdrawIfUnreached(state.Id, _key);
        }

        node.KeepLogAfter(Math.Max(0, location.Archived - 1)); // the next file repeats the last archived entry
    }

    private bool HasPassed(long? since, TimeSpan duration) => since is not { } start || time.GetElapsedTime(start) >= duration;

    /// <summary>
    /// The log must have the last entry of the newest backup, and all after it. Without a backup, it begins with the cluster.
    /// </summary>
    private long FirstNeeded(ClusterId id)
    {
        var catalog = location.Backups;
        return catalog.Find(id)?.Backups.FirstOrDefault(backup => catalog.CanRead(backup.Name))?.Index ?? long.MaxValue;
    }

    private async Task List(IBackupStore store, BackupNodeState state, CancellationToken cancellation)
    {
        var folder = LogFile.FolderOf(location.Name, state.Id);
        if (_auditedAt is null || (state.Leads && !_hasLed))
        {
            await location.Refresh(store, cancellation); // the leader before may have had another key
            await location.AddOrigin(store, node, state, cancellation);
        }

        if (HasPassed(_auditedAt, AuditEvery) || FirstNeeded(state.Id) < _knownFrom)
        {
            await Audit(store, state.Id, folder, cancellation);
            _auditedAt = time.GetTimestamp();
        }
        else if (!state.Leads || !_hasLed)
        {
            var after = location.Logs.MaxBy(file => file.First)?.ToString() ?? folder;
            location.Logs = [.. location.Logs.Union(await store.ListLog(folder, after, cancellation))];
        }
    }

    /// <summary>
    /// Lists the files after the newest backup again. If one is not listed, lists all, because some servers leave files out.
    /// </summary>
    private async Task Audit(IBackupStore store, ClusterId id, string folder, CancellationToken cancellation)
    {
        var needed = FirstNeeded(id);
        var known = location.Logs;
        if (known.Count > 0 && needed >= _knownFrom)
        {
            var listed = await store.ListLog(folder, LogFile.PrefixOf(location.Name, id, known.Min(file => file.First)), cancellation);
            if (!known.Except(listed).Any())
            {
                location.Logs = listed;
                return;
            }
        }

        location.Logs = await store.ListLog(folder, folder, cancellation);
        _knownFrom = 0;
        var records = location.Backups.Listing.Records.Where(record => record.Id == id).ToList();
        var last = location.Logs.Max(file => (long?)file.Last.Index);
        if (_auditedAt is null)
        {
            location.Archived = last ?? records.OfType<OriginRecord>().FirstOrDefault()?.Shared.Index ?? 0;
        }

        var written = known.Concat(location.Logs).Select(file => file.Last.Index)
            .Concat(records.OfType<LogRecord>().Select(record => record.First));
        var missing = needed == long.MaxValue ? long.MaxValue : FirstMissing(needed + 1).Index;
        _reporter.LostAt = written.Any(index => index >= missing) ? missing : _reporter.LostAt;
    }

    /// <summary>The first index from the given one on that no file has, and the file that comes after it, if any.</summary>
    private (long Index, LogFile? Later) FirstMissing(long index)
    {
        foreach (var file in location.Logs.OrderBy(file => file.First))
        {
            if (file.First > index)
            {
                return (index, file);
            }

            index = Math.Max(index, file.Last.Index + 1);
        }

        return (index, null);
    }

    /// <summary>Writes the entries that are in no file, as far as the node's log has them.</summary>
    /// <param name="overdue">No file is begun after this index, unless it fills a gap. The leader may still write it.</param>
    private async Task Write(IBackupStore store, BackupNodeState state, BackupKey key, long overdue, CancellationToken cancellation)
    {
        var from = Math.Min(location.Archived + 1, FirstNeeded(state.Id));
        while (true)
        {
            var (first, later) = FirstMissing(from);
            location.Archived = first - 1;
            if (first > state.Applied || (later is null && first > overdue))
            {
                return;
            }

            // A file that fills a gap also overlaps the file after it.
            var last = Math.Min(state.Applied, later?.First ?? long.MaxValue);
            var copy = await node.CopyLog(first, last, key, cancellation);
            var isStored = copy is not null && await Store(store, state, key, copy, first, later, cancellation);
            from = (isStored ? copy!.Last.Index : last) + 1;
        }
    }

    /// <param name="missing">The first index that no file has.</param>
    /// <param name="later">The file after the gap that this one fills; null if there is none.</param>
    /// <returns>False if the gap's entries are trimmed, or lie among files with another key. A backup closes that gap.</returns>
    private async Task<bool> Store(
        IBackupStore store,
        BackupNodeState state,
        BackupKey key,
        PreparedLog copy,
        long missing,
        LogFile? later,
        CancellationToken cancellation)
    {
        var firstNew = Math.Max(missing, copy.First);
        var fillsGap = later is not null;

        // A record names the key of all files after it, so none is written for a gap.
        var recordedKey = location.Backups.Find(state.Id)?.KeyOfLog(firstNew);
        if (fillsGap && (firstNew >= later!.First || (recordedKey ?? key.Fingerprint) != key.Fingerprint))
        {
            return false;
        }

        if (!fillsGap && recordedKey != key.Fingerprint)
        {
            await location.AddOrigin(store, node, state, cancellation);
            await location.Add(store, new LogRecord(location.Name, state.Id, firstNew, key.Fingerprint), cancellation);
        }

        var file = new LogFile(location.Name, state.Id, copy.First, copy.Last, copy.At, key.Secret is not null);
        await store.AddSmall(file, copy.Content, cancellation);
        location.Logs = [.. location.Logs, file];
        return true;
    }

    /// <summary>Forgets the files before the newest backup, which no restore of the newest state needs.</summary>
    private void ForgetOldFiles(ClusterId id)
    {
        var needed = FirstNeeded(id);
        if (needed != long.MaxValue)
        {
            _knownFrom = Math.Max(_knownFrom, Math.Min(needed, location.Archived));
            location.Logs = [.. location.Logs.Where(file => file.Last.Index >= _knownFrom)];
        }
    }
}
