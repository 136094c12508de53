using Dapper;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Writer;

/// <summary>
/// The only connection that writes to a node's database, and the thread that uses it. Callers request saves and applies
/// without waiting; callbacks report when these are done.
/// </summary>
[LogCategory("RestReplicas.Storage.DatabaseWriter")]
public sealed partial class DatabaseWriter : IDisposable
{
    private readonly DataDirectory _directory;
    private readonly TimeProvider _time;
    private readonly ILogger<DatabaseWriter> _logger;
    private readonly SqliteConnection _connection;
    private readonly WriteConnection _writes;
    private readonly LogStore _log;
    private readonly StateMachine _stateMachine;
    private readonly ReadConnectionPool _readers;
    private readonly StateChecker _stateChecker;
    private readonly DiskState _disk;
    private readonly DamageLatch _damage;
    private readonly LogTrimming _trimming;
    private readonly Maintenance _maintenance;
    private bool _disposed;

    private DatabaseWriter(
        DataDirectory directory,
        StorageOptions options,
        TimeProvider time,
        ILogger<DatabaseWriter> logger,
        SqliteConnection connection,
        DiskState disk)
    {
        _disk = disk;
        _directory = directory;
        _time = time;
        _logger = logger;
        _connection = connection;
        _stateMachine = new(connection, options.History);
        _readers = new(directory, options.PooledReaders);
        Log = new(_readers);
        _log = new(connection, options, _stateMachine.LastIndex, directory.RolledBack, logger);
        _damage = new(damage => _callbacks.Report(damage));
        _writes = new(connection, directory, options, disk, new(_log.Reload, ReloadState, _damage.Report), () => Wake(() => { }));
        _trimming = new(_writes, disk, _log, _stateMachine, time);
        Repairs = new(_writes, directory, _log, _stateMachine, _damage, logger, () => Wake(() => { }));
        _maintenance = new(
            disk,
            _damage,
            Repairs,
            _trimming,
            new HistoryTrimming(_writes, _stateMachine.History, time),
            new IndexBuilding(_writes, _stateMachine.Indexes, time));
        Repairs.CheckKeys();
        _stateChecker = new(directory.Database, options.CheckBytesPerSecond, _damage.Report, Repairs.RebuildIndex, logger);
        _stateMachine.Attach(_stateChecker.Changes);
    }

    public LogReader Log { get; }

    internal Repairs Repairs { get; }

    /// <inheritdoc cref="LogTrimming.KeepAfter"/>
    public void KeepAfter(long index) => Wake(() => _trimming.KeepAfter(index));

    /// <summary>
    /// Requests, without waiting, to remove entries up to this index and their outcomes, once they are applied. Their terms stay.
    /// </summary>
    public void Trim(long through) => Wake(() => _trimming.Request(through));

    /// <summary>Whether a request with this key was applied, as far as keys are remembered. Can be called from any thread.</summary>
    public bool Knows(IdempotencyKey key) => _stateMachine.Keys.Knows(key);

    /// <inheritdoc cref="IdempotencyKeys.OnlySeemsForgotten"/>
    public bool OnlySeemsForgotten(IdempotencyKey key) => _stateMachine.Keys.OnlySeemsForgotten(key);

    /// <summary>Whether entries need only the hash of a key. Can be called from any thread.</summary>
    public bool HashesKeys => _stateMachine.Keys.AreInMemory;

    /// <summary>
    /// Opens the database. Starts with a full checkpoint, so that all data is known to be synced (PROTOCOL.md, Disks that
    /// fail). Throws <see cref="StartupException"/> if that fails.
    /// </summary>
    public static DatabaseWriter Open(DataDirectory directory, StorageOptions options, TimeProvider time, ILogger<DatabaseWriter> log)
    {
        SqliteConnection? connection = null;
        DiskState? disk = null;
        try
        {
            disk = new(directory, options, log);
            connection = SqliteConnections.OpenWriter(directory.Database, create: false);
            try
            {
                CheckpointAtStart(connection);
            }
            catch (SqliteException e) when (DiskErrors.IsFull(e))
            {
                // The file has preallocated space for the content of the WAL, so a checkpoint works on a full disk, and
                // frees space.
                disk.ReleaseReserve();
                WalCheckpointer.CheckpointFully(connection);
                CheckpointAtStart(connection);
            }

            // Only the end of a checkpoint waits for readers. Saves are delayed meanwhile, so limit the wait.
            connection.Run("PRAGMA busy_timeout = 20");
            return new(directory, options, time, log, connection, disk);
        }
        catch (Exception e)
        {
            // The cause is read from the connection, so the connection must still be open.
            var isStorageError = e is SqliteException or IOException;
            var refusal = isStorageError ? DamageEvidence.Refusal(directory.Database, e, connection?.Handle) : null;
            connection?.Dispose();
            disk?.Dispose();
            if (refusal is not null)
            {
                throw refusal;
            }

            throw;
        }
    }

    /// <summary>
    /// Reads the state that the node starts from. Must be called before <see cref="Start"/>. Throws <see cref="DamagedDiskException"/>, and
    /// closes the file, if a part of the log that is still needed is damaged.
    /// </summary>
    /// <param name="founds">True if the node bootstraps a cluster: the disk is then no longer marked as a replacement.</param>
    public StartState Load(bool founds = false)
    {
        try
        {
            if (founds)
            {
                NodeRow.Change(_connection, node => node with { Replacement = 0 });
            }

            var start = StoreLoader.Read(_connection);
            if (start.Configurations is [.., { Configuration.Voters.Count: 1 }])
            {
                // No other voter could repair the state, so the node would never serve its intact documents again.
                _stateMachine.Keys.EntrySkipped = index => LogKeyUnknown(_logger, index);
            }

            return start with { Damaged = PublishOpened() ?? _directory.Damage };
        }
        catch (Exception e) when (e is SqliteException or InvalidDataException or DamagedEntryException or JsonException)
        {
            var refusal = DamageEvidence.Refusal(_directory.Database, e, _connection.Handle);
            Dispose();
            throw refusal;
        }
    }

    /// <summary>
    /// Stops after the current transaction. Drops queued saves, which were never reported as durable. Waits even if the disk hangs, and
    /// must not be called from a callback.
    /// </summary>
    public void Dispose()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        StopWriting();
        _directory.States.Cache.Clear(); // another generation may be current before the next store opens
        _disk.Dispose();
        _stateChecker.Dispose();
        _readers.Dispose();
        _writes.Dispose();
    }

    private static void CheckpointAtStart(SqliteConnection connection)
    {
        // This commit writes a page to the WAL, so that the checkpoint syncs the file even after a clean stop.
        connection.Run("UPDATE node SET starts = starts + 1");
        WalCheckpointer.CheckpointFully(connection);
    }

    private (DatabaseSize Database, long History) ReadSizes() =>
        (_readers.Use(reader => DatabaseSize.Of(reader.Connection)), _stateMachine.History.Bytes);

    private void OnDiskMeasured(DiskReading reading)
    {
        _stateMachine.History.IsShort = reading.Level >= DiskLevel.Short;
        _stateMachine.History.Room = reading.HistoryRoom;
        if (reading.HasLowChanged)
        {
            _callbacks.Report(new DiskSpace(reading.Level == DiskLevel.Low));
        }

        Wake(() => { });
    }

    private void ReloadState()
    {
        _directory.States.Publish(_directory.States.Current);
        _stateMachine.Load();
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The log entry at index {Index} is damaged. Its write is stored, but a retry of it would be executed again.")]
    private static partial void LogKeyUnknown(ILogger logger, long index);
}
