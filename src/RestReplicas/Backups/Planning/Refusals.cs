namespace RestReplicas.Backups.Planning;

/// <summary>The words with which <see cref="RestorePlanner"/> refuses.</summary>
internal static class Refusals
{
    /// <summary>Why an intact log file is left out. The plan names the two histories instead of the file.</summary>
    public const string OfOtherHistory = "It belongs to the other history.";

    private const string ForceAdvice = "(--force recovers the damaged state.)";

    public static string TwoHistories(ClusterId id) =>
        $"The cluster {id} has two histories: its disks were put back to an earlier state, or a copy of them has run.";

    /// <summary>The command stands on a line of its own, so that it can be copied.</summary>
    public static string ToRestore(RestoreRequest request, string location, ClusterId? id)
    {
        var cluster = id is null ? "" : $" --line {id}";
        var at = request.Target == RestoreTarget.Newest ? "" : $" --at {request.Target.Argument}";
        return "To restore from there, move the data directory aside, and run:\n"
            + $"  {request.Command} --from {ShellWord.Of(location)}{cluster}{at}\n";
    }

    public static RestoreRefusal Damaged(string damage, RestoreSource source, RestoreRequest request)
    {
        var location = source.Compared is { Listing.Backups.Count: > 0 } compared ? compared.Path : "BACKUP";
        var command = ToRestore(request, location, id: null);
        return new($"It is damaged: {damage} Recover the disk of another node, or an intact backup. {command}{ForceAdvice}");
    }

    public static RestoreRefusal WithForceAdvice(RestoreRefusal refusal) =>
        new(refusal.Reason.EndsWith('\n') ? refusal.Reason + ForceAdvice : $"{refusal.Reason} {ForceAdvice}");

    public static RestoreRefusal DiskWithoutCluster(DiskSource disk, RestoreRequest request)
    {
        var otherwise = disk.Compared is { Listing.Backups.Count: > 0 } compared
            ? $"If none is left, {compared.Path} has backups. {ToRestore(request, compared.Path, id: null)}"
            : "If none is left, restore a backup with --from.";
        return new(
            "It has no data of a cluster, as after a node has started with an empty disk. Run this on the machine whose disk is left. "
            + otherwise);
    }

    public static RestoreRefusal DiskOfOtherCluster(ClusterId own, ClusterId wanted) =>
        new($"It belongs to the cluster {own}, not to {wanted}. To restore another cluster, add --from with the location of its backups.");

    public static RestoreRefusal Replaced(RestorePlan plan, string location, Catalog catalog, RestoreRequest request)
    {
        var current = ArchivePlanner.FindCurrent(catalog);
        var others = current is not null && current.Id != plan.Cluster
            ? $"But by the files in {location}, the cluster in use is {current.Id}, with writes until {Times.Text(current.LastWrite)}. "
                + ToRestore(request, location, current.Id)
            : $"{location} does not show whether another cluster has replaced it. To restore another one, use --from and --line."
                + Table(catalog.Clusters);
        return new($"{Describe(plan)} {others}{ToTakeAnyway(plan)}");
    }

    public static RestoreRefusal HasYielded(RestorePlan plan, ClusterId successor, RestoreRequest request) => new(
        $"{Describe(plan)} But the restored cluster {successor} has replaced it. Recover a disk of that cluster, or move the data "
        + "directory aside, and run this with the location of the backups:\n"
        + $"  {request.Command} --from LOCATION --line {successor}\n{ToTakeAnyway(plan)}");

    public static RestoreRefusal UnknownPosition(IEnumerable<ArchivedCluster> clusters, Position position) =>
        new($"No cluster there has had the term of the position {position}.{Table(clusters)}");

    public static string CannotRead(Catalog catalog, LocationFile file) => $"{file} cannot be read: {catalog.Listing.Unreadable[file]}";

    public static RestoreRefusal NoCluster(Catalog catalog, RestoreRequest request)
    {
        if (catalog.Unidentified.FirstOrDefault(name => !catalog.CanRead(name)) is { } unreadable)
        {
            return new(CannotRead(catalog, unreadable));
        }

        return catalog.Clusters.Count == 0
            ? new("It has no backup.")
            : new($"It has no files of the cluster {request.ClusterId}. --line takes one of these:{Table(catalog.Clusters)}");
    }

    public static RestoreRefusal SeveralClusters(IReadOnlyList<ArchivedCluster> clusters, RestoreRequest request)
    {
        var when = request.Target == RestoreTarget.Newest ? "last" : $"at {request.Target}";
        return new(
            $"It has the files of {clusters.Count} clusters with one name, and does not show which was in use {when}: a cluster "
            + "was created again, or a restored copy ran beside its original. Choose one with --line ID; 'open' shows what it has."
            + Table(clusters));
    }

    public static RestoreRefusal BeganEmpty(ArchivedCluster empty, IReadOnlyList<ArchivedCluster> lost) => new(
        $"The cluster {empty.Id} began empty, and lacks the data of the cluster {lost[0].Id}. Choose one with --line ID; 'open' shows "
        + "what it has."
        + Table([.. lost, empty]));

    public static RestoreRefusal FutureTime(RestoreRequest request, IReadOnlyList<ArchivedCluster> clusters) => new(
        $"--at {request.Target} is in the future: it is {Times.Text(request.Now)} now, and the last write is of "
        + $"{Times.Text(clusters.Max(cluster => cluster.LastWrite))}. A time without an offset is UTC: add your offset, as in "
        + "2026-12-22T18:26+01:00. Without --at, the newest state is restored.");

    /// <summary>A cluster's time never goes back, so it stays ahead after clocks were. A time can then be meant in two ways.</summary>
    public static RestoreRefusal LogAhead(Catalog catalog, ArchivedCluster cluster, RestoreRequest request)
    {
        var time = request.Target.Time!.Value;
        var ahead = TimeSpan.FromSeconds(Math.Round((cluster.LastWrite - request.Now).TotalSeconds));
        return new(
            $"The last write is dated {Times.Text(cluster.LastWrite)}, so the cluster's time is ahead of this machine's clock, by {ahead} "
            + "or more. Which time is --at?\n"
            + $"  The cluster's, as in updatedAt, or a time before its clocks went wrong: {Options(time)}\n"
            + $"  This clock's, after they went wrong (approximate; look at it with 'open' first): {Options(time + ahead)}\n");

        string Options(DateTime at) =>
            RestorePath.Plan(catalog, cluster, request with { Target = RestoreTarget.Before(at) }) is ArchivePlan plan
                ? $"--from {ShellWord.Of($"{request.From}/{plan.Backup.Name}")} --line {cluster.Id} --at {Times.Argument(at)}"
                : "there is no backup before that time";
    }

    /// <param name="backups">The backups that the cluster's log continues.</param>
    public static RestoreRefusal NoBackup(
        Catalog catalog, ArchivedCluster cluster, IReadOnlyList<KnownBackup> backups, RestoreRequest request)
    {
        var others = catalog.Clusters.Count > 1 ? $" Other clusters can be chosen with --line:{Table(catalog.Clusters)}" : "";
        var unreadable = backups.Where(backup => request.Target.Includes(backup.Last)).Select(backup => backup.Name)
            .Concat(catalog.Unidentified)
            .FirstOrDefault(name => !catalog.CanRead(name));
        if (unreadable is not null)
        {
            return new(CannotRead(catalog, unreadable) + others);
        }

        var oldest = backups.Select(backup => backup.Name).Concat(catalog.Unidentified).MinBy(name => name.Position);
        return oldest is null
            ? new($"It has no backup of the cluster {cluster.Id}, whose log continues no other cluster's backup.{others}")
            : new($"The oldest backup is {oldest}: no earlier time can be restored.{others}");
    }

    public static RestoreRefusal UnusableBackup(Catalog catalog, BackupName name, RestoreRequest request)
    {
        if (!catalog.CanRead(name))
        {
            return new(CannotRead(catalog, name));
        }

        return catalog.Clusters.SelectMany(cluster => cluster.Backups).FirstOrDefault(backup => backup.Name == name)?.Record switch
        {
            null => new($"There is no backup {name}."),
            { Last: var last } when !request.Target.Includes(last) =>
                new($"{name} has writes until {last}: no earlier time can be restored from it."),
            { Id: var id } =>
                new($"{name} belongs to the cluster {id}, and there is no log of the cluster {request.ClusterId} that continues it."),
        };
    }

    private static string Describe(RestorePlan plan) => $"It has the data of the cluster {plan.Cluster}, until {plan.Reached}.";

    private static string ToTakeAnyway(RestorePlan plan) => $"To recover this data anyway, add --line {plan.Cluster}.";

    private static string Table(IEnumerable<ArchivedCluster> clusters)
    {
        var table = new StringBuilder("\n\n");
        AppendRow("cluster id", "restored from", "first write", "last write", "backups");
        foreach (var cluster in clusters.OrderBy(cluster => cluster.Created ?? cluster.FirstFile))
        {
            var parent = cluster.Origin?.Parent.ToString() ?? (cluster.IsRestored ? "not recorded" : "-");
            var first = cluster.Created is { } created ? Times.Text(created) : $"before {Times.Text(cluster.FirstFile)}";
            var empty = cluster.IsKnownToBeEmpty ? ", no documents" : "";
            AppendRow($"{cluster.Id}", parent, first, Times.Text(cluster.LastWrite), $"{cluster.Backups.Count}{empty}");
        }

        return table.Append('\n').ToString();

        void AppendRow(string id, string parent, string first, string last, string backups) =>
            table.Append(CultureInfo.InvariantCulture, $"  {id,-32}  {parent,-32}  {first,-34}  {last,-27}  {backups}\n");
    }
}
