using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers.Streams;

/// <summary>
/// The leader's end of a stream. It never blocks a thread. Responses come in the order of the batches, and a batch without a response
/// ends the stream, so that no response can be taken for that of another batch.
/// </summary>
/// <param name="abort">Ends the connection, and with it all reads and writes. It may be called at any time, and repeatedly.</param>
internal sealed class LeaderStream(Stream connection, Action abort)
{
    private readonly Lock _lock = new();
    private readonly Queue<StreamedBatch> _unanswered = new();
    private volatile bool _isWriting;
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
            while (TryDeliver(await StreamProtocol.ReadAsync(connection, WireFormat.MaxResponseBytes)))
            {
                idle.Change(StreamProtocol.IdleLimit, Timeout.InfiniteTimeSpan);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or WireFormatException)
        {
            // The oldest batch is repeated as a POST, which reports a lasting fault.
        }
        finally
        {
            Close();
        }
    }

    /// <summary>Sends a batch. Returns null if the stream is closed, or cannot take this batch now.</summary>
    /// <param name="written">Called with the size of the frame as soon as another batch may follow it.</param>
    public StreamedBatch? TrySend(BatchFrame batch, Action<int> written)
    {
        var sent = new StreamedBatch(this);
        lock (_lock)
        {
            if (_isClosed || _isWriting)
            {
                return null;
            }

            _isWriting = true;
            _unanswered.Enqueue(sent);
            if (_unanswered.Count == 1)
            {
                sent.BecomeOldest();
            }
        }

        sent.Written = Write(batch, written);
        return sent;
    }

    /// <summary>Ends the stream. The oldest batch fails, and the later ones are canceled.</summary>
    public void Close()
    {
        List<StreamedBatch> unanswered;
        lock (_lock)
        {
            _isClosed = true;
            unanswered = [.. _unanswered];
            _unanswered.Clear();
        }

        abort();
        foreach (var later in unanswered.Skip(1))
        {
            later.Cancel();
        }

        unanswered.FirstOrDefault()?.Complete(response: null);
    }

    /// <summary>Returns false if no batch waits for a response.</summary>
    private bool TryDeliver(byte[] response)
    {
        StreamedBatch? oldest;
        StreamedBatch? next;
        lock (_lock)
        {
            _unanswered.TryDequeue(out oldest);
            _unanswered.TryPeek(out next);
        }

        oldest?.Complete(response);
        next?.BecomeOldest();
        return oldest is not null;
    }

    private async Task Write(BatchFrame batch, Action<int> written)
    {
        byte[] frame;
        try
        {
            frame = StreamProtocol.Frame(WireFormat.EncodeForStream(batch).Span);
            await connection.WriteAsync(frame, CancellationToken.None);
        }
        catch (Exception)
        {
            // The connection has ended, or Kestrel has disposed its stream. The batches learn that from their missing responses.
            Close();
            return;
        }

        _isWriting = false;
        written(frame.Length);
    }
}
