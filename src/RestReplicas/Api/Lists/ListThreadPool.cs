using RestReplicas.Api.Errors;
using RestReplicas.Api.Limits;
using RestReplicas.Documents;
using RestReplicas.Timing;

namespace RestReplicas.Api.Lists;

/// <summary>Threads for lists that may take long, and the limit of how many run or wait.</summary>
public sealed class ListThreadPool(ReadOptions options, LimitOptions limits) : IDisposable
{
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(1);

    private readonly WorkThreads _threads = new("lists");
    private readonly PerClientLimit _limit = new(options.ListQueue, limits.ClientPercent, "lists", "Reads:ListQueue");

    /// <summary>
    /// Reads on one of the threads. Returns the problem instead if too many lists are queued or running, or if other lists use all threads
    /// until the deadline.
    /// </summary>
    /// <param name="client">See <see cref="ClientName"/>.</param>
    public async ValueTask<(T? Value, Problem? Problem)> Run<T>(string? client, Deadline deadline, Func<T> read)
    {
        if (_limit.Change(client, 0, 1) is { } full)
        {
            return (default, full);
        }

        try
        {
            var isClaimed = false;
            var reading = _threads.Run(() => TryClaim() ? read() : default, client);
            if (_limit.Taken > WorkThreads.Count && !await Ends(reading, deadline) && TryClaim())
            {
                return (default, Problems.Busy("The timeout expired while the request waited for other lists."));
            }

            return (await reading, null);

            // Either the thread begins the read, or the request gives up.
            bool TryClaim() => !Interlocked.Exchange(ref isClaimed, true);
        }
        finally
        {
            _limit.Change(client, 1, 0);
        }
    }

    /// <summary>Reads for no client in particular. Returns null if the read was not begun.</summary>
    public async ValueTask<T?> TryRun<T>(Deadline deadline, Func<T> read)
        where T : class => (await Run(client: null, deadline, read)).Value;

    public void Dispose() => _threads.Dispose();

    private static async ValueTask<bool> Ends(Task task, Deadline deadline)
    {
        // Timers fire up to some milliseconds early, and callers ask the deadline why nothing was read.
        while (!task.IsCompleted && !deadline.IsOver)
        {
            await task.WaitAsync(deadline.AtLeast(ShortestWait)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return task.IsCompleted;
    }
}
