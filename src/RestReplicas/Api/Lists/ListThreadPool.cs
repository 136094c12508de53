using RestReplicas.Api.Errors;
using RestReplicas.Api.Limits;
using RestReplicas.Documents;

namespace RestReplicas.Api.Lists;

/// <summary>Threads for lists that may take long, and the limit of how many run or wait.</summary>
public sealed class ListThreadPool(ReadOptions options, LimitOptions limits) : IDisposable
{
    private readonly WorkThreads _threads = new("lists");
    private readonly PerClientLimit _limit = new(options.ListQueue, limits.ClientPercent, "lists", "Reads:ListQueue");

    /// <summary>Reads on one of the threads. Returns the problem instead if too many lists are queued or running.</summary>
    /// <param name="client">See <see cref="ClientName"/>.</param>
    public async ValueTask<(T? Value, Problem? Problem)> Run<T>(string? client, Func<T> read)
    {
        if (_limit.Change(client, 0, 1) is { } full)
        {
            return (default, full);
        }

        try
        {
            return (await _threads.Run(read, client), null);
        }
        finally
        {
            _limit.Change(client, 1, 0);
        }
    }

    /// <summary>Reads for no client in particular. Returns null if too many lists are queued or running.</summary>
    public async ValueTask<T?> TryRun<T>(Func<T> read)
        where T : class => (await Run(client: null, read)).Value;

    public void Dispose() => _threads.Dispose();
}
