using RestReplicas.Client;

namespace RestReplicas.Local.Import.Sending;

/// <summary>Stores batches. Each document is written only once, even if requests fail.</summary>
internal sealed class BatchSender(ReplicaStore store, bool replaces, ImportReport report, CancellationToken stop)
{
    /// <summary>
    /// The maximum number of documents in one read: this many ids fit into a request even if they have the maximum length.
    /// </summary>
    public const int MaxIds = 50;

    /// <summary>
    /// Whether most documents of the last batch existed already. Then the next batch is compared with the stored documents before it is
    /// written.
    /// </summary>
    private volatile bool _mostExist;

    public async Task Send(IReadOnlyList<Outgoing> documents)
    {
        if (_mostExist && documents.Count > 0)
        {
            documents = await Compare(documents);
        }

        while (documents.Count > 0)
        {
            // Step 8 of "The life of an import" (docs/development.md): documents that are already stored are not written again.
            var batch = CreateBatch(documents);
            try
            {
                await batch.ExecuteAsync(cancellationToken: stop);
                var replaced = documents.Count(d => d.Version is not null || d.Body.IsEmpty);
                report.AddWritten(documents.Count - replaced, replaced);
                return;
            }
            catch (ReplicaStoreException refusal) when (refusal.StatusCode is HttpStatusCode.PreconditionFailed or HttpStatusCode.NotFound)
            {
                documents = await Compare(documents);
            }
            catch (ReplicaStoreException refusal) when (refusal.StatusCode == HttpStatusCode.RequestEntityTooLarge && documents.Count > 1)
            {
                await Send([.. documents.Take(documents.Count / 2)]);
                documents = [.. documents.Skip(documents.Count / 2)];
            }
            catch (ReplicaStoreException refusal) when (IsAboutContent(refusal) && (refusal.Operation is not null || documents.Count == 1))
            {
                documents = Reject(documents, refusal.Operation ?? 0, refusal.Message);
            }
        }
    }

    private static bool IsAboutContent(ReplicaStoreException refusal) =>
        refusal.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge or HttpStatusCode.UnprocessableEntity;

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
        foreach (var part in documents.GroupBy(d => d.Collection).SelectMany(collection => collection.Chunk(MaxIds)))
        {
            var collection = store.Collection<ReadOnlyMemory<byte>>(part[0].Collection);
            var ids = string.Join(',', part.Select(d => d.Id));
            await foreach (var stored in collection.ListAsync($".id[in]={ids}", ReadConsistency.Linearizable, stop))
            {
                found[(collection.Name, stored.Id)] = stored;
            }
        }

        _mostExist = found.Count > documents.Count / 2;
        var remaining = new List<Outgoing>();
        foreach (var document in documents)
        {
            if (!found.TryGetValue(document.Key, out var stored) && !document.Body.IsEmpty)
            {
                remaining.Add(document with { Version = null });
            }
            else if (stored is null || document.IsEqualTo(stored))
            {
                report.AddUnchanged(1);
            }
            else if (replaces)
            {
                remaining.Add(document with { Version = stored.Version });
            }
            else
            {
                report.AddDifferent(document);
            }
        }

        return remaining;
    }

    /// <summary>Puts aside the document that the cluster refuses. Returns the others.</summary>
    private List<Outgoing> Reject(IReadOnlyList<Outgoing> documents, int index, string reason)
    {
        var document = documents[index];
        var start = Encoding.ASCII.GetBytes($$"""{"collection":"{{document.Collection}}","id":"{{document.Id}}","document":""");
        byte[] raw = [.. start, .. document.Body.Span, (byte)'}'];
        var keptIn = Path.GetFileNameWithoutExtension(document.File) + ".refused.ndjson";
        report.PutAside(document.File, document.Line, reason.TrimEnd('.'), keptIn, heading: default, raw);
        return [.. documents.Where((_, i) => i != index)];
    }
}
