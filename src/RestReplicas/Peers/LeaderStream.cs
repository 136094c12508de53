namespace RestReplicas.Peers;

/// <summary>
/// The leader's end of a stream. It never blocks a thread. One batch at a time is under way, and a batch without a response ends the
/// stream, so that no response can be taken for that of a later batch.
/// </summary>
/// <param name="abort">Ends the connection, and with it all reads and writes. It may be called at any time, and repeatedly.</param>
internal sealed class LeaderStream(Stream connection, Action abort)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource<byte[]?>? _response;
    private volatile bool _isClosed;

    public bool IsClosed => _isClosed;

    /// <summary>Reads the follower's frames until the stream ends.</summary>
    /// <param name="opened">Called when a frame has passed in each direction, which a proxy may prevent.</param>
    public async Task Run(Action<LeaderStream> opened, TimeProvider time)
    {
        using var idle = time.CreateTimer(_ => Close(), null, StreamProtocol.IdleLimit, Timeout.InfiniteTimeSpan);
        try
        {
            await connection.WriteAsync(StreamProtocol.Frame([]));
            await StreamProtocol.ReadAsync(connection, maxBytes: 0);
            opened(this);
            while (TryDeliver(await StreamProtocol.ReadAsync(connection, PeerClient.MaxResponseBytes)))
            {
                idle.Change(StreamProtocol.IdleLimit, Timeout.InfiniteTimeSpan);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or WireFormatException)
        {
            // The batch is repeated as a POST, which reports a lasting fault.
        }
        finally
        {
            Close();
        }
    }

    /// <summary>Sends a batch. Returns null if the stream is closed or in use.</summary>
    public Task<Response>? TrySend(BatchFrame batch, CancellationToken cancellationToken)
    {
        // The continuation runs on the thread that read the response, as that of a POST does.
        var response = new TaskCompletionSource<byte[]?>();
        lock (_lock)
        {
            if (_isClosed || _response is not null)
            {
                return null;
            }

            _response = response;
        }

        return Exchange(batch, response.Task, cancellationToken);
    }

    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
        }

        abort();
        TryDeliver(null);
    }

    private bool TryDeliver(byte[]? message) => Volatile.Read(ref _response)?.TrySetResult(message) == true;

    private async Task<Response> Exchange(BatchFrame batch, Task<byte[]?> response, CancellationToken cancellationToken)
    {
        try
        {
            using var closing = cancellationToken.Register(Close);
            await connection.WriteAsync(StreamProtocol.Frame(WireFormat.EncodeForStream(batch).Span), CancellationToken.None);
            return WireFormat.DecodeStreamedResponse(await response ?? throw new EndOfStreamException());
        }
        catch (Exception e)
        {
            Close();
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException($"The stream of batches has ended: {e.Message}", e);
        }
        finally
        {
            Volatile.Write(ref _response, null);
        }
    }
}
