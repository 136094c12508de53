using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Files;

namespace RestReplicas.Backups.Restore;

/// <summary>Finds out what the arguments name, a disk, a file or a location, and collects all that the planner needs to know.</summary>
/// <param name="createScratch">Creates the folder for a backup that must be decrypted or downloaded.</param>
internal sealed class OpenedSource(RestoreArguments arguments, Func<string> createScratch) : IDisposable
{
    /// <summary>How long a restore that does not need a location waits for its listing.</summary>
    private static readonly TimeSpan ComparisonLimit = TimeSpan.FromSeconds(30);

    private IBackupStore? _store;
    private BackupUnpacker? _unpacker;
    private string? _database;

    /// <summary>The database that the restore begins with, once its run has decided.</summary>
    public string Database => _database ?? _unpacker!.File;

    /// <summary>The hashes of the revoked API keys in the locations that were listed.</summary>
    public HashSet<string> RevokedKeys { get; } = [];

    /// <summary>The locations whose revoked keys could not be listed.</summary>
    public HashSet<string> Unlisted { get; } = [];

    public async Task<RestoreRun> OpenDisk(DataDirectory.Recovery directory, RestoreRequest request)
    {
        var content = directory.Database is { } database ? await BackupUnpacker.Inspect(database, isDisk: true) : null;
        _database = directory.Database;

        // The new cluster keeps the name on the disk, whatever the settings say.
        var name = content?.ClusterName ?? arguments.Cluster.Name;
        var lineage = ClusterLineage.Read(directory.Root) is { } known && known.Cluster == content?.Id ? known : null;
        var disk = new DiskSource(content is null ? null : content with { Damage = content.Damage ?? directory.Damage })
        {
            ReplacedBy = lineage?.ReplacedBy,
            Origin = lineage is null ? [] : CatalogRecord.ParseAll(name, lineage.Cluster, lineage.Origin),
            Compared = await Compare(arguments.Backups.To, name),
        };
        var rename = name == arguments.Cluster.Name ? "" : $" --Cluster:Name={name}";
        return new(disk, request with { Command = request.Command + rename }, reader: null);
    }

    /// <param name="isForReading">Whether the state is only looked at. Other locations are then of no interest.</param>
    public async Task<RestoreRun> OpenFrom(RestoreRequest request, bool isForReading)
    {
        var from = request.From;
        var slash = from.LastIndexOfAny(['/', Path.DirectorySeparatorChar]);
        var folder = slash < 0 ? "." : from[..Math.Max(slash, 1)];
        var named = arguments.NamedBackup;
        var configured = isForReading || arguments.IsCopy ? null : arguments.Backups.To;
        if (arguments is { IsCopy: true, Of: null })
        {
            request = request with { Command = $"{request.Command} --of {ShellWord.Of(arguments.SourceName)}" };
        }

        if (named is null && (IsBucket(from) || Directory.Exists(from)))
        {
            return await OpenLocation(request with { From = from.Length > 1 ? from.TrimEnd('/') : from }, configured);
        }

        if (arguments is { At: null, ClusterId: null })
        {
            var own = named is null || isForReading ? null : folder;
            if (own is not null && configured is not null && Normalize(own) != Normalize(configured))
            {
                await Compare(own, arguments.SourceName); // for its revoked keys
            }

            return await OpenFile(request, folder, from[(slash + 1)..], configured ?? own);
        }

        return named is not null
            ? await OpenLocation(request with { From = folder, Backup = named }, configured)
            : throw new InvalidDataException("--at and --line need the directory or bucket of scheduled backups, or a backup there.");
    }

    public void Dispose() => _store?.Dispose();

    private static bool IsBucket(string location) => location.StartsWith(BackupOptions.S3Scheme, StringComparison.Ordinal);

    private static string Normalize(string location) =>
        IsBucket(location) ? location.TrimEnd('/') : Path.TrimEndingDirectorySeparator(Path.GetFullPath(location));

    private async Task<RestoreRun> OpenFile(RestoreRequest request, string folder, string name, string? compared)
    {
        if (!IsBucket(folder) && !File.Exists(request.From))
        {
            throw new FileNotFoundException("There is no such file or directory.");
        }

        var isEncrypted = IsBucket(folder) ? arguments.NamedBackup!.IsEncrypted : BackupEncryption.IsEncrypted(request.From);
        var content = await OpenStore(folder).ReadBackup(name, isEncrypted, CancellationToken.None);
        return new(new FileSource(content) { Compared = await Compare(compared, arguments.SourceName) }, request, reader: null);
    }

    private async Task<RestoreRun> OpenLocation(RestoreRequest request, string? configured)
    {
        var unpacker = OpenStore(request.From);
        var listing = await ProgressLine.Show($"Listing {request.From}", _store!.ListAll(arguments.SourceName, CancellationToken.None));
        if (listing.Backups.Count == 0)
        {
            const string OtherName =
                "Set --Cluster:Name if the cluster has another name. To restore it under this name, as for a drill, add --of NAME.";
            var advice = listing.Logs.Count > 0
                ? "Its log is there, but is of no use without one. Copy a backup there, if you have one elsewhere."
                : DirectoryTree.AdviceIfEmpty(request.From) ?? OtherName;
            throw new InvalidDataException($"It has no backup of the cluster '{arguments.SourceName}'. {advice}");
        }

        RevokedKeys.UnionWith(await _store!.ListRevocations(arguments.SourceName, CancellationToken.None));
        if (arguments.At is { } at)
        {
            var clusters = new Catalog(listing, request.Now).Clusters;
            request = request with { Target = RestoreArguments.ReadTarget(at, term => clusters.Any(cluster => cluster.MayHave(term))) };
        }

        var other = configured is null || Normalize(configured) == Normalize(request.From) ? null : configured;
        return new(new LocationSource(listing) { Compared = await Compare(other, arguments.SourceName) }, request, unpacker);
    }

    private BackupUnpacker OpenStore(string location)
    {
        _store = BackupStores.Open(location, arguments.Backups);
        _unpacker = new(_store, arguments, createScratch);
        return _unpacker;
    }

    /// <summary>Lists a location that the restore does not need. So no failure ends the restore.</summary>
    private async Task<ComparedLocation?> Compare(string? location, string cluster)
    {
        if (location is null)
        {
            return null;
        }

        using var limit = new CancellationTokenSource(ComparisonLimit);
        Unlisted.Add(location);
        try
        {
            using var store = BackupStores.Open(location, arguments.Backups);
            RevokedKeys.UnionWith(await store.ListRevocations(cluster, limit.Token));
            Unlisted.Remove(location);
            return new(location, await ProgressLine.Show($"Listing {location}", store.ListAll(cluster, limit.Token)));
        }
        catch (OperationCanceledException)
        {
            return new(location, Listing.Empty, $"It does not answer within {ComparisonLimit.TotalSeconds} s.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StartupException)
        {
            return new(location, Listing.Empty, e.Message);
        }
    }
}
