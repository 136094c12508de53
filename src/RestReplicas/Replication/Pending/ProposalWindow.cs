namespace RestReplicas.Replication.Pending;

/// <summary>
/// Limits the proposals that are in the log and not applied, by their number, their size and their age. While no majority saves, further
/// writes stay in the queue. There they can be refused with certainty, whereas a write in the log has an unknown outcome.
/// </summary>
internal sealed class ProposalWindow(ReplicaOptions options)
{
    private readonly Queue<Proposal> _proposals = new();
    private long _bytes;

    /// <summary>By default 200 ms: twice the round trip of a network that counts as slow.</summary>
    private TimeSpan MaxAge => options.QuorumTimeout / 4;

    public bool HasRoom(TimeSpan now)
    {
        var isStalled = _proposals.TryPeek(out var oldest) && now - oldest.At > MaxAge;
        return !isStalled && _proposals.Count < options.WindowBatches && _bytes < options.WindowBytes;
    }

    /// <summary>Records a proposal, unless it was made without room, for a write with <c>acks=leader</c>. These have no limit.</summary>
    public void Add(Position last, long bytes, TimeSpan now)
    {
        if (HasRoom(now))
        {
            _proposals.Enqueue(new(last, bytes, now));
            _bytes += bytes;
        }
    }

    /// <summary>Removes the proposals that are applied, or belong to another term.</summary>
    public void RemoveEnded(Term term, long applied)
    {
        while (_proposals.TryPeek(out var oldest) && (oldest.Last.Index <= applied || oldest.Last.Term != term))
        {
            _bytes -= _proposals.Dequeue().Bytes;
        }
    }

    private readonly record struct Proposal(Position Last, long Bytes, TimeSpan At);
}
