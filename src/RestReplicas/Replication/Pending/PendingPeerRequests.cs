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
        var correlation = Interlocked.Increment(ref _lastCorrelation);
        try
        {
            if (Interlocked.Increment(ref _count) > most)
            {
                return null;
            }

            var pending = new PendingPeerRequest(request.Header.From);
            _waiting.TryAdd(correlation, pending);
            if (!post(new RequestReceived(correlation, request)))
            {
                return null;
            }

            return await pending.Answer.Task.WaitAsync(cancellationToken);
        }
        finally
        {
            _waiting.TryRemove(correlation, out _);
            Interlocked.Decrement(ref _count);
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

    private sealed record PendingPeerRequest(NodeName From)
    {
        public TaskCompletionSource<Response?> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
