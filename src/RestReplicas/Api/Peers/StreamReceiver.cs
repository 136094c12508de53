using RestReplicas.Common.Credentials;
using RestReplicas.Common.Tracing;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Streams;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Api.Peers;

/// <summary>
/// Accepts a leader's invitation, and answers the batches of the stream on a thread of its own. That thread may wait for the disk, so
/// nothing here waits for the thread. A follower has one stream at a time.
/// </summary>
internal sealed class StreamReceiver(
    Node node, PeerClient peers, NodeCredentials credentials, ReplicationOptions options, TimeProvider time, ILogger<StreamReceiver> log)
    : IDisposable
{
    /// <summary>The shortest time between two streams, in case each one ends immediately.</summary>
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);

    /// <summary>The longest time between attempts at one invitation. Behind a proxy that passes no upgrade, all of them fail.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private Attempt? _latest;
    private bool _isDisposed;
    private bool _hasFailedToOpen;

    /// <summary>Replaces the stream, unless the last attempt is too recent. Does not block.</summary>
    /// <param name="needsTls">Whether the invitation came over TLS. The stream then must not carry the batches without it.</param>
    public void Accept(NodeName leader, string invitation, bool needsTls)
    {
        if (peers.UrlOf(leader) is not { } url || (needsTls && url.Scheme != Uri.UriSchemeHttps))
        {
            return;
        }

        lock (_lock)
        {
            var failures = invitation == _latest?.Invitation ? _latest.Failures + 1 : 0;
            var pause = TimeSpan.FromSeconds(Math.Min(MinPause.TotalSeconds * Math.Pow(2, failures), MaxPause.TotalSeconds));
            var isTooEarly = _latest is not null && time.GetElapsedTime(_latest.StartedAt) < pause;
            if (_isDisposed || isTooEarly)
            {
                return;
            }

            _ = _latest?.Replaced.CancelAsync();
            var attempt = new Attempt(leader, url, invitation, failures, time.GetTimestamp());
            _latest = attempt;
            new Thread(() => Run(attempt)) { Name = "stream", IsBackground = true }.UnsafeStart();
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _ = _latest?.Replaced.CancelAsync();
        }
    }

    private void Run(Attempt attempt)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(attempt.Replaced.Token, credentials.ChangedForPeers);
        using var stream = TryOpen(attempt, ended.Token);
        if (stream is null)
        {
            return;
        }

        try
        {
            // Half of the queue is left to heartbeats and votes, even while a replaced stream still waits for the disk.
            while (Answer(stream.ReadArrived(options.PeerQueue / 4, options.MessageBytes), ended.Token) is { } responses)
            {
                stream.Write(responses);
            }
        }
        catch (WireFormatException e)
        {
            log.FrameRefused(attempt.Leader, e.Message);
        }
        catch (Exception e)
        {
            // As in a request, no exception may end the process. The leader repeats its oldest batch as a POST.
            log.StreamEnded(attempt.Leader, e.Message);
        }
    }

    private FollowerStream? TryOpen(Attempt attempt, CancellationToken ended)
    {
        try
        {
            using var upgrade = peers.CreateUpgrade(attempt.Url, attempt.Invitation);
            var tls = attempt.Url.Scheme == Uri.UriSchemeHttps ? credentials.ToPeer(attempt.Url.IdnHost) : null;
            var stream = FollowerStream.Open(upgrade, tls, ended);
            if (Interlocked.Exchange(ref _hasFailedToOpen, false))
            {
                log.StreamRecovered(attempt.Leader);
            }

            return stream;
        }
        catch (Exception e)
        {
            Volatile.Write(ref _hasFailedToOpen, true);
            log.StreamNotOpened(attempt.Failures > 0 ? LogLevel.Debug : LogLevel.Information, attempt.Leader, e.Message);
            return null;
        }
    }

    // Step 5 of "The life of a write" (PROTOCOL.md): the leader's batches arrive at a follower.
    private List<Response>? Answer(List<BatchFrame> batches, CancellationToken ended)
    {
        var spans = batches.ConvertAll(batch => BatchSpans.Receive(batch.Traces, node.Status.Name));
        try
        {
            var responses = node.SaveBatches(batches.ConvertAll(batch => batch.Request), ended);
            if (responses is [.., AppendResponse] && batches[^1].Request.Header.Cluster is { } cluster)
            {
                node.RecordLineage(cluster, batches[^1].RestoredFrom);
            }

            return responses;
        }
        finally
        {
            spans.ForEach(ofBatch => ofBatch?.Dispose());
        }
    }

    /// <param name="Failures">The number of earlier attempts at this invitation.</param>
    private sealed record Attempt(NodeName Leader, Uri Url, string Invitation, int Failures, long StartedAt)
    {
        public CancellationTokenSource Replaced { get; } = new();
    }
}
