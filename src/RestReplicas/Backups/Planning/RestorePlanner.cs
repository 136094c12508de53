namespace RestReplicas.Backups.Planning;

/// <summary>
/// Turns every source of a restore into a plan or a refusal (docs/operate/restore.md). It does no IO.
/// A plan is complete (exit code 0), or names what it lacks (3). After a refusal (1), nothing is changed.
/// </summary>
/// <remarks>
/// <code>
/// source    example                                                  result
/// --------  -------------------------------------------------------  ------------------------------------------------------------
/// location  backups at 10 and 20, log files to 25                    backup 20 and the log: complete
///           --at the time of entry 15                                backup 10 and the log to 14: complete
///           backup 20 is damaged                                     backup 10 and the log: complete
///           the log file with 23 is gone, or has another history     backup 20 and the log to 22: incomplete
///           the cluster has two histories                            incomplete, unless the log of one reaches the time of --at
///           B was restored from A, and A has written nothing since   B; with --at before B's first write, A
///           A and B both have written since then                     refused, until --line names one
///           B began empty beside A, and that loss is not accepted    refused, until --line names one
/// file      backup 10, while the location has writes to 25           backup 10: complete, and the later writes are mentioned
/// disk      its log has all that the location has                    complete
///           its log ends at 22, and the location's at 25             incomplete
///           it belongs to A, and B has or may have replaced A        refused, until --line names A
///           it belongs to no cluster                                 refused
/// any       all data is damaged                                      refused; with --force, incomplete
///           Backups:To is not the source, and cannot be listed       as without that location, which is mentioned
/// </code>
/// <see cref="ArchivePlanner"/> chooses the cluster of a location, <see cref="RestorePath"/> its files, and <see cref="Succession"/> says
/// which cluster has replaced which. <c>RestoreCaseTests</c> and <c>RestoreSourceCaseTests</c> run these examples.
/// </remarks>
internal static class RestorePlanner
{
    /// <summary>The most files, and the most clusters, that the notes of a plan name.</summary>
    private const int MaxNamed = 5;

    public static RestoreDecision Plan(RestoreSource source, RestoreRequest request)
    {
        var decision = source switch
        {
            LocationSource location => PlanLocation(location, request),
            FileSource file => new RestorePlan(file.Content.Id, file.Content.Last),
            DiskSource disk => PlanDisk(disk, request),
            _ => throw new InvariantBrokenException("a restore has a known source"),
        };
        if (decision is not RestorePlan plan)
        {
            return decision;
        }

        if (source is LocationSource chosenFrom && RefuseEmptyStart(chosenFrom, plan, request) is { } unaccepted)
        {
            return unaccepted;
        }

        if (ContentOf(source, plan)?.Damage is { } damage && !request.AcceptsDamage)
        {
            return Refusals.Damaged(damage, source, request);
        }

        return (RestoreDecision?)LocationComparison.RefuseReplaced(source, plan, request) ?? Review(source, plan, request);
    }

    /// <summary>Adds to a plan what its source alone does not show: damage, later writes elsewhere, and the notes.</summary>
    public static RestorePlan Review(RestoreSource source, RestorePlan plan, RestoreRequest request)
    {
        if (ContentOf(source, plan)?.Damage is { } damage)
        {
            plan = (plan with { IsDamaged = true }).WithMissing($"The data is damaged, and is taken as it is: {damage}");
        }

        if (source is LocationSource location)
        {
            var catalog = new Catalog(location.Listing, request.Now);
            plan = plan.WithMissing(FindAmbiguousPosition(catalog, plan, request));
            plan = plan.WithNotes(DescribeRest(catalog, plan, request));
        }

        return LocationComparison.AddLaterWrites(source, plan, request);
    }

    /// <summary>The database that the plan begins with; null while its backup was not opened.</summary>
    public static BackupContent? ContentOf(RestoreSource source, RestorePlan plan) => (source, plan) switch
    {
        (FileSource file, _) => file.Content,
        (DiskSource disk, _) => disk.Content,
        (LocationSource location, ArchivePlan archive) => location.Listing.OpenedBackups.GetValueOrDefault(archive.Backup.Name),
        _ => null,
    };

    private static RestoreDecision PlanLocation(LocationSource location, RestoreRequest request)
    {
        var listing = location.Listing;
        var decision = ArchivePlanner.Plan(new(listing, request.Now), request);
        var damaged = listing.OpenedBackups.Where(opened => opened.Value.Damage is not null).Select(opened => opened.Key).ToList();
        if (decision is not RestoreRefusal refusal || damaged.Count == 0)
        {
            return decision;
        }

        var forced = ArchivePlanner.Plan(new(listing with { Unreadable = listing.Unreadable.RemoveRange(damaged) }, request.Now), request);
        if (request.AcceptsDamage)
        {
            return forced;
        }

        return forced is RestoreRefusal ? refusal : Refusals.WithForceAdvice(refusal);
    }

    /// <summary>The newest cluster is not the obvious choice if it began empty, and nobody has accepted the loss.</summary>
    private static RestoreRefusal? RefuseEmptyStart(LocationSource location, RestorePlan plan, RestoreRequest request)
    {
        if (request.ClusterId is not null || request.Backup is not null)
        {
            return null;
        }

        var catalog = new Catalog(location.Listing, request.Now);
        var lost = new EmptyStart(catalog, plan.Cluster).WorthRestoring.ToList();
        return lost is [] ? null : Refusals.BeganEmpty(catalog.Find(plan.Cluster)!, lost);
    }

    private static RestoreDecision PlanDisk(DiskSource disk, RestoreRequest request)
    {
        if (disk.Content is not { } content)
        {
            return Refusals.DiskWithoutCluster(disk, request);
        }

        if (request.ClusterId is { } id && id != content.Id)
        {
            return Refusals.DiskOfOtherCluster(content.Id, id);
        }

        return new RestorePlan(content.Id, content.Last);
    }

    /// <summary>Two histories give the same positions to different writes, and the files do not show where they part.</summary>
    private static string? FindAmbiguousPosition(Catalog catalog, RestorePlan plan, RestoreRequest request)
    {
        if (request.Target.Position is not { } position || plan is not ArchivePlan { HasReachedTarget: true } archive)
        {
            return null;
        }

        return RestorePath.FindForked(catalog, archive) is { } forked && forked.MayHave(position.Term)
            ? $"{Refusals.TwoHistories(forked.Id)} Both can have the position {position}, so this state may have writes that were "
                + "undone. Give --at the time of that write instead."
            : null;
    }

    /// <summary>Names the files that were passed over, and the clusters that the operator may have meant.</summary>
    private static IEnumerable<string> DescribeRest(Catalog catalog, RestorePlan plan, RestoreRequest request)
    {
        var taken = (plan as ArchivePlan)?.Backup.Name;
        var reasons = catalog.Listing.Unreadable.Where(file => file.Key != taken && file.Value != Refusals.OfOtherHistory)
            .Select(file => Refusals.CannotRead(catalog, file.Key))
            .Where(reason => plan.Missing?.Contains(reason, StringComparison.Ordinal) != true);
        foreach (var reason in reasons.Order(StringComparer.Ordinal).TakeLast(MaxNamed))
        {
            yield return reason;
        }

        var cluster = catalog.Find(plan.Cluster)!;
        if (plan.Missing is null && cluster.Logs.Count == 0)
        {
            yield return "There is no log of that cluster, so what was written after the backup is not restored.";
        }

        if (plan.Missing is null && cluster.IsForked)
        {
            yield return $"{Refusals.TwoHistories(cluster.Id)} This state is of the one whose log has that time.";
        }

        DateTime? until = request.Target == RestoreTarget.Newest ? null : request.Target.Time ?? plan.Reached.At;
        var others = catalog.Clusters.Except(RestorePath.WithAncestors(catalog, cluster))
            .Where(other => Times.MayBeBefore(other.ProbablyCreated, until));
        var lost = new EmptyStart(catalog, cluster.Id).WorthRestoring.ToList();
        foreach (var other in others.Except(lost).OrderBy(other => other.LastWrite).TakeLast(MaxNamed))
        {
            yield return $"There is also the cluster {other.Id}, until {Times.Text(other.LastWrite)}. To use that one: --line {other.Id}";
        }

        foreach (var other in lost.Take(MaxNamed))
        {
            yield return $"Warning: this state is of a cluster that began empty. It lacks the data of the cluster {other.Id}, which has "
                + $"writes until {Times.Text(other.LastWrite)}. To use that one, restore into an empty directory with: --line {other.Id}";
        }
    }
}
