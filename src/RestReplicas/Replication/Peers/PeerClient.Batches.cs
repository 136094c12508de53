using Polly.CircuitBreaker;
using RestReplicas.Common.Tracing;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Peers.Streams;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers;

/// <summary>Pushes batches of entries, on a stream or as a <c>POST</c>, through <see cref="PeerLink.Batches"/>.</summary>
public sealed partial class PeerClient
{
    /// <summary>Pushes a batch, and returns the response; null if this node did not send the batch, or canceled it.</summary>
    private async Task<Response?> SendBatch(
        PeerLink link, Send send, Func<AppendRequest, AppendRequest?> fill, Action<Input> report, CancellationToken replaced)
    {
        if (fill((AppendRequest)send.Request) is not { } filled || replaced.IsCancellationRequested)
        {
            return null;
        }

        using var spans = BatchSpans.Send(Traces, filled, link.Name);
        var batch = new BatchFrame(filled, RestoredFrom, spans?.Names);
        var through = filled.Previous.Index + filled.Entries.Count;
        var stream = link.Stream.Current;
        var streamed = stream?.TrySend(batch, bytes => report(new BatchStreamed(send.To, send.Sequence, through, bytes)));

        // Only the oldest batch has a time limit, is retried, and counts for the circuit breaker.
        var isOldest = streamed is null ? !send.Follows : await streamed.WaitForEarlier();
        return isOldest ? await CompleteOldest(link, batch, streamed, replaced) : null;
    }

    /// <summary>Delivers a follower's oldest unanswered batch, with Polly's timeout, retries and circuit breaker.</summary>
    /// <param name="streamed">The first attempt, if the batch went on a stream. All other attempts are <c>POST</c>s.</param>
    private async Task<Response?> CompleteOldest(PeerLink link, BatchFrame batch, StreamedBatch? streamed, CancellationToken replaced)
    {
        try
        {
            var response = await link.Batches.ExecuteAsync(attempt => new ValueTask<Response>(Attempt(attempt)), replaced);
            link.Retries.RecordSuccess();
            WarningChanged?.Invoke(link.BatchesTopic, null);
            return response;
        }
        catch (BrokenCircuitException)
        {
            return null;
        }
        catch (OperationCanceledException) when (replaced.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception e)
        {
            link.Retries.RecordFailure(e, replaced);
            WarnIfTooLarge(link, e);
            throw;
        }
        finally
        {
            // If Polly made no attempt, nobody has waited for the streamed batch.
            streamed?.Abandon();
            if (batch.IsEmpty)
            {
                // The replica does not send an empty batch again, so no later success might end a series of retries.
                link.Retries.GiveUp();
            }
        }

        Task<Response> Attempt(CancellationToken attempt)
        {
            link.Retries.RecordAttempt();
            return Interlocked.Exchange(ref streamed, null)?.WaitForResponse(attempt) ?? PostBatch(link, batch, attempt);
        }
    }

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

    /// <summary>Returns null for an unknown peer.</summary>
    public PushStatus? PushesTo(NodeName follower) => _peers.GetValueOrDefault(follower)?.Retries.Status;

    /// <summary>Cancels all batches and their retries, because a former leader must stop sending.</summary>
    public void CancelBatches()
    {
        foreach (var link in _peers.Values)
        {
            link.DropBatches();
            link.Stream.Reset();
            WarningChanged?.Invoke(link.BatchesTopic, null);
        }
    }

    /// <summary>Warns of a peer that looks healthy, because heartbeats are small and still pass.</summary>
    private void WarnIfTooLarge(PeerLink link, Exception error)
    {
        if (error is HttpRequestException { StatusCode: HttpStatusCode.RequestEntityTooLarge })
        {
            var diagnostic = new Diagnostic(
                $"{link.Name} receives no writes, because {link.Url?.OriginalString} refuses a batch as too large (413).",
                $"That node, and any proxy in front of it, must accept requests of {_options.MessageBytes} bytes "
                + "(Replication:MessageBytes).");
            WarningChanged?.Invoke(link.BatchesTopic, diagnostic);
        }
    }
}
