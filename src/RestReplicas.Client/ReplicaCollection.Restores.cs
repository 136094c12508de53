using System.Runtime.CompilerServices;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Undoes requests and periods.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>
    /// Undoes one bulk change, batch or restore in this collection. Documents that the request created are deleted. Documents that were
    /// written or deleted since stay as they are.
    /// </summary>
    /// <param name="request">The request's name, such as <see cref="PatchResult.Request"/>.</param>
    /// <param name="query">Filters that select documents by their content before the request. By default all.</param>
    /// <param name="idempotencyKey">With the same key, the cluster does this only once. Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="IncompleteRestoreException">Documents were left out. The others stay restored.</exception>
    public Task<RestoreResult> UndoAsync(
        string request, ListQuery query = default, string? idempotencyKey = null, CancellationToken cancellationToken = default) =>
        Restore(RestoreRequest(query, Named(request)), idempotencyKey, cancellationToken);

    /// <summary>Returns the documents that <see cref="UndoAsync"/> would restore, with their earlier content. Changes nothing.</summary>
    /// <inheritdoc cref="UndoAsync" path="/param"/>
    public IAsyncEnumerable<Document<T>> PreviewUndoAsync(
        string request, ListQuery query = default, CancellationToken cancellationToken = default) =>
        Preview(query, Named(request), cancellationToken);

    /// <summary>
    /// Restores documents that existed at a time and were deleted later. They keep their ids. Without <paramref name="until"/>, nothing
    /// else changes.
    /// </summary>
    /// <param name="time">A time before the mistake.</param>
    /// <param name="query">
    /// Filters that select documents by their content at that time: <c>$"arrival[prefix]=2027-08"</c>. By default all.
    /// </param>
    /// <param name="until">
    /// A time after the mistake, to undo changes too: only documents that were deleted before this time are restored, and documents whose
    /// last change was before it get their earlier content back.
    /// </param>
    /// <param name="idempotencyKey">With the same key, the cluster does this only once. Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="IncompleteRestoreException">Documents were left out. The others stay restored.</exception>
    public async Task<RestoreResult> RestoreAsync(
        DateTimeOffset time,
        ListQuery query = default,
        DateTimeOffset? until = null,
        string? idempotencyKey = null,
        CancellationToken cancellationToken = default) =>
        await Restore(RestoreRequest(query, Period(time, until)), idempotencyKey, cancellationToken).ConfigureAwait(false);

    /// <summary>Returns the documents that <see cref="RestoreAsync"/> would restore, with their earlier content. Changes nothing.</summary>
    /// <param name="time">A time before the mistake.</param>
    /// <param name="query">As for <see cref="RestoreAsync"/>.</param>
    /// <param name="until">As for <see cref="RestoreAsync"/>.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public IAsyncEnumerable<Document<T>> PreviewRestoreAsync(
        DateTimeOffset time, ListQuery query = default, DateTimeOffset? until = null, CancellationToken cancellationToken = default) =>
        Preview(query, Period(time, until), cancellationToken);

    /// <summary>Returns all documents that <see cref="UndoAsync"/> would skip, with the reasons. Changes nothing.</summary>
    /// <inheritdoc cref="UndoAsync" path="/param"/>
    public IAsyncEnumerable<SkippedDocument> PreviewSkippedAsync(
        string request, ListQuery query = default, CancellationToken cancellationToken = default) =>
        ListSkipped(PreviewRequest(query, Named(request)), cancellationToken);

    /// <summary>Returns all documents that <see cref="RestoreAsync"/> would skip, with the reasons. Changes nothing.</summary>
    /// <inheritdoc cref="PreviewRestoreAsync"/>
    public IAsyncEnumerable<SkippedDocument> PreviewSkippedAsync(
        DateTimeOffset time, ListQuery query = default, DateTimeOffset? until = null, CancellationToken cancellationToken = default) =>
        ListSkipped(PreviewRequest(query, Period(time, until)), cancellationToken);

    private static QueryParameter?[] Named(string request) => string.IsNullOrEmpty(request)
        ? throw new ArgumentException("The request has no name, because it has changed nothing.", nameof(request))
        : [QueryParameter.Of(".request", request)];

    private static QueryParameter?[] Period(DateTimeOffset time, DateTimeOffset? until) =>
    [
        ReadConsistency.AsOf(time).ToParameter(minPosition: null),
        until is { } end ? QueryParameter.OfTime(".until", WireFormat.Write(end)) : null,
    ];

    private IAsyncEnumerable<Document<T>> Preview(ListQuery query, QueryParameter?[] scope, CancellationToken cancelled) =>
        List(PreviewRequest(query, scope), id: null, cancelled);

    private Request PreviewRequest(ListQuery query, QueryParameter?[] scope) =>
        RestoreRequest(query, [.. scope, QueryParameter.Of(ReservedParameters.Preview, "true")]) with { IsPlain = true };

    private async IAsyncEnumerable<SkippedDocument> ListSkipped(Request preview, [EnumeratorCancellation] CancellationToken cancelled)
    {
        for (var next = preview; next is not null;)
        {
            var answer = await SendForPart(next, cancelled).ConfigureAwait(false);
            var page = answer.Read(WireFormat.Default.RestoreResponse);
            foreach (var document in page.SkippedDocuments ?? [])
            {
                yield return document;
            }

            next = preview.After(page.Next);
        }
    }

    private async Task<RestoreResult> Restore(Request request, string? idempotencyKey, CancellationToken cancelled)
    {
        await RefuseUntyped(request, cancelled).ConfigureAwait(false);
        var change = new BulkChange(idempotencyKey);
        var parts = change.SendParts(request, part => SendQuery(part, cancelled), WireFormat.Default.RestoreResponse);
        var result = new RestoreResult(Restored: 0, Skipped: 0);
        await foreach (var part in parts.ConfigureAwait(false))
        {
            result = result.Add(part) with { Request = change.RequestName };
        }

        return !result.IsIncomplete || AllowsIncomplete ? result : throw new IncompleteRestoreException(result, change.IdempotencyKey);
    }

    /// <summary>Throws if a restore through a derived type would change a document that may have another type.</summary>
    private async Task RefuseUntyped(Request restore, CancellationToken cancelled)
    {
        var untyped = Format.Untyped.Documents;
        var query = restore.Query.Where(untyped).Append(QueryParameter.Of(ReservedParameters.Preview, "true"));
        var preview = untyped.IsFalse ? null : restore with { Query = query, IsPlain = true };
        await foreach (var document in _store.Collection<byte[]>(Name).List(preview, id: null, cancelled).ConfigureAwait(false))
        {
            throw new NotSupportedException(
                $"Nothing was restored: the document '{document.Id}' in '{Name}' had no discriminator, so it may have another type than "
                + $"{typeof(T).Name}. Restore through the collection of the base type.");
        }
    }

    private Request RestoreRequest(ListQuery query, QueryParameter?[] parameters)
    {
        // The route's other parameters work in a query, but a preview would restore nothing.
        var filters = Parse(query);
        ReservedParameters.Refuse(
            filters.Parameters, [ReservedParameters.Preview], nameof(query), "To preview, call PreviewUndoAsync or PreviewRestoreAsync. ");

        // Skip the cluster's guard for lambdas. The guard is for misspelled strings, and would refuse tests for missing fields.
        var skipsGuard = filters is { NeedsBody: true, HasFilterForMissing: false };
        var whole = filters.Prepend([.. parameters, skipsGuard ? QueryParameter.All : null]);
        return new(HttpMethod.Post, $"{_path}/_restore") { Query = whole };
    }
}
