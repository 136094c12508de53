using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

/// <summary>The documents of a collection.</summary>
/// <remarks>
/// Common parameters: with <c>ifVersion</c>, a write happens only if the document still has that version; otherwise it fails with a
/// <see cref="ReplicaStoreException"/> of <see cref="HttpStatusCode.PreconditionFailed"/>. With the same <c>idempotencyKey</c>, the same
/// call is applied only once while the cluster remembers the key, even after a restart of this program; without a key, this holds only for
/// the call and its own retries.
/// </remarks>
[SuppressMessage("Naming", "CA1711", Justification = "Collection is the store's own term.")]
public sealed partial class ReplicaCollection<T>
    where T : notnull
{
    private readonly ReplicaStore _store;
    private readonly string _path;

    internal ReplicaCollection(ReplicaStore store, string name, DocumentFormat<T> format)
    {
        _store = store;
        _path = $"/v1/{Names.Check(name)}";
        Name = name;
        Format = format;
    }

    /// <summary>The collection's name.</summary>
    public string Name { get; }

    internal DocumentFormat<T> Format { get; }

    /// <summary>Returns the document, or null if there is none.</summary>
    /// <param name="id">The document's id. A text that cannot be an id, such as <c>a/b</c>, finds nothing.</param>
    /// <param name="consistency">How fresh the data must be. By default, as in the store's options.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<Document<T>?> GetAsync(string id, ReadConsistency consistency = default, CancellationToken cancellationToken = default) =>
        DocumentIds.IsPossible(id)
            ? Get(id, consistency, stored: null, _store.Deadline(), cancellationToken)
            : Task.FromResult<Document<T>?>(null);

    /// <summary>
    /// Returns the stored versions of a document, the newest first, also if it was deleted. <see cref="Document{T}.Until"/> is the time
    /// when a version was replaced.
    /// </summary>
    /// <param name="id">The id of the document.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public IAsyncEnumerable<Document<T>> VersionsAsync(string id, CancellationToken cancellationToken = default) =>
        List(DocumentIds.IsPossible(id) ? new(HttpMethod.Get, $"{PathOf(id)}/_versions") : null, id, cancellationToken);

    /// <param name="stored">Receives the document's JSON, for the write that follows; null if none follows.</param>
    private async Task<Document<T>?> Get(
        string id, ReadConsistency consistency, StrongBox<ReadOnlyMemory<byte>>? stored, Deadline deadline, CancellationToken cancelled)
    {
        var isForWrite = stored is not null;
        var request = new Request(HttpMethod.Get, PathOf(id))
        {
            Consistency = consistency,
            PrefersLeader = isForWrite,
            MayFindNothing = true,
        };
        var answer = await _store.Send(request, deadline, cancelled).ConfigureAwait(false);
        if (answer.SaysNotFound())
        {
            return null;
        }

        var document = answer.IsSuccess && answer.Version is { } version
            ? new ListItem(id, version, UpdatedAt: default, answer.ExpiresAt, new(0, answer.Body.Length), UpdatedBy: answer.Author)
            : null;
        if (document is not null && answer.SaysExpiry(isForWrite))
        {
            return Keep(document, answer);
        }

        // The headers lack the version or the expiry, so get the document from a list, which has both in its body.
        var hasId = new QueryParameter(".id", JsonText.Quote(id), $".id=%22{Names.Check(id)}%22");
        var listRequest = request with { Path = _path, Query = new RequestQuery(hasId), MayFindNothing = false };
        var list = await _store.Send(listRequest, deadline, cancelled).ConfigureAwait(false);
        if (list.Read(WireFormat.Default.ListPage).Items is [var item])
        {
            return Keep(item, list);
        }

        return document is null ? null : Keep(document, answer);

        Document<T> Keep(ListItem found, Response response)
        {
            stored?.Value = response.Body[found.Document.Start..found.Document.End];
            return Read(found, response);
        }
    }

    private string PathOf(string id) => $"{_path}/{Names.Check(id)}";
}
