using static SQLitePCL.raw;

namespace RestReplicas.Storage.Disk;

/// <summary>
/// Limits the size of the WAL with almost no delay for commits. A background thread copies the WAL to the database file.
/// Then the writer thread copies the few pages written meanwhile, so that the WAL can restart. The writer waits for the
/// background thread only if the WAL exceeds <see cref="StorageOptions.MaxWalBytes"/>. If queries still read the WAL, the
/// <see cref="ReaderGate"/> stays closed until they have ended, and the background thread has copied what they held back.
/// </summary>
internal sealed class WalCheckpointer : IDisposable
{
    /// <summary>
    /// The number of rounds in which the background thread copies the WAL to the database file. Each round leaves only the pages that were
    /// written during it. The writer thread, which keeps clients waiting while it copies, then has only a few pages left to copy.
    /// </summary>
    private const int Rounds = 3;

    private readonly SqliteConnection _writer;
    private readonly SqliteConnection _background;
    private readonly CountedWrites _countedWrites;
    private readonly Thread _thread;
    private readonly SemaphoreSlim _requested = new(0);
    private readonly SemaphoreSlim _done = new(0);
    private readonly long _startPages;
    private readonly long _maxPages;
    private readonly ReaderGate _readers;
    private readonly Action _wakeWriter;
    private bool _running;
    private bool _waitsForReaders;
    private volatile bool _stopping;
    private readonly FilePreallocation _preallocation;
    private readonly Action _onDiskFull;
    private volatile SqliteException? _failure;
    private int _pagesAtBegin;
    private long _next;

    /// <param name="full">Called on the writer thread to free space if the file cannot grow.</param>
    /// <param name="wakeWriter">Called on any thread when <see cref="IsDue"/> may have become true without a commit.</param>
    public WalCheckpointer(
        string file,
        SqliteConnection writer,
        StorageOptions options,
        FilePreallocation preallocation,
        ReaderGate readers,
        Action full,
        Action wakeWriter)
    {
        _readers = readers;
        _wakeWriter = wakeWriter;
        _preallocation = preallocation;
        _onDiskFull = full;
        using var size = new SqliteStatement(writer, "PRAGMA page_size");
        size.Step();
        var pageSize = size.Long(0);
        _startPages = options.CheckpointBytes / pageSize;
        _maxPages = options.MaxWalBytes / pageSize;
        _writer = writer;
        _pagesAtBegin = PagesWritten();
        _next = _startPages;
        _background = SqliteConnections.OpenWriter(file, create: false);
        _countedWrites = new(_background, Steps);
        _thread = new(Run) { IsBackground = true, Name = "checkpoint" };
        _thread.Start();
    }

    /// <summary>The progress of the background thread, for which the writer may be waiting.</summary>
    public StepCounter Steps { get; } = new();

    /// <summary>Whether <see cref="AfterCommit"/> has something to do. Only the user of the writer's connection may ask.</summary>
    public bool IsDue => _running ? _done.CurrentCount > 0 || PagesInWal() >= _maxPages : CanStart;

    private bool CanStart => _waitsForReaders ? _readers.IsEmpty : PagesInWal() >= _next;

    /// <summary>Ends long queries if the WAL must not grow further. The user of the writer's connection calls it at each commit.</summary>
    public void LimitGrowth(bool isDiskLow)
    {
        if (isDiskLow || (_waitsForReaders && PagesInWal() >= _maxPages))
        {
            _readers.EndLongQueries();
        }
    }

    /// <summary>
    /// Starts a checkpoint if the WAL is large enough, or finishes one. Must be called on the writer thread, outside transactions. Throws
    /// errors of the background thread.
    /// </summary>
    public void AfterCommit()
    {
        var pages = PagesInWal();
        if (_running)
        {
            var timeout = pages < _maxPages ? TimeSpan.Zero : Timeout.InfiniteTimeSpan;
            if (_done.Wait(timeout))
            {
                _running = false;
                _waitsForReaders = !_readers.Close(_wakeWriter);
                if (!_waitsForReaders)
                {
                    Finish(SQLITE_CHECKPOINT_RESTART);
                }
            }
        }
        else if (CanStart)
        {
            _running = true;
            _requested.Release();
        }
    }

    /// <summary>Gives the space of the WAL back to the disk, unless readers need it. Runs on the writer thread.</summary>
    public void Truncate()
    {
        _readers.EndLongQueries();
        if (_running)
        {
            _done.Wait();
            _running = false;
        }

        Finish(SQLITE_CHECKPOINT_TRUNCATE);
    }

    public void Dispose()
    {
        _stopping = true;
        _requested.Release();
        _thread.Join();
        _readers.EndLongQueries(); // a store that opens this file again needs the whole WAL
        _readers.Open();
        _countedWrites.Dispose();
        _background.Dispose();
        _requested.Dispose();
        _done.Dispose();
    }

    /// <summary>
    /// Copies the WAL to the file and restarts the WAL. False if readers still need it: then <paramref name="pages"/> remain.
    /// </summary>
    public static bool Checkpoint(SqliteConnection connection, int mode, out int pages)
    {
        var result = sqlite3_wal_checkpoint_v2(connection.Handle, "main", mode, out pages, out _);
        if (result is SQLITE_OK or SQLITE_BUSY)
        {
            return result == SQLITE_OK;
        }

        throw DiskErrors.CheckpointFailure(connection.Handle!, result);
    }

    /// <summary>Copies the whole WAL to the database file, so that the file is complete without it.</summary>
    public static void CheckpointFully(SqliteConnection connection)
    {
        if (!Checkpoint(connection, SQLITE_CHECKPOINT_TRUNCATE, out _))
        {
            throw new IOException("It is locked by another reader.");
        }
    }

    private void Finish(int mode)
    {
        var restarted = false;
        var pages = PagesInWal();
        try
        {
            if (_failure is { } failure)
            {
                _failure = null;
                throw failure;
            }

            restarted = Checkpoint(_writer, mode, out var left);
            if (left >= 0) // negative if another connection is running a checkpoint
            {
                pages = left;
            }
        }
        catch (SqliteException e) when (DiskErrors.IsFull(e))
        {
            // No data is lost, because commits stay in the WAL. The next checkpoint tries again.
            _onDiskFull();
        }
        catch (SqliteException e)
        {
            throw new IOException($"A checkpoint failed: {e.Message}", e);
        }
        finally
        {
            _waitsForReaders = false;
            _readers.Open();
        }

        _preallocation.Reset();
        _pagesAtBegin = unchecked(PagesWritten() - (restarted ? 0 : pages));

        // If a reader blocks the restart, wait for more pages, so that not every commit tries again.
        _next = restarted ? _startPages : pages + (_startPages / 4);
    }

    private void Run()
    {
        LowPriorityThread.Become();
        while (true)
        {
            _requested.Wait();
            if (_stopping)
            {
                return;
            }

            try
            {
                for (var round = 0; round < Rounds && !_stopping; round++)
                {
                    Checkpoint(_background, SQLITE_CHECKPOINT_PASSIVE, out _);
                    _preallocation.Restore();
                    _preallocation.WriteBack(Steps);
                }
            }
            catch (SqliteException e)
            {
                _failure = e;
            }

            _done.Release();
            _wakeWriter();
        }
    }

    /// <summary>SQLite's counter wraps at 2^31, after a week of heavy writing, so the difference is taken modulo 2^31.</summary>
    private int PagesInWal() => unchecked(PagesWritten() - _pagesAtBegin) & int.MaxValue;

    private int PagesWritten()
    {
        // SQLITE_DBSTATUS_CACHE_WRITE: pages that this connection wrote, which in WAL mode is the growth of the WAL.
        const int cacheWrite = 9;
        _ = sqlite3_db_status(_writer.Handle, cacheWrite, out var pages, out _, 0);
        return pages;
    }
}
