namespace RestReplicas.Protocol.Tests.Simulation.Checks;

/// <summary>
/// Invariant 10, as a leader's transport sees it: the batches to a follower stay within the window, and a batch follows only one that
/// was reported as streamed.
/// </summary>
internal sealed class BoundedWindow(ReplicaOptions options)
{
    private readonly Dictionary<NodeName, List<Batch>> _unanswered = [];

    /// <summary>Returns the number of batches under way to the follower, with this one.</summary>
    public int Sent(Send send, int bytes)
    {
        var earlier = send.Follows ? _unanswered[send.To] : [];
        if (earlier.Count >= options.WindowBatches || earlier.Sum(batch => batch.Bytes) >= options.WindowBytes)
        {
            throw new ViolationException(10, $"{send.To} gets a batch, although its window of {earlier.Count} is full");
        }

        if (earlier.Exists(batch => !batch.IsStreamed))
        {
            throw new ViolationException(10, $"{send.To} gets a batch after one whose end is unknown");
        }

        _unanswered[send.To] = [.. earlier, new Batch(send.Sequence, bytes)];
        return earlier.Count + 1;
    }

    public void Streamed(Send send) => _unanswered[send.To].Find(batch => batch.Sequence == send.Sequence)?.IsStreamed = true;

    public void Ended(Send send) => _unanswered.GetValueOrDefault(send.To)?.RemoveAll(batch => batch.Sequence == send.Sequence);

    private sealed record Batch(long Sequence, int Bytes)
    {
        public bool IsStreamed { get; set; }
    }
}
