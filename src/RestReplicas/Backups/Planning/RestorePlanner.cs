namespace RestReplicas.Backups.Planning;

/// <summary>
/// Decides what a restore takes from a location ("Restore" in docs/backups.md). It does no IO. <c>recover</c> and <c>open</c> ask it, and
/// so do the nodes, for what they check, remove and report. So a node cannot promise what a restore would not deliver.
/// </summary>
internal static class RestorePlanner
{
    public static RestoreDecision Plan(Listing listing, RestoreRequest request) => Plan(new Catalog(listing, request.Now), request);

    public static RestoreDecision Plan(Catalog catalog, RestoreRequest request)
    {
        var unopened = catalog.Unidentified.Where(name => catalog.CanRead(name) && (request.Backup ?? name) == name).ToList();
        if (unopened.Find(name => catalog.Clusters.Count != 1 || !PrecedesOpenedBackup(catalog, name)) is { } unknown)
        {
            return new OpenFirst(unknown);
        }

        var decision = Decide(catalog, request);
        var better = decision switch
        {
            RestorePlan plan => unopened.Find(name => name.At <= request.Until && name.Position > plan.Backup.Name.Position),
            RestoreRefusal => unopened.Find(name => name.At <= request.Until),
            _ => null,
        };
        return better is null ? decision : new OpenFirst(better);
    }

    /// <summary>
    /// Whether a backup without a record has an earlier state of one that was opened. Then it is opened only if it is needed, so that a
    /// restore from an earlier release's location does not download every backup.
    /// </summary>
    private static bool PrecedesOpenedBackup(Catalog catalog, BackupName name) => catalog.Listing.OpenedBackups.Any(
        opened => catalog.CanRead(opened.Key) && name.At <= opened.Key.At && opened.Value.Terms.Contains(name.Position));

    private static RestoreDecision Decide(Catalog catalog, RestoreRequest request)
    {
        var candidates = catalog.Clusters.Where(cluster => (request.ClusterId ?? cluster.Id) == cluster.Id).ToList();
        if (request.Backup is { } named)
        {
            var plans = candidates.ToDictionary(cluster => cluster, cluster => RestorePath.Plan(catalog, cluster, request));
            if (plans.Values.OfType<OpenFirst>().FirstOrDefault() is { } open)
            {
                return open;
            }

            candidates.RemoveAll(cluster => plans[cluster] is not RestorePlan);
            if (candidates.Count == 0)
            {
                return Refusals.UnusableBackup(catalog, named, request);
            }
        }

        if (candidates.Count == 0)
        {
            return Refusals.NoCluster(catalog, request);
        }

        if (IsInTheFuture(request, candidates))
        {
            return Refusals.FutureTime(request, candidates);
        }

        var existing = candidates.FindAll(cluster => !(cluster.ProbablyCreated > request.At)) is { Count: > 0 } then ? then : candidates;
        if (existing.FindAll(cluster => IsTheOne(catalog, cluster, existing, request.At)) is not [var chosen])
        {
            return Refusals.SeveralClusters(existing, request);
        }

        if (chosen.LastFile < request.At && candidates.Except(existing).Any(later => MayBeOlderThanItsFiles(catalog, later)))
        {
            return Refusals.SeveralClusters(candidates, request);
        }

        if (IsInTheFuture(request, [chosen]))
        {
            return Refusals.FutureTime(request, [chosen]);
        }

        var isLogAhead = request is { At: not null, Backup: null } && chosen.LastWrite > request.Now + Times.Tolerance;
        if (isLogAhead)
        {
            return Refusals.LogAhead(catalog, chosen, request);
        }

        // A cluster whose creation is unknown may not have existed at that time. Its parent may then have had other writes.
        var decision = RestorePath.Plan(catalog, chosen, request);
        var mayNotHaveExisted = existing.Count > 1 && chosen.Origin is null && chosen.FirstFile > request.At;
        return mayNotHaveExisted && decision is RestorePlan plan && plan.Backup.Record.Id != chosen.Id
            ? Refusals.SeveralClusters(existing, request)
            : decision;
    }

    /// <summary>
    /// An earlier release removes the files of all clusters by age. A later one, which writes records, leaves older ones of others.
    /// </summary>
    private static bool MayBeOlderThanItsFiles(Catalog catalog, ArchivedCluster cluster) =>
        cluster.Created is null && catalog.Listing.Records.Count > 0;

    /// <summary>A named backup allows any time: scripts give one far in the future, to add the whole log to that backup.</summary>
    private static bool IsInTheFuture(RestoreRequest request, List<ArchivedCluster> clusters) =>
        request.Backup is null && request.At > request.Now && clusters.TrueForAll(cluster => request.At > cluster.LastWrite);

    /// <summary>Whether the cluster has replaced all others, and none of them was still writing at the time.</summary>
    private static bool IsTheOne(Catalog catalog, ArchivedCluster cluster, List<ArchivedCluster> candidates, DateTime? at)
    {
        if (candidates.Count == 1)
        {
            return true;
        }

        var predecessors = Succession.Predecessors(catalog, cluster);
        return candidates.TrueForAll(other => other == cluster || (predecessors.Contains(other) && !(other.LastWrite >= at)));
    }
}
