namespace RestReplicas.Replication.Pending;

/// <summary>A client's request that waits for its result. Only the loop accesses it; the client awaits <see cref="Answer"/>.</summary>
internal abstract class PendingRequest<TResult>(TimeSpan deadline)
{
    /// <summary>The number of clients that one thread notifies in a row. Waking a thread for each client would cost more.</summary>
    private const int ClientsPerThread = 8;

    private readonly TaskCompletionSource<TResult> _answer = new();

    /// <summary>The time when the request times out, on the node's clock.</summary>
    public TimeSpan Deadline => deadline;

    public Task<TResult> Answer => _answer.Task;

    /// <summary>Whether the request has a result. A read that timed out has none.</summary>
    public bool IsSettled => Result is not null;

    public TResult? Result { get; set; }

    /// <summary>Notifies the clients on thread-pool threads, so that the clients' continuations do not delay the caller.</summary>
    public static void Notify(List<PendingRequest<TResult>> completed)
    {
        if (completed.Count == 0)
        {
            return;
        }

        foreach (var requests in completed.Chunk(ClientsPerThread))
        {
            ThreadPool.UnsafeQueueUserWorkItem(Notify, requests, preferLocal: false);
        }

        completed.Clear();
    }

    private static void Notify(PendingRequest<TResult>[] requests) =>
        Array.ForEach(requests, request => request._answer.TrySetResult(request.Result!));
}
