namespace RestReplicas.Protocol;

/// <summary>
/// The batches to one follower that have no response yet (dissertation §10.2.2; etcd's <c>tracker.Inflights</c>). A batch may follow
/// another one only after <see cref="BatchStreamed"/> has said where that one ends. Without that input, the window has one batch.
/// </summary>
internal sealed class BatchWindow(ReplicaOptions options)
{
    /// <summary>The size of each batch by its sequence number; 0 until it is streamed.</summary>
    private readonly Dictionary<long, int> _batches = [];
    private long _newest;

    /// <summary>Whether a batch has failed, so that the later ones will fail, too.</summary>
    private bool _hasGap;

    public int Count => _batches.Count;

    public long Bytes { get; private set; }

    /// <summary>The last index of the newest batch; null if that is unknown, or the window is empty.</summary>
    public long? End { get; private set; }

    /// <summary>Whether the newest batch went on a stream, which also takes batches without entries.</summary>
    public bool TakesEmptyBatch { get; private set; }

    public bool HasRoom => Count == 0 || (End is not null && !_hasGap && Count < options.WindowBatches && Bytes < options.WindowBytes);

    public void Add(long sequence)
    {
        _batches.Add(sequence, 0);
        _newest = sequence;
        End = null;
        TakesEmptyBatch = false;
    }

    /// <summary>Ignores a report that is late, because its batch has ended.</summary>
    public void RecordStreamed(BatchStreamed streamed)
    {
        if (streamed.Sequence != _newest || !_batches.ContainsKey(_newest))
        {
            return;
        }

        _batches[_newest] = streamed.Bytes;
        Bytes += streamed.Bytes;
        End = streamed.Through;
        TakesEmptyBatch = true;
    }

    /// <param name="isAccepted">False if the batch got no response, or did not match the follower's log.</param>
    public void Remove(long sequence, bool isAccepted)
    {
        _batches.Remove(sequence, out var bytes);
        Bytes -= bytes;
        _hasGap |= !isAccepted;
        if (Count == 0)
        {
            _hasGap = false;
            End = null;
        }
    }
}
