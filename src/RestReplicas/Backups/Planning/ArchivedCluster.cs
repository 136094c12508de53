namespace RestReplicas.Backups.Planning;

/// <summary>The files of one cluster id in a location, and what they say about the cluster.</summary>
internal sealed class ArchivedCluster
{
    /// <summary><c>recover</c> skips at least so many terms, and no cluster has so many elections.</summary>
    public const long TermJump = 1_000_000;

    private readonly LogRecord[] _keys;

    public ArchivedCluster(ClusterId id, IEnumerable<KnownBackup> backups, IEnumerable<LogFile> logs, IReadOnlyList<CatalogRecord> records)
    {
        Id = id;
        Backups = [.. backups.OrderByDescending(backup => backup.Index).ThenByDescending(backup => backup.Made)];
        Logs = [.. logs.OrderBy(file => file.First).ThenBy(file => file.Last.Index)];
        Records = records;
        Origin = records.OfType<OriginRecord>().FirstOrDefault();
        _keys = [.. records.OfType<LogRecord>().OrderBy(record => record.First)];

        var all = records.OfType<BackupRecord>().Concat(Backups.Select(backup => backup.Record)).ToList();
        Last = all.Select(record => record.Name.Position).Concat(Logs.Select(file => file.Last)).DefaultIfEmpty().Max();
        LastWrite = Times.Latest(all.Select(record => record.LastWrite).Concat(Logs.Select(file => file.At)));
        var stamps = all.Select(record => record.Name.At).Concat(records.OfType<HeartbeatRecord>().Select(alive => alive.Stamp));
        Progress = new(Last.Index, Times.Latest(stamps));
    }

    public ClusterId Id { get; }

    /// <summary>The backups, the newest first. Within one cluster id, positions say which is newer.</summary>
    public IReadOnlyList<KnownBackup> Backups { get; }

    /// <summary>The log files, in the order of their first entries.</summary>
    public IReadOnlyList<LogFile> Logs { get; }

    public IReadOnlyList<CatalogRecord> Records { get; }

    /// <summary>What it saw of other clusters, by their ids.</summary>
    public ILookup<ClusterId, ObservationRecord> Observations =>
        field ??= Records.OfType<ObservationRecord>().ToLookup(observation => observation.Other);

    /// <summary>Null if the cluster was not restored, or was restored by an earlier release.</summary>
    public OriginRecord? Origin { get; }

    /// <summary>The last position that its files have, or had.</summary>
    public Position Last { get; }

    /// <summary>The time of the entry at <see cref="Last"/>.</summary>
    public DateTime LastWrite { get; }

    public Progress Progress { get; }

    public bool IsRestored => Origin is not null || Last.Term.Value >= TermJump;

    /// <summary>Whether an earlier release wrote files of this cluster, and recorded nothing about them.</summary>
    public bool IsFromEarlierRelease => Origin is null && (Records.Count == 0 || Backups.Any(backup => backup.Record.IsFound));

    public bool IsKnownToHaveDocuments => Backups is [{ Record.HasDocuments: true }, ..];

    public bool IsKnownToBeEmpty => Backups is [{ Record.HasDocuments: false } newest, ..] && newest.Index == Last.Index;

    /// <summary>
    /// The time of its oldest file. The log of a restored cluster can begin with its parent's entries, which do not count.
    /// </summary>
    public DateTime FirstFile =>
        Backups.Select(backup => backup.Name.At)
            .Concat(Logs.Where(file => MayHave(file.Last)).Select(file => file.At))
            .DefaultIfEmpty(LastWrite)
            .Min();

    public DateTime LastFile => Times.Latest(Backups.Select(backup => backup.Name.At).Append(LastWrite));

    /// <summary>When the cluster was created; null if that is unknown, because its oldest files may have been removed.</summary>
    public DateTime? Created => Origin?.At ?? (Logs is [{ First: 1 }, ..] && !IsRestored ? FirstFile : null);

    /// <summary>Also a guess for a cluster that only an earlier release has run: the time of its oldest file.</summary>
    public DateTime? ProbablyCreated => Created ?? (Records.All(record => record is BackupRecord { IsFound: true }) ? FirstFile : null);

    /// <summary>Whether a position can be one of the cluster's own, and not of a cluster before or after a restore.</summary>
    public bool MayHave(Position position) => position <= Last && Last.Term.Value - position.Term.Value < TermJump;

    /// <summary>The fingerprint of the key of a log file that begins with this index; null if no record says it.</summary>
    public string? KeyOfLog(long first)
    {
        var latest = Array.FindLastIndex(_keys, record => record.First <= first);
        if (latest < 0)
        {
            return null;
        }

        var isContested = latest > 0 && _keys[latest - 1].First == _keys[latest].First;
        return isContested ? "several" : _keys[latest].Key;
    }

    /// <summary>Whether the log has this key now, and got it after an index.</summary>
    public bool ChangedToKeyAfter(long index, string key) =>
        _keys is [.., var latest] && latest.First > index && KeyOfLog(latest.First) == key;

    /// <summary>Whether a log file is known to need another key than the one with this fingerprint.</summary>
    public bool HasOtherKey(LogFile file, string key) =>
        file.IsEncrypted && (key == BackupRecord.NoKey || (KeyOfLog(file.First) ?? key) != key);
}
