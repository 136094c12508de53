namespace RestReplicas.Protocol;

/// <summary>
/// Computes how stale a follower's state can be (PROTOCOL.md, Reading). A message from the leader has a commit index and an <see
/// cref="Echo"/>. The time of the echo's stamp minus its quorum age is a bound: once the commit index is applied, the state contains all
/// writes that were acknowledged before that time. Until the index is applied, the bound waits in a queue.
/// </summary>
internal sealed class StalenessTracker(ulong nonce)
{
    /// <summary>
    /// The maximum number of waiting bounds. Further ones are dropped: the state is far behind, and they would wait even longer.
    /// </summary>
    private const int Capacity = 64;

    private readonly Queue<(long Commit, StalenessBound Bound)> _waiting = new();

    /// <summary>The best bound for the applied state; null if unknown.</summary>
    public StalenessBound? Best { get; private set; }

    public void Offer(Echo echo, long commit, long applied)
    {
        // Ignore a stamp from before a restart, because the monotonic clock may have stopped in between.
        if (echo.Stamp.Nonce != nonce)
        {
            return;
        }

        if (_waiting.Count < Capacity)
        {
            _waiting.Enqueue((commit, new(echo.Stamp.At, echo.QuorumAge)));
        }

        Advance(applied);
    }

    /// <summary>
    /// Uses the waiting bounds whose commit index is applied. Messages can arrive out of order, so a usable bound may wait behind one with
    /// a higher commit index. Until that index is applied, the reported staleness is too high, but still a correct bound.
    /// </summary>
    public void Advance(long applied)
    {
        while (_waiting.TryPeek(out var head) && head.Commit <= applied)
        {
            _waiting.Dequeue();
            Improve(head.Bound);
        }
    }

    /// <summary>Keeps the better bound. Also called when a leader steps down: its last bound remains valid for its state.</summary>
    public void Improve(StalenessBound bound)
    {
        if (Best is null || bound.Origin > Best.Origin)
        {
            Best = bound;
        }
    }
}
