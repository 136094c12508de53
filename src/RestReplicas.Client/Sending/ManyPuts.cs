namespace RestReplicas.Client.Sending;

/// <summary>Stores a sequence of documents in batches, one after the other.</summary>
internal sealed class ManyPuts<T>(ReplicaStore store, ReplicaCollection<T> collection, CancellationToken cancelled)
    where T : notnull
{
    /// <summary>A quarter of what a node takes by default, so that other clients' writes do not wait long.</summary>
    private const int MaxBytes = 1 << 20;

    private readonly List<(string Id, ReadOnlyMemory<byte> Json)> _pending = [];
    private readonly HashSet<string> _pendingIds = [];
    private int _maxOperations = 1000;
    private long _pendingBytes;
    private long _stored;
    private string? _refusedId;

    public async Task<long> Run(IAsyncEnumerable<T> documents, Func<T, string> idOf)
    {
        try
        {
            await foreach (var document in documents.WithCancellation(cancelled).ConfigureAwait(false))
            {
                await Add(idOf(document), document).ConfigureAwait(false);
            }

            await Flush().ConfigureAwait(false);
            return _stored;
        }
        catch (OperationCanceledException cancellation)
        {
            var failure = new IncompletePutException(_stored, id: null, cancellation.InnerException ?? cancellation);
            throw new OperationCanceledException(failure.Message, failure, cancellation.CancellationToken);
        }
        catch (Exception error) when (error is not OutOfMemoryException) // also what the sequence or a converter throws
        {
            throw new IncompletePutException(_stored, _refusedId, error);
        }
    }

    /// <summary>Whether the cluster has lower limits than its defaults, or the documents have many unique values.</summary>
    private static bool IsTooLarge(ReplicaStoreException refusal) =>
        refusal.Problem is "too-large" or "too-many-values"
        || (refusal.StatusCode == HttpStatusCode.BadRequest && refusal.Details?.Path?.Split('/') is [_, "operations", _]);

    private async ValueTask Add(string id, T document)
    {
        ArgumentNullException.ThrowIfNull(id);
        _refusedId = id;
        var json = collection.Format.Write(document).ToArray(); // the sequence may reuse its buffer
        _refusedId = null;

        // A batch has each document once. As with single puts, the later one wins.
        if (_pending.Count >= _maxOperations || _pendingBytes + json.Length > MaxBytes || _pendingIds.Contains(id))
        {
            await Flush().ConfigureAwait(false);
        }

        _pending.Add((id, json));
        _pendingIds.Add(id);
        _pendingBytes += json.Length;
    }

    private async Task Flush()
    {
        while (_pending.Count > 0)
        {
            var count = Math.Min(_pending.Count, _maxOperations);
            try
            {
                await Send(count).ConfigureAwait(false);
                _pending.RemoveRange(0, count);
                _stored += count;
            }
            catch (ReplicaStoreException refusal) when (count > 1 && IsTooLarge(refusal))
            {
                _maxOperations = count / 2;
            }
            catch (ReplicaStoreException refusal) when (refusal.Operation is { } number && number < count)
            {
                _refusedId = _pending[number].Id;
                throw;
            }
        }

        _pendingIds.Clear();
        _pendingBytes = 0;
    }

    private Task<string> Send(int count)
    {
        var batch = store.CreateBatch();
        foreach (var (id, json) in _pending.Take(count))
        {
            batch.Write("put", collection.Name, id, json.Span);
        }

        return batch.ExecuteAsync(cancellationToken: cancelled);
    }
}
