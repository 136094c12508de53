using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using RestReplicas.Client.Json;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

/// <summary>The documents of a collection.</summary>
/// <remarks>
/// Common parameters: with <c>ifVersion</c>, a write happens only if the document still has that version; otherwise it fails with a
/// <see cref="ReplicaStoreException"/> of <see cref="HttpStatusCode.PreconditionFailed"/>. With the same <c>idempotencyKey</c>, the same
/// call is applied only once within 24 hours, even after a restart of this program; without a key, this holds only for the call and its own
/// retries.
/// </remarks>
[SuppressMessage("Naming", "CA1711", Justification = "Collection is the store's own term.")]
public sealed class ReplicaCollection<T>
    where T : notnull
{
    /// <summary>How long a node may wait for the next change before it answers. A frozen node is noticed soon after this time.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(5);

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
    /// <param name="id">The document's id.</param>
    /// <param name="consistency">How fresh the data must be. By default it includes everything that this store has written or read.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<Document<T>?> GetAsync(string id, ReadConsistency consistency = default, CancellationToken cancellationToken = default) =>
        Get(id, consistency, unknown: null, _store.Deadline(), cancellationToken);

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

    /// <summary>
    /// Reads the document, changes it and writes it. Starts again if another client has written it meanwhile, so no change is lost or made
    /// twice. Keeps members that the type does not have, and the time of expiry.
    /// </summary>
    /// <param name="id">The id of an existing document.</param>
    /// <param name="change">Returns the new content for the current one. May be called several times.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<Document<T>> UpdateAsync(string id, Func<T, T> change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        var deadline = _store.Deadline();
        return _store.Updates.Run(PathOf(id), () => Update(id, change, deadline, cancellationToken), deadline, cancellationToken);
    }

    /// <summary>Changes parts of the document. Returns its new version.</summary>
    /// <param name="id">The id of an existing document.</param>
    /// <param name="patch">An object is merged into the document (RFC 7396); an array is a JSON Patch (RFC 6902).</param>
    /// <param name="ifVersion">The version to change; null for any.</param>
    /// <param name="idempotencyKey">Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<string> PatchAsync(
        string id,
        [StringSyntax(StringSyntaxAttribute.Json)] string patch,
        string? ifVersion = null,
        string? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(patch);
        var request = new Request(HttpMethod.Patch, PathOf(id))
        {
            IdempotencyKey = idempotencyKey ?? Names.Create(),
            IfVersion = ifVersion,
            Body = Encoding.UTF8.GetBytes(patch),
            MediaType = patch.AsSpan().TrimStart() is ['[', ..] ? "application/json-patch+json" : "application/merge-patch+json",
        };
        var answer = await _store.Send(request, cancellationToken).ConfigureAwait(false);
        return answer.ReadVersion();
    }

    /// <summary>Deletes the document. Returns whether there was one.</summary>
    /// <param name="id">The document's id.</param>
    /// <param name="ifVersion">The version to delete; null for any.</param>
    /// <param name="idempotencyKey">Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<bool> DeleteAsync(
        string id, string? ifVersion = null, string? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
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
        if (await GetAsync(id, cancellationToken: cancellationToken).ConfigureAwait(false) is null)
        {
            return false;
        }

        var message = $"DELETE {request.Path} was answered 404, but not by a node of RestReplicas: the document still exists.";
        throw new ReplicaStoreException(message, WriteOutcome.NotApplied) { StatusCode = answer.Status };
    }

    /// <summary>
    /// Returns the documents that match the query, page by page. Each document that does not change meanwhile is returned exactly once,
    /// also when nodes fail.
    /// </summary>
    /// <param name="query">
    /// Filters and a sort: <c>"pages[gte]=100&amp;sort=-pages"</c>, or <c>$"title={title}"</c>, which escapes the value.
    /// </param>
    /// <param name="consistency">How fresh the data must be. By default it includes everything that this store has written or read.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public IAsyncEnumerable<Document<T>> ListAsync(
        ListQuery query = default, ReadConsistency consistency = default, CancellationToken cancellationToken = default) =>
        List(new(HttpMethod.Get, _path) { Query = TextOf(query), Consistency = consistency }, id: null, cancellationToken);

    /// <summary>
    /// Returns the stored versions of a document, the newest first, also if it was deleted. <see cref="Document{T}.Until"/> is the time
    /// when a version was replaced. If several versions were written within ten seconds, possibly only one of them was stored.
    /// </summary>
    /// <param name="id">The id of the document.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public IAsyncEnumerable<Document<T>> VersionsAsync(string id, CancellationToken cancellationToken = default) =>
        List(new(HttpMethod.Get, $"{PathOf(id)}/_versions"), id, cancellationToken);

    /// <summary>
    /// Restores documents that existed at a time and were deleted later. They keep their ids. Without <paramref name="until"/>, nothing
    /// else changes.
    /// </summary>
    /// <param name="time">A time before the mistake.</param>
    /// <param name="query">
    /// Filters that select documents by their content at that time: <c>"arrival[prefix]=2027-08"</c>. By default all.
    /// </param>
    /// <param name="until">
    /// A time after the mistake, to undo changes too: only documents that were deleted before this time are restored, and documents whose
    /// last change was before it get their earlier content back.
    /// </param>
    /// <param name="idempotencyKey">With the same key, the cluster does this only once. Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<RestoreResult> RestoreAsync(
        DateTimeOffset time,
        ListQuery query = default,
        DateTimeOffset? until = null,
        string? idempotencyKey = null,
        CancellationToken cancellationToken = default)
    {
        var request = Restore(time, query, until) with { IdempotencyKey = idempotencyKey ?? Names.Create() };
        var result = new RestoreResult(Restored: 0, Changed: 0);
        for (var next = request; next is not null;)
        {
            var answer = await _store.Send(next, cancellationToken).ConfigureAwait(false);
            var step = answer.Read(WireFormat.Default.RestoreAnswer);
            result = result.Add(step);
            next = request.After(step.Next);
        }

        return result;
    }

    /// <summary>Returns the documents that <see cref="RestoreAsync"/> would restore, with their earlier content. Changes nothing.</summary>
    /// <param name="time">A time before the mistake.</param>
    /// <param name="query">As for <see cref="RestoreAsync"/>.</param>
    /// <param name="until">As for <see cref="RestoreAsync"/>.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public IAsyncEnumerable<Document<T>> PreviewRestoreAsync(
        DateTimeOffset time, ListQuery query = default, DateTimeOffset? until = null, CancellationToken cancellationToken = default) =>
        List(Restore(time, query, until, "preview=true") with { IsPlain = true }, id: null, cancellationToken);

    /// <summary>Counts the matching documents and adds up their numbers, by group. Reads all pages of the result.</summary>
    /// <param name="query">
    /// The paths to group by and to add up, and filters: <c>"group=soldAt[month],shop&amp;sum=price&amp;status=paid"</c>.
    /// </param>
    /// <param name="consistency">How fresh the data must be. By default it includes everything that this store has written or read.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>
    /// The groups, in the order of their values. Without <c>group</c>, one group of all documents; none if no document matches.
    /// </returns>
    public async Task<IReadOnlyList<DocumentGroup>> SummarizeAsync(
        ListQuery query, ReadConsistency consistency = default, CancellationToken cancellationToken = default)
    {
        var request = new Request(HttpMethod.Get, $"{_path}/_summary") { Query = TextOf(query), Consistency = consistency };
        var groups = new List<DocumentGroup>();
        for (var next = request; next is not null;)
        {
            var answer = await _store.Send(next, cancellationToken).ConfigureAwait(false);
            var page = answer.Read(WireFormat.Default.SummaryPage);
            groups = DocumentGroup.Merge(groups, page.Items);
            next = request.After(page.Next);
        }

        return groups;
    }

    /// <summary>
    /// Returns every change of the collection once and in order, and waits for the next one until it is cancelled. If a node fails, it
    /// continues with another one. The documents of an emptied collection are returned as deleted within some seconds, possibly after later
    /// writes of others.
    /// </summary>
    /// <param name="since">
    /// The <see cref="Change{T}.Position"/> of the last change that was seen; null for changes from now on, <c>"0"</c> for all from the
    /// beginning. If the cluster no longer has these changes, the enumeration ends with <see cref="HttpStatusCode.Gone"/>. Then call
    /// <see cref="ReplicaStore.GetPositionAsync"/>, read all documents again, and continue from that position.
    /// </param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public async IAsyncEnumerable<Change<T>> ChangesAsync(
        string? since = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var position = since ?? await _store.GetPosition(_path, cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var answer = await _store.GetChanges(Name, position, Wait, cancellationToken).ConfigureAwait(false);
            var page = answer.Read(WireFormat.Default.ChangePage);
            foreach (var committed in page.Events)
            {
                UnreadableDocumentException? first = null;
                foreach (var change in committed.Changes)
                {
                    T? value;
                    try
                    {
                        value = change.Document is { } document
                            ? Read(change.Id, change.Version, committed.Position, document.Of(answer.Body))
                            : default;
                    }
                    catch (UnreadableDocumentException unreadable)
                    {
                        first ??= unreadable;
                        _store.OnUnreadable?.Invoke(unreadable);
                        continue;
                    }

                    // Only the last change of a batch has the batch's position, so a reader that stops earlier gets the batch again.
                    var continueFrom = change == committed.Changes[^1] ? committed.Position : position;
                    yield return new(change.Collection, change.Id, KindOf(change), value, change.Version, change.UpdatedAt, continueFrom)
                    {
                        ExpiresAt = change.ExpiresAt,
                        UpdatedBy = change.UpdatedBy,
                        DeletedBy = change.DeletedBy,
                    };
                }

                if (_store.OnUnreadable is null && first is not null)
                {
                    throw first;
                }

                position = committed.Position;
            }

            position = page.Next;
        }
    }

    /// <summary>Defines an index, which speeds up filters on its path and sorting by it. It is filled in the background.</summary>
    /// <param name="name">The index's name, unique in this collection.</param>
    /// <param name="path">The indexed member: <c>"pages"</c>, <c>"customer.country"</c>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task PutIndexAsync(string name, string path, CancellationToken cancellationToken = default)
    {
        var request = new Request(HttpMethod.Put, $"{_path}/_indexes/{Names.Check(name)}")
        {
            IdempotencyKey = Names.Create(),
            Body = JsonSerializer.SerializeToUtf8Bytes(new(path), WireFormat.Default.IndexDefinition),
        };
        await _store.Send(request, cancellationToken).ConfigureAwait(false);
    }

    private static string ExpiryOf(TimeSpan lifetime) => $"{(long)Math.Ceiling(lifetime.TotalSeconds)}s";

    private static ChangeKind KindOf(DocumentChange change) => change.Kind switch
    {
        "created" => ChangeKind.Created,
        "deleted" => ChangeKind.Deleted,
        _ => ChangeKind.Replaced,
    };

    private static bool IsVersionConflict(ReplicaStoreException refusal) =>
        refusal is { StatusCode: HttpStatusCode.PreconditionFailed, Outcome: WriteOutcome.NotApplied };

    /// <summary>Returns the documents of all pages.</summary>
    /// <param name="id">The id of all items if they are versions of one document; otherwise null.</param>
    private async IAsyncEnumerable<Document<T>> List(Request request, string? id, [EnumeratorCancellation] CancellationToken cancelled)
    {
        for (var next = request; next is not null;)
        {
            var answer = await _store.Send(next, cancelled).ConfigureAwait(false);
            var page = answer.Read(WireFormat.Default.ListPage);
            foreach (var item in page.Items)
            {
                Document<T> document;
                try
                {
                    document = Read(id is null ? item : item with { Id = id }, answer);
                }
                catch (UnreadableDocumentException unreadable) when (_store.OnUnreadable is not null)
                {
                    _store.OnUnreadable(unreadable);
                    continue;
                }

                yield return document;
            }

            next = request.After(page.Next);
        }
    }

    private Request Restore(DateTimeOffset time, ListQuery query, DateTimeOffset? until, string more = "")
    {
        string?[] parts =
        [
            ReadConsistency.AsOf(time).Query(null),
            until is { } end ? $".until={WireFormat.Write(end)}" : "",
            more,
            TextOf(query),
        ];
        return new(HttpMethod.Post, $"{_path}/_restore") { Query = string.Join('&', parts.Where(part => part is not "")) };
    }

    private string TextOf(ListQuery query) => query.ToString(Format.Values).TrimStart('?').Replace("#", "%23", StringComparison.Ordinal);

    /// <param name="unknown">Receives the members that the type does not have, for the write that follows; null if none follows.</param>
    private async Task<Document<T>?> Get(
        string id, ReadConsistency consistency, List<JsonProperty>? unknown, Deadline deadline, CancellationToken cancelled)
    {
        var isForWrite = unknown is not null;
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
            return Read(document, answer, unknown);
        }

        // The headers lack the version or the expiry, so get the document from a list, which has both in its body.
        try
        {
            var listRequest = request with { Path = _path, Query = $".id=%22{Names.Check(id)}%22", MayFindNothing = false };
            var list = await _store.Send(listRequest, deadline, cancelled).ConfigureAwait(false);
            if (list.Read(WireFormat.Default.ListPage).Items is [var item])
            {
                return Read(item, list, unknown);
            }
        }
        catch (ReplicaStoreException refusal) when (refusal.StatusCode == HttpStatusCode.BadRequest && document is not null)
        {
            // A node whose release cannot filter by id has no documents that expire, so the first answer is enough.
        }

        return document is null ? null : Read(document, answer, unknown);
    }

    private async Task<Document<T>> Update(string id, Func<T, T> change, Deadline deadline, CancellationToken cancelled)
    {
        var newest = ReadConsistency.Session;
        var unknown = new List<JsonProperty>();
        while (true)
        {
            var document = await Get(id, newest, unknown, deadline, cancelled).ConfigureAwait(false);
            if (document is null)
            {
                var message = $"There is no document '{id}' in '{Name}', so nothing was changed.";
                throw new ReplicaStoreException(message, WriteOutcome.NotApplied) { StatusCode = HttpStatusCode.NotFound };
            }

            try
            {
                var expires = document.ExpiresAt is { } end ? WireFormat.Write(end) : null;
                var changed = change(document.Value);
                var put = Put(id, changed, document.Version, ifAbsent: false, idempotencyKey: null, expires, deadline, cancelled, unknown);
                return await put.ConfigureAwait(false);
            }
            catch (ReplicaStoreException refusal) when (IsVersionConflict(refusal) && !deadline.IsOver)
            {
                // A cache may still have the old version.
                newest = refusal.CurrentVersion is { } version ? ReadConsistency.AtLeast(version) : ReadConsistency.Session;
            }
        }
    }

    private async Task<Document<T>> Put(
        string id,
        T document,
        string? ifVersion,
        bool ifAbsent,
        string? idempotencyKey,
        string? expires,
        Deadline deadline,
        CancellationToken cancelled,
        List<JsonProperty>? unknown = null)
    {
        var request = new Request(HttpMethod.Put, PathOf(id))
        {
            Query = expires is null ? "" : $"expires={expires}",
            IdempotencyKey = idempotencyKey ?? Names.Create(),
            IfVersion = ifVersion,
            IfAbsent = ifAbsent,
            Body = Format.Write(document, unknown),
        };
        var answer = await _store.Send(request, deadline, cancelled).ConfigureAwait(false);
        return new(id, document, answer.ReadVersion());
    }

    private Document<T> Read(ListItem item, Answer answer, List<JsonProperty>? unknown = null)
    {
        var json = item.Document.Of(answer.Body);
        var value = Read(item.Id, item.Version, position: null, json);
        unknown?.Clear();
        unknown?.AddRange(Format.FindUnknown(value, json));
        return new(item.Id, value, item.Version)
        {
            ExpiresAt = item.ExpiresAt,
            UpdatedAt = item.UpdatedAt == default ? null : item.UpdatedAt,
            Until = item.Until,
            UpdatedBy = item.UpdatedBy,
            DeletedBy = item.DeletedBy,
        };
    }

    private T Read(string id, string version, string? position, ReadOnlySpan<byte> json)
    {
        try
        {
            return Format.Read(json);
        }
        catch (Exception cause) when (cause is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            throw new UnreadableDocumentException(Name, id, version, position, cause);
        }
    }

    private string PathOf(string id) => $"{_path}/{Names.Check(id)}";
}
