using RestReplicas.Replication;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.Disk;

namespace RestReplicas.Backups;

/// <summary>
/// Makes a backup in every period that has none yet. The files in <see cref="BackupOptions.To"/> alone show whether a backup is due, so nodes need
/// not remember or coordinate their backups. Followers take turns, and the leader comes last.
/// </summary>
public sealed partial class BackupSchedule(
    BackupOptions options, ClusterOptions cluster, Node node, BackupCreator creator, TimeProvider time, ILogger<BackupSchedule> log) : BackgroundService
{
    private const string Topic = "backup", RestoreTopic = "restore", RemovalTopic = "old backups", KeyTopic = "backup key";

    /// <summary>The longest time that writing a file can take. Older unfinished files were left by nodes that stopped.</summary>
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(2);

    /// <summary>The minimum time after a backup before a gap in the archived log causes another backup.</summary>
    private static readonly TimeSpan MinPause = TimeSpan.FromHours(1);

    private readonly BackupOptions _options = CheckSecrets(options);
    private DateTime? _turnAt;
    private long _failures;

    /// <summary>The length of a period; null if this node makes no backups.</summary>
    public TimeSpan? Period => _options.To is null ? null : _options.Every;

    /// <summary>Whether nodes occasionally read back a backup that they have made, to check it.</summary>
    public bool Checks => _options.CheckEvery > TimeSpan.Zero;

    /// <summary>Whether nodes write the log beside the backups.</summary>
    public bool WritesLog => _options.LogEvery > TimeSpan.Zero;

    /// <summary>How often this node failed to make a backup, or to list the existing ones.</summary>
    public long Failures => Interlocked.Read(ref _failures);

    /// <summary>A node makes a backup only if its staleness is below this limit.</summary>
    internal TimeSpan MaxStaleness { get; init; } = TimeSpan.FromMinutes(1);

    private DateTime Now => time.GetUtcNow().UtcDateTime;

    /// <summary>
    /// The number of nodes that come before this one: followers in the order of their names, then learners, then the leader.
    /// </summary>
    internal static int TurnOf(NodeStatus status)
    {
        var view = status.View;
        var followers = (view.Configuration?.Voters ?? []).Select(voter => voter.Name).Where(name => name != view.Leader).OrderBy(name => name.Value, StringComparer.Ordinal).ToList();
        var turn = followers.IndexOf(status.Name);
        return view.Role == Role.Leader ? view.Followers.Count
            : turn >= 0 ? turn
            : followers.Count;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        node.Backup = _options.To is null ? null : new(null, null);
        using var timer = new PeriodicTimer(_options.Every / 10 < TimeSpan.FromMinutes(1) ? _options.Every / 10 : TimeSpan.FromMinutes(1));
        using var stop = stoppingToken.Register(timer.Dispose); // ends the loop without an exception, which the host might treat as a failure
        while (_options.To is not null && !stoppingToken.IsCancellationRequested)
        {
            try
            {
                await WarnWhileWaiting(Poll(stoppingToken));
            }
            catch (Exception e) // no failure of a backup may stop the node
            {
                if (!stoppingToken.IsCancellationRequested)
                {
                    Interlocked.Increment(ref _failures);
                    node.Warnings.Set(Topic, $"This node cannot make backups in {_options.To}: {e.Message}");
                }
            }

            await timer.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    /// <summary>Waits for a poll, and sets a warning if it takes too long. A network disk may never respond, and a call to it cannot be cancelled.</summary>
    private async Task WarnWhileWaiting(Task poll)
    {
        var limit = _options.Every < TimeSpan.FromDays(1) ? _options.Every : TimeSpan.FromDays(1);
        try
        {
            await poll.WaitAsync(limit);
        }
        catch (TimeoutException) when (!poll.IsCompleted)
        {
            node.Warnings.Set(Topic, $"This node has been working on one backup in {_options.To} for longer than {limit}, and starts no other until that one has ended. Check that this machine can reach the storage.");
            await poll;
        }
    }

    /// <summary>Lists the existing backups, and makes one if it is due and this node's turn.</summary>
    internal async Task Poll(CancellationToken stop)
    {
        node.Warnings.Set(KeyTopic, _options.KeyFile is not { } key || SecretFile.IsSameForGpg(key) ? null
            : $"gpg cannot decrypt backups with '{key}' as it is: it treats the file's Windows line end, or its byte order mark, as part of the passphrase. Save the file without them. For nodes, the passphrase stays the same.");
        using var store = BackupStores.Open(_options.To!, _options);
        if (!IsDue(await Find(store, stop)))
        {
            _turnAt = null;
            node.Warnings.Set(Topic, null);
            return;
        }

        // A node whose state stays too old leaves the backup to others.
        var status = await node.WaitForStatus(IsCurrent, MaxStaleness, stop);
        var now = Now;
        if (!IsCurrent(status) || now < (_turnAt ??= now + (_options.Turn * TurnOf(status))))
        {
            return;
        }

        _turnAt = now + _options.Turn; // for the next attempt, if this one fails
        var made = await Make(store, now, stop);
        _turnAt = null;
        node.Warnings.Set(Topic, null);
        if (await CanRestore(store, made, stop))
        {
            await RemoveOld(store, made, stop);
        }
    }

    /// <summary>
    /// Whether a backup is due: the period has none, or the archived log has a gap after the newest backup. A gap causes at most one backup per
    /// <see cref="MinPause"/>. A restored cluster makes its first backup immediately.
    /// </summary>
    private bool IsDue(IReadOnlyList<StoredBackup> backups)
    {
        var own = backups.FirstOrDefault(backup => backup.Name.Position.Index >= node.RestoredAt && node.Store?.PositionAt(backup.Name.Position.Index) == backup.Name.Position);
        node.LogGap = own?.Name.Position.Index > node.LogGap ? null : node.LogGap;
        return !backups.Any(backup => PeriodOf(backup) == Now.Ticks / _options.Every.Ticks) || (node.LogGap is not null && !(own?.Made(Now) + MinPause > Now));
    }

    private long PeriodOf(StoredBackup backup) => backup.Name.At.Ticks / _options.Every.Ticks;

    private bool IsCurrent(NodeStatus status) => status.Leads || status.View.Freshness?.Staleness(node.Now) < MaxStaleness;

    /// <returns>The cluster's backups, the newest first.</returns>
    private async Task<IReadOnlyList<StoredBackup>> Find(IBackupStore store, CancellationToken stop)
    {
        var backups = StoredBackup.NewestFirst(await store.List(cluster.Name, stop), Now);
        var newest = backups is [var first, ..] ? first : null;
        node.Backup = new(newest?.Name.ToString(), newest?.Made(Now)) { CheckedAt = creator.LastCheck };
        return backups;
    }

    /// <exception cref="IOException">No backup was made, for the reason in the message.</exception>
    private async Task<BackupName> Make(IBackupStore store, DateTime now, CancellationToken stop)
    {
        var key = BackupEncryption.ReadKey(_options);
        var copy = await creator.Create(files: key is null ? 1 : 2, stop);
        if (copy is not BackupCopy.Made { File: var file, At: var position })
        {
            throw new IOException(copy is BackupCopy.Damaged
                ? "Its state is damaged. It is repaired automatically, and another node makes the backup."
                : "Its disk has no room for a copy. Free as much space as its database takes.");
        }

        try
        {
            file = key is null ? file : await LowPriorityThread.Run("backup", () => BackupEncryption.Replace(file, key, stop));
            var name = new BackupName(cluster.Name, now, position, key is not null);
            await store.Add(name, file, stop);
            LogMade(log, name, _options.To!, Now - now);
            return name;
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>
    /// Reads the new backup back if a check is due (<c>Backups:CheckEvery</c>). Returns false if it cannot be restored: older backups are then kept,
    /// because they may be the only good ones.
    /// </summary>
    private async Task<bool> CanRestore(IBackupStore store, BackupName made, CancellationToken stop)
    {
        if (!Checks || (creator.LastCheck is { } last && last <= Now && last + _options.CheckEvery > Now + _options.Every))
        {
            return true;
        }

        try
        {
            await CheckLog(store, made, stop);
            await creator.Check(store, made, BackupEncryption.ReadKey(_options), stop);
            node.Warnings.Set(RestoreTopic, null);
            return true;
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            node.Warnings.Set(RestoreTopic, $"This node cannot restore {made} from {_options.To}: {e.Message} It tries again with the next backup, and removes no older one until then.");
            return false;
        }
    }

    /// <summary>Reads the log between the previous backup and the new one.</summary>
    /// <exception cref="InvalidDataException">A part of it is missing or damaged.</exception>
    private async Task CheckLog(IBackupStore store, BackupName made, CancellationToken stop)
    {
        var log = (await ArchivedLog.List(store, cluster.Name, BackupEncryption.ReadKey(_options), stop)).FirstOrDefault(log => log.Line == $"{node.Status.View.Configuration?.Cluster}");
        if (log is not null && (await Find(store, stop)).Select(backup => backup.Name).FirstOrDefault(name => name != made) is { } previous)
        {
            await LowPriorityThread.Run("log", () => log.ReadAfter(Math.Max(previous.Position.Index, log.First - 1), DateTimeOffset.MaxValue).All(_ => !stop.IsCancellationRequested)).WaitAsync(stop);
            if (log.Gap is { } gap)
            {
                throw new InvalidDataException($"The log after {previous} has a gap: {gap}");
            }
        }
    }

    private async Task RemoveOld(IBackupStore store, BackupName made, CancellationToken stop)
    {
        try
        {
            var backups = await Find(store, stop);
            var old = backups.GroupBy(PeriodOf).Skip(_options.Keep).SelectMany(period => period).Where(backup => backup.Name != made).ToList();
            foreach (var backup in old)
            {
                await store.Remove(backup.Name, stop);
            }

            await RemoveOldLogs(store, [.. backups.Except(old)], stop);
            await store.RemoveUnfinished(cluster.Name, Now - MaxDuration, stop);
            node.Warnings.Set(RemovalTopic, null);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            node.Warnings.Set(
                RemovalTopic,
                $"Backups are made, but this node cannot remove old ones from {_options.To}: {e.Message} Or let the storage remove them, and set Backups:Keep to 10000.");
        }
    }

    /// <summary>Removes log files that no backup needs. Removes none if the storage itself is expected to remove old files.</summary>
    private async Task RemoveOldLogs(IBackupStore store, IReadOnlyList<StoredBackup> backups, CancellationToken stop)
    {
        var (oldest, line, folder) = (backups.Min(backup => backup.Name.Position), $"{node.Status.View.Configuration?.Cluster}", LogFile.FolderOf(cluster.Name));
        var abandoned = backups.Min(backup => backup.Made(Now)) - TimeSpan.FromDays(1);
        await foreach (var name in store.ListFolder(folder, folder, stop))
        {
            if (_options.Keep < BackupOptions.MaxKeep && LogFile.Parse(name) is { } file && (file.Last < oldest || (file.Line != line && file.At < abandoned)))
            {
                await store.Remove(name, stop);
            }
        }
    }

    /// <summary>Throws <see cref="StartupException"/> if a secret cannot be read, so that the node does not start without it.</summary>
    private static BackupOptions CheckSecrets(BackupOptions options)
    {
        if (options.To is { } place)
        {
            BackupStores.Open(place, options).Dispose();
            _ = BackupEncryption.ReadKey(options);
        }

        return options;
    }

    [LoggerMessage(LogLevel.Information, "Made the backup {Name} in {Place}, in {Duration}")]
    private static partial void LogMade(ILogger log, BackupName name, string place, TimeSpan duration);
}
