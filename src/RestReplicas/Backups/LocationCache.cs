using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups;

/// <summary>
/// A node's listing of its location, shared by its schedule and its archiver: all backups and records, and the log files of its own
/// cluster since the newest backup.
/// </summary>
internal sealed class LocationCache(BackupOptions options, ClusterOptions cluster, TimeProvider time) : IDisposable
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

    /// <summary>What <c>recover --line</c> would restore of a cluster with one key; null if it would refuse.</summary>
    public RestorePlan? Plan(ClusterId id, BackupKey key)
    {
        var known = Backups;
        var backups = known.Clusters.SelectMany(other => other.Backups)
            .Where(backup => backup.Name.IsEncrypted && backup.Record.Key != key.Fingerprint)
            .Select(backup => (LocationFile)backup.Name);
        var own = known.Find(id);
        var logs = Logs.Where(file => own?.HasOtherKey(file, key.Fingerprint) ?? false);
        var unreadable = Because("It has another key.", backups.Concat(logs))
            .Concat(Because("It is damaged.", Damaged(known.Listing, Logs)));
        var catalog = new Catalog(known.Listing with { Logs = Logs }, known.Now).WithUnreadable(unreadable);
        return RestorePlanner.Plan(catalog, new(options.To!, known.Now) { ClusterId = id }) as RestorePlan;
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
    public async Task AddOrigin(IBackupStore store, BackupNodeState state, CancellationToken cancellation)
    {
        var facts = state.Origin?.Split(' ') ?? [];
        foreach (var record in facts.Select(fact => CatalogRecord.Parse(Name, state.Id, fact)).OfType<CatalogRecord>())
        {
            await Add(store, record, cancellation);
        }
    }

    public async Task Add(IBackupStore store, BackupName name, string file, CancellationToken cancellation)
    {
        await store.Add(name, file, cancellation);
        StoredBackup[] added = [new(name, Now)];
        await Change(known => known with { Backups = [.. known.Backups.UnionBy(added, backup => backup.Name)] }, cancellation);
    }

    public void Dispose() => _listingTurn.Dispose();

    private static IEnumerable<KeyValuePair<LocationFile, string>> Because(string reason, IEnumerable<LocationFile> files) =>
        files.Select(file => KeyValuePair.Create(file, reason));

    private static IEnumerable<LocationFile> Damaged(Listing listing, IEnumerable<LocationFile> files)
    {
        var hashes = listing.Records.OfType<DamagedRecord>().Select(record => record.Hash).ToHashSet();
        return hashes.Count == 0 ? [] : files.Where(file => hashes.Contains(DamagedRecord.HashOf(file)));
    }

    /// <summary>
    /// Sorts a listing by cluster. Files that a node has found damaged, and backups that none has opened, count as unreadable.
    /// </summary>
    private Catalog Intact(Listing listing)
    {
        var catalog = new Catalog(listing, Now);
        var files = listing.Backups.Select(backup => (LocationFile)backup.Name).Concat(listing.Logs);
        var unreadable = Because("No node has opened it.", catalog.Unidentified).Concat(Because("It is damaged.", Damaged(listing, files)));
        return catalog.WithUnreadable(unreadable);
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
