using Microsoft.Win32.SafeHandles;
using RestReplicas.Storage.Disk;

namespace RestReplicas.Storage.DataDirectories;

/// <summary>
/// Reserves disk space for votes, configurations, deletes and trimming (PROTOCOL.md, Disks that fail). It is an allocated file, which the
/// writer thread deletes when the disk is full. <see cref="StorageOptions.MaxDatabaseBytes"/> has a reserve of the same size. Storage is
/// low while this file is missing, or while the free space beside it is smaller than the file.
/// </summary>
internal sealed partial class DiskReserve : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly string _root;
    private readonly Func<long> _freeBytes;
    private readonly string _file;
    private readonly long _bytes;
    private readonly long _maxDatabaseBytes;
    private readonly HistoryRoom _historyRoom;
    private readonly ILogger _log;
    private readonly Lock _lock = new();
    private Func<(long Used, long History, long Free)> _database = () => default;
    private Action<bool>? _low;
    private Action<bool, long>? _limitHistory;
    private Timer? _timer;
    private bool _isAllocated;
    private bool _wasLow;
    private bool _triedToRestore;

    public DiskReserve(DataDirectory directory, StorageOptions options, ILogger log)
    {
        _root = directory.Root;
        _freeBytes = directory.FreeBytes;
        _file = Path.Combine(directory.Root, "reserve");
        _log = log;
        _bytes = options.Reserve;
        _maxDatabaseBytes = options.MaxDatabaseBytes;
        _historyRoom = new(options);
        _isAllocated = Allocate(_bytes);
    }

    /// <summary>The current maximum size of the database, in bytes; 0 for no limit.</summary>
    public long DatabaseLimit
    {
        get
        {
            if (_maxDatabaseBytes == 0)
            {
                return 0;
            }

            return Volatile.Read(ref _isAllocated) ? _maxDatabaseBytes - _bytes : _maxDatabaseBytes;
        }
    }

    /// <summary>Whether a released reserve is not restored, because a transaction needs more space than there is beside it.</summary>
    public bool StaysReleased
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>
    /// Checks immediately, and then regularly, whether storage is low, and calls <paramref name="low"/> when that changes. Before the first
    /// check, storage counts as sufficient.
    /// </summary>
    /// <param name="database">
    /// Returns the bytes that the database uses, the part of them that is history, and the free bytes in its file. History counts as free
    /// space.
    /// </param>
    /// <param name="limitHistory">
    /// Called at each check, with true if history must be removed so that storage does not become low, and with its
    /// <see cref="HistoryRoom"/>.
    /// </param>
    public void Watch(Func<(long Used, long History, long Free)> database, Action<bool> low, Action<bool, long> limitHistory)
    {
        _database = database;
        _low = low;
        _limitHistory = limitHistory;
        _wasLow = false;
        Check();
        _timer = new(_ => Check(), null, CheckInterval, CheckInterval);
    }

    /// <summary>
    /// Called after a write failed on a full disk. Returns true if the write should be repeated, because there may be space now.
    /// </summary>
    public bool Release()
    {
        lock (_lock)
        {
            if (_bytes == 0 || !_isAllocated)
            {
                // This write may have failed only because an attempt to restore the reserve took the space for a moment.
                var tried = _triedToRestore;
                _triedToRestore = false;
                return tried;
            }

            File.Delete(_file);
            Volatile.Write(ref _isAllocated, false);
            LogReleased(_log, _root);
        }

        Check();
        return true;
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
        if (_bytes == 0)
        {
            return;
        }

        try
        {
            var (used, history, unused) = _database();
            lock (_lock)
            {
                var freeOnDisk = _freeBytes();
                var belowLimit = _maxDatabaseBytes == 0 ? long.MaxValue : _maxDatabaseBytes - used;
                var mayRestore = !StaysReleased && Math.Min(freeOnDisk, belowLimit) >= 2 * _bytes;
                if (_isAllocated)
                {
                    _isAllocated = File.Exists(_file);
                }
                else if (mayRestore)
                {
                    _isAllocated = Allocate(2 * _bytes);
                }

                var free = Math.Min(freeOnDisk + unused, belowLimit);
                var isShort = !_isAllocated || free < 2 * _bytes;
                _limitHistory?.Invoke(isShort, _historyRoom.Measure(new DatabaseSize(used, unused), history, freeOnDisk));
                Notify(low: !_isAllocated || free + history < _bytes);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or Microsoft.Data.Sqlite.SqliteException)
        {
            LogUnknown(_log, _root, e);
        }
    }

    private void Notify(bool low)
    {
        if (low != _wasLow)
        {
            _wasLow = low;
            LogLow(_log, _root, low ? "low" : "sufficient again");
            _low?.Invoke(low);
        }
    }

    /// <summary>Allocates the reserve. Returns false if there is not enough space; then no file is left.</summary>
    /// <param name="bytesNeeded">
    /// Bytes that must be free. They are allocated for a moment, because there is no other way to see a quota.
    /// </param>
    private bool Allocate(long bytesNeeded)
    {
        if (_bytes == 0 || (File.Exists(_file) && new FileInfo(_file).Length == _bytes))
        {
            return true;
        }

        try
        {
            using (var handle = File.OpenHandle(_file, FileMode.Create, FileAccess.Write))
            {
                if (AllocateBlocks(handle, bytesNeeded))
                {
                    RandomAccess.SetLength(handle, _bytes);
                    return true;
                }
            }

            File.Delete(_file);
            _triedToRestore = true;
        }
        catch (IOException e)
        {
            LogUnknown(_log, _root, e);
        }

        return false;
    }

    /// <summary>Allocates blocks. Setting only the length would create a sparse file, which reserves nothing.</summary>
    private static bool AllocateBlocks(SafeFileHandle file, long bytes)
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
        {
            // NTFS allocates the full length unless a file is sparse. macOS has no posix_fallocate, and on 32-bit Linux it has another
            // name.
            RandomAccess.SetLength(file, bytes);
            return true;
        }

        return IsNoLackOfSpace(PosixFAllocate(file, 0, bytes));
    }

    /// <summary>
    /// Whether space was allocated, or the file system cannot allocate any (EINVAL, ENOSYS and EOPNOTSUPP). musl returns these errors;
    /// glibc writes to every block instead. Such a disk has no reserve, but does not count as full.
    /// </summary>
    internal static bool IsNoLackOfSpace(int error) => error is 0 or 22 or 38 or 95;

    [DllImport("libc", EntryPoint = "posix_fallocate")]
    private static extern int PosixFAllocate(SafeFileHandle file, long offset, long length);

    [LoggerMessage(LogLevel.Error, "The disk of '{Directory}' is full: the reserve is released")]
    private static partial void LogReleased(ILogger log, string directory);

    [LoggerMessage(LogLevel.Warning, "Free space on the disk of '{Directory}' is {State}")]
    private static partial void LogLow(ILogger log, string directory, string state);

    [LoggerMessage(LogLevel.Warning, "The free space on the disk of '{Directory}' could not be determined")]
    private static partial void LogUnknown(ILogger log, string directory, Exception cause);
}
