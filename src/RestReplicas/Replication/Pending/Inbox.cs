namespace RestReplicas.Replication.Pending;

/// <summary>
/// Queues items for the next iteration of the loop, from many writers to one reader at a time. It needs no limit, because the items are
/// limited elsewhere: writes by their budget, reads by their number, requests of peers by <see cref="ReplicationOptions.PeerQueue"/>,
/// replies by the requests in progress, and reports of the store by its work.
/// </summary>
internal sealed class Inbox<T>
{
    private readonly Lock _lock = new();
    private List<T> _waiting = [];
    private List<T> _taken = [];
    private bool _closed;

    public bool IsEmpty
    {
        get
        {
            lock (_lock)
            {
                return _waiting.Count == 0;
            }
        }
    }

    /// <summary>Adds an item. Returns false if the inbox is closed.</summary>
    public bool Post(T item)
    {
        lock (_lock)
        {
            if (!_closed)
            {
                _waiting.Add(item);
            }

            return !_closed;
        }
    }

    /// <summary>Dequeues all items, oldest first. The next call clears the returned list and reuses it.</summary>
    public List<T> Take()
    {
        _taken.Clear();
        lock (_lock)
        {
            var empty = _taken;
            _taken = _waiting;
            _waiting = empty;
        }

        return _taken;
    }

    /// <summary>Accepts no more items. Those in the inbox can still be dequeued.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _closed = true;
        }
    }
}
