using RestReplicas.Backups;
using RestReplicas.Backups.Planning;
using RestReplicas.Storage;
using RestReplicas.Storage.Snapshots;

namespace RestReplicas.Recovery;

/// <param name="Missing">What was asked for and is not in the data, in sentences; null if nothing is known to be missing.</param>
internal sealed record Restored(RecoveryResult Data, string? Missing)
{
    /// <summary>The exit code of a restore that has left less than was asked for.</summary>
    private const int Incomplete = 3;

    public int ExitCode => Missing is null ? 0 : Incomplete;
}

/// <summary>Creates the new cluster's data from what <c>--from</c> names: a location, one backup, or else the node's own disk.</summary>
/// <param name="clusterName">The name of the new cluster, if it is restored from a backup.</param>
/// <param name="approve">Called with the voters in force. It can throw to cancel the recovery.</param>
internal sealed class RestoreSource(RecoverArguments arguments, string clusterName, Action<IReadOnlyList<Voter>> approve)
{
    /// <summary>How long a recovery that does not need the location waits for its listing.</summary>
    private static readonly TimeSpan LookLimit = TimeSpan.FromSeconds(30);

    private readonly DateTime _now = Times.Truncate(DateTime.UtcNow, TimeSpan.TicksPerMillisecond);
    private bool _hasReadLog;

    /// <exception cref="StartupException">Nothing can be restored. Nothing was changed.</exception>
    public async Task<Restored> Restore()
    {
        if (arguments.From is not { } from)
        {
            return await FromOneFile(file: null);
        }

        try
        {
            var isBucket = from.StartsWith(BackupOptions.S3Scheme, StringComparison.Ordinal);
            var slash = from.LastIndexOfAny(['/', Path.DirectorySeparatorChar]);
            var folder = slash < 0 ? "." : from[..Math.Max(slash, 1)];
            var name = from[(slash + 1)..];
            var named = BackupName.Parse(name);
            if (named is null && (isBucket || Directory.Exists(from)))
            {
                return await FromLocation(from.Length > 1 ? from.TrimEnd('/') : from, named: null);
            }

            if (arguments is { At: null, ClusterId: null })
            {
                return await FromBackup(folder, name, named?.IsEncrypted ?? false);
            }

            return named is not null
                ? await FromLocation(folder, named)
                : throw Refusal("--at and --line need the directory or bucket of scheduled backups, or one of the backups there.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw Refusal(e.Message, e);
        }
    }

    private async Task<Restored> FromBackup(string folder, string name, bool isEncrypted)
    {
        var isLocal = !folder.StartsWith(BackupOptions.S3Scheme, StringComparison.Ordinal);
        if (isLocal && !(File.Exists(arguments.From) && BackupEncryption.IsEncrypted(arguments.From)))
        {
            return await FromOneFile(arguments.From);
        }

        using var store = BackupStores.Open(folder, arguments.Backups);
        using var unpacker = new BackupUnpacker(store, arguments);
        await unpacker.Unpack(name, isLocal || isEncrypted, CancellationToken.None);
        return await FromOneFile(unpacker.File);
    }

    private async Task<Restored> FromOneFile(string? file)
    {
        var seen = await ListOwnLocation();
        var data = await Recover(file, log: null, () => seen);
        if (data.From is { } parent && seen?.Find(parent) is { } archived && archived.Last.Index > data.Last.Index)
        {
            Console.WriteLine(
                $"{arguments.Backups.To} has later writes of that cluster, until {archived.Last}, of {Times.Text(archived.LastWrite)}. "
                + $"To restore those, recover into an empty directory with --from {arguments.Backups.To} --line {parent}");
        }

        return new(data, Missing: null);
    }

    private async Task<Restored> FromLocation(string location, BackupName? named)
    {
        var cluster = named?.Cluster ?? arguments.Of ?? arguments.Cluster.Name;
        using var store = BackupStores.Open(location, arguments.Backups);
        using var unpacker = new BackupUnpacker(store, arguments);
        var listing = store.ListAll(cluster, CancellationToken.None);
        await ProgressLine.Show($"Listing {location}", listing);
        if (await listing is { Backups.Count: 0, Logs: var logs })
        {
            var advice = logs.Count > 0
                ? "Its log is there, but is of no use without one. Copy a backup there, if you have one elsewhere."
                : "Set --Cluster:Name if the cluster has another name. To restore it under this name, as for a drill, add --of NAME.";
            throw Refusal($"It has no backup of the cluster '{cluster}'. {advice}");
        }

        var request = new RestoreRequest(location, _now) { At = arguments.At?.UtcDateTime, ClusterId = arguments.ClusterId, Backup = named };
        var restore = new RestoreRun(await listing, request, unpacker);
        while (true)
        {
            var decision = await restore.Decide(CancellationToken.None);
            var plan = decision as RestorePlan ?? throw Refusal(((RestoreRefusal)decision).Reason);
            var log = plan.Log.Count == 0 ? "" : ", and the log after it";
            Console.WriteLine($"Takes {plan.Backup.Name}{log}, of the cluster {plan.Cluster}.");
            try
            {
                var data = await Recover(unpacker.File, ReadLog(restore), () => cluster == clusterName ? restore.Catalog : null);
                DescribeRest(restore, plan);
                return new(data, restore.Missing);
            }
            catch (StartupException e) when (!_hasReadLog && DamageOf(e.InnerException) is { } damage)
            {
                restore.Reject(plan.Backup.Name, damage); // an older backup and its log may reach the same state
            }
        }
    }

    private static string? DamageOf(Exception? cause) => cause switch
    {
        null => null,
        DamagedStateException => $"{cause.Message} (--force recovers the damaged state.)",
        InvalidDataException or DamagedEntryException => cause.Message,
        _ => DamageEvidence.Evidence(cause),
    };

    /// <summary>Names the files that were passed over, and the clusters that were not chosen.</summary>
    private static void DescribeRest(RestoreRun restore, RestorePlan plan)
    {
        const int MaxLines = 5;
        var catalog = restore.Catalog;
        var reasons = catalog.Listing.Unreadable.Keys.Select(file => Refusals.CannotRead(catalog, file))
            .Where(reason => restore.Missing?.Contains(reason, StringComparison.Ordinal) != true);
        foreach (var reason in reasons.Order(StringComparer.Ordinal).TakeLast(MaxLines))
        {
            Console.WriteLine(reason);
        }

        if (restore.Missing is null && catalog.Find(plan.Cluster)!.Logs.Count == 0)
        {
            Console.WriteLine("There is no log of that cluster, so what was written after the backup is not restored.");
        }

        var others = catalog.Clusters.Where(other => other.Id != plan.Cluster).OrderBy(other => other.LastWrite);
        foreach (var other in others.TakeLast(MaxLines))
        {
            Console.WriteLine(
                $"There is also the cluster {other.Id}, until {Times.Text(other.LastWrite)}. To use that one: --line {other.Id}");
        }
    }

    private IEnumerable<IReadOnlyList<Entry>> ReadLog(RestoreRun restore)
    {
        _hasReadLog = true;
        foreach (var entries in restore.ReadLog(CancellationToken.None).ToBlockingEnumerable())
        {
            yield return entries;
        }
    }

    /// <param name="seen">Returns what was seen of the location in which the new cluster follows others.</param>
    private async Task<RecoveryResult> Recover(string? file, IEnumerable<IReadOnlyList<Entry>>? log, Func<Catalog?> seen)
    {
        var recovering = Task.Run(
            () => DataDirectory.Recover(arguments.Data, file, clusterName, arguments.Name, approve, arguments.Force, log, Origin));
        await ProgressLine.Show("Copying and checking the data", recovering);
        return await recovering;

        string Origin(RecoveryResult data) =>
            Succession.OriginOf(new(clusterName, data.Cluster, data.From!.Value, data.Applied, _now), seen());
    }

    /// <summary>Lists <c>Backups:To</c>, so that a later restore knows which files there are older than the new cluster.</summary>
    private async Task<Catalog?> ListOwnLocation()
    {
        if (arguments.Backups.To is not { } location || clusterName != arguments.Cluster.Name)
        {
            return null;
        }

        try
        {
            using var limit = new CancellationTokenSource(LookLimit);
            using var store = BackupStores.Open(location, arguments.Backups);
            var listing = store.ListAll(clusterName, limit.Token);
            await ProgressLine.Show($"Listing {location}", listing);
            return new(await listing, _now);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or OperationCanceledException or StartupException)
        {
            Console.WriteLine($"{location} cannot be listed, so it is unknown whether it has later writes: {e.Message}");
            return null;
        }
    }

    private StartupException Refusal(string reason, Exception? cause = null) =>
        new($"'{arguments.From}' cannot be recovered: {reason}{(reason.EndsWith('\n') ? "" : " ")}Nothing was changed.", cause);
}
