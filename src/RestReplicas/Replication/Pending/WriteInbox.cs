namespace RestReplicas.Replication.Pending;

/// <summary>New writes that no iteration has dequeued yet. Many writers, one reader at a time.</summary>
internal sealed class WriteInbox
{
    private readonly Inbox<PendingWrite> _waiting = new();
    private int _pendingCount;

    /// <summary>The number of writes that are not completed yet, whether they are in this inbox, in the queue or in the log.</summary>
    public int PendingCount => Volatile.Read(ref _pendingCount);

    public bool IsEmpty => _waiting.IsEmpty;

    /// <summary>Adds a write. Returns false if the inbox is closed.</summary>
    public bool Post(PendingWrite write)
    {
        Interlocked.Increment(ref _pendingCount);
        var posted = _waiting.Post(write);
        if (!posted)
        {
            Completed();
        }

        return posted;
    }

    /// <summary>See <see cref="Inbox{T}.Take"/>.</summary>
    public List<PendingWrite> Take() => _waiting.Take();

    public void Completed() => Interlocked.Decrement(ref _pendingCount);

    public void Close() => _waiting.Close();
}
