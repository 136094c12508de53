namespace RestReplicas.Backups.Planning;

/// <summary>The files of a listing, sorted by the cluster ids that they belong to.</summary>
internal sealed class Catalog
{
    private readonly Dictionary<ClusterId, ArchivedCluster> _clusters;

    /// <param name="now">The clock only orders backups that have the same writes, and shows which times are implausible.</param>
    public Catalog(Listing listing, DateTime now)
    {
        Listing = listing;
        Now = now;
        var claims = listing.Records.OfType<BackupRecord>().ToLookup(record => record.Name);
        var identified = new List<KnownBackup>();
        var unidentified = new List<BackupName>();
        foreach (var backup in listing.Backups.OrderByDescending(backup => backup.Made(now)))
        {
            if (Identify(backup.Name, [.. claims[backup.Name]]) is { } record)
            {
                identified.Add(new(record, backup.Made(now)));
            }
            else
            {
                unidentified.Add(backup.Name);
            }
        }

        Unidentified = unidentified;
        var backups = identified.ToLookup(backup => backup.Record.Id);
        var logs = listing.Logs.ToLookup(file => file.Id);
        var records = listing.Records.ToLookup(record => record.Id);
        var recorded = listing.Records.Where(record => record is BackupRecord or LogRecord).Select(record => record.Id);
        _clusters = backups.Select(group => group.Key).Union(logs.Select(group => group.Key)).Union(recorded)
            .ToDictionary(id => id, id => new ArchivedCluster(id, backups[id], logs[id], [.. records[id]]));
    }

    public Listing Listing { get; private set; }

    public DateTime Now { get; }

    /// <summary>The clusters that have, or according to their records had, a backup or a log file.</summary>
    public IReadOnlyCollection<ArchivedCluster> Clusters => _clusters.Values;

    /// <summary>The backups whose cluster id is unknown, the newest first.</summary>
    public IReadOnlyList<BackupName> Unidentified { get; }

    /// <summary>Whether a restore might give documents or constraints. The answer needs a listing with the log.</summary>
    public bool MayHaveData => Unidentified.Count > 0 || Clusters.Any(cluster => cluster.MayHaveData);

    public ArchivedCluster? Find(ClusterId id) => _clusters.GetValueOrDefault(id);

    public Catalog WithUnreadable(IEnumerable<LocationFile> files, string reason)
    {
        var changed = (Catalog)MemberwiseClone();
        changed.Listing = files.Aggregate(Listing, (listing, file) => listing.WithUnreadable(file, reason));
        return changed;
    }

    /// <summary>Leaves out the files that a node's check has found damaged.</summary>
    public Catalog WithoutDamaged() => WithUnreadable(Listing.RecordedAsDamaged(), "It is damaged.");

    public bool CanRead(LocationFile file) => Listing.Unreadable.IsEmpty || !Listing.Unreadable.ContainsKey(file);

    public IEnumerable<ObservationRecord> ObservationsOf(ClusterId id) =>
        Listing.Records.OfType<ObservationRecord>().Where(seen => seen.Other == id);

    private BackupRecord? Identify(BackupName name, IReadOnlyList<BackupRecord> claims)
    {
        if (Listing.OpenedBackups.GetValueOrDefault(name) is { } content)
        {
            return claims.FirstOrDefault(claim => claim.Id == content.Id && claim.LastWrite == content.LastWrite)
                ?? new(name, content.Id, content.LastWrite, Key: "", content.HasDocuments) { IsFound = true };
        }

        // Two new clusters can give a backup the same name.
        return claims.DistinctBy(claim => claim.Id).Count() == 1 ? claims.MinBy(claim => claim.IsFound) : null;
    }
}

/// <summary>A backup whose cluster id is known.</summary>
/// <param name="Made">When it was made; null if the clocks were wrong.</param>
internal sealed record KnownBackup(BackupRecord Record, DateTime? Made)
{
    public BackupName Name => Record.Name;

    public long Index => Name.Position.Index;

    public EntryStamp Last => Record.Last;
}
