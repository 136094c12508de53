using RestReplicas.Api.Errors;
using RestReplicas.Api.Limits;
using RestReplicas.Documents;
using RestReplicas.Timing;

namespace RestReplicas.Api.Lists;

/// <summary>Threads for lists that may take long, and the limit of how many run or wait.</summary>
public sealed class ListThreadPool(ReadOptions options, LimitOptions limits) : IDisposable
{
    private static readonly Problem TimedOut = Problems.Busy("The timeout expired while the request waited for other lists.");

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
                return (default, TimedOut);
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

    /// <summary>Reads for no client in particular. The value is null if the read was not begun.</summary>
    public async ValueTask<(T? Value, bool HasTimedOut)> TryRun<T>(Deadline deadline, Func<T> read)
        where T : class
    {
        var (value, problem) = await Run(client: null, deadline, read);
        return (value, problem == TimedOut);
    }

    public void Dispose() => _threads.Dispose();

    private static async ValueTask<bool> Ends(Task task, Deadline deadline)
    {
        await task.WaitAsync(deadline.Remaining).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
