namespace RestReplicas.Documents;

/// <summary>
/// Dedicated threads, one per processor, for client requests that take much processor time: large bodies, patches of large documents, and
/// long lists. They keep this work off the thread pool, which also serves the other nodes. Known clients take turns, so that one with much
/// work does not delay the others.
/// </summary>
public sealed class WorkThreads : IDisposable
{
    /// <summary>JSON up to this size is parsed without these threads, because that takes only about 0.1 ms.</summary>
    public const int QuickBytes = 16 * 1024;

    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _waiting = new(0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly Dictionary<string, Queue<Action>> _byClient = new(StringComparer.Ordinal);
    private readonly Queue<string> _turns = new(); // the clients in _byClient, the next first

    public WorkThreads(string name)
    {
        for (var i = 0; i < Count; i++)
        {
            new Thread(Work) { IsBackground = true, Name = name }.Start();
        }
    }

    public static int Count => Environment.ProcessorCount;

    /// <summary>Runs work on one of the threads. The caller must limit how long it takes, and how much of it is queued.</summary>
    /// <param name="client">The name under which the client takes turns; null if it is unknown.</param>
    public Task<T> Run<T>(Func<T> work, string? client = null)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Add(client ?? "", () =>
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        });
        return done.Task;
    }

    public void Dispose()
    {
        if (!_stopping.IsCancellationRequested)
        {
            _stopping.Cancel();
            _stopping.Dispose();
            _waiting.Dispose();
        }
    }

    private void Add(string client, Action work)
    {
        lock (_lock)
        {
            if (!_byClient.TryGetValue(client, out var queue))
            {
                _byClient.Add(client, queue = new());
                _turns.Enqueue(client);
            }

            queue.Enqueue(work);
        }

        _waiting.Release();
    }

    private Action Next()
    {
        lock (_lock)
        {
            var client = _turns.Dequeue();
            var queue = _byClient[client];
            var next = queue.Dequeue();
            if (queue.Count == 0)
            {
                _byClient.Remove(client);
            }
            else
            {
                _turns.Enqueue(client);
            }

            return next;
        }
    }

    private void Work()
    {
        try
        {
            var stopping = _stopping.Token;
            while (true)
            {
                _waiting.Wait(stopping);
                Next()();
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The node stops.
        }
    }
}
