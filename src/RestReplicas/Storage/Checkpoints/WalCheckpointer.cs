using RestReplicas.Storage.Pacing;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Checkpoints;

/// <summary>
/// Limits the size of the WAL, and never makes the writer wait for more than a short last round. A background thread copies the WAL to the
/// database file in rounds. Each round leaves the pages that were written meanwhile, which <see cref="IoBudget"/> keeps few. When those
/// pages are few enough, and no query reads the WAL, the writer copies them itself, so that the WAL can restart. Only the user of the write
/// connection calls this class.
/// </summary>
/// <param name="onDiskFull">Called to free space if the file cannot grow.</param>
/// <param name="wake">Called on any thread when <see cref="IsDue"/> may have become true without a commit.</param>
internal sealed class WalCheckpointer(
    IWalCopier copier, WalFrames wal, IdleWal idle, ReaderGate readers, TimeProvider time, Action onDiskFull, Action wake) : IDisposable
{
    private readonly QueryDrain _queries = new(readers);
    private readonly long _startedAt = time.GetTimestamp();

    /// <summary>The running checkpoint; null between checkpoints.</summary>
    private RunningCheckpoint? _running;

    /// <summary>After a checkpoint that could not restart the WAL, the length of the WAL at which the next one begins.</summary>
    private long _retryAt;
    private TimeSpan _endedAt;
    private volatile bool _isInvited;

    public TimeSpan SinceLastEnd => Now - _endedAt;

    public WalLimits Limits { get; set; } = new(long.MaxValue, long.MaxValue);

    /// <inheritdoc cref="PacedWrites.Operations"/>
    public double Operations => copier.Operations;

    /// <summary>Whether <see cref="Continue"/> would begin or end a round.</summary>
    public bool IsDue => _running is null ? wal.Length >= StartAt || IsIdle : copier.IsDone;

    /// <summary>The time after which a checkpoint truncates the WAL's file unless much is written; null if the file is short.</summary>
    public TimeSpan? IdleIn => idle.DueAt(wal.PeakLength, wal.WrittenBytes, Now) - Now;

    /// <summary>The progress of the running checkpoint; null between checkpoints.</summary>
    public CheckpointOutlook? Outlook =>
        _running is null ? null : _running.OutlookAt(Operations) with { QueryTime = readers.LongestTime };

    private TimeSpan Now => time.GetElapsedTime(_startedAt);

    private bool IsIdle => IdleIn <= TimeSpan.Zero;

    private long StartAt => Math.Max(_isInvited ? Limits.Start / 2 : Limits.Start, _retryAt);

    /// <inheritdoc cref="WalFrames.TakeCost"/>
    public IoCost TakeCost() => wal.TakeCost();

    /// <summary>
    /// Lets the next <see cref="Continue"/> begin a checkpoint if half of the usual WAL is there. Can be called from any thread.
    /// </summary>
    public void Invite()
    {
        _isInvited = true;
        wake();
    }

    /// <summary>Ends long queries if the WAL must not grow further. Must be called before each transaction.</summary>
    public void LimitGrowth(bool isDiskLow)
    {
        if (isDiskLow || (wal.Length >= Limits.Max && _queries.IsActive && _running?.IsCopyingAt(Operations) == false))
        {
            readers.EndLongQueries();
        }
    }

    /// <summary>
    /// Begins a round, or ends the checkpoint. Must be called outside transactions. Throws errors of the background thread.
    /// </summary>
    /// <param name="pace">See <see cref="IoBudget.Pace"/>.</param>
    public void Continue(double pace)
    {
        if (_running is null && IsDue)
        {
            copier.BeginCheckpoint(Limits.Max);
            _running = new RunningCheckpoint(wal, Limits, Operations);
            BeginRound(_running);
        }
        else if (_running is not null && IsDue)
        {
            EndRound(_running, pace);
        }

        _isInvited = false;
        if (_running?.OutlookAt(Operations) is { } outlook)
        {
            _queries.Expect(copying: TimeSpan.FromSeconds(outlook.IsCopying ? outlook.Left / pace : 0));
        }
    }

    /// <summary>Gives the space of the WAL back to the disk, unless readers need it. This waits for the whole checkpoint.</summary>
    public void Truncate()
    {
        readers.EndLongQueries();
        Finish(truncates: true, _running is null ? null : copier.EndRound().Failure);
    }

    public void Dispose()
    {
        copier.Dispose();
        readers.EndLongQueries(); // a store that opens this file again needs the whole WAL
        readers.Open();
    }

    private void BeginRound(RunningCheckpoint running)
    {
        running.BeginRound(Operations);
        _queries.BeginRound();
        copier.BeginRound(isRetry: !running.HasAdvanced);
    }

    private void EndRound(RunningCheckpoint running, double pace)
    {
        var round = copier.EndRound();
        running.EndRound(round.Copied, Operations);
        if (round.Failure is null && running.HasWalRestarted)
        {
            End(hasRestarted: true);
        }
        else if (round.Failure is not null || (running.IsRestShort(pace) && _queries.TryEmpty()))
        {
            Finish(truncates: IsIdle, round.Failure);
        }
        else
        {
            _queries.EndRound(running.IsBlocked);
            BeginRound(running);
        }
    }

    /// <param name="failure">The error of the background thread's last round; null if there was none.</param>
    private void Finish(bool truncates, SqliteException? failure)
    {
        var hasRestarted = false;
        try
        {
            hasRestarted = failure is null ? copier.CopyRest(truncates) : throw failure;
            if (hasRestarted)
            {
                wal.Clear();
                wal.PeakLength = truncates ? 0 : wal.PeakLength;
            }
        }
        catch (SqliteException e) when (StorageErrors.IsFull(e))
        {
            // No data is lost, because commits stay in the WAL. The next checkpoint tries again.
            onDiskFull();
        }
        catch (SqliteException e)
        {
            throw new IOException($"A checkpoint failed: {e.Message}", e);
        }
        finally
        {
            idle.RecordAttempt(Now);
            End(hasRestarted);
        }
    }

    private void End(bool hasRestarted)
    {
        _running = null;
        _endedAt = Now;
        _queries.End();
        copier.EndCheckpoint();

        // If a reader blocks the restart, wait for more pages, so that not every commit tries again.
        _retryAt = hasRestarted ? 0 : wal.Length + (Limits.Start / 4);
    }
}
