namespace RestReplicas.Replication.Pending;

/// <summary>
/// The writes that are not proposed yet, in the order of their arrival. Writes that <see cref="WriteAdmission"/> refuses are held, and
/// writes of other kinds overtake them. Owned by the loop.
/// </summary>
internal sealed class WriteQueue
{
    private readonly Queue<PendingWrite> _arrived = new();

    /// <summary>The held writes. They are older than all writes in <see cref="_arrived"/>.</summary>
    private readonly Queue<PendingWrite> _held = new();

    /// <summary>At least the kinds of the held writes.</summary>
    private IoWork _heldKinds;
    private int _leaderAckCount;

    public WriteAdmission Admission { get; } = new();

    public int Count => _arrived.Count + _held.Count;

    /// <summary>Whether writes with <c>acks=leader</c> are queued, and not held.</summary>
    public bool HasLeaderAckWrites => _leaderAckCount > 0;

    public void Add(PendingWrite write)
    {
        _arrived.Enqueue(write);
        _leaderAckCount += write.Acks == Acks.Leader ? 1 : 0;
    }

    /// <summary>Removes as many of the oldest admitted writes as fit. A single write always fits.</summary>
    /// <param name="timedOut">Called with each write that is removed instead, because its time is over.</param>
    public List<PendingWrite> TakeBatch(int maxBytes, TimeSpan now, Action<PendingWrite> timedOut)
    {
        var batch = new List<PendingWrite>();
        var bytes = 0L;
        var isFull = false;
        if (_held.Count > 0 && Admission.AdmitsAny(_heldKinds))
        {
            _heldKinds = IoWork.None;
            for (var left = _held.Count; left > 0; left--)
            {
                Offer(_held.Dequeue());
            }
        }

        while (_arrived.TryPeek(out var write) && Fits(write))
        {
            Offer(_arrived.Dequeue());
        }

        return batch;

        bool Fits(PendingWrite write)
        {
            isFull |= batch.Count > 0 && bytes + write.Payload.Length > maxBytes && Admission.AdmitsAny(write.Weight.Kind);
            return !isFull;
        }

        void Offer(PendingWrite write)
        {
            if (write.HasExpired(now))
            {
                timedOut(Release(write));
            }
            else if (Fits(write) && write.Basis?.IsHeld != true && Admission.TryAdmit(write))
            {
                bytes += write.Payload.Length;
                batch.Add(Release(write));
            }
            else
            {
                Hold(write, now);
            }
        }
    }

    /// <summary>Removes the writes that have expired by this time.</summary>
    public List<PendingWrite> TakeExpired(TimeSpan now)
    {
        var expired = new List<PendingWrite>();
        foreach (var queue in (ReadOnlySpan<Queue<PendingWrite>>)[_held, _arrived])
        {
            for (var left = queue.Count; left > 0; left--)
            {
                var write = queue.Dequeue();
                if (write.HasExpired(now))
                {
                    expired.Add(Release(write));
                }
                else
                {
                    queue.Enqueue(write);
                }
            }
        }

        return expired;
    }

    private void Hold(PendingWrite write, TimeSpan now)
    {
        Release(write);
        write.IsHeld = true;
        write.HeldSince ??= now;
        _held.Enqueue(write);
        _heldKinds |= write.Weight.Kind;
    }

    private PendingWrite Release(PendingWrite write)
    {
        _leaderAckCount -= write is { Acks: Acks.Leader, IsHeld: false } ? 1 : 0;
        write.IsHeld = false;
        return write;
    }
}
