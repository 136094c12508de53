namespace RestReplicas.Client.Sending;

/// <summary>The newest position that this program has seen. Reads return nothing older.</summary>
internal sealed class Session
{
    /// <summary>
    /// Healthy followers receive a write within this time. Until then, reads go to the leader, because a follower would have to ask the
    /// leader anyway.
    /// </summary>
    private const int CatchUpMilliseconds = 100;

    private readonly object _lock = new();
    private volatile Position? _seen;
    private long _wroteAt = -CatchUpMilliseconds;

    /// <summary>The newest position that any answer has named.</summary>
    public Position? Seen => _seen;

    public bool HasJustWritten => Environment.TickCount64 - Volatile.Read(ref _wroteAt) < CatchUpMilliseconds;

    public void Add(Position? position, bool isWrite)
    {
        if (isWrite)
        {
            Volatile.Write(ref _wroteAt, Environment.TickCount64);
        }

        lock (_lock)
        {
            if (Position.IsBefore(_seen, position))
            {
                _seen = position;
            }
        }
    }

    /// <summary>Forgets the position, for example after the cluster was restored from an older state.</summary>
    public void Forget() => _seen = null;
}
