using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Hashes;

namespace RestReplicas.Storage.State;

/// <summary>
/// Checks the whole state continuously in the background: each row against its hash, and all rows against the digest. It reads in short
/// transactions, so that the WAL can restart between them. The writer reports its changes; changes to rows that were already read are added
/// to the sum.
/// </summary>
/// <param name="damaged">Called at most once, on the thread of the checker.</param>
/// <param name="indexDamaged">Called on the same thread with the number of an index that lacks a document.</param>
internal sealed partial class StateChecker(
    string file, long bytesPerSecond, Action<StateDamaged> damaged, Action<long> indexDamaged, ILogger log) : IDisposable
{
    /// <summary>Interval between reads. Waking an idle processor costs as much as checking some dozens of rows.</summary>
    private static readonly TimeSpan TickEvery = TimeSpan.FromSeconds(1);

    /// <summary>Minimum time between the starts of two passes, so that a small state is not read all the time.</summary>
    private static readonly TimeSpan PassEvery = TimeSpan.FromMinutes(1);

    private readonly long _bytesPerTick = Math.Max(1, (long)(bytesPerSecond * TickEvery.TotalSeconds));
    private readonly ManualResetEventSlim _stopping = new(initialState: false, spinCount: 0);
    private Thread? _thread;

    public RowChanges Changes { get; } = new();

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
            while (!_stopping.IsSet)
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
        Changes.IsReading = true;
        long credit = 0;
        var elapsed = TimeSpan.Zero;
        for (; !pass.IsDone; elapsed += TickEvery)
        {
            // A large row uses the credit of several ticks.
            credit = Math.Min(credit + _bytesPerTick, _bytesPerTick);
            credit -= pass.Advance(credit, Changes.Take);
            if (_stopping.Wait(TickEvery))
            {
                return false;
            }
        }

        Changes.IsReading = false;
        return !_stopping.Wait(elapsed < PassEvery ? PassEvery - elapsed : TimeSpan.Zero);
    }

    [LoggerMessage(LogLevel.Error, "The state is no longer checked, because it cannot be read")]
    private static partial void LogStopped(ILogger log, SqliteException cause);
}
