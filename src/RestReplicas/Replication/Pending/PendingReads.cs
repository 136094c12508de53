namespace RestReplicas.Replication.Pending;

/// <summary>
/// Linearizable reads that wait for an index from the leader, or until this node has applied that index. No read joins a request that is
/// in progress: it starts the next one, together with the reads that wait for a processor. A failed request is repeated until the reads
/// time out. The loop owns this class, except for members that are marked as safe for any thread.
/// </summary>
/// <param name="retryAfter">The delay before a failed request is repeated. A change of the node's status ends it early.</param>
/// <param name="most">The maximum number of waiting reads.</param>
/// <param name="maxRequests">The maximum number of requests in progress.</param>
internal sealed class PendingReads(TimeSpan retryAfter, int most, int maxRequests, BacklogGate gate)
{
    private readonly Inbox<PendingRead> _inbox = new();
    private readonly PriorityQueue<List<PendingRead>, long> _confirmed = new();
    private readonly List<PendingRequest<long?>> _completed = [];

    /// <summary>The reads of each request in progress, by its id.</summary>
    private readonly Dictionary<long, List<PendingRead>> _requested = [];
    private List<PendingRead> _waiting = [];
    private TimeSpan _retryAt;
    private long _requestId;
    private volatile bool _isFull;
    private int _count;

    public bool IsEmpty => _requested.Count == 0 && _confirmed.Count == 0 && _waiting.Count == 0;

    /// <summary>
    /// Whether new reads need an iteration. False while no request can start, because the iteration that changes this dequeues the new
    /// reads. Safe for any thread.
    /// </summary>
    public bool AreDue => !_isFull && !gate.IsClosed && !_inbox.IsEmpty;

    /// <summary>Queues a read. Returns false if too many reads wait, or the node is stopping. Can be called from any thread.</summary>
    public bool Post(PendingRead read)
    {
        if (Interlocked.Increment(ref _count) <= most && _inbox.Post(read))
        {
            return true;
        }

        Interlocked.Decrement(ref _count);
        return false;
    }

    public void Close() => _inbox.Close();

    /// <summary>Starts a request to the replica for all waiting reads, and returns its id; null if none is due.</summary>
    public long? Ask(bool statusChanged, TimeSpan now)
    {
        DequeueNew();
        if (statusChanged)
        {
            _retryAt = TimeSpan.Zero;
        }

        if (_isFull || _waiting.Count == 0 || now < _retryAt || !gate.TryPass(Volatile.Read(ref _count)))
        {
            return null;
        }

        _requested.Add(++_requestId, _waiting);
        _waiting = [];
        _isFull = _requested.Count >= maxRequests;
        return _requestId;
    }

    public void Confirmed(long requestId, long index, long applied)
    {
        if (EndRequest(requestId) is { } reads)
        {
            reads.ForEach(read => read.HasIndex = true);
            _confirmed.Enqueue(reads, index);
            _retryAt = TimeSpan.Zero;
            Applied(applied);
        }
    }

    public void Failed(long requestId, TimeSpan now)
    {
        if (EndRequest(requestId) is { } reads)
        {
            _waiting.AddRange(reads);
            _retryAt = now + retryAfter;
        }
    }

    /// <summary>Treats the requests in progress as failed, so that they are repeated, because the replica was replaced.</summary>
    public void Restarted(TimeSpan now) => _requested.Keys.ToList().ForEach(requestId => Failed(requestId, now));

    public void Applied(long index)
    {
        while (_confirmed.TryPeek(out var reads, out var needed) && needed <= index)
        {
            _confirmed.Dequeue();
            reads.ForEach(read => Complete(read, needed));
        }
    }

    /// <param name="maxWait">The time after which a read times out although its deadline is later; null for none.</param>
    public void Expire(TimeSpan now, TimeSpan? maxWait = null)
    {
        DequeueNew();
        Expire(_waiting, now, maxWait);
        foreach (var (requestId, reads) in _requested)
        {
            Expire(reads, now, maxWait);
            if (reads.Count == 0)
            {
                EndRequest(requestId); // it must not delay later reads
            }
        }

        foreach (var (reads, _) in _confirmed.UnorderedItems.ToList())
        {
            Expire(reads, now, maxWait);
            if (reads.Count == 0)
            {
                _confirmed.Remove(reads, out _, out _);
            }
        }
    }

    /// <summary>Passes the results to the clients. Call this only after publishing the status that the results rely on.</summary>
    public void Notify()
    {
        Interlocked.Add(ref _count, -_completed.Count);
        PendingRead.Notify(_completed);
    }

    /// <summary>Returns the reads of a request; null if it has ended before.</summary>
    private List<PendingRead>? EndRequest(long requestId)
    {
        _requested.Remove(requestId, out var reads);
        _isFull = _requested.Count >= maxRequests;
        return reads;
    }

    private void DequeueNew() => _waiting.AddRange(_inbox.Take());

    private void Expire(List<PendingRead> reads, TimeSpan now, TimeSpan? maxWait) => reads.RemoveAll(read =>
    {
        var expired = now >= read.Deadline || now - read.Arrived >= maxWait;
        if (expired)
        {
            Complete(read, null);
        }

        return expired;
    });

    private void Complete(PendingRead read, long? result)
    {
        read.Result = result;
        _completed.Add(read);
    }
}

/// <summary>Waits for an index from the leader, then until it is applied here. The result is null if that took too long.</summary>
internal sealed class PendingRead(TimeSpan deadline) : PendingRequest<long?>(deadline)
{
    public TimeSpan Arrived { get; init; }

    /// <summary>Whether the leader has answered.</summary>
    public bool HasIndex { get; set; }
}
