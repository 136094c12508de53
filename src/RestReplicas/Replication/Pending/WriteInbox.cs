namespace RestReplicas.Replication.Pending;

/// <summary>
/// New writes that no iteration has dequeued yet. They start an iteration only if it has something to propose, because waking a
/// thread is expensive. Many writers, one reader at a time.
/// </summary>
internal sealed class WriteInbox
{
    private readonly Inbox<PendingWrite> _waiting = new();
    private volatile int _minPendingToWake;
    private int _pendingCount;
    private volatile bool _hasLeaderAckWrites;

    /// <summary>The number of writes that are not completed yet, whether they are in this inbox, in the queue or in the log.</summary>
    public int PendingCount => Volatile.Read(ref _pendingCount);

    /// <summary>
    /// With fewer pending writes than this, including those in the log, <see cref="GroupCommit"/> waits, and proposes nothing.
    /// </summary>
    public int MinPendingToWake
    {
        get => _minPendingToWake;
        set => _minPendingToWake = value;
    }

    /// <summary>
    /// Whether the waiting writes need an iteration. Check this after each iteration, because writes that arrived during it started none.
    /// </summary>
    public bool AreDue => (PendingCount >= _minPendingToWake || _hasLeaderAckWrites) && !_waiting.IsEmpty;

    /// <summary>Adds a write. Returns false if the inbox is closed.</summary>
    public bool Post(PendingWrite write)
    {
        Interlocked.Increment(ref _pendingCount);
        var posted = _waiting.Post(write);
        if (!posted)
        {
            Completed();
        }
        else if (write.Acks == Acks.Leader)
        {
            // Propose it immediately: its client does not wait for other nodes.
            _hasLeaderAckWrites = true;
        }

        return posted;
    }

    /// <summary>See <see cref="Inbox{T}.Take"/>.</summary>
    public List<PendingWrite> Take()
    {
        // Reset the flag first. A write that arrives in between is dequeued, and causes one extra iteration at most.
        _hasLeaderAckWrites = false;
        return _waiting.Take();
    }

    public void Completed() => Interlocked.Decrement(ref _pendingCount);

    public void Close() => _waiting.Close();
}
