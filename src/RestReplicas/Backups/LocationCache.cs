using System.Diagnostics.CodeAnalysis;
using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups;

/// <summary>
/// A node's listing of its location, shared by its schedule and its archiver: all backups and records, and the log files of its own
/// cluster since the newest backup.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A disposed SemaphoreSlim never wakes a waiter whose cancellation is under way.")]
internal sealed class LocationCache(BackupOptions options, ClusterOptions cluster, TimeProvider time)
{
    private static readonly byte[] RecordContent = "Only the name of this file has a meaning.\n"u8.ToArray();

    /// <summary>Keeps a listing that was begun before a file was added from replacing what is known of that file.</summary>
    private readonly SemaphoreSlim _listingTurn = new(1);
    private Catalog _backups = new(Listing.Empty, DateTime.UnixEpoch);
    private volatile CatalogRecord[] _unwritten = [];
    private long _archived;
    private long _gapAt;

    /// <summary><c>Cluster:Name</c>.</summary>
    public string Name => cluster.Name;

    /// <summary>The index up to which the entries were written to log files, or were trimmed before they could be.</summary>
    public long Archived
    {
        get => Volatile.Read(ref _archived);
        set => Volatile.Write(ref _archived, value);
    }

    /// <summary>The first archived index that a restore with this node's key would not reach; 0 if it reaches all.</summary>
    public long GapAt
    {
        get => Volatile.Read(ref _gapAt);
        set => Volatile.Write(ref _gapAt, value);
    }

    public bool HasQueued => _unwritten.Length > 0;

    private DateTime Now => time.GetUtcNow().UtcDateTime;

    /// <summary>The backups and records by cluster, as of their last listing or change. It has no log files.</summary>
    public Catalog Backups => Volatile.Read(ref _backups);

    /// <summary>The log files of this node's cluster. Only the archiver sets them.</summary>
    public IReadOnlyList<LogFile> Logs { get; set; } = [];

    /// <summary>Whether this node has found two histories under its cluster's id. Only a new id ends that.</summary>
    public bool IsForked
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The known files of this node's cluster, with its log.</summary>
    public ArchivedCluster OwnCluster(ClusterId id)
    {
        var known = Backups;
        return new(id, known.Find(id)?.Backups ?? [], Logs, [.. known.Listing.Records.Where(record => record.Id == id)]);
    }

    /// <summary>What <c>recover --line</c> would restore of a cluster with one key; null if it would refuse, or mix histories.</summary>
    public ArchivePlan? Plan(ClusterId id, BackupKey key)
    {
        var known = Backups;
        var backups = known.Clusters.SelectMany(other => other.Backups)
            .Where(backup => backup.Name.IsEncrypted && backup.Record.Key != key.Fingerprint)
            .Select(backup => (LocationFile)backup.Name);
        var own = known.Find(id);
        var logs = Logs.Where(file => own?.HasOtherKey(file, key.Fingerprint) ?? false);
        var catalog = new Catalog(known.Listing with { Logs = Logs }, known.Now)
            .WithUnreadable(backups.Concat(logs), "It has another key.")
            .WithoutDamaged();
        var plan = ArchivePlanner.Plan(catalog, new(options.To!, known.Now) { ClusterId = id }) as ArchivePlan;
        return plan is null || IsForked || RestorePath.FindForked(catalog, plan) is not null ? null : plan;
    }

    /// <summary>Lists the backups and the records again.</summary>
    public async Task Refresh(IBackupStore store, CancellationToken cancellation)
    {
        await _listingTurn.WaitAsync(cancellation);
        try
        {
            Volatile.Write(ref _backups, Intact(WithUnwritten(await store.ListBackupsAndRecords(Name, cancellation))));
        }
        finally
        {
            _listingTurn.Release();
        }
    }

    /// <summary>Lists all files, with the logs of all clusters.</summary>
    public async Task<Catalog> ListAll(IBackupStore store, CancellationToken cancellation) =>
        Intact(WithUnwritten(await store.ListAll(Name, cancellation)));

    /// <summary>
    /// Counts on a record from now on, and leaves it to <see cref="Flush"/>. A full location takes no record, and may need what the
    /// record says to make room.
    /// </summary>
    public Task Enqueue(CatalogRecord record, CancellationToken cancellation)
    {
        _unwritten = [.. _unwritten, record];
        return Change(WithUnwritten, cancellation);
    }

    public async Task Flush(IBackupStore store, CancellationToken cancellation)
    {
        while (_unwritten is [var record, .. var rest])
        {
            await store.AddSmall(record, RecordContent, cancellation);
            await Change(known => known, cancellation); // a listing that is under way may lack the file
            _unwritten = rest;
        }
    }

    /// <summary>Writes a record, unless the location is known to have it.</summary>
    public async Task Add(IBackupStore store, CatalogRecord record, CancellationToken cancellation)
    {
        if (!Backups.Listing.Records.Contains(record))
        {
            await store.AddSmall(record, RecordContent, cancellation);
            await Change(known => known with { Records = [.. known.Records.Union([record])] }, cancellation);
        }
    }

    /// <summary>Writes the records of a restored cluster's origin that the location lacks. They come before its other files.</summary>
    public async Task AddOrigin(IBackupStore store, IBackupNode node, BackupNodeState state, CancellationToken cancellation)
    {
        foreach (var record in CatalogRecord.ParseAll(Name, state.Id, state.Origin))
        {
            if (record is not OriginRecord origin)
            {
                await Add(store, record, cancellation);
            }
            else if (!Backups.Listing.Records.Any(known => known is OriginRecord && known.Id == state.Id))
            {
                // The time of the cluster's first entry counts, because the clock of recover may have been wrong.
                var firstEntry = state.RestoredAt > 0 ? node.EntryAt(state.RestoredAt + 1) : null;
                await Add(store, origin with { At = firstEntry?.At ?? origin.At }, cancellation);
            }
        }
    }

    public async Task Add(IBackupStore store, BackupName name, string file, CancellationToken cancellation)
    {
        await store.Add(name, file, cancellation);
        StoredBackup[] added = [new(name, Now)];
        await Change(known => known with { Backups = [.. known.Backups.UnionBy(added, backup => backup.Name)] }, cancellation);
    }

    /// <summary>
    /// Sorts a listing by cluster. Files that a node has found damaged, and backups that none has opened, count as unreadable.
    /// </summary>
    private Catalog Intact(Listing listing)
    {
        var catalog = new Catalog(listing, Now);
        return catalog.WithUnreadable(catalog.Unidentified, "No node has opened it.").WithoutDamaged();
    }

    private Listing WithUnwritten(Listing listing) =>
        _unwritten is { Length: > 0 } unwritten ? listing with { Records = [.. listing.Records.Union(unwritten)] } : listing;

    private async Task Change(Func<Listing, Listing> change, CancellationToken cancellation)
    {
        await _listingTurn.WaitAsync(cancellation);
        var known = Backups.Listing;
        Volatile.Write(ref _backups, Intact(change(new(known.Backups, known.Records, []))));
        _listingTurn.Release();
    }
}
