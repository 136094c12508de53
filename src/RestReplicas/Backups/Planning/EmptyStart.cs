namespace RestReplicas.Backups.Planning;

/// <summary>
/// Decides whether a cluster began empty beside the data of another one, as nodes do that have lost all disks. A cluster records that
/// before its first backup, because afterwards it looks like any other. The record counts until an operator accepts the loss, also for the
/// clusters that are restored from it.
/// </summary>
internal sealed class EmptyStart
{
    private readonly Catalog _catalog;
    private readonly ArchivedCluster? _own;

    /// <summary>The cluster, and those from which it was restored. The last one was bootstrapped, as far as the records show.</summary>
    private readonly List<ClusterId> _lineage;

    /// <param name="id">The cluster that may have begun empty. It need not have a backup or a log file yet.</param>
    public EmptyStart(Catalog catalog, ClusterId id)
    {
        _catalog = catalog;
        _own = catalog.Find(id);
        _lineage = LineageOf(id);
    }

    /// <summary>The clusters whose data this one lacks, and whose loss nobody has accepted.</summary>
    public IEnumerable<ArchivedCluster> Lost =>
        Recorded.Where(other => !AcceptancesOf(other).Any(accepted => _lineage.Contains(accepted.Id)));

    /// <summary>
    /// The lost clusters that an operator may want back: not those that live on in a restored one. A cluster that began empty itself comes
    /// last.
    /// </summary>
    public IEnumerable<ArchivedCluster> WorthRestoring => Lost
        .ExceptBy(Lost.SelectMany(other => LineageOf(other.Id).Skip(1)), other => other.Id)
        .OrderBy(other => new EmptyStart(_catalog, other.Id).Lost.Any())
        .ThenByDescending(other => other.LastFile);

    /// <summary>The clusters to record if they have data, unless this one has a write from before their beginning.</summary>
    public IEnumerable<ArchivedCluster> Unrecorded
    {
        get
        {
            if (_lineage.Count > 1 || _own is { IsRestored: true } or { HasBackupWithData: true })
            {
                return [];
            }

            var others = _catalog.Clusters.Where(other => !LineageOf(other.Id).Contains(_lineage[0])).Except(Recorded);
            if (_own is not { Backups.Count: > 0 } own)
            {
                return others;
            }

            // An earlier release has made these backups, and recorded nothing. Its warning has not ended yet.
            return others.Where(other => other.LastFile < own.FirstFile).Except(Succession.Predecessors(_catalog, own));
        }
    }

    /// <summary>A cluster that an earlier release has restored has no record of that, and shows it only by its terms.</summary>
    private IEnumerable<ArchivedCluster> Recorded => _catalog.Find(_lineage[^1])?.IsRestored == true
        ? []
        : _catalog.Listing.Records.OfType<BeganEmptyRecord>()
            .Where(record => record.Id == _lineage[^1])
            .Select(record => _catalog.Find(record.Other))
            .OfType<ArchivedCluster>();

    /// <summary>Whether any cluster has accepted the loss of one that has written nothing since.</summary>
    public bool IsGivenUp(ArchivedCluster other) => AcceptancesOf(other).Any(accepted => !other.Progress.IsBeyond(accepted.Seen));

    /// <summary>
    /// When another cluster began: the time of its first file, or of its first ancestor's if it was restored. A cluster with an earlier
    /// write did not begin in its place. Null if that file may have been removed, or if a clock is wrong.
    /// </summary>
    /// <param name="keep"><c>Backups:Keep</c>.</param>
    public DateTime? BeginningOf(ArchivedCluster other, int keep)
    {
        if (_catalog.Find(LineageOf(other.Id)[^1]) is not { IsRestored: false } first)
        {
            return null;
        }

        // The log files before the first backup are removed immediately, but backups only when there are enough.
        var hasFirstBackup = first.KeyOfLog(1) is not null && first.Backups.Count > 0 && first.Backups.Count < keep;
        if (first.Created is null && !hasFirstBackup)
        {
            return null;
        }

        // Times in the future show that this node's clock is behind, or that the other cluster's was ahead.
        if (first.FirstFile > _catalog.Now || other.LastFile > _catalog.Now + Times.Tolerance)
        {
            return null;
        }

        // The storage's clock still shows a clock that was ahead when those times have passed.
        var stored = _catalog.Listing.Backups.IntersectBy(first.Backups.Select(backup => backup.Name), backup => backup.Name);
        return stored.Select(backup => backup.Stored).Append(first.FirstFile).Min();
    }

    private IEnumerable<AcceptedLossRecord> AcceptancesOf(ArchivedCluster other) =>
        _catalog.Listing.Records.OfType<AcceptedLossRecord>().Where(record => record.Other == other.Id);

    private List<ClusterId> LineageOf(ClusterId id)
    {
        var origins = _catalog.Listing.Records.OfType<OriginRecord>().ToList();
        List<ClusterId> lineage = [id];
        while (origins.Find(each => each.Id == lineage[^1]) is { } origin && !lineage.Contains(origin.Parent))
        {
            lineage.Add(origin.Parent);
        }

        return lineage;
    }
}
