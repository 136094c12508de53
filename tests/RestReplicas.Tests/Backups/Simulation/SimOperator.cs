using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Backups.Restore;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>The result of <c>recover</c>.</summary>
/// <param name="Cluster">The cluster that was chosen; null after a refusal.</param>
/// <param name="Message">The refusal, or what is missing.</param>
internal sealed record SimRestore(int ExitCode, SimCluster? Cluster, IReadOnlyList<Entry> History, string? Message, Catalog Seen)
{
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Whether the backup that was taken has changed documents.</summary>
    public bool HasWrongDocuments { get; init; }

    public int Documents => History.Count(entry => !entry.Payload.IsEmpty);
}

/// <summary>The data directory of a node, as it was at one time.</summary>
internal sealed record SimDisk(SimCluster Cluster, ArraySegment<Entry> History, DateTime Copied);

/// <summary>Runs <c>recover</c> with the planner that ships, from each kind of source.</summary>
internal sealed class SimOperator(SimLocation location, List<SimCluster> clusters, List<BackupKey> allKeys)
{
    private const string LocationPath = "location";

    /// <summary>By how much the clock of the machine that runs <c>recover</c> is ahead.</summary>
    public TimeSpan Ahead { get; set; }

    public bool Force { get; set; }

    public DateTime Clock => location.Now + Ahead;

    /// <param name="keys">Null for all that were ever used.</param>
    public async Task<SimRestore> FromLocation(
        RestoreTarget target, SimCluster? line = null, IReadOnlyCollection<BackupKey>? keys = null, BackupName? from = null)
    {
        keys ??= allKeys;
        var request = Request(LocationPath, line) with { Target = target, Backup = from };
        var run = new RestoreRun(new LocationSource(await List()), request, location.Reader(keys, isForRecover: true));
        return await Finish(run, plan => location.Files[((ArchivePlan)plan).Backup.Name]);
    }

    /// <param name="disk">Null for the disk of a node that has started empty.</param>
    public async Task<SimRestore> FromDisk(SimDisk? disk, SimCluster? line = null)
    {
        var content = disk is null ? null : new SimContent(disk.Cluster, disk.History, BackupKey.None);
        var source = new DiskSource(content is null ? null : SimCluster.Describe(content))
        {
            Origin = disk is null ? [] : CatalogRecord.ParseAll(SimNode.Name, disk.Cluster.Id, disk.Cluster.Origin),
            Compared = await Compare(),
        };
        return await Finish(new(source, Request("disk", line), reader: null), _ =>
        {
            Assert.True(disk is not null, "a disk without a cluster is taken");
            return new(disk.Cluster, content, disk.Copied, null!);
        });
    }

    /// <summary>Restores a backup that was copied out of the location.</summary>
    public async Task<SimRestore> FromFile(SimFile file)
    {
        var source = new FileSource(file.Inspect()) { Compared = await Compare() };
        return await Finish(new(source, Request("backup.db", line: null), reader: null), _ => file);
    }

    private RestoreRequest Request(string from, SimCluster? line) => new(from, Clock) { ClusterId = line?.Id, AcceptsDamage = Force };

    private async Task<Listing> List()
    {
        using var store = location.Open(user: null);
        return await store.ListAll(SimNode.Name, CancellationToken.None);
    }

    private async Task<ComparedLocation> Compare() =>
        location.IsUnreachable ? new(LocationPath, Listing.Empty, "It does not answer.") : new(LocationPath, await List());

    private async Task<SimRestore> Finish(RestoreRun run, Func<RestorePlan, SimFile> firstFile)
    {
        if (await run.Decide(CancellationToken.None) is RestoreRefusal refusal)
        {
            return new(1, null, [], refusal.Reason, run.Seen);
        }

        var first = firstFile(run.Plan);
        List<Entry> history = [.. first.Content!.Entries];
        try
        {
            await foreach (var entries in run.ReadLog(CancellationToken.None))
            {
                history.AddRange(entries);
            }
        }
        catch (InvalidDataException e)
        {
            return new(1, null, [], e.Message, run.Seen);
        }

        var plan = run.Plan;
        return new(plan.ExitCode, clusters.Single(one => one.Id == plan.Cluster), history, plan.Missing, run.Seen)
        {
            Notes = plan.Notes,
            HasWrongDocuments = first.IsDamaged,
        };
    }
}
