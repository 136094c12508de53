namespace RestReplicas.Backups.Planning;

/// <summary>Decides which files a cluster removes from its location. It does no IO.</summary>
/// <param name="catalog">All files of the location. Only those that are damaged count as unreadable.</param>
internal sealed class Retention(Catalog catalog, ArchivedCluster own, BackupOptions options)
{
    /// <summary>
    /// The least number of its own backups during which another cluster must be inactive before a cluster removes its files.
    /// </summary>
    private const int MinInactivity = 14;

    /// <summary>Whether the storage itself is expected to remove old files. Nodes may then have no permission to.</summary>
    public static bool IsLeftToStorage(BackupOptions options) => options.Keep == BackupOptions.MaxKeep;

    /// <summary>After how many of a cluster's backups the files of an inactive cluster are old.</summary>
    public static int MaxInactivity(BackupOptions options) =>
        IsLeftToStorage(options) ? MinInactivity : Math.Max(MinInactivity, options.Keep);

    /// <summary>
    /// The cluster's backups beyond <c>Backups:Keep</c>, which counts periods. Damaged backups do not count, and are old.
    /// </summary>
    /// <param name="made">The backup that was just made. It stays, even if a wrong clock makes it seem older than others.</param>
    public IEnumerable<KnownBackup> OldBackups(BackupName? made)
    {
        var kept = own.Backups.Where(backup => catalog.CanRead(backup.Name))
            .GroupBy(backup => backup.Name.Period(options.Every))
            .Take(options.Keep)
            .SelectMany(period => period)
            .ToList();
        return kept.Count == 0 ? [] : own.Backups.Except(kept).Where(backup => backup.Name != made);
    }

    /// <summary>The files to remove, in an order in which an interruption leaves every remaining backup with its log and records.</summary>
    public IReadOnlyList<LocationFile> OldFiles(BackupName? made)
    {
        var needed = catalog.Clusters.SelectMany(FilesOfNewestState).ToHashSet();
        List<LocationFile> old = [.. Before(own, OldBackups(made), needed)];
        if (IsLeftToStorage(options))
        {
            return [.. old.OfType<BackupName>()];
        }

        // An inactive cluster may be alive, so it keeps what restores its newest state. A lost one keeps all, until that is accepted.
        var inactive = catalog.Clusters.Where(other => Succession.Inactivity(own, other) >= MaxInactivity(options));
        foreach (var other in inactive.Except(new EmptyStart(catalog, own.Id).Lost))
        {
            var older = other.Backups.SkipWhile(backup => !needed.Contains(backup.Name));
            old.AddRange(Before(other, older, needed));
        }

        var removed = old.ToHashSet();
        return [.. old, .. catalog.Listing.Records.Where(record => IsOutdated(record, removed))];
    }

    /// <summary>
    /// Old backups, and the log files before the oldest backup that stays. One that no node could open may be the cluster's.
    /// </summary>
    private IEnumerable<LocationFile> Before(ArchivedCluster cluster, IEnumerable<KnownBackup> old, HashSet<LocationFile> needed)
    {
        var backups = old.Where(backup => !needed.Contains(backup.Name)).ToList();
        var unknown = catalog.Unidentified.Where(name => cluster.MayHave(name.Position));
        var kept = cluster.Backups.Except(backups).Select(backup => backup.Name).Concat(unknown);
        var oldestKept = kept.Min(name => (long?)name.Position.Index);
        var logs = cluster.Logs.Where(file => file.Last.Index < oldestKept && !needed.Contains(file));
        return [.. backups.Select(backup => backup.Name), .. logs];
    }

    /// <summary>A restored cluster that has no backup yet needs its parent's files.</summary>
    private IEnumerable<LocationFile> FilesOfNewestState(ArchivedCluster cluster) =>
        ArchivePlanner.Plan(catalog, new(options.To!, catalog.Now) { ClusterId = cluster.Id }) is ArchivePlan plan
            ? [plan.Backup.Name, .. plan.Log.Select(part => part.File)]
            : [];

    private bool IsOutdated(CatalogRecord record, HashSet<LocationFile> removed) => record switch
    {
        BackupRecord backup when removed.Contains(backup.Name) => true,
        ConstraintsRecord constraints when removed.Contains(constraints.Name) => true,
        _ when record.Id != own.Id => false,
        BackupRecord backup => IsGone(backup.Name),
        ConstraintsRecord constraints => IsGone(constraints.Name),
        LogRecord log => IsBeforeAllLogFiles(log, own.Logs.FirstOrDefault(file => !removed.Contains(file))),
        HeartbeatRecord alive => alive.Stamp < own.Progress.Stamp,
        InactivityRecord inactive => catalog.Find(inactive.Other) is not { } other
            || other.Progress.IsBeyond(inactive.Seen)
            || inactive.Backups < Succession.Inactivity(own, other),
        BeganEmptyRecord beside => catalog.Find(beside.Other) is null,
        AcceptedLossRecord accepted => catalog.Find(accepted.Other) is null,
        DamagedRecord damaged =>
            !catalog.Listing.Unreadable.Keys.Any(file => !removed.Contains(file) && DamagedRecord.HashOf(file) == damaged.Hash),
        _ => false,
    };

    /// <summary>A record is written before its backup, so a record that is newer than the oldest backup may be waiting for one.</summary>
    private bool IsGone(BackupName name) =>
        !own.Backups.Any(backup => backup.Name == name)
        && own.Backups is [.., var oldest]
        && (name.Position.Index, name.At).CompareTo((oldest.Index, oldest.Name.At)) < 0;

    /// <summary>While the log is archived, the latest record stays: it also names the key of files that were not listed yet.</summary>
    private bool IsBeforeAllLogFiles(LogRecord record, LogFile? oldest) => oldest is null
        ? options.LogEvery == TimeSpan.Zero
        : own.Records.OfType<LogRecord>().Any(later => record.First < later.First && later.First <= oldest.First);
}
