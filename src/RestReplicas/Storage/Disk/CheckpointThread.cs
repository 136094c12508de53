using RestReplicas.Storage.Pacing;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Disk;

/// <summary>The result of one round of a checkpoint.</summary>
/// <param name="Copied">The number of frames from the start of the WAL that are in the database file now; -1 if that is unknown.</param>
internal readonly record struct CheckpointRound(long Copied, SqliteException? Failure);

/// <summary>Copies the WAL to the database file while commits go on, one round at a time, with a connection of its own.</summary>
internal sealed class CheckpointThread : IDisposable
{
    /// <summary>The interval of rounds while readers keep the checkpoint from copying.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(20);

    private readonly SqliteConnection _connection;
    private readonly FilePreallocation _preallocation;
    private readonly DiskBrake _brake;
    private readonly Action _whenDone;
    private readonly PacedWrites _writes;
    private readonly Thread _thread;
    private readonly SemaphoreSlim _requested = new(0);
    private readonly SemaphoreSlim _done = new(0);
    private CheckpointRound _result;
    private bool _isRetry;
    private volatile bool _isStopping;

    /// <param name="whenDone">Called on this thread after each round.</param>
    public CheckpointThread(string file, FilePreallocation preallocation, DiskBrake brake, Action whenDone)
    {
        _brake = brake;
        _preallocation = preallocation;
        _whenDone = whenDone;
        _connection = SqliteConnections.OpenWriter(file, create: false);
        _writes = new(_connection, preallocation.Handle, brake);
        _thread = new(Run) { IsBackground = true, Name = "checkpoint" };
        _thread.Start();
    }

    /// <inheritdoc cref="PacedWrites.Operations"/>
    public double Operations => _writes.Operations;

    /// <summary>Whether <see cref="EndRound"/> does not wait.</summary>
    public bool IsDone => _done.CurrentCount > 0;

    /// <param name="isRetry">Whether the last round has copied nothing, so that this round begins after a pause.</param>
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
            WalCheckpointer.Checkpoint(_connection, SQLITE_CHECKPOINT_PASSIVE, out var copied);
            _preallocation.Restore();
            _writes.EndPart();
            return new(copied, Failure: null);
        }
        catch (SqliteException e)
        {
            return new(Copied: -1, e);
        }
    }
}
