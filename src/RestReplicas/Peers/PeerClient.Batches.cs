using Polly.CircuitBreaker;
using RestReplicas.Common.Tracing;

namespace RestReplicas.Peers;

/// <summary>Sends batches of entries, on a stream or as a <c>POST</c>.</summary>
public sealed partial class PeerClient
{
    /// <summary>Cancels all batches and their retries, because a former leader must stop sending.</summary>
    public void CancelBatches()
    {
        foreach (var link in _peers.Values)
        {
            link.DropBatch();
            link.Stream.Reset();
            WarningChanged?.Invoke(link.BatchesTopic, null);
        }
    }

    /// <summary>Returns null if this node did not send the batch, or canceled it. That says nothing about the peer.</summary>
    private async Task<Response?> SendBatch(
        PeerLink link, AppendRequest append, Func<AppendRequest, AppendRequest?> fill, CancellationToken replaced)
    {
        if (fill(append) is not { } filled)
        {
            return null;
        }

        using var spans = BatchSpans.Send(Traces, filled, link.Name);
        try
        {
            var batch = new BatchFrame(filled, RestoredFrom, spans?.Names);
            var response = await link.Batches.ExecuteAsync(
                attempt => new ValueTask<Response>(AttemptBatch(link, batch, attempt)), replaced);
            WarningChanged?.Invoke(link.BatchesTopic, null);
            return response;
        }
        catch (HttpRequestException e) when (e.StatusCode == HttpStatusCode.RequestEntityTooLarge)
        {
            // Heartbeats are small and still pass, so the peer looks healthy.
            WarningChanged?.Invoke(
                link.BatchesTopic,
                $"{link.Name} receives no writes, because {link.Url?.OriginalString} refuses a batch as too large (413). That node, and "
                + $"any proxy in front of it, must accept requests of {_options.MessageBytes} bytes (Replication:MessageBytes).");
            throw;
        }
        catch (BrokenCircuitException)
        {
            return null;
        }
        catch (OperationCanceledException) when (replaced.IsCancellationRequested)
        {
            return null;
        }
    }

    private Task<Response> AttemptBatch(PeerLink link, BatchFrame batch, CancellationToken cancellation) =>
        link.Stream.Current?.TrySend(batch, cancellation) ?? PostBatch(link, batch, cancellation);

    private async Task<Response> PostBatch(PeerLink link, BatchFrame batch, CancellationToken cancellation)
    {
        using var message = CreatePost(link, batch.Request);
        if (batch.Traces is { } traces)
        {
            message.Headers.TryAddWithoutValidation(BatchSpans.Header, traces);
        }

        if (link.Stream.Invitation is { } invitation)
        {
            message.Headers.TryAddWithoutValidation(StreamProtocol.InvitationHeader, invitation);
        }

        using var answer = await _batches.SendAsync(message, cancellation);
        return await ReadResponse(link, batch.Request, answer, cancellation);
    }
}
