namespace RestReplicas.Api.Limits;

/// <summary>
/// Limits how many pieces of clients' work, such as 64 KiB of a body, wait in the thread pool's queue: one per processor. Otherwise a
/// thousand concurrent clients would fill the queue, and the cluster's own messages would wait behind them.
/// </summary>
public static class FairScheduler
{
    private static readonly SemaphoreSlim Turns = new(Environment.ProcessorCount);

    /// <summary>
    /// Waits for a turn behind everything in the thread pool's global queue, including work that has nothing to do with clients. Otherwise
    /// a thread would start the next turn before anything in that queue.
    /// </summary>
    public static async ValueTask Next(CancellationToken cancelled = default)
    {
        await Turns.WaitAsync(cancelled);
        try
        {
            await Task.Yield();
        }
        finally
        {
            Turns.Release(); // the next turn is queued while this one runs
        }
    }
}
