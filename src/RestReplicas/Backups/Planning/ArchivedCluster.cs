namespace RestReplicas.Backups.Planning;

/// <summary>The files of one cluster id in a location, and what they say about the cluster.</summary>
internal sealed class ArchivedCluster
{
    /// <summary><c>recover</c> skips at least so many terms, and no cluster has so many elections.</summary>
    public const long TermJump = 1_000_000;

    private readonly LogRecord[] _keys;

    /// <summary>The last entries of the files that the cluster has, or had.</summary>
    private readonly EntryStamp[] _ends;

    public ArchivedCluster(ClusterId id, IEnumerable<KnownBackup> backups, IEnumerable<LogFile> logs, IReadOnlyList<CatalogRecord> records)
    {
        Id = id;
        Backups = [.. backups.OrderByDescending(backup => (backup.Last.At, backup.Index)).ThenByDescending(backup => backup.Made)];
        Logs = [.. logs.OrderBy(file => file.First).ThenBy(file => file.Last.Index)];
        Records = records;
        Origin = records.OfType<OriginRecord>().MinBy(origin => origin.At);
        _keys = [.. records.OfType<LogRecord>().OrderBy(record => record.First)];

        var all = records.OfType<BackupRecord>().Concat(Backups.Select(backup => backup.Record)).ToList();
        _ends = [.. all.Select(record => record.Last), .. Logs.Select(file => file.LastEntry)];
        Last = _ends.Select(end => end.Position).DefaultIfEmpty().Max();
        LastWrite = Times.Latest(_ends.Select(end => end.At));
        var stamps = all.Select(record => record.Name.At).Concat(records.OfType<HeartbeatRecord>().Select(alive => alive.Stamp));
        Progress = new(Last.Index, Times.Latest(stamps));
    }

    public ClusterId Id { get; }

    /// <summary>The backups, the newest first. Their last entries say which is newer, not the clocks that named them.</summary>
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

    /// <summary>The latest entry that the location knows of; null if there is none. Of two histories, it is in the later one.</summary>
    public EntryStamp? Newest => _ends.Concat(Records.OfType<ForkRecord>().Select(fork => fork.Entry))
        .Select(end => (EntryStamp?)end)
        .MaxBy(end => (end!.Value.At, end.Value.Index));

    /// <summary>Whether the files belong to two histories: a node has recorded that, or no log can have all their last entries.</summary>
    public bool IsForked
    {
        get
        {
            var ends = _ends.OrderBy(end => end.Index).ToList();
            return Records.OfType<ForkRecord>().Any() || ends.Zip(ends.Skip(1)).Any(pair => !pair.First.CanPrecede(pair.Second));
        }
    }

    public bool IsRestored => Origin is not null || Last.Term.Value >= TermJump;

    /// <summary>Whether an earlier release wrote files of this cluster, and recorded nothing about them.</summary>
    public bool IsFromEarlierRelease => Origin is null && (Records.Count == 0 || Backups.Any(backup => backup.Record.IsFound));

    public bool IsKnownToHaveDocuments => Backups is [{ Record.HasDocuments: true }, ..];

    public bool IsKnownToBeEmpty => Backups is [{ Record.HasDocuments: false } newest, ..] && newest.Index == Last.Index;

    /// <summary>Whether any kept backup has documents or constraints. The newest one may show a queue that was just drained.</summary>
    public bool HasBackupWithData =>
        Backups.Any(backup => backup.Record.HasDocuments)
        || Records.Intersect(Backups.Select(backup => new ConstraintsRecord(backup.Name, Id))).Any();

    /// <summary>Whether a restore might give documents or constraints. The answer needs a listing with the log.</summary>
    public bool MayHaveData => HasBackupWithData || !IsKnownToBeEmpty;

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
    public DateTime? Created
    {
        get
        {
            if (Origin is not { } origin)
            {
                return Logs is [{ First: 1 }, ..] && !IsRestored ? FirstFile : null;
            }

            return FirstOwnWrite < origin.At ? FirstOwnWrite : origin.At;
        }
    }

    /// <summary>Whether the clock of <c>recover</c> was ahead. The cluster can then be older than <see cref="Created"/>.</summary>
    public bool HasWrongOriginTime => FirstOwnWrite + Times.Tolerance < Origin?.At;

    /// <summary>Also a guess for a cluster that only an earlier release has run: the time of its oldest file.</summary>
    public DateTime? ProbablyCreated => Created ?? (Records.All(record => record is BackupRecord { IsFound: true }) ? FirstFile : null);

    /// <summary>The time of the first known entry that a restored cluster does not share with its parent.</summary>
    private DateTime? FirstOwnWrite =>
        _ends.Where(end => end.Position.Term.Value - Origin?.Shared.Term.Value >= TermJump).Min(end => (DateTime?)end.At);

    /// <summary>Whether a file reaches the entry's index, and cannot be of the entry's history.</summary>
    public bool Contradicts(EntryStamp entry) => _ends.Any(end => end.Index >= entry.Index && !entry.CanPrecede(end));

    /// <summary>Whether a term can be one of the cluster's own, also one that its files do not have yet.</summary>
    public bool MayHave(Term term) => Math.Abs(Last.Term.Value - term.Value) < TermJump;

    /// <summary>Whether a position can be one of the cluster's own, and not of a cluster before or after a restore.</summary>
    public bool MayHave(Position position) => position <= Last && Last.Term.Value - position.Term.Value < TermJump;

    /// <summary>The fingerprint of the key with which the entry at this index was archived; null if no record says it.</summary>
    public string? KeyOfLog(long index)
    {
        var latest = Array.FindLastIndex(_keys, record => record.First <= index);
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
    public bool HasOtherKey(LogFile file, string key)
    {
        var firstNew = Math.Min(file.First + 1, file.Last.Index); // the first entry may repeat a file with another key
        return file.IsEncrypted && (key == BackupRecord.NoKey || (KeyOfLog(firstNew) ?? key) != key);
    }
}
