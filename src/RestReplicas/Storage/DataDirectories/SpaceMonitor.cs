using RestReplicas.Storage.Log;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Snapshots;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.DataDirectories;

/// <summary>How much space the disk has (PROTOCOL.md, Disks that fail). The levels are in order.</summary>
internal enum SpaceLevel
{
    Normal,

    /// <summary>Less than twice the reserve is free. The history is removed.</summary>
    Short,

    /// <summary>The reserve is released, or less than its size is free even without the history. The rest is for the log.</summary>
    Low,

    /// <summary>A commit has found no space. The reserve stays released until a commit succeeds.</summary>
    Full,
}

/// <summary>
/// Measures the free space every second, and says which work may run now. Work that has found no space pauses, and then tries again. Can be
/// used from any thread; only the thread that has the write connection records results.
/// </summary>
internal sealed partial class SpaceMonitor(DataDirectory directory, StorageOptions options, ILogger log) : IDisposable
{
    private const int PauseMilliseconds = 1000;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _checking = new();
    private readonly Func<FreeSpace> _measure = directory.Copies.CreateGauge();
    private readonly SpaceReserve _reserve = new(directory.Root, options.Reserve, log);
    private readonly HistoryRoom _historyRoom = new(options);

    /// <summary>For each kind of work whose last attempt found no space, the time when it may try again; 0 for the others.</summary>
    private readonly long[] _pausedUntil = new long[Enum.GetValues<StorageWork>().Length];
    private Func<(DatabaseSize Database, long History)>? _readSizes;
    private Action<SpaceReading>? _measured;
    private volatile SpaceLevel _measuredLevel;
    private volatile bool _isRoomForCopiesScarce;
    private long _measuredFreeBytes;
    private Timer? _timer;

    public SpaceLevel Level => FoundNoSpace(StorageWork.Commit) ? SpaceLevel.Full : _measuredLevel;

    /// <summary>The free space on the disk; 0 if it is not measured.</summary>
    public long FreeBytes => Volatile.Read(ref _measuredFreeBytes);

    /// <summary>Whether some work has found no space, so that it becomes due again by time alone.</summary>
    public bool HasPausedWork => _pausedUntil.AsSpan().ContainsAnyExcept(0);

    /// <summary>Whether a copy of a database is being made, received or checked.</summary>
    public bool HasCopies => directory.Copies.Count > 0;

    /// <summary>Whether the next backup or snapshot will soon not fit, or does not.</summary>
    public bool IsRoomForCopiesScarce => _isRoomForCopiesScarce;

    /// <summary>The current maximum size of the database in bytes; 0 for no limit. The setting includes a reserve, too.</summary>
    public long DatabaseLimit =>
        options.MaxDatabaseBytes > 0 && _reserve.IsAllocated ? options.MaxDatabaseBytes - options.Reserve : options.MaxDatabaseBytes;

    /// <summary>Whether the work may use the reserve. Index builds may not, because they can wait and the log may need the space.</summary>
    public static bool MayUseReserve(StorageWork work) => work != StorageWork.BuildIndexes;

    public bool MayRun(StorageWork work) =>
        Environment.TickCount64 >= Volatile.Read(ref _pausedUntil[(int)work]) && (Level < SpaceLevel.Low || MayUseReserve(work));

    /// <summary>Whether the last attempt at this work found no space.</summary>
    public bool FoundNoSpace(StorageWork work) => Volatile.Read(ref _pausedUntil[(int)work]) != 0;

    public void RecordAttempt(StorageWork work, bool foundSpace) =>
        Volatile.Write(ref _pausedUntil[(int)work], foundSpace ? 0 : Environment.TickCount64 + PauseMilliseconds);

    /// <summary>Measures now, and then regularly. Without a reserve, nothing is measured.</summary>
    /// <param name="readSizes">Returns the size of the database, and the bytes of it that are history.</param>
    /// <param name="measured">Called with each reading, one at a time.</param>
    public void Watch(Func<(DatabaseSize Database, long History)> readSizes, Action<SpaceReading> measured)
    {
        if (options.Reserve > 0)
        {
            _readSizes = readSizes;
            _measured = measured;
            Check();
            _timer = new(_ => Check(), null, CheckInterval, CheckInterval);
        }
    }

    /// <summary>Returns the free space that temporary files can take without making the disk short; 0 if it is unknown.</summary>
    public long MeasureSpareBytes()
    {
        try
        {
            return _measure().Unclaimed - (2 * options.Reserve);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    /// <summary>Returns the time and space left for running copies; null unless a copy keeps the WAL from restarting.</summary>
    public CopyOutlook? MeasureCopies() => directory.Copies.HoldWalFor is { } time ? new(time, WalRoom: MeasureSpareBytes()) : null;

    /// <summary>Releases the reserve after a write has found no space. Returns true if the write should be repeated.</summary>
    public bool ReleaseReserve()
    {
        lock (_checking)
        {
            var wasAllocated = _reserve.IsAllocated;
            var mayHaveSpace = _reserve.Release();
            if (wasAllocated)
            {
                Check();
            }

            return mayHaveSpace;
        }
    }

    public void Dispose()
    {
        if (_timer is { } timer)
        {
            using var done = new ManualResetEvent(false);
            timer.Dispose(done);
            done.WaitOne();
        }
    }

    private void Check()
    {
        try
        {
            if (_readSizes?.Invoke() is var (database, history))
            {
                lock (_checking)
                {
                    Measure(database, history);
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SqliteException)
        {
            SpaceReserve.LogUnknown(log, directory.Root, e);
        }
    }

    private void Measure(DatabaseSize database, long history)
    {
        var space = _measure();
        var freeOnDisk = space.Bytes;
        Volatile.Write(ref _measuredFreeBytes, freeOnDisk);
        var belowLimit = options.MaxDatabaseBytes == 0 ? long.MaxValue : options.MaxDatabaseBytes - database.Used;

        // Do not restore the reserve while the disk is full, because a waiting commit needs that space.
        _reserve.Check(mayRestore: Level != SpaceLevel.Full && Math.Min(freeOnDisk, belowLimit) >= 2 * options.Reserve);

        var level = LevelWith(free: Math.Min(freeOnDisk + database.Unused, belowLimit), history);
        var isLow = level == SpaceLevel.Low;
        var hasLowChanged = isLow != (_measuredLevel == SpaceLevel.Low);
        _measuredLevel = level;
        if (hasLowChanged)
        {
            LogLow(log, directory.Root, isLow ? "low" : "sufficient again");
        }

        MeasureRoomForCopies(freeOnDisk, copyBytes: database.Used - history);
        var spare = Math.Min(space.Unclaimed + database.Unused, belowLimit) - (2 * options.Reserve);
        var historyRoom = _historyRoom.Measure(database, history, freeOnDisk);
        _measured!(new SpaceReading(level, hasLowChanged, historyRoom, new LogSpace(database.Used, spare)));
    }

    /// <summary>
    /// Checks whether a copy would fit. The last result stays while a copy is on the disk, because that copy already uses the space.
    /// </summary>
    private void MeasureRoomForCopies(long freeOnDisk, long copyBytes)
    {
        var isScarce = freeOnDisk - (2 * options.Reserve) < options.RoomForCopies * copyBytes;
        if (!isScarce || !(HasCopies || OwnNames.CopiesIn(directory.Snapshots).Count > 0))
        {
            _isRoomForCopiesScarce = isScarce;
        }
    }

    private SpaceLevel LevelWith(long free, long history)
    {
        if (!_reserve.IsAllocated || free + history < options.Reserve)
        {
            return SpaceLevel.Low;
        }

        return free < 2 * options.Reserve ? SpaceLevel.Short : SpaceLevel.Normal;
    }

    [LoggerMessage(LogLevel.Warning, "Free space on the disk of '{Directory}' is {State}")]
    private static partial void LogLow(ILogger log, string directory, string state);
}

/// <summary>One measurement of the free space.</summary>
/// <param name="Level">Never <see cref="SpaceLevel.Full"/>, which only a commit finds out.</param>
/// <param name="HasLowChanged">Whether the level has become, or has ceased to be, <see cref="SpaceLevel.Low"/>.</param>
/// <param name="HistoryRoom">The maximum size of the history in bytes.</param>
internal readonly record struct SpaceReading(SpaceLevel Level, bool HasLowChanged, long HistoryRoom, LogSpace LogSpace);
