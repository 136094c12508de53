namespace RestReplicas.Backups.Planning;

/// <summary>
/// Decides whether a cluster began empty beside the data of another one, as nodes do that have lost all disks. A cluster records that
/// before its first backup with data, because afterwards it looks like any other. The record counts until an operator accepts the loss.
/// </summary>
/// <param name="id">The cluster that may have begun empty. It need not have a backup or a log file yet.</param>
internal sealed class EmptyStart(Catalog catalog, ClusterId id)
{
    private readonly ArchivedCluster? _own = catalog.Find(id);
    private readonly List<CatalogRecord> _records = [.. catalog.Listing.Records.Where(record => record.Id == id)];

    /// <summary>The clusters whose data this one lacks, and whose loss nobody has accepted. The latest comes first.</summary>
    public IEnumerable<ArchivedCluster> Lost =>
        Recorded.Where(other => !AcceptancesOf(other).Any()).OrderByDescending(other => other.LastFile);

    /// <summary>The clusters to record if they have data.</summary>
    public IEnumerable<ArchivedCluster> Unrecorded
    {
        get
        {
            if (IsRestored || _own?.HasBackupWithData == true)
            {
                return [];
            }

            var replaced = _own is null ? [] : Succession.Predecessors(catalog, _own);
            return catalog.Clusters.Where(other => other != _own).Except(replaced).Except(Recorded);
        }
    }

    private bool IsRestored => _own?.IsRestored == true || _records.Exists(record => record is OriginRecord);

    private IEnumerable<ArchivedCluster> Recorded =>
        IsRestored ? [] : _records.OfType<BeganEmptyRecord>().Select(record => catalog.Find(record.Other)).OfType<ArchivedCluster>();

    /// <summary>Whether the loss of a cluster was accepted, and that cluster has written nothing since.</summary>
    public bool IsGivenUp(ArchivedCluster other) => AcceptancesOf(other).Any(accepted => !other.Progress.IsBeyond(accepted.Seen));

    private IEnumerable<AcceptedLossRecord> AcceptancesOf(ArchivedCluster other) =>
        _records.OfType<AcceptedLossRecord>().Where(accepted => accepted.Other == other.Id);
}
