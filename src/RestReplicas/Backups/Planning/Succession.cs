namespace RestReplicas.Backups.Planning;

/// <summary>
/// Decides which cluster has replaced which. It goes by what the clusters saw of each other, because a copy's files can be
/// newer than the original's, and clocks can be wrong.
/// </summary>
internal static class Succession
{
    /// <summary>The number of a cluster's backups after which a cluster that wrote nothing during them counts as gone.</summary>
    public const int InactiveBackups = 2;

    /// <summary>The number of clusters that a restored one names. These name the ones before them.</summary>
    private const int MaxReplaced = 32;

    /// <summary>The clusters that this one has replaced, directly or through others.</summary>
    public static HashSet<ArchivedCluster> Predecessors(Catalog catalog, ArchivedCluster cluster)
    {
        HashSet<ArchivedCluster> found = [cluster];
        var open = new Stack<ArchivedCluster>(found);
        while (open.TryPop(out var later))
        {
            foreach (var earlier in catalog.Clusters.Where(other => !found.Contains(other) && Succeeds(later, other, catalog.Now)))
            {
                found.Add(earlier);
                open.Push(earlier);
            }
        }

        found.Remove(cluster);
        if (!cluster.IsRestored && !cluster.IsKnownToHaveDocuments)
        {
            found.RemoveWhere(other => !other.IsKnownToBeEmpty); // nodes that lost their disks start an empty cluster by themselves
        }

        return found;
    }

    /// <summary>During how many of a cluster's backups another one has written nothing; null if it has written since the last.</summary>
    public static long? Inactivity(ArchivedCluster cluster, ArchivedCluster other) =>
        Observations(cluster, other).OfType<InactivityRecord>().Max(record => (long?)record.Backups);

    /// <summary>
    /// The inactivity to record after a backup. What an earlier release's files show counts, too, because those files are removed in time.
    /// </summary>
    public static long InactivityAfterBackup(ArchivedCluster cluster, ArchivedCluster other, DateTime now) =>
        Inactivity(cluster, other) + 1 ?? (SeemsLater(cluster, other, now) ? InactiveBackups : 0);

    /// <summary>The record with which a living cluster shows that it has written since others saw it; null if none is needed.</summary>
    public static HeartbeatRecord? DueHeartbeat(Catalog catalog, ArchivedCluster cluster, string name)
    {
        // Times that are in the future by this node's clock need not be so by the clock of a restore.
        var unrecorded = catalog.Clusters.Where(other => other != cluster && SeemsLater(other, cluster, now: other.LastFile));
        var seen = catalog.ObservationsOf(cluster.Id).Select(observation => observation.Seen.Stamp)
            .Concat(unrecorded.Select(other => other.LastFile))
            .Where(stamp => stamp >= cluster.Progress.Stamp)
            .ToList();
        return seen.Count == 0 ? null : new(name, cluster.Id, seen.Max().AddSeconds(1));
    }

    /// <summary>The facts that <c>recover</c> stores for a new cluster, which its nodes then record in their locations.</summary>
    /// <param name="seen">The location as <c>recover</c> saw it; null if it saw none.</param>
    public static string OriginOf(OriginRecord origin, Catalog? seen)
    {
        // A backup that was not opened can turn out to be any cluster's.
        var unopened = Times.Latest(seen?.Unidentified.Select(name => name.At) ?? []);
        var progress = (seen?.Clusters ?? []).OrderByDescending(other => other.LastFile).Take(MaxReplaced)
            .ToDictionary(other => other.Id, other => other.Progress with { Stamp = Times.Latest([other.Progress.Stamp, unopened]) });

        // A disk can be ahead of the location. Without the location, the parent's backups until now count as seen.
        var parent = progress.GetValueOrDefault(origin.Parent, new(0, origin.At));
        progress[origin.Parent] = parent with { Index = Math.Max(parent.Index, origin.Shared.Index) };
        var replaced = progress.Select(other => new ReplacesRecord(origin.Cluster, origin.Id, other.Key, other.Value));
        return string.Join(' ', replaced.Prepend<CatalogRecord>(origin).Select(record => record.Fact));
    }

    private static bool Succeeds(ArchivedCluster later, ArchivedCluster earlier, DateTime now) =>
        Observations(later, earlier).Any(observation => observation is ReplacesRecord or InactivityRecord { Backups: >= InactiveBackups })
        || SeemsLater(later, earlier, now);

    /// <summary>What a cluster saw of another one that has written nothing since.</summary>
    private static IEnumerable<ObservationRecord> Observations(ArchivedCluster cluster, ArchivedCluster other) =>
        cluster.Observations[other.Id].Where(observation => !other.Progress.IsBeyond(observation.Seen));

    /// <summary>
    /// The same rules for a cluster of an earlier release, where only the times of files can say what it saw: it began after the other one
    /// had ended, or has made two backups since. Times in the future, and any record against them, rule that out.
    /// </summary>
    private static bool SeemsLater(ArchivedCluster later, ArchivedCluster earlier, DateTime now)
    {
        if (!later.IsFromEarlierRelease || later.LastFile > now + Times.Tolerance || Observations(earlier, later).Any())
        {
            return false;
        }

        var ended = Times.Latest([earlier.LastFile, earlier.Progress.Stamp]);
        return ended < later.FirstFile || later.Backups.Count(backup => backup.Name.At > ended) >= InactiveBackups;
    }
}
