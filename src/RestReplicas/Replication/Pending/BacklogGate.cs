namespace RestReplicas.Replication.Pending;

/// <summary>
/// Holds back a proposal or a round of reads while requests wait for a processor, so that these share it. The gate queues itself behind
/// them in the thread pool. If nothing waits there, it delays nothing. The loop owns this class, except for <see cref="IsClosed"/>.
/// </summary>
/// <param name="hasBacklog">Returns whether work waits in the thread pool.</param>
/// <param name="afterBacklog">Runs an action on the loop, once the thread pool has started the work that waits now.</param>
internal sealed class BacklogGate(Func<bool> hasBacklog, Action<Action> afterBacklog)
{
    private volatile bool _isClosed;
    private bool _hasWaited;

    public bool IsClosed => _isClosed;

    /// <param name="post">Runs an action on the loop.</param>
    public static BacklogGate ForThreadPool(Func<Action, bool> post) => new(
        () => ThreadPool.PendingWorkItemCount > 0,
        open => ThreadPool.UnsafeQueueUserWorkItem(action => post(action), open, preferLocal: false));

    /// <summary>Returns whether the waiting requests may start now. If not, an iteration of the loop follows when they may.</summary>
    /// <param name="requests">The number of requests of this kind in progress. A single one has nobody to wait for.</param>
    public bool TryPass(int requests)
    {
        if (_isClosed)
        {
            return false;
        }

        if (_hasWaited || requests <= 1 || !hasBacklog())
        {
            _hasWaited = false;
            return true;
        }

        _isClosed = true;
        afterBacklog(Open);
        return false;
    }

    /// <summary>Ends the wait. Each tick does that, too, because the backlog may be long and consist of other work.</summary>
    public void Open()
    {
        _hasWaited |= _isClosed;
        _isClosed = false;
    }
}
