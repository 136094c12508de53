using RestReplicas.Client;
using RestReplicas.Documents;

namespace RestReplicas.Operations.Import.Sending;

/// <summary>Reads documents by their ids, with a filter in the URL, which nodes of earlier releases take, too.</summary>
internal static class StoredDocuments
{
    /// <summary>This many ids fit into a URL even if they have the maximum length. A percent-encoded id is three times as long.</summary>
    public const int MaxIds = 50;

    public static IAsyncEnumerable<Document<ReadOnlyMemory<byte>>> Find(
        ReplicaStore store, string collection, List<string> ids, CancellationToken stop)
    {
        var documents = store.Collection<ReadOnlyMemory<byte>>(collection);
        return ids.Chunk(ids.Exists(ExtendedIds.Include) ? MaxIds / 3 : MaxIds)
            .ToAsyncEnumerable()
            .SelectMany(part => documents.ListAsync($".id[in]={string.Join(',', part)}", ReadConsistency.Linearizable, stop));
    }
}
