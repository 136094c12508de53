using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers.Streams;

/// <summary>
/// A batch on a <see cref="LeaderStream"/> that has no response yet. Its continuations run on the thread that read the response, as those
/// of a <c>POST</c> do.
/// </summary>
internal sealed class StreamedBatch(LeaderStream stream)
{
    private readonly TaskCompletionSource<bool> _isOldest = new();
    private readonly TaskCompletionSource<byte[]?> _response = new();

    /// <summary>Ends when the frame is written, or the stream has ended.</summary>
    public Task Written { get; set; } = Task.CompletedTask;

    /// <summary>Gives true when all earlier batches are answered, and false if the stream has ended before that.</summary>
    public Task<bool> WaitForEarlier() => _isOldest.Task;

    /// <summary>Throws <see cref="IOException"/> if the stream ends first. Cancellation ends the stream.</summary>
    public async Task<Response> WaitForResponse(CancellationToken cancellationToken)
    {
        try
        {
            using var closing = cancellationToken.Register(stream.Close);
            await Written;
            return WireFormat.DecodeStreamedResponse(await _response.Task ?? throw new EndOfStreamException());
        }
        catch (Exception e)
        {
            stream.Close();
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException($"The stream of batches has ended: {e.Message}", e);
        }
    }

    /// <summary>Ends the stream, because nobody waits for the response or watches its time limit.</summary>
    public void Abandon() => stream.Close();

    public void BecomeOldest() => _isOldest.TrySetResult(true);

    public void Cancel() => _isOldest.TrySetResult(false);

    /// <param name="response">Null if the stream has ended.</param>
    public void Complete(byte[]? response)
    {
        BecomeOldest();
        _response.TrySetResult(response);
    }
}
