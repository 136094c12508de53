using RestReplicas.Common;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Sqlite;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Snapshots;

/// <summary>
/// Accompanies one copy of a database through its steps: shows its progress, lets it yield the disk to saves, and ends it if it is
/// cancelled or the disk fills. One thread at a time does the work, and any thread can read the properties.
/// </summary>
internal sealed class CopyRun(CancellationToken cancellation = default) : IDisposable
{
    /// <summary>Steps of SQLite's virtual machine between two readings of the clock. They are few, because a row can be large.</summary>
    private const int StepsBetweenLooks = 100;

    /// <summary>The speed that is assumed at first, as the time for one part.</summary>
    private static readonly TimeSpan AssumedPartTime = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MeasureInterval = TimeSpan.FromMilliseconds(1);

    private readonly CancellationTokenSource _cancel = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _ending = new();
    private volatile StepState _step = new(CopySteps.Preparing, TotalBytes: 0, StartedAt: 0);
    private long _pausedAtBytes;

    /// <summary>The node's running copies; null for a copy outside a running node.</summary>
    public RunningCopies? Owner { get; init; }

    public string Purpose { get; init; } = "";

    /// <summary>The disk space that must stay free.</summary>
    public long Reserve { get; init; }

    /// <summary>Whether the copy belongs to the schedule of backups, which tries again by itself.</summary>
    public bool IsScheduled { get; init; }

    /// <summary>Whether the copy was cancelled because a snapshot needs its space.</summary>
    public bool HasYielded { get; private set; }

    /// <summary>False once the copy is complete, and only occupies space.</summary>
    public bool IsWorking { get; private set; } = true;

    public CancellationToken Cancellation => _cancel.Token;

    public Task Ended => _ended.Task;

    /// <summary>Called whenever the copy shows that it does not hang.</summary>
    public Action? Advanced { get; set; }

    public IoBrake Brake { get; } = new();

    public CopyProgress Progress
    {
        get
        {
            var step = _step;
            return new(Purpose, step.Name, step.Bytes, Math.Max(step.TotalBytes, step.Bytes));
        }
    }

    /// <summary>The disk space that the copy will still take.</summary>
    public long BytesToWrite => _step.BytesToWrite;

    /// <summary>The disk space that the copy has taken, or will take.</summary>
    public long OccupiedBytes => _step.OccupiedBytes;

    /// <summary>The time for which the copy will keep the WAL from restarting; null if it does not.</summary>
    public TimeSpan? HoldsWalFor => _step is { Name: CopySteps.Copying } step
        ? (Stopwatch.GetElapsedTime(step.StartedAt) + AssumedPartTime) * ((double)step.BytesLeft / (step.Bytes + DurableFile.PartBytes))
        : null;

    /// <summary>Records the space that <see cref="RunningCopies.TryClaim"/> has granted for the next steps.</summary>
    public void RecordClaim(long bytes) => _step = _step with { Claimed = Math.Max(0, bytes) };

    /// <summary>Ends the work. The copy's file stays on the disk until the run is disposed.</summary>
    public void Keep(long fileBytes)
    {
        _step = new(CopySteps.Checking, TotalBytes: 0, StartedAt: 0) { WrittenBefore = fileBytes };
        IsWorking = false;
    }

    public void Yield()
    {
        lock (_ending)
        {
            if (!Ended.IsCompleted)
            {
                HasYielded = true;
                _cancel.Cancel();
            }
        }
    }

    public void Begin(string step, long totalBytes)
    {
        var next = new StepState(step, totalBytes, Stopwatch.GetTimestamp()) { WrittenBefore = _step.BytesWritten };
        _step = next with { Claimed = Math.Max(0, _step.Claimed - next.BytesToWrite) };
        _pausedAtBytes = 0;
        Advance(0);
    }

    /// <summary>Records progress. Throws if the copy must end.</summary>
    /// <param name="bytes">All bytes of this step so far.</param>
    public void Advance(long bytes)
    {
        Cancellation.ThrowIfCancellationRequested();
        _step = _step with { Bytes = bytes };
        Advanced?.Invoke();
        if (_step.Writes && Owner?.Measure().Bytes < Reserve)
        {
            throw new IOException("the disk has filled up to Storage:Reserve meanwhile", SystemErrors.NoSpace);
        }

        if (bytes - _pausedAtBytes >= DurableFile.PartBytes)
        {
            _pausedAtBytes = bytes;
            Brake.Pause();
        }
    }

    /// <summary>Runs statements, and calls <see cref="Advance"/> while they work.</summary>
    /// <param name="measure">Returns the bytes so far.</param>
    public void Watch(SqliteConnection connection, Func<long> measure, Action statements)
    {
        Exception? reason = null;
        long measuredAt = 0;
        sqlite3_progress_handler(connection.Handle, StepsBetweenLooks, _ => MayGoOn() ? 0 : 1, null);
        try
        {
            statements();
        }
        catch (Exception) when (reason is not null)
        {
            throw reason;
        }
        finally
        {
            sqlite3_progress_handler(connection.Handle, 0, null, null);
        }

        bool MayGoOn()
        {
            try
            {
                if (Stopwatch.GetElapsedTime(measuredAt) >= MeasureInterval)
                {
                    Advance(measure());
                    measuredAt = Stopwatch.GetTimestamp();
                }

                return true;
            }
            catch (Exception e)
            {
                reason = e; // it must not pass through SQLite's frames
                return false;
            }
        }
    }

    public void Dispose()
    {
        Owner?.End(this);
        lock (_ending)
        {
            _ended.TrySetResult();
            _cancel.Dispose();
        }
    }

    private sealed record StepState(string Name, long TotalBytes, long StartedAt, long Bytes = 0)
    {
        /// <summary>The space that is claimed for later steps.</summary>
        public long Claimed { get; init; }

        /// <summary>The space that earlier steps have taken.</summary>
        public long WrittenBefore { get; init; }

        public bool Writes => Name is CopySteps.Copying or CopySteps.Receiving or CopySteps.Encrypting;

        public long BytesWritten => WrittenBefore + (Writes ? Bytes : 0);

        public long BytesToWrite => Claimed + (Writes ? BytesLeft : 0);

        public long OccupiedBytes => BytesWritten + BytesToWrite;

        public long BytesLeft => Math.Max(0, TotalBytes - Bytes);
    }
}
