namespace RestReplicas.Backups.Planning;

/// <summary>The words with which <see cref="RestorePlanner"/> refuses.</summary>
internal static class Refusals
{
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
        var when = request.At is { } at ? $"at {Times.Text(at)}" : "last";
        return new(
            $"It has the files of {clusters.Count} clusters with one name, and does not show which was in use {when}: a cluster "
            + "was created again, or a restored copy ran beside its original. Choose one with --line ID; 'open' shows what it has."
            + Table(clusters));
    }

    public static RestoreRefusal FutureTime(RestoreRequest request, IReadOnlyList<ArchivedCluster> clusters) => new(
        $"--at {Times.Text(request.Until)} is in the future: it is {Times.Text(request.Now)} now, and the last write is of "
        + $"{Times.Text(clusters.Max(cluster => cluster.LastWrite))}. A time without an offset is UTC: add your offset, as in "
        + "2026-12-22T18:26+01:00. Without --at, the newest state is restored.");

    /// <summary>A cluster's time never goes back, so it stays ahead after clocks were. A time can then be meant in two ways.</summary>
    public static RestoreRefusal LogAhead(Catalog catalog, ArchivedCluster cluster, RestoreRequest request)
    {
        var ahead = TimeSpan.FromSeconds(Math.Round((cluster.LastWrite - request.Now).TotalSeconds));
        return new(
            $"The last write is dated {Times.Text(cluster.LastWrite)}, so the cluster's time is ahead of this machine's clock, by {ahead} "
            + "or more. Which time is --at?\n"
            + $"  The cluster's, as in updatedAt, or a time before its clocks went wrong: {Options(request.Until)}\n"
            + $"  This clock's, after they went wrong (approximate; look at it with 'open' first): {Options(request.Until + ahead)}\n");

        string Options(DateTime at) => RestorePath.Plan(catalog, cluster, request with { At = at }) is RestorePlan plan
            ? $"--from {request.Location}/{plan.Backup.Name} --line {cluster.Id} --at {Times.Argument(at)}"
            : "there is no backup before that time";
    }

    /// <param name="backups">The backups that the cluster's log continues.</param>
    public static RestoreRefusal NoBackup(
        Catalog catalog, ArchivedCluster cluster, IReadOnlyList<KnownBackup> backups, RestoreRequest request)
    {
        var others = catalog.Clusters.Count > 1 ? $" Other clusters can be chosen with --line:{Table(catalog.Clusters)}" : "";
        var unreadable = backups.Where(backup => backup.Record.LastWrite <= request.Until).Select(backup => backup.Name)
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
            { LastWrite: var last } when last > request.Until =>
                new($"{name} has writes until {Times.Text(last)}: no earlier time can be restored from it."),
            { Id: var id } =>
                new($"{name} belongs to the cluster {id}, and there is no log of the cluster {request.ClusterId} that continues it."),
        };
    }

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
            table.Append(CultureInfo.InvariantCulture, $"  {id,-32}  {parent,-32}  {first,-30}  {last,-23}  {backups}\n");
    }
}
