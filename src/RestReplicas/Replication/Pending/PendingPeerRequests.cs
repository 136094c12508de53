namespace RestReplicas.Replication.Pending;

/// <summary>The requests of peers that wait for the replica's reply. Can be used from any thread.</summary>
internal sealed class PendingPeerRequests(int most)
{
    private readonly ConcurrentDictionary<long, PendingPeerRequest> _waiting = new();
    private long _lastCorrelation;
    private int _count;

    /// <summary>Waits for the reply to a request. Returns null if too many requests wait, or if this node cannot reply now.</summary>
    /// <param name="post">Passes the request to the loop. Returns false if the node is stopping.</param>
    public async Task<Response?> Wait(Request request, Func<RequestReceived, bool> post, CancellationToken cancellationToken)
    {
        var received = Add(request, out var answer);
        try
        {
            return !answer.IsCompleted && post(received) ? await answer.WaitAsync(cancellationToken) : null;
        }
        finally
        {
            Remove(received);
        }
    }

    /// <summary>
    /// Blocks until all requests have a reply, and returns null if one gets none. The replies do not pass through the thread pool, where
    /// they would wait for a thread to wake up, and behind clients' requests.
    /// </summary>
    /// <param name="post">Passes the requests to the loop. Returns false if the node is stopping.</param>
    public List<Response>? WaitOnThisThread(
        IReadOnlyList<Request> requests, Func<RequestReceived[], bool> post, CancellationToken cancellationToken)
    {
        var received = new RequestReceived[requests.Count];
        var answers = new Task<Response?>[requests.Count];
        for (var i = 0; i < requests.Count; i++)
        {
            received[i] = Add(requests[i], out answers[i]);
        }

        try
        {
            if (Array.Exists(answers, answer => answer.IsCompleted) || !post(received))
            {
                return null;
            }

            Task.WaitAll(answers, cancellationToken);
            var responses = answers.Select(answer => answer.Result).OfType<Response>().ToList();
            return responses.Count == requests.Count ? responses : null;
        }
        finally
        {
            Array.ForEach(received, Remove);
        }
    }

    /// <summary>Completes a request. Returns its sender; null if the request no longer waits.</summary>
    public NodeName? Reply(long correlation, Response? response)
    {
        if (!_waiting.TryGetValue(correlation, out var pending))
        {
            return null;
        }

        pending.Answer.TrySetResult(response);
        return pending.From;
    }

    /// <summary>Completes all requests without a reply, so that the peers repeat them.</summary>
    public void ReplyToNobody()
    {
        foreach (var pending in _waiting.Values)
        {
            pending.Answer.TrySetResult(null);
        }
    }

    /// <param name="answer">Already completed with null if too many requests wait.</param>
    private RequestReceived Add(Request request, out Task<Response?> answer)
    {
        var received = new RequestReceived(Interlocked.Increment(ref _lastCorrelation), request);
        var pending = new PendingPeerRequest(request.Header.From);
        answer = pending.Answer.Task;
        _waiting.TryAdd(received.Correlation, pending);
        if (Interlocked.Increment(ref _count) > most)
        {
            pending.Answer.TrySetResult(null);
        }

        return received;
    }

    private void Remove(RequestReceived received)
    {
        _waiting.TryRemove(received.Correlation, out _);
        Interlocked.Decrement(ref _count);
    }

    private sealed record PendingPeerRequest(NodeName From)
    {
        public TaskCompletionSource<Response?> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
