using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Files;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Schedule;

/// <summary>
/// Makes a backup in every period in which the cluster has none yet. The files in <see cref="BackupOptions.To"/> alone show whether one is
/// due, so nodes need not remember their backups. Followers take turns, and the leader comes last. No node begins a backup while another
/// backup runs.
/// </summary>
internal sealed partial class BackupSchedule(
    BackupOptions options, IBackupNode node, LocationCache location, TimeProvider time, ILogger<BackupSchedule> log)
{
    /// <summary>The minimum time after a backup before a gap in the archived log causes another backup.</summary>
    private static readonly TimeSpan MinPause = TimeSpan.FromHours(1);

    /// <summary>The longest delay between the turns of two nodes after the key has changed.</summary>
    private static readonly TimeSpan QuickTurn = TimeSpan.FromMinutes(1);

    /// <summary>The time between listings while an operator must act: accept a loss, or mend a location that cannot be listed.</summary>
    private static readonly TimeSpan QuickRefresh = TimeSpan.FromSeconds(10);

    private readonly OtherClusters _others = new(options, node, location);
    private readonly BackupIdentifier _identifier = new(options, node, location, time);
    private readonly BackupCleaner _cleaner = new(options, node, location);
    private readonly ForkDetector _forks = new(options, node, location);
    private long? _refreshedAt;
    private HashSet<BackupName> _knownBackups = [];
    private long? _newBackupAt;
    private long? _dueSince;
    private long? _failedAt;
    private bool _isRunningElsewhere;
    private long _failures;
    private bool _isLocationUnreachable;
    private bool _hasLocationChanged;

    /// <summary>How often this node failed to make a backup, or to list the existing ones.</summary>
    public long Failures => Interlocked.Read(ref _failures);

    private DateTime Now => time.GetUtcNow().UtcDateTime;

    private TimeSpan RefreshEvery => Shorter(options.Every / 10, TimeSpan.FromMinutes(2));

    /// <summary>Makes the next poll list the location, and retry a failed backup. Can be called from any thread.</summary>
    public void RefreshSoon() => Volatile.Write(ref _hasLocationChanged, true);

    /// <summary>Lists the location if that is due, and does what the files there call for. It is cheap to call this often.</summary>
    public async Task Poll(CancellationToken stop)
    {
        if (Interlocked.Exchange(ref _hasLocationChanged, false))
        {
            _refreshedAt = null;
            _failedAt = null;
        }

        var awaitsOperator = node.AcceptsLoss || _others.WarnsOfLoss || _isLocationUnreachable;
        var isRefreshDue = HasPassed(_refreshedAt, awaitsOperator ? Shorter(RefreshEvery, QuickRefresh) : RefreshEvery);
        if (node.State is not { } state || (_isLocationUnreachable && !isRefreshDue))
        {
            return;
        }

        try
        {
            var key = node.ReadKey();
            if (IsTurn(state, key) || isRefreshDue)
            {
                _refreshedAt = time.GetTimestamp();
                await RunCycle(key, stop);
            }

            _isLocationUnreachable = false;
        }
        catch (Exception e) when (!stop.IsCancellationRequested) // no failure of a backup may stop the node
        {
            _refreshedAt = time.GetTimestamp();
            _isLocationUnreachable = true;
            Fail(e);
        }
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private bool HasPassed(long? since, TimeSpan duration) => since is not { } start || time.GetElapsedTime(start) >= duration;

    private async Task RunCycle(BackupKey key, CancellationToken stop)
    {
        // Ask before listing, or a backup that ends in between would be seen by neither.
        _isRunningElsewhere = (_dueSince is not null || _isRunningElsewhere) && await node.IsBackupRunningElsewhere(stop);
        using var store = node.OpenStore();
        await location.Refresh(store, stop);
        await _identifier.Identify(store, key, name => name.Period(options.Every) == PeriodNow, stop);
        if (node.State is not { } state)
        {
            return;
        }

        Report(state);
        await _others.RecordOwnState(store, state, stop);
        await _forks.Check(store, state, stop);
        if (IsTurn(state, key))
        {
            await TryBackup(store, state, key, stop);
        }
        else if (_failedAt is null)
        {
            node.Warn(Topics.Backup, null);
        }

        await _identifier.Identify(store, key, _ => true, stop);
        if (await _cleaner.Clean(store, state.Id, key, stop))
        {
            _failedAt = null; // the location may have been full
        }

        await _others.Flush(store, stop);
        Report(state);
    }

    private long PeriodNow => Now.Ticks / options.Every.Ticks;

    private bool IsTurn(BackupNodeState state, BackupKey key)
    {
        if (DelayOfDueBackup(state.Id, key) is not { } delay)
        {
            _dueSince = null;
            _failedAt = null;
            return false;
        }

        if (_isRunningElsewhere)
        {
            _dueSince = null; // if that backup fails, the nodes take turns again
            return false;
        }

        // A node whose state stays too old leaves the backup to others.
        if (!state.IsFresh)
        {
            return false;
        }

        _dueSince ??= time.GetTimestamp();
        return HasPassed(_dueSince, delay * state.Turn) && HasPassed(_failedAt, options.Turn);
    }

    /// <summary>Returns the time between the turns of two nodes if a backup is due, and null otherwise.</summary>
    private TimeSpan? DelayOfDueBackup(ClusterId id, BackupKey key)
    {
        var catalog = location.Backups;
        if (catalog.Find(id) is not { Backups.Count: > 0 } own)
        {
            return options.Turn;
        }

        // Count only backups with the current key. To restore with one key, a backup and the log after it must both use that key.
        var backups = own.Backups.Where(backup => backup.Record.Key == key.Fingerprint).ToList();
        var hasGap = location.GapAt > backups.Find(backup => catalog.CanRead(backup.Name))?.Index;
        if (backups is not [var newest, ..] || (hasGap && own.ChangedToKeyAfter(newest.Index + 1, key.Fingerprint)))
        {
            return Shorter(options.Turn, QuickTurn);
        }

        var isBroken = hasGap || !backups.Exists(backup => catalog.CanRead(backup.Name));
        var mayRepair = isBroken && !(newest.Made + MinPause > Now);
        var hasPeriod = backups.Exists(backup => backup.Name.Period(options.Every) == PeriodNow);

        // Also check the elapsed time: after clocks were set back, the coming periods have backups already.
        var isOverdue = HasPassed(_newBackupAt, options.Every + options.Turn);
        return !hasPeriod || mayRepair || isOverdue ? options.Turn : null;
    }

    private async Task TryBackup(IBackupStore store, BackupNodeState state, BackupKey key, CancellationToken stop)
    {
        var begun = Now;
        if (await node.ConfirmCommitIndex(stop) is null)
        {
            return; // the state may lack acknowledged writes, so the backup stays due
        }

        var earlier = location.Backups.Find(state.Id)?.Backups ?? [];
        var isFirstOfPeriod = earlier.All(backup => backup.Name.Period(options.Every) != PeriodNow);
        try
        {
            var made = await Make(store, begun, key, stop);
            LogMade(log, made, options.To!, Now - begun);
            _dueSince = null;
            _failedAt = null;
            node.Warn(Topics.Backup, null);
            Report(state);
            _cleaner.Request(made);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            _failedAt = time.GetTimestamp();
            Fail(e);
            _cleaner.Request(made: null);
            return;
        }

        if (isFirstOfPeriod)
        {
            await _others.RecordInactivity(store, state.Id, stop);
        }
    }

    /// <exception cref="IOException">No backup was made, for the reason in the message.</exception>
    private async Task<BackupName> Make(IBackupStore store, DateTime begun, BackupKey key, CancellationToken stop)
    {
        using var copy = await node.CopyState(key, stop);
        using var storing = CancellationTokenSource.CreateLinkedTokenSource(stop, copy.Cancellation);
        try
        {
            return await Store(store, copy, begun, key, storing.Token);
        }
        catch (Exception) when (storing.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            throw new BackupYieldedException();
        }
    }

    private async Task<BackupName> Store(IBackupStore store, PreparedBackup copy, DateTime begun, BackupKey key, CancellationToken stop)
    {
        var content = copy.Content;
        var name = new BackupName(location.Name, begun, content.Position, key.Secret is not null);
        while (location.Backups.Listing.Backups.Any(backup => backup.Name == name))
        {
            name = new(name.Cluster, name.At.AddSeconds(1), name.Position, name.IsEncrypted); // another key, or another new cluster
        }

        var records = new BackupRecord(name, content.Id, content.LastWrite, key.Fingerprint, content.HasDocuments).WithRecordsOf(content);
        foreach (var record in records)
        {
            await location.Add(store, record, stop);
        }

        try
        {
            await location.Add(store, name, copy.File, stop);
            return name;
        }
        catch (LocationFullException)
        {
            foreach (var record in records)
            {
                await store.Remove(record, stop); // otherwise each attempt would leave its records
            }

            throw;
        }
    }

    private void Fail(Exception e)
    {
        Interlocked.Increment(ref _failures);
        var advice = e is LocationFullException && node.State is { } state ? _others.AdviceForSpace(state.Id) : null;
        node.Warn(Topics.Backup, new($"This node cannot make backups in {options.To}: {e.Message}", advice));
    }

    private void Report(BackupNodeState state)
    {
        var catalog = location.Backups;
        var backups = catalog.Find(state.Id)?.Backups ?? [];
        var names = backups.Select(backup => backup.Name).ToHashSet();
        if (!names.IsSubsetOf(_knownBackups))
        {
            _newBackupAt = time.GetTimestamp();
        }

        _knownBackups = names;
        node.ReportNewest(backups.FirstOrDefault(backup => catalog.CanRead(backup.Name)));
        _others.Warn(state.Id);
    }

    [LoggerMessage(LogLevel.Information, "Made the backup {Name} in {Location}, in {Duration}")]
    private static partial void LogMade(ILogger log, BackupName name, string location, TimeSpan duration);
}
