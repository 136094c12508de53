namespace RestReplicas.Backups.Planning;

/// <summary>Compares a plan with <see cref="RestoreSource.Compared"/>, by the names of the files there.</summary>
internal static class LocationComparison
{
    /// <summary>
    /// Refuses a cluster that another one has or may have replaced, unless the operator has chosen it. The restored cluster would replace
    /// the other one in turn, and later restores would take its old state.
    /// </summary>
    public static RestoreRefusal? RefuseReplaced(RestoreSource source, RestorePlan plan, RestoreRequest request)
    {
        var isChosen = source is FileSource || request.ClusterId is not null || request.Target != RestoreTarget.Newest;
        if (isChosen)
        {
            return null;
        }

        var catalog = new Catalog((source.Compared?.Listing ?? Listing.Empty).Union(KnownToSource(source)), request.Now);
        var own = catalog.Find(plan.Cluster) ?? new(plan.Cluster, [], [], [.. catalog.Listing.Records.Where(IsOwn)]);
        var replaced = Succession.Predecessors(catalog, own);
        var rivals = catalog.Clusters.Where(other => other != own && !replaced.Contains(other) && !BeganEmpty(other)).ToList();
        if (source.Compared is { } compared && rivals.Count > 0)
        {
            return Refusals.Replaced(plan, compared.Path, catalog, request);
        }

        return source is DiskSource { ReplacedBy: { } successor } ? Refusals.HasYielded(plan, successor, request) : null;

        bool IsOwn(CatalogRecord record) => record.Id == plan.Cluster;
    }

    /// <summary>Later writes make a plan incomplete, unless one backup or an earlier time was asked for.</summary>
    public static RestorePlan AddLaterWrites(RestoreSource source, RestorePlan plan, RestoreRequest request)
    {
        if (source.Compared is not { } compared || plan is ArchivePlan { HasReachedTarget: true })
        {
            return plan;
        }

        if (compared.Failure is { } failure)
        {
            return plan.WithNotes($"{compared.Path} cannot be listed, so it is unknown whether it has later writes: {failure}");
        }

        var catalog = new Catalog(compared.Listing, request.Now);
        var later = FindLaterWrites(catalog, compared.Path, plan, request);
        if (source is FileSource)
        {
            // A cluster that was set up to receive the file has a log of its elections, but no documents.
            var others = catalog.Clusters.Where(other => other.Id != plan.Cluster && (other.HasBackupWithData || other.IsRestored));
            var newer = others.Where(other => other.LastWrite > plan.Reached.At).MaxBy(other => other.LastWrite);
            return plan.WithNotes(later, newer is null ? null : LaterWrites(compared.Path, newer, request));
        }

        var isForked = source is DiskSource && catalog.Find(plan.Cluster) is { IsForked: true };
        return plan.WithMissing(later).WithNotes(isForked ? $"{Refusals.TwoHistories(plan.Cluster)} This disk has one of them." : null);
    }

    private static Listing KnownToSource(RestoreSource source) => source switch
    {
        LocationSource location => location.Listing,
        DiskSource disk => new([], disk.Origin, []),
        _ => Listing.Empty,
    };

    /// <summary>Nodes that have lost their disks start such a cluster by themselves.</summary>
    private static bool BeganEmpty(ArchivedCluster cluster) => cluster is { IsKnownToBeEmpty: true, IsRestored: false };

    private static string? FindLaterWrites(Catalog catalog, string location, RestorePlan plan, RestoreRequest request)
    {
        if (catalog.Find(plan.Cluster) is { Newest: { } newest } cluster && !newest.CanPrecede(plan.Reached))
        {
            return LaterWrites(location, cluster, request);
        }

        // An earlier release recorded nothing about its backups, and opening them all would take long.
        var made = Times.Truncate(plan.Reached.At, TimeSpan.TicksPerSecond);
        return catalog.Unidentified.FirstOrDefault(name => name.At >= made && name.Position > plan.Reached.Position) is { } backup
            ? $"{location} has the later backup {backup}. {Refusals.ToRestore(request, location, id: null)}"
            : null;
    }

    private static string LaterWrites(string location, ArchivedCluster cluster, RestoreRequest request) =>
        $"{location} has later writes of the cluster {cluster.Id}, until {cluster.Newest}. "
        + Refusals.ToRestore(request, location, cluster.Id);
}
