using System.Runtime.CompilerServices;
using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>The content of a file: a backup has all entries from the first on, a log file a range of them, and a record none.</summary>
internal sealed record SimContent(SimCluster Owner, ArraySegment<Entry> Entries, BackupKey Key);

/// <param name="Writer">The cluster that wrote it.</param>
/// <param name="Stored">The true time.</param>
internal sealed record SimFile(SimCluster Writer, SimContent? Content, DateTime Stored, LocationFile Name)
{
    public bool IsDamaged { get; set; }

    /// <summary>A backup as <c>recover</c> reads it once it is decrypted.</summary>
    public BackupContent Inspect() =>
        SimCluster.Describe(Content!) with { Damage = IsDamaged ? "A document does not match its hash." : null };
}

/// <summary>A directory or bucket in memory, with the faults of real ones. It also has the true time.</summary>
internal sealed class SimLocation(Random random)
{
    private readonly List<SimContent> _prepared = [];

    public DateTime Now { get; set; } = new(2026, 1, 5, 9, 0, 0, DateTimeKind.Utc);

    public Dictionary<string, SimFile> Files { get; } = [];

    public bool IsUnreachable { get; set; }

    public bool DamagesBackups { get; set; }

    /// <summary>With so many backups the location is full, and takes no file.</summary>
    public int Capacity { get; set; } = int.MaxValue;

    /// <summary>Whether keys are listed in any order, so that a list that begins after a key has any part of them.</summary>
    public bool IsUnsorted { get; init; }

    /// <summary>The requests that S3 would have got, with a thousand keys in a page.</summary>
    public long Requests { get; private set; }

    /// <summary>The request at which a restore is interrupted; null for none.</summary>
    public long? InterruptsAt { get; set; }

    /// <summary>Called before a cluster removes a file.</summary>
    public Action<SimCluster, SimFile> Removing { get; set; } = (_, _) => { };

    public IEnumerable<SimFile> Backups => Files.Values.Where(file => file.Name is BackupName);

    public IEnumerable<SimFile> Logs => Files.Values.Where(file => file.Name is LogFile);

    /// <summary>Returns a number that stands for the content on its way to the location.</summary>
    public int Prepare(SimContent content)
    {
        _prepared.Add(content);
        return _prepared.Count - 1;
    }

    public void Put(SimCluster writer, LocationFile name, SimContent? content)
    {
        Request();
        if (Capacity < int.MaxValue && Backups.Count() >= Capacity)
        {
            throw new LocationFullException("It has no space. Free some, or lower Backups:Keep.");
        }

        Files[name] = new(writer, content, Now, name) { IsDamaged = DamagesBackups && name is BackupName };
        if (name is BackupName)
        {
            writer.BackupTimes.Add(Now);
        }
    }

    /// <param name="user">The cluster that uses the store; null for <c>recover</c>, which only reads.</param>
    public IBackupStore Open(SimCluster? user) => new Store(this, user);

    /// <param name="isForRecover">Whether a damaged backup without encryption can be read, with its damage.</param>
    public IBackupReader Reader(IReadOnlyCollection<BackupKey> keys, bool isForRecover = false) => new SimReader(this, keys, isForRecover);

    private SimFile Read(LocationFile name, IReadOnlyCollection<BackupKey> keys, bool readsDamage)
    {
        Request();
        return Files.GetValueOrDefault(name) switch
        {
            null => throw new FileNotFoundException("It does not exist."),
            { Content.Key: { Secret: not null } key } when !keys.Contains(key) => throw new InvalidDataException("It has another key."),
            { IsDamaged: true } when !readsDamage => throw new InvalidDataException("It is damaged."),
            var file => file,
        };
    }

    private void Request(int keys = 0)
    {
        Requests += 1 + (keys / 1000);
        if (Requests >= InterruptsAt)
        {
            throw new OperationCanceledException();
        }

        if (IsUnreachable)
        {
            throw new IOException("It does not answer.");
        }
    }

    private List<string> ListFolder(string folder, string after)
    {
        var names = Files.Keys.Where(name => name.StartsWith(folder, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)
            .Where(_ => !IsUnsorted || after == folder || random.Next(2) == 0)
            .Order(StringComparer.Ordinal)
            .ToList();
        if (IsUnsorted)
        {
            random.Shuffle(CollectionsMarshal.AsSpan(names));
        }

        Request(names.Count);
        return names;
    }

    private sealed class SimReader(SimLocation location, IReadOnlyCollection<BackupKey> keys, bool isForRecover) : IBackupReader
    {
        public async Task<BackupContent> ReadBackup(BackupName name, CancellationToken cancellation) =>
            await Task.FromResult(location.Read(name, keys, readsDamage: isForRecover && !name.IsEncrypted).Inspect());

        public async Task<IReadOnlyList<Entry>> ReadLog(LogFile file, CancellationToken cancellation) =>
            await Task.FromResult(location.Read(file, keys, readsDamage: false).Content!.Entries);
    }

    private sealed class Store(SimLocation location, SimCluster? user) : IBackupStore
    {
        public Task<IReadOnlyList<StoredBackup>> List(string cluster, CancellationToken cancellation)
        {
            location.Request();
            var backups = location.Backups.Select(file => new StoredBackup((BackupName)file.Name, file.Stored));
            return Task.FromResult<IReadOnlyList<StoredBackup>>([.. backups]);
        }

        public Task Add(BackupName name, string file, CancellationToken cancellation)
        {
            location.Put(user!, name, location._prepared[int.Parse(file, CultureInfo.InvariantCulture)]);
            return Task.CompletedTask;
        }

        public Task AddSmall(string name, byte[] content, CancellationToken cancellation)
        {
            if (LogFile.Parse(name) is { } log)
            {
                location.Put(user!, log, location._prepared[BitConverter.ToInt32(content)]);
            }
            else
            {
                location.Put(user!, CatalogRecord.Parse(name)!, content: null);
            }

            return Task.CompletedTask;
        }

        public async IAsyncEnumerable<string> ListFolder(
            string folder, string after, [EnumeratorCancellation] CancellationToken cancellation)
        {
            foreach (var name in await Task.FromResult(location.ListFolder(folder, after)))
            {
                yield return name;
            }
        }

        public Task<Stream> Open(string name, CancellationToken cancellation) =>
            throw new NotSupportedException("Files are read as objects.");

        public Task Remove(string name, CancellationToken cancellation)
        {
            location.Request();
            if (location.Files.TryGetValue(name, out var file))
            {
                location.Removing(user!, file);
                location.Files.Remove(name);
            }

            return Task.CompletedTask;
        }

        public Task RemoveUnfinished(string cluster, DateTime before, CancellationToken cancellation)
        {
            location.Request();
            return Task.CompletedTask;
        }

        public void Dispose()
        {
            // It holds nothing open.
        }
    }
}
