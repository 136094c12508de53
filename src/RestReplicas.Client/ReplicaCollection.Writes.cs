using System.Runtime.CompilerServices;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Stores and deletes single documents.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>Stores the document, or replaces the existing one.</summary>
    /// <param name="id">1 to 128 letters, digits, <c>-</c>, <c>.</c>, <c>_</c> or <c>~</c>; it must not begin with <c>_</c>.</param>
    /// <param name="document">A JSON object.</param>
    /// <param name="ifVersion">The version to replace; null to write unconditionally.</param>
    /// <param name="idempotencyKey">Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<Document<T>> PutAsync(
        string id, T document, string? ifVersion = null, string? idempotencyKey = null, CancellationToken cancellationToken = default) =>
        Put(id, document, ifVersion, ifAbsent: false, idempotencyKey, expires: null, _store.Deadline(), cancellationToken);

    /// <summary>
    /// Stores a document that expires after <paramref name="lifetime"/>, such as a session. A later put without a lifetime makes it
    /// permanent.
    /// </summary>
    /// <param name="id">The document's id.</param>
    /// <param name="document">A JSON object.</param>
    /// <param name="lifetime">Rounded up to whole seconds.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<Document<T>> PutAsync(string id, T document, TimeSpan lifetime, CancellationToken cancellationToken = default) =>
        Put(id, document, ifVersion: null, ifAbsent: false, idempotencyKey: null, ExpiryOf(lifetime), _store.Deadline(), cancellationToken);

    /// <summary>
    /// Stores a document that expires after <paramref name="lifetime"/>, if it still has a version. This renews a lock or a session.
    /// </summary>
    /// <param name="id">The document's id.</param>
    /// <param name="document">A JSON object.</param>
    /// <param name="lifetime">Rounded up to whole seconds.</param>
    /// <param name="ifVersion">The version to replace; null to write unconditionally.</param>
    /// <param name="idempotencyKey">Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<Document<T>> PutAsync(
        string id,
        T document,
        TimeSpan lifetime,
        string? ifVersion,
        string? idempotencyKey = null,
        CancellationToken cancellationToken = default) =>
        Put(id, document, ifVersion, ifAbsent: false, idempotencyKey, ExpiryOf(lifetime), _store.Deadline(), cancellationToken);

    /// <summary>
    /// Stores any number of documents, in their order, and returns how many. This is not atomic: they are sent in batches.
    /// </summary>
    /// <param name="documents">The documents. They are enumerated once, and only one batch is held in memory.</param>
    /// <param name="id">Returns a document's id: <c>p =&gt; p.Sku</c>.</param>
    /// <param name="cancellationToken">Cancels the call. The inner exception is then an <see cref="IncompletePutException"/>.</param>
    /// <exception cref="IncompletePutException">Says how many documents are stored, and why the call has stopped.</exception>
    [OverloadResolutionPriority(1)]
    public Task<long> PutManyAsync(IAsyncEnumerable<T> documents, Func<T, string> id, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(documents);
        ArgumentNullException.ThrowIfNull(id);
        return new ManyPuts<T>(_store, this, cancellationToken).Run(documents, id);
    }

    /// <inheritdoc cref="PutManyAsync(IAsyncEnumerable{T}, Func{T, string}, CancellationToken)"/>
    public Task<long> PutManyAsync(IEnumerable<T> documents, Func<T, string> id, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(documents);
        return PutManyAsync(documents.ToAsyncEnumerable(), id, cancellationToken);
    }

    /// <summary>Stores a new document under a generated id.</summary>
    /// <param name="document">A JSON object.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<Document<T>> AddAsync(T document, CancellationToken cancellationToken = default) =>
        AddAsync(Names.Create(), document, idempotencyKey: null, cancellationToken);

    /// <summary>Stores a new document. Fails with <see cref="HttpStatusCode.PreconditionFailed"/> if the id is taken.</summary>
    /// <param name="id">The document's id.</param>
    /// <param name="document">A JSON object.</param>
    /// <param name="idempotencyKey">Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<Document<T>> AddAsync(
        string id, T document, string? idempotencyKey = null, CancellationToken cancellationToken = default) =>
        Put(id, document, ifVersion: null, ifAbsent: true, idempotencyKey, expires: null, _store.Deadline(), cancellationToken);

    /// <summary>
    /// Stores a new document that expires, such as a lock. Fails with <see cref="HttpStatusCode.PreconditionFailed"/> if the id is taken.
    /// </summary>
    /// <param name="id">The document's id.</param>
    /// <param name="document">A JSON object.</param>
    /// <param name="lifetime">Rounded up to whole seconds.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<Document<T>> AddAsync(string id, T document, TimeSpan lifetime, CancellationToken cancellationToken = default) =>
        Put(id, document, ifVersion: null, ifAbsent: true, idempotencyKey: null, ExpiryOf(lifetime), _store.Deadline(), cancellationToken);

    /// <summary>Deletes the document. Returns whether there was one.</summary>
    /// <param name="id">The document's id.</param>
    /// <param name="ifVersion">The version to delete; null for any.</param>
    /// <param name="idempotencyKey">Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<bool> DeleteAsync(
        string id, string? ifVersion = null, string? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        bool NotFound() => ifVersion is null ? false : throw NoDocument(id, ifVersion);
        if (!DocumentIds.IsPossible(id))
        {
            return NotFound();
        }

        var request = new Request(HttpMethod.Delete, PathOf(id))
        {
            IdempotencyKey = idempotencyKey ?? Names.Create(),
            IfVersion = ifVersion,
            MayFindNothing = true,
        };
        var answer = await _store.Send(request, cancellationToken).ConfigureAwait(false);
        if (answer.IsSuccess)
        {
            return true;
        }

        if (answer.SaysNotFound())
        {
            return false;
        }

        // The 404 is from a proxy, so only a read can tell whether there is a document.
        if (await GetAsync(id, ReadConsistency.Session, cancellationToken).ConfigureAwait(false) is null)
        {
            return false;
        }

        var message = $"DELETE {request.Path} was answered 404, but not by a node of RestReplicas: the document still exists.";
        throw new ReplicaStoreException(message, WriteOutcome.NotApplied) { StatusCode = answer.Status };
    }

    /// <summary>Returns the exception for a change of a document that does not exist, with the status that a node would send.</summary>
    internal ReplicaStoreException NoDocument(string id, string? ifVersion) =>
        new($"There is no document '{id}' in '{Name}', so nothing was changed.", WriteOutcome.NotApplied)
        {
            StatusCode = ifVersion is null ? HttpStatusCode.NotFound : HttpStatusCode.PreconditionFailed,
            Problem = ifVersion is null ? "not-found" : "precondition-failed",
        };

    private static string ExpiryOf(TimeSpan lifetime) => WireFormat.Write(lifetime);

    /// <param name="json">The document as it is stored; null if it is not written yet.</param>
    private async Task<Document<T>> Put(
        string id,
        T document,
        string? ifVersion,
        bool ifAbsent,
        string? idempotencyKey,
        string? expires,
        Deadline deadline,
        CancellationToken cancelled,
        ReadOnlyMemory<byte>? json = null)
    {
        var request = new Request(HttpMethod.Put, PathOf(id))
        {
            Query = expires is null ? RequestQuery.Empty : new RequestQuery(QueryParameter.OfTime("expires", expires)),
            IdempotencyKey = idempotencyKey ?? Names.Create(),
            IfVersion = ifVersion,
            IfAbsent = ifAbsent,
            Body = json ?? Format.Write(document),
        };
        var answer = await _store.Send(request, deadline, cancelled).ConfigureAwait(false);
        return new(id, document, answer.ReadVersion());
    }
}
