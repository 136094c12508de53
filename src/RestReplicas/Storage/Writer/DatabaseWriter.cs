using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Writer;

/// <summary>
/// A node's database while it is open for writing, also called the store. It connects the parts that write to it, and
/// <see cref="StorageThread"/> runs them. Public members other than <see cref="Dispose"/> can be used from any thread.
/// </summary>
public sealed partial class DatabaseWriter : IDisposable
{
    private readonly DataDirectory _directory;
    private readonly TimeProvider _time;
    private readonly Action _wake;
    private readonly SpaceMonitor _disk;
    private readonly StateMachine _state;
    private readonly LogStore _log;
    private readonly DamageLatch _damage;
    private readonly ReadConnectionPool _readers;
    private readonly LogTrimming _trimming;
    private readonly StateChecker _checker;
    private StoreCallbacks _callbacks = null!; // until Begin
    private LogBounds? _measuredBounds;

    /// <summary>Creates the parts that can refuse the file first, and the parts with threads or handles last.</summary>
    private DatabaseWriter(StoreSetup setup, SqliteConnection connection, SpaceMonitor disk, Action wake)
    {
        var (directory, options, _, logger) = setup;
        var time = setup.TransactionTime;
        _directory = directory;
        _time = time;
        _wake = wake;
        _disk = disk;
        _state = new(connection, options.History);
        _log = new(connection, options, _state.LastIndex, directory.RolledBack, logger);
        StartState = StoreLoader.Read(connection) with { Damaged = PublishOpenedState() ?? directory.Damage };
        if (StartState.Configurations is [.., { Configuration.Voters.Count: 1 }])
        {
            // Skip a damaged entry, and log it. No other voter could repair the state, so the node would never serve its intact documents
            // again.
            _state.Keys.EntrySkipped = index => LogKeyUnknown(logger, index);
        }

        _damage = new(damage => _callbacks.Report(damage));
        Connection = new(connection, setup, disk, new WriterCaches(_log.Reload, ReloadState, _damage.Report), wake);
        Flow = new(this, Connection.Checkpointer, setup.Time);
        _readers = new(directory, options.PooledReaders);
        Log = new(_readers);
        Repairs = new(Connection, directory, _log, _state, _damage, logger, wake);
        _trimming = new(Connection, disk, _log, _state, time);
        var historyTrimming = new HistoryTrimming(Connection, _state.History, time);
        Maintenance = new(disk, Flow, _damage, Repairs, _trimming, historyTrimming, new IndexBuilding(Connection, _state.Indexes, time));
        _checker = new(directory.Database, options.CheckBytesPerSecond, _damage.Report, Repairs.RebuildIndex, logger)
        {
            IsDiskLimit = () => Flow.Gauge.IsLimit,
            CanOpen = () => directory.Files.FindLost() is null,
        };
        _state.Indexes.RoomForRuns = disk.MeasureSpareBytes;
        _state.Attach(_checker.Changes);
    }

    /// <summary>The log, term and vote that the file held when it was opened.</summary>
    public StartState StartState { get; }

    public LogReader Log { get; }

    /// <summary>Whether entries need only the hash of a key.</summary>
    public bool HashesKeys => _state.Keys.AreInMemory;

    internal Repairs Repairs { get; }

    internal WriteConnection Connection { get; }

    internal FlowControl Flow { get; }

    internal Maintenance Maintenance { get; }

    /// <inheritdoc cref="SpaceMonitor.HasPausedWork"/>
    internal bool HasPausedWork => _disk.HasPausedWork;

    /// <inheritdoc cref="SpaceMonitor.IsRoomForCopiesScarce"/>
    internal bool IsRoomForCopiesScarce => _disk.IsRoomForCopiesScarce;

    internal bool IsDiskFull => _disk.Level == SpaceLevel.Full;

    /// <summary>Whether a request with this key was applied, as far as keys are remembered.</summary>
    public bool Knows(IdempotencyKey key) => _state.Keys.Knows(key);

    /// <inheritdoc cref="IdempotencyKeys.IsExpiredByClockSkew"/>
    public bool IsExpiredByClockSkew(IdempotencyKey key) => _state.Keys.IsExpiredByClockSkew(key);

    /// <inheritdoc cref="LogTrimming.KeepAfter"/>
    public void KeepAfter(long index)
    {
        _trimming.KeepAfter(index);
        _wake();
    }

    /// <summary>Requests, without waiting, to remove entries up to this index and their outcomes, once they are applied.</summary>
    public void Trim(long through)
    {
        _trimming.Request(through);
        _wake();
    }

    /// <summary>Starts to watch the disk and to check the state. Returns the part that saves and applies.</summary>
    internal Committer Begin(StoreCallbacks callbacks)
    {
        _callbacks = callbacks;
        _disk.Watch(ReadSizes, OnDiskMeasured);
        callbacks.Report(_log.Bounds);
        Repairs.CheckKeys();
        if (StartState.Damaged is null)
        {
            _checker.Start();
        }

        var applier = new EntryApplier(_log, _state, _directory.States, _damage, callbacks, _time);
        return new Committer(Connection, _disk, Flow, _log, applier, _damage, callbacks);
    }

    /// <summary>Only <see cref="StorageThread"/> closes a store. That waits for the disk, even if it hangs.</summary>
    public void Dispose()
    {
        Repairs.Close();
        _directory.States.Cache.Clear(); // another generation may be current before the next store opens
        _disk.Dispose();
        _checker.Dispose();
        _readers.Dispose();
        _state.Indexes.Reset();
        _log.Dispose();
        _directory.Files.StopWatching();
        Connection.Dispose();
    }

    private void ReloadState()
    {
        _directory.States.Publish(_directory.States.Current);
        _state.Load();
    }

    private (DatabaseSize Database, long History) ReadSizes() =>
        (_readers.Use(reader => DatabaseSize.Of(reader.Connection)), _state.History.Bytes);

    private void OnDiskMeasured(SpaceReading reading)
    {
        _state.History.IsShort = reading.Level >= SpaceLevel.Short;
        _state.History.Room = reading.HistoryRoom;
        _log.SetSpace(reading.LogSpace);
        if (_log.Bounds is var bounds && bounds != _measuredBounds)
        {
            _measuredBounds = bounds;
            _callbacks.Report(bounds);
        }

        if (reading.HasLowChanged)
        {
            _callbacks.Report(new DiskSpace(reading.Level == SpaceLevel.Low));
        }

        _wake();
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The log entry at index {Index} is damaged. Its write is stored, but a retry of it would be executed again.")]
    private static partial void LogKeyUnknown(ILogger logger, long index);
}
