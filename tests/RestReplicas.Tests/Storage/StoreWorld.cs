using System.Runtime.CompilerServices;
using Dapper;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Replication.Snapshots;
using RestReplicas.Storage;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;
using RestReplicas.Storage.Writer;

namespace RestReplicas.Tests.Storage;

/// <summary>
/// A data directory of its own, and the store on it; what the store reports is kept in order. The file has the format of the newest level,
/// unless a test names another one.
/// </summary>
internal sealed class StoreWorld : IDisposable
{
    private readonly Lock _gate = new();
    private readonly string _root;
    private readonly List<long> _asked = [];
    private readonly List<long> _saved = [];
    private readonly List<AppliedEntry> _applied = [];
    private readonly List<LogBounds> _bounds = [];
    private readonly List<StateDigest> _digests = [];
    private readonly List<string> _damage = [];
    private readonly List<bool> _space = [];
    private readonly StorageOptions _options;
    private readonly int _digestEvery;
    private readonly TimeProvider _time;
    private readonly bool _isChecked;
    private readonly ClusterId _cluster = new(Guid.NewGuid());
    private Exception? _failure;
    private bool _isOutOfSpace;
    private IoMeasured _disk = new(default(IoLoad));
    private long _ticket;
    private long _last;

    /// <param name="isChecked">
    /// False: nothing checks the state in the background. On a busy machine, that may come at any time: it finds what a test damages before the one
    /// who should, and while it reads, the WAL cannot begin anew.
    /// </param>
    /// <param name="level">
    /// The level of a new directory (<see cref="CreateDisk"/>); an existing one keeps its own. A disk that has not joined a cluster yet has
    /// <see cref="ClusterLevel.First"/>.
    /// </param>
    public StoreWorld(
        StorageOptions? options = null,
        TimeProvider? time = null,
        int digestEvery = 1024,
        string? root = null,
        bool isChecked = true,
        int level = ClusterLevel.Newest)
    {
        _isChecked = isChecked;
        _root = root ?? TemporaryFolders.CreateFolder().FullName;
        _digestEvery = digestEvery;
        _options = options ?? new StorageOptions();
        // Stop the clock, so that work that is requested together is one transaction even on a slow machine.
        _time = time ?? new StoppedClock();
        if (!Directory.Exists(Path))
        {
            CreateDisk(Path, level);
        }

        Open();
    }

    public string Path => System.IO.Path.Combine(_root, "data");

    public DataDirectory Data { get; private set; } = null!;

    public StorageThread Storage { get; private set; } = null!;

    public DatabaseWriter Store { get; private set; } = null!;

    public SqliteConnection WriterConnection => ConnectionOf(Store.Connection);

    public DocumentReader Reader { get; private set; } = null!;

    public StartState State { get; private set; } = null!;

    public IReadOnlyList<long> Saved => Locked(() => _saved.ToArray());

    public IReadOnlyList<AppliedEntry> Applied => Locked(() => _applied.ToArray());

    /// <summary>The log bounds that the store has reported since it was opened.</summary>
    public IReadOnlyList<LogBounds> Bounds => Locked(() => _bounds.ToArray());

    public IReadOnlyList<StateDigest> Digests => Locked(() => _digests.ToArray());

    /// <summary>All that the store has said of damage.</summary>
    public IReadOnlyList<string> Damage => Locked(() => _damage.ToArray());

    /// <summary>All that the store has said of the disk's room since it was opened: whether it is low.</summary>
    public IReadOnlyList<bool> LowSpaceReports => Locked(() => _space.ToArray());

    /// <summary>Whether the disk is low, as far as the store has said.</summary>
    public bool IsLowOnSpace => Locked(() => _space.LastOrDefault());

    /// <summary>Whether entries wait for space, as far as the store has said.</summary>
    public bool IsOutOfSpace => Locked(() => _isOutOfSpace);

    /// <summary>Whether saves wait for space instead of failing, as those of a follower do.</summary>
    public bool SavesWaitForSpace { get; set; }

    /// <summary>The last disk measurement that the store has reported.</summary>
    public IoMeasured Disk => Locked(() => _disk);

    public Exception? Failure => Locked(() => _failure);

    /// <summary>The level whose format the file has.</summary>
    public int Level
    {
        get
        {
            using var connection = SqliteConnections.OpenReader(Data.Database);
            return FileFormat.Of(connection).Level;
        }
    }

    /// <summary>Creates a data directory with the format of a level. Its log is empty, so a test's entries begin at index 1.</summary>
    public static void CreateDisk(string path, int level = ClusterLevel.Newest)
    {
        using var directory = DataDirectory.Open(path, "test");
        using var connection = SqliteConnections.OpenWriter(directory.Database, create: false);
        using var transaction = connection.BeginTransaction();
        DatabaseFormat.Raise(connection, level);
        transaction.Commit();
    }

    /// <summary>A world that has reached a level as a new cluster does: by the configuration at index 1.</summary>
    public static async Task<StoreWorld> AtLevel(int level, StorageOptions? options = null)
    {
        var world = new StoreWorld(options, level: ClusterLevel.First);
        await world.RaiseLevel(level);
        world.Reopen();
        return world;
    }

    public async Task RaiseLevel(int level)
    {
        Assert.True(level >= Level, "A level never falls. Pass the older level to the constructor.");
        var configuration = new ClusterConfiguration(_cluster, [new(new("n1"), State.Disk)]) { Level = level };
        await Save(Entry.Create(new(new(1), ++_last), EntryKind.Configuration, _last, configuration.Encode()));
        await ApplyThrough(_last);
    }

    public static Command Put(string id, string body = "{}", Condition? condition = null, IdempotencyKey? key = null) =>
        new(key, [new Change.Put("things", id, condition, Encoding.UTF8.GetBytes(body))]);

    public static Command Delete(string id, Condition? condition = null) => new(null, [new Change.Delete("things", id, condition)]);

    public static IdempotencyKey Key(string value, byte fingerprint = 1, string owner = "owner") => new(owner, value, () => new[] { fingerprint });

    /// <param name="level">The level of the leader's cluster, which decides whether the entry has a key or only its hash.</param>
    public static Entry CommandEntry(long term, long index, Command command, long? timestamp = null, int level = ClusterLevel.Newest)
    {
        var payload = CommandCodec.Encode(command, hashesKey: level >= ClusterLevel.KeysInMemory);
        return Entry.Create(new(new(term), index), EntryKind.Command, timestamp ?? index, payload);
    }

    public static Entry Noop(long term, long index) => Entry.Create(new(new(term), index), EntryKind.Noop, index, default);

    public static StorageThread NewStorage(DataDirectory directory, StorageOptions options, TimeProvider time, bool bootstraps = false)
    {
        var setup = new StoreSetup(directory, options, TimeProvider.System, NullLogger<DatabaseWriter>.Instance);
        return new StorageThread(setup with { Bootstraps = bootstraps, TransactionTime = time });
    }

    /// <summary>Opens a store, and closes it again.</summary>
    public static StartState Load(DataDirectory directory, bool bootstraps = false)
    {
        using var storage = NewStorage(directory, new() { Reserve = 0 }, TimeProvider.System, bootstraps);
        return storage.Open().StartState;
    }

    public void Open(bool start = true)
    {
        Data = DataDirectory.Open(Path, "test", _options.CacheBytes);
        Reader = new(Data, _options) { IndexDamaged = number => Store.Repairs.RebuildIndex(number), VersionDamaged = (collection, through) => Store.Repairs.DropHistory(collection, through) };
        OpenStore(start);
    }

    public void OpenStore(bool start = true)
    {
        if (!_isChecked)
        {
            Data.MarkDamaged("A state that is known to be damaged is not checked.");
        }

        Storage = NewStorage(Data, _options, _time);
        Store = Storage.Open();
        State = Store.StartState;
        Locked(_asked.Clear);
        Locked(_bounds.Clear);
        Locked(_space.Clear);
        _last = State.Log.LastIndex;
        if (start)
        {
            Start();
        }
    }

    public void Start() => Storage.Start(new()
    {
        DigestEvery = _digestEvery,
        Report = input => Locked(() => Keep(input)),
        Applied = (entries, digests) => Locked(() =>
        {
            _applied.AddRange(entries);
            _digests.AddRange(digests);
        }),
        Failed = failure => Locked(() => _failure = failure),
    });

    public void Close()
    {
        Reader.Dispose();
        Storage.Dispose();
        Data.Dispose();
    }

    public void Reopen()
    {
        Close();
        Open();
    }

    /// <summary>Reopens the store, and returns the state that it starts with.</summary>
    public StartState ReopenAndGetState()
    {
        Reopen();
        return State;
    }

    public long Enqueue(HardState? hard, long? removeFrom, params Entry[] entries)
    {
        Locked(() => _asked.Add(++_ticket));
        Storage.Enqueue(new Save(_ticket, hard, removeFrom, entries), SavesWaitForSpace);
        return _ticket;
    }

    /// <summary>Runs CPU-bound work on its own thread, because waiting tests need the pool's threads.</summary>
    public static Task RunOnOwnThread(Action work) =>
        Task.Factory.StartNew(work, Cancelled, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public async Task Save(params Entry[] entries) => await WaitUntilSaved(Enqueue(null, null, entries));

    /// <summary>Waits as a leader does before it proposes.</summary>
    public Task WaitForBudget() => Eventually.Holds(() => Disk.Load.Overdrawn == IoWork.None);

    public Task WaitUntilSaved(long ticket) => Eventually.Holds(() => ThrowFailure() && Saved.Contains(ticket));

    public async Task ApplyThrough(long index)
    {
        Storage.Apply(index);
        await Eventually.Holds(() => ThrowFailure() && Applied.Any(a => a.Position.Index == index));
    }

    /// <summary>Removes the entries up to an index from the log.</summary>
    public async Task Trim(long through)
    {
        Store.Trim(through);
        await Eventually.Holds(() => Query("SELECT idx FROM base").Single() == through);
    }

    /// <summary>Saves and applies a command as the next entry; says what became of it.</summary>
    public async Task<Outcome> Run(Command command, long? timestamp = null)
    {
        var entry = Next(command, timestamp);
        await Save(entry);
        await ApplyThrough(entry.Index);
        return Applied.Single(a => a.Position == entry.Position).Outcome!;
    }

    /// <summary>Saves and applies commands as the next entries.</summary>
    public async Task RunAll(params IReadOnlyList<Command> commands)
    {
        if (commands.Count > 0)
        {
            await Save([.. commands.Select(command => Next(command, timestamp: null))]);
            await ApplyThrough(_last);
        }
    }

    /// <summary>Returns null if the snapshot could not be created.</summary>
    public static async Task<Snapshot?> CreateSnapshot(SnapshotCreator files)
    {
        var answer = new TaskCompletionSource<Input>(TaskCreationOptions.RunContinuationsAsynchronously);
        files.Take(answer.SetResult);
        return (await answer.Task.WaitAsync(Eventually.Limit, Cancelled) as SnapshotTaken)?.Snapshot;
    }

    public SnapshotCreator NewSnapshotCreator() => new(Data, _options, NullLogger<SnapshotCreator>.Instance);

    /// <summary>A snapshot of this world, as if fetched by another.</summary>
    public async Task<Snapshot> SendSnapshot(StoreWorld to)
    {
        using var files = NewSnapshotCreator();
        var snapshot = await CreateSnapshot(files);
        Assert.NotNull(snapshot);
        File.Copy(System.IO.Path.Combine(Data.Snapshots, $"{snapshot.Id:N}.db"), to.Data.IncomingFile(snapshot.Id));
        return snapshot;
    }

    /// <summary>Installs a snapshot as a node does: the store is closed meanwhile, but the reader stays open.</summary>
    public long Install(Snapshot snapshot, HardState hard, bool keepsLog = false)
    {
        Storage.Dispose();
        try
        {
            return Data.Install(snapshot, hard, keepsLog, NullLogger.Instance);
        }
        finally
        {
            OpenStore();
        }
    }

    /// <summary>Lists documents in the order of their ids.</summary>
    /// <param name="after">Null: from the first.</param>
    public (Position Applied, IReadOnlyList<StoredDocument> Items, bool More) List(string collection, string? after, int limit)
    {
        var (applied, result) = Reader.List(
            new(collection, [], new([]), after is null ? null : new([], after)) { Limits = new(limit, int.MaxValue, long.MaxValue) }, Cancelled);
        var page = Assert.IsType<QueryResult.Page>(result);
        return (applied, page.Items, page.Next is not null);
    }

    public string? Body(string id) => Reader.Get("things", id).Document is { } document ? Encoding.UTF8.GetString(document.Body) : null;

    /// <summary>Queries the file directly, bypassing the store. In another process, this would have to wait for the store's end.</summary>
    public List<long> Query(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Data.Database};Pooling=False");
        return [.. connection.Query<long>(sql)];
    }

    /// <summary>How SQLite would carry a statement out, step by step.</summary>
    public List<string> Explain(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Data.Database};Pooling=False");
        return [.. connection.Query("EXPLAIN QUERY PLAN " + sql).Select(step => (string)step.detail)];
    }

    /// <summary>Simulates silent corruption: runs a statement without updating any hash or digest.</summary>
    public void Tamper(string sql)
    {
        WaitUntilIdle(); // the store fails if it needs the file's lock while this statement has it
        Assert.NotEqual(0, Execute(Data.Database, sql));
    }

    /// <summary>Reports a read error as the background check does, and passes the report back to the store as a node does.</summary>
    public void FailBackgroundRead()
    {
        var failure = new ReadFailureException("Input/output error", new SqliteException("", SQLitePCL.raw.SQLITE_CORRUPT));
        WaitUntilIdle();
        var evidence = DamageEvidence.Evidence(failure)!;
        DamageOf(Store).Report(evidence);
        Store.Repairs.MarkDamaged(new(evidence.Why) { IsPermanent = evidence.IsPermanent });
    }

    /// <summary>Waits until the writer thread has finished a round that began after this call.</summary>
    public async Task WaitForWriter()
    {
        // A round reports its saves first, so only the next round's report shows that it has ended.
        await Save();
        await Save();
    }

    /// <summary>Waits until the store begins no more transactions of its own, as it does after a start or a new restore point.</summary>
    public void WaitUntilIdle() => Assert.True(SpinWait.SpinUntil(IsIdle, Eventually.Limit));

    public static int Execute(string file, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={file};Pooling=False");
        return connection.Execute(sql);
    }

    /// <summary>Copies the files as a crash would leave them now. Returns the root for another world.</summary>
    public string CopyAsIfCrashed(string name = "crashed")
    {
        var root = System.IO.Path.Combine(_root, name);
        LiveFile.CopyDataDirectory(Path, System.IO.Path.Combine(root, "data"));
        return root;
    }

    public void Dispose()
    {
        Close();
        TemporaryFolders.Delete(_root);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_connection")]
    private static extern ref SqliteConnection ConnectionOf(WriteConnection writes);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_callbacks")]
    private static extern ref StoreCallbacks? CallbacksOf(StorageThread storage);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern bool TryBorrow(StorageThread storage);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern void GiveBack(StorageThread storage);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_damage")]
    private static extern ref DamageLatch DamageOf(DatabaseWriter store);

    private bool IsIdle()
    {
        if (!TryBorrow(Storage))
        {
            return CallbacksOf(Storage) is null;
        }

        var isPaused = !Store.Flow.AdmitsMaintenance;
        GiveBack(Storage);
        return !isPaused;
    }

    /// <summary>The next entry, as a leader on this store would write it.</summary>
    private Entry Next(Command command, long? timestamp)
    {
        _last++;
        var payload = CommandCodec.Encode(command, Store.HashesKeys);
        return Entry.Create(new(new(1), _last), EntryKind.Command, timestamp ?? _last, payload);
    }

    private void Keep(Input input)
    {
        switch (input)
        {
            case IoMeasured disk:
                _disk = disk;
                break;
            case Protocol.Saved(var through):
                _saved.AddRange(_asked.TakeWhile(ticket => ticket <= through));
                _asked.RemoveAll(ticket => ticket <= through);
                break;
            case LogBounds bounds:
                _bounds.Add(bounds);
                break;
            case DiskSpace(var low):
                _space.Add(low);
                break;
            case OutOfSpace(var isOut):
                _isOutOfSpace = isOut;
                break;
            case StateDamaged(var why):
                _damage.Add(why);
                break;
            default:
                throw new InvalidOperationException($"A store does not report {input}.");
        }
    }

    private bool ThrowFailure() => Failure is null ? true : throw new InvalidOperationException("the store failed", Failure);

    private T Locked<T>(Func<T> read)
    {
        lock (_gate)
        {
            return read();
        }
    }

    private void Locked(Action write)
    {
        lock (_gate)
        {
            write();
        }
    }
}
