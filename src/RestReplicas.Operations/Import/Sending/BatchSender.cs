using RestReplicas.Client;

namespace RestReplicas.Operations.Import.Sending;

/// <summary>Stores batches. Each document is written only once, even if requests fail.</summary>
/// <param name="refused">Called with each document that the cluster refuses.</param>
internal sealed class BatchSender(ReplicaStore store, bool replaces, ImportReport report, Action<Refusal> refused, CancellationToken stop)
{
    // The limits of a request.
    public const int MaxDocuments = 1000;
    private const int MaxBytes = 1024 * 1024;

    /// <summary>
    /// The cluster names only one refused document of a batch. Batches above this size are then split, or a batch with many such documents
    /// would be sent hundreds of times.
    /// </summary>
    private const int MaxRepeated = 16;

    /// <summary>
    /// Whether most documents of the last batch existed already. Then the next batch is compared with the stored documents before it is
    /// written.
    /// </summary>
    private volatile bool _mostExist;

    /// <summary>Divides documents with different ids into batches.</summary>
    public static IEnumerable<List<Outgoing>> Split(IEnumerable<Outgoing> documents)
    {
        var batch = new List<Outgoing>();
        var bytes = 0L;
        foreach (var document in documents)
        {
            if (IsFull(batch.Count, bytes))
            {
                yield return batch;
                batch = [];
                bytes = 0;
            }

            batch.Add(document);
            bytes += document.Body.Length;
        }

        yield return batch;
    }

    public static bool IsFull(int documents, long bytes) => documents >= MaxDocuments || bytes >= MaxBytes;

    public async Task Send(IReadOnlyList<Outgoing> documents)
    {
        if (_mostExist && documents.Count > 0)
        {
            documents = await Compare(documents);
        }

        await Write(documents);
    }

    /// <summary>Sends the documents in one batch. Returns null if they are stored, or the refusal if it is about these documents.</summary>
    public async Task<ReplicaStoreException?> TryWrite(IReadOnlyList<Outgoing> documents)
    {
        try
        {
            await CreateBatch(documents).ExecuteAsync(cancellationToken: stop);
        }
        catch (ReplicaStoreException refusal)
            when (IsAboutVersions(refusal) || IsAboutSize(refusal) || IsAboutOneDocument(refusal, documents.Count))
        {
            return refusal;
        }

        var replaced = documents.Count(d => d.Version is not null || d.Body.IsEmpty);
        report.AddWritten(documents.Count - replaced, replaced);
        return null;
    }

    private static bool IsAboutVersions(ReplicaStoreException refusal) =>
        refusal.StatusCode is HttpStatusCode.PreconditionFailed or HttpStatusCode.NotFound;

    /// <summary>Whether the batch may have too many bytes or unique values, or be too costly to check, although no document is.</summary>
    private static bool IsAboutSize(ReplicaStoreException refusal) =>
        refusal.StatusCode == HttpStatusCode.RequestEntityTooLarge || refusal.Problem == "too-many-values";

    private static bool IsAboutOneDocument(ReplicaStoreException refusal, int count)
    {
        var isInvalid = refusal.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.UnprocessableEntity;
        return (isInvalid || refusal.Problem == "not-unique") && (refusal.Operation is not null || count == 1);
    }

    private async Task Write(IReadOnlyList<Outgoing> documents)
    {
        while (documents.Count > 0 && await TryWrite(documents) is { } refusal)
        {
            if (IsAboutVersions(refusal))
            {
                // Step 8 of "The life of an import" (docs/contribute/client-and-tool-internals.md):
                // documents that are already stored are not written again.
                documents = await Compare(documents);
            }
            else if (IsAboutSize(refusal) && documents.Count > 1)
            {
                documents = await WriteFirstHalf(documents);
            }
            else
            {
                var index = refusal.Operation ?? 0;
                refused(Refusal.Of(documents[index], refusal));
                List<Outgoing> others = [.. documents.Where((_, i) => i != index)];
                documents = others.Count > MaxRepeated ? await WriteFirstHalf(others) : others;
            }
        }
    }

    /// <returns>The second half.</returns>
    private async Task<IReadOnlyList<Outgoing>> WriteFirstHalf(IReadOnlyList<Outgoing> documents)
    {
        await Write([.. documents.Take(documents.Count / 2)]);
        return [.. documents.Skip(documents.Count / 2)];
    }

    private ReplicaBatch CreateBatch(IReadOnlyList<Outgoing> documents)
    {
        var batch = store.CreateBatch();
        foreach (var document in documents)
        {
            if (document.Body.IsEmpty)
            {
                batch.Write("delete", document.Collection, document.Id);
            }
            else
            {
                var ifAbsent = document.Version is null;
                batch.Write("put", document.Collection, document.Id, document.Body.Span, document.Version, ifAbsent, document.ExpiresAt);
            }
        }

        return batch;
    }

    /// <summary>Compares the documents with those that exist already.</summary>
    /// <returns>The documents that still have to be written.</returns>
    private async Task<IReadOnlyList<Outgoing>> Compare(IReadOnlyList<Outgoing> documents)
    {
        var found = new Dictionary<(string Collection, string Id), Document<ReadOnlyMemory<byte>>>();
        foreach (var collection in documents.GroupBy(d => d.Collection, d => d.Id))
        {
            var target = store.Collection<ReadOnlyMemory<byte>>(collection.Key);
            foreach (var stored in await target.GetManyAsync(collection, ReadConsistency.Linearizable, stop))
            {
                found[(collection.Key, stored.Id)] = stored;
            }
        }

        _mostExist = found.Count > documents.Count / 2;
        var remaining = new List<Outgoing>();
        foreach (var document in documents)
        {
            if (!found.TryGetValue(document.Key, out var stored) && !document.Body.IsEmpty)
            {
                remaining.Add(document.AsNew());
            }
            else if (stored is null || document.IsEqualTo(stored))
            {
                report.AddUnchanged(1);
            }
            else if (replaces)
            {
                remaining.Add(document.Replacing(stored));
            }
            else
            {
                report.AddDifferent(document);
            }
        }

        return remaining;
    }
}
