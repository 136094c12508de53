using System.CommandLine;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Backups.Restore;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.CommandLine.Restore;

/// <summary><c>RestReplicas backups</c>: describes a backup location by the names of its files, so it needs no key.</summary>
internal static class BackupsCommand
{
    private const string Examples = """
        It reads only the names of the files, and changes nothing. 'recover --dry-run' also checks their content.

        Settings are read as a node reads them (appsettings.json, environment, --Section:Key=value).

        Examples:
          restreplicas backups
          restreplicas backups --from /mnt/backups --of shop
        """;

    public static CommandWithSettings Create(CommandHost host)
    {
        var command = new CommandWithSettings("backups", "Lists the scheduled backups, and the times that can be restored.", Examples)
        {
            ServerOption.Text(RestoreOptions.From, "DIR", "The directory or s3://bucket/prefix; by default, Backups:To"),
            ServerOption.Text(RestoreOptions.Of, "NAME", "The Cluster:Name of the backups; by default, this node's"),
        };
        command.SetAction(parsed => CommandErrors.Explain(() => Run(parsed, host.FindBackupSettings(parsed))));
        return command;
    }

    /// <summary>Throws <see cref="StartupException"/> with a sentence for the operator if the location cannot be listed.</summary>
    private static async Task<int> Run(ParseResult parsed, Invocation invocation)
    {
        var settings = new CommandSettings(parsed, invocation);
        var options = settings.ReadBackups();
        var name = RestoreOptions.ReadOf(parsed) ?? settings.ReadCluster().Name;
        if ((parsed.ValueOf<string>(RestoreOptions.From) ?? options.To) is not { Length: > 0 } location)
        {
            throw new StartupException("Backups:To is not set. Run this where the node's appsettings.json is, or add --from DIR.");
        }

        var catalog = new Catalog(await List(location, name, options), DateTime.UtcNow).WithoutDamaged();
        if (catalog is { Clusters.Count: 0, Unidentified.Count: 0 })
        {
            var advice = DirectoryTree.AdviceIfEmpty(location) ?? "If it has another name, add --of NAME.";
            throw new StartupException($"{location} has no backup of the cluster '{name}'. {advice}");
        }

        var lines = Describe(catalog).Prepend($"Backups of '{name}' in {location}");
        await parsed.InvocationConfiguration.Output.WriteLineAsync(string.Join('\n', lines));
        return 0;
    }

    private static async Task<Listing> List(string location, string name, BackupOptions options)
    {
        try
        {
            using var store = BackupStores.Open(location, options);
            return await ProgressLine.Show($"Listing {location}", store.ListAll(name, CancellationToken.None));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"{location} cannot be listed: {e.Message}", e);
        }
    }

    private static string MarkOfCurrent(Catalog catalog, ArchivedCluster current) =>
        new EmptyStart(catalog, current.Id).WorthRestoring.FirstOrDefault() is { } lost
            ? $" (in use, but it began empty, and lacks the data of {lost.Id}: 'recover' needs --line ID)"
            : " (in use: 'recover' takes it)";

    private static IEnumerable<string> Describe(Catalog catalog)
    {
        var current = ArchivePlanner.FindCurrent(catalog);
        foreach (var cluster in catalog.Clusters.OrderBy(cluster => cluster == current).ThenBy(cluster => cluster.LastFile))
        {
            yield return $"\nCluster {cluster.Id}{(cluster == current ? MarkOfCurrent(catalog, cluster) : "")}";
            foreach (var (label, text) in Rows(catalog, cluster))
            {
                yield return $"  {label,-13}  {text}";
            }
        }

        if (current is null && catalog.Clusters.Count > 1)
        {
            yield return "\nThe files do not show which cluster is in use, so 'recover' needs --line ID.";
        }

        if (catalog.Unidentified.Count > 0)
        {
            yield return "\nBackups of an earlier release. 'recover --dry-run' opens them, and says what they restore:";
            yield return string.Join('\n', catalog.Unidentified.Reverse().Select(name => $"  {name}"));
        }
    }

    private static IEnumerable<(string Label, string Text)> Rows(Catalog catalog, ArchivedCluster cluster)
    {
        if (cluster.Origin is { } origin)
        {
            yield return ("restored from", $"{origin.Parent} at {origin.Shared}");
        }

        foreach (var backup in cluster.Backups.Reverse())
        {
            var damage = catalog.CanRead(backup.Name) ? "" : "  damaged";
            yield return ("backup", $"{backup.Name}{(backup.Record.HasDocuments ? "" : "  no documents")}{damage}");
        }

        if (cluster.IsForked)
        {
            yield return ("two histories", "its disks were put back, or a copy has run. 'recover --at TIME --dry-run' checks a time");
            yield break;
        }

        foreach (var (first, last) in RestorableTimes.Of(catalog, cluster))
        {
            var times = first == last ? Times.Argument(first.At) : $"{Times.Argument(first.At)} to {Times.Argument(last.At)}";
            yield return ("restorable", $"{times} (until {last.Position})");
        }

        var newest = RestorePath.Plan(catalog, cluster, new("", catalog.Now));
        if (newest is RestorePlan { Missing: { } missing })
        {
            yield return ("incomplete", missing);
        }
    }
}
