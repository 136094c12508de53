namespace RestReplicas.Client.Queries;

/// <summary>Remembers the fields that have been searched for other forms, so that a store asks once for each.</summary>
internal sealed class CheckedFields
{
    /// <summary>The keys of dictionaries, and the collections of tenants, can make any number of fields.</summary>
    private const int MaxFields = 100_000;

    private readonly ConcurrentDictionary<object, Lazy<Task>> _searches = [];
    private int _added;

    /// <summary>Runs the search unless it has passed before. Concurrent first uses share it, and a failed one is repeated.</summary>
    /// <param name="search">Throws if it finds a document. It outlives a caller that is cancelled.</param>
    public async Task Check(object field, Func<Task> search, CancellationToken cancelled)
    {
        if (!_searches.TryGetValue(field, out var running))
        {
            if (Interlocked.Increment(ref _added) % MaxFields == 0)
            {
                _searches.Clear();
            }

            running = _searches.GetOrAdd(field, new Lazy<Task>(() => Run(field, search)));
        }

        await running.Value.WaitAsync(cancelled).ConfigureAwait(false);
    }

    private async Task Run(object field, Func<Task> search)
    {
        try
        {
            await search().ConfigureAwait(false);
        }
        catch
        {
            _searches.TryRemove(field, out _);
            throw;
        }
    }
}
