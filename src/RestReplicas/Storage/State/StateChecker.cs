using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.State;

/// <summary>
/// Checks the whole state continuously in the background: each row against its hash, and all rows against the digest. It reads in short
/// transactions, so that the WAL can restart between them. The writer reports its changes; changes to rows that were already read are added
/// to the sum. A long pass continues after a restart.
/// </summary>
/// <param name="damaged">Called at most once, on the thread of the checker.</param>
/// <param name="indexDamaged">Called on the same thread with the number of an index that lacks a document.</param>
internal sealed partial class StateChecker(
    string file, long bytesPerSecond, Action<StateDamaged> damaged, Action<long> indexDamaged, ILogger log) : IDisposable
{
    /// <summary>The part of its speed that the check keeps while the disk is the limit.</summary>
    private const double BusyShare = 0.25;

    /// <summary>Interval between reads. Waking an idle processor costs as much as checking some dozens of rows.</summary>
    private static readonly TimeSpan TickEvery = TimeSpan.FromSeconds(1);

    /// <summary>Minimum time between the starts of two passes, so that a small state is not read all the time.</summary>
    private static readonly TimeSpan PassEvery = TimeSpan.FromMinutes(1);

    /// <summary>The time of a pass at the automatic speed, unless the default speed is higher.</summary>
    private static readonly TimeSpan PassTime = TimeSpan.FromDays(1);

    private readonly CheckBookmark _bookmark = new(file);
    private readonly ManualResetEventSlim _stopping = new(initialState: false, spinCount: 0);
    private Thread? _thread;

    public RowChanges Changes { get; } = new();

    /// <summary>Returns whether other work waits for the disk.</summary>
    public Func<bool> IsDiskLimit { get; init; } = () => false;

    /// <summary>Returns whether a new connection would read the writer's files.</summary>
    public Func<bool> CanOpen { get; init; } = () => true;

    /// <summary>The interval at which a pass records its place, and adapts its speed. A shorter pass is not worth resuming.</summary>
    public TimeSpan BookmarkEvery { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Returns the bytes a second. The setting's default means automatic; other values hold.</summary>
    public static double SpeedFor(long setting, long stateBytes, bool isDiskLimit)
    {
        if (setting != StorageOptions.AutomaticCheckBytesPerSecond)
        {
            return setting;
        }

        return Math.Max(setting, stateBytes / PassTime.TotalSeconds) * (isDiskLimit ? BusyShare : 1);
    }

    public void Start()
    {
        _thread = new(Run) { IsBackground = true, Name = "state check", Priority = ThreadPriority.BelowNormal };
        _thread.Start();
    }

    public void Dispose()
    {
        _stopping.Set();
        _thread?.Join();
        _stopping.Dispose();
    }

    private void Run()
    {
        try
        {
            while (!_stopping.IsSet && CanOpen())
            {
                if (!CheckAll())
                {
                    return;
                }
            }
        }
        catch (Exception e) when (DamageEvidence.Evidence(e) is { } damage)
        {
            damaged(damage);
        }
        catch (SqliteException e)
        {
            LogStopped(log, e);
        }
    }

    /// <summary>Runs one pass, and waits until the next is due. Returns false if the checker is stopping.</summary>
    private bool CheckAll()
    {
        using var connection = SqliteConnections.OpenReader(file);
        using var pass = new StateCheckPass(connection) { Indexes = new(connection, indexDamaged) };
        if (_bookmark.Read() is { } last)
        {
            pass.ResumeAfter(last);
        }

        var started = Stopwatch.GetTimestamp();
        Changes.IsReading = !pass.IsResumed;
        while (ReadForAWhile(pass) && !pass.IsDone)
        {
            _bookmark.Write(pass.Last);
        }

        Changes.IsReading = false;
        if (pass.IsDone)
        {
            _bookmark.Delete();
        }

        return WaitForRestOf(PassEvery, started);
    }

    /// <summary>Continues a pass for one interval. Returns false if the checker is stopping.</summary>
    private bool ReadForAWhile(StateCheckPass pass)
    {
        var stateBytes = pass.EstimateBytes();
        long credit = 0;
        for (var elapsed = TimeSpan.Zero; elapsed < BookmarkEvery && !pass.IsDone; elapsed += TickEvery)
        {
            // A large row uses the credit of several ticks.
            var tickedAt = Stopwatch.GetTimestamp();
            var bytesPerTick = (long)(SpeedFor(bytesPerSecond, stateBytes, IsDiskLimit()) * TickEvery.TotalSeconds);
            credit = Math.Min(credit + bytesPerTick, bytesPerTick);
            credit -= pass.Advance(credit, Changes.Take);
            if (!WaitForRestOf(TickEvery, tickedAt))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Waits at least half a tick, in which the WAL can restart. Returns false if the checker is stopping.</summary>
    private bool WaitForRestOf(TimeSpan interval, long startedAt)
    {
        var rest = interval - Stopwatch.GetElapsedTime(startedAt);
        return !_stopping.Wait(rest > TickEvery / 2 ? rest : TickEvery / 2);
    }

    [LoggerMessage(LogLevel.Error, "The state is no longer checked, because it cannot be read")]
    private static partial void LogStopped(ILogger log, SqliteException cause);
}
