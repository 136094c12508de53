using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Sqlite;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Checkpoints;

/// <summary>Copies the WAL with SQLite's checkpoints. Rounds have a thread and a connection of their own.</summary>
internal sealed class WalCopier : IWalCopier
{
    /// <summary>The interval of rounds while readers keep the checkpoint from copying.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(20);

    private readonly SqliteConnection _writer;
    private readonly SqliteConnection _connection;
    private readonly FilePreallocation _preallocation;
    private readonly IoBrake _brake;
    private readonly Action _whenDone;
    private readonly PacedWrites _writes;
    private readonly Thread _thread;
    private readonly SemaphoreSlim _requested = new(0);
    private readonly SemaphoreSlim _done = new(0);
    private CheckpointRound _result;
    private bool _isRetry;
    private volatile bool _isStopping;

    /// <param name="whenDone">Called on the rounds' thread after each round.</param>
    public WalCopier(string file, SqliteConnection writer, FilePreallocation preallocation, IoBrake brake, Action whenDone)
    {
        _writer = writer;
        _brake = brake;
        _preallocation = preallocation;
        _whenDone = whenDone;
        _connection = SqliteConnections.OpenWriter(file, create: false);
        _writes = new(_connection, preallocation.Handle, brake);
        _thread = new(Run) { IsBackground = true, Name = "checkpoint" };
        _thread.Start();
    }

    public double Operations => _writes.Operations;

    public bool IsDone => _done.CurrentCount > 0;

    /// <summary>
    /// Copies the WAL to the file. False if another checkpoint runs, or if readers prevent the restart that the mode asks for.
    /// </summary>
    /// <param name="copied">See <see cref="CheckpointRound.Copied"/>.</param>
    public static bool Checkpoint(SqliteConnection connection, int mode, out int copied) => Checkpoint(connection, mode, out copied, out _);

    /// <summary>Also returns the number of all frames in the WAL.</summary>
    public static bool Checkpoint(SqliteConnection connection, int mode, out int copied, out int frames)
    {
        var result = sqlite3_wal_checkpoint_v2(connection.Handle, "main", mode, out frames, out copied);
        if (result is SQLITE_OK or SQLITE_BUSY)
        {
            return result == SQLITE_OK;
        }

        throw StorageErrors.CheckpointFailure(connection.Handle!, result);
    }

    /// <summary>Copies the whole WAL to the database file, so that the file is complete without it.</summary>
    public static void CheckpointFully(SqliteConnection connection)
    {
        if (!Checkpoint(connection, SQLITE_CHECKPOINT_TRUNCATE, out _))
        {
            throw new IOException("It is locked by another reader.");
        }
    }

    public void BeginCheckpoint(long maxWalBytes) => _writer.Run($"PRAGMA journal_size_limit = {maxWalBytes}");

    public void BeginRound(bool isRetry)
    {
        _isRetry = isRetry;
        _requested.Release();
    }

    public CheckpointRound EndRound()
    {
        _done.Wait();
        return _result;
    }

    public bool CopyRest(bool truncates) => Checkpoint(_writer, truncates ? SQLITE_CHECKPOINT_TRUNCATE : SQLITE_CHECKPOINT_RESTART, out _);

    public void EndCheckpoint() => _preallocation.Reset();

    public void Dispose()
    {
        _isStopping = true;
        _requested.Release();
        _thread.Join();
        _writes.Dispose();
        _connection.Dispose();
        _requested.Dispose();
        _done.Dispose();
    }

    private void Run()
    {
        LowPriorityThread.Become();
        for (_requested.Wait(); !_isStopping; _requested.Wait())
        {
            if (_isRetry)
            {
                Thread.Sleep(RetryPause);
            }

            _brake.BeginRound();
            _result = Copy();
            _done.Release();
            _whenDone();
        }
    }

    private CheckpointRound Copy()
    {
        try
        {
            Checkpoint(_connection, SQLITE_CHECKPOINT_PASSIVE, out var copied);
            _preallocation.Restore();
            _writes.EndPart();
            return new(copied, Failure: null);
        }
        catch (SqliteException e)
        {
            return new(Copied: -1, e);
        }
        catch (IOException e)
        {
            // The kernel may have dropped pages, so even a lack of space counts as a failed sync.
            return new(Copied: -1, new SqliteException(e.Message, SQLITE_IOERR, SQLITE_IOERR_FSYNC));
        }
    }
}
