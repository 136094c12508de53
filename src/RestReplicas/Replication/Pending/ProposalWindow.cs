namespace RestReplicas.Replication.Pending;

/// <summary>
/// Limits the proposals that are in the log and not applied. So a leader's log stays bounded while no majority saves, and further writes
/// stay in the queue, where they can time out without any effect.
/// </summary>
internal sealed class ProposalWindow(int maxProposals, long maxBytes)
{
    private readonly Queue<(Position Last, long Bytes)> _proposals = new();
    private long _bytes;

    public bool HasRoom => _proposals.Count < maxProposals && _bytes < maxBytes;

    /// <summary>Records a proposal, unless the window is full anyway.</summary>
    public void Add(Position last, long bytes)
    {
        if (HasRoom)
        {
            _proposals.Enqueue((last, bytes));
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
}
