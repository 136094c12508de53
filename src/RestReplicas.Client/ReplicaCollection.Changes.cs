using System.Runtime.CompilerServices;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client;

// Follows the change feed.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>How long a node may wait for the next change before it answers. A frozen node is noticed soon after this time.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(5);

    private static readonly QueryParameter IncludePrevious = QueryParameter.Of("include", "document,previous");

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
    public IAsyncEnumerable<Change<T>> ChangesAsync(string? since = null, CancellationToken cancellationToken = default) =>
        Changes(selection: [], since, cancellationToken);

    /// <summary>Like <see cref="ChangesAsync"/>, and each change has its <see cref="Change{T}.Previous"/> content.</summary>
    /// <inheritdoc cref="ChangesAsync"/>
    public IAsyncEnumerable<Change<T>> ChangesWithPreviousAsync(string? since = null, CancellationToken cancellationToken = default) =>
        Changes([IncludePrevious], since, cancellationToken);

    /// <summary>Like <see cref="ChangesAsync"/>, for one document.</summary>
    /// <param name="id">The document's id. The document need not exist yet.</param>
    /// <param name="since">The position of the last change that was seen; null for changes from now on.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public IAsyncEnumerable<Change<T>> ChangesByIdAsync(string id, string? since = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        return Changes([QueryParameter.Of(".id", id)], since, cancellationToken);
    }

    /// <summary>Like <see cref="ChangesAsync"/>, for the ids with a prefix.</summary>
    /// <param name="prefix">The beginning of the ids, such as <c>acme:</c>.</param>
    /// <param name="since">The position of the last change that was seen; null for changes from now on.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public IAsyncEnumerable<Change<T>> ChangesByPrefixAsync(
        string prefix, string? since = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(prefix);
        return Changes([QueryParameter.Of(".id[prefix]", prefix)], since, cancellationToken);
    }

    internal IAsyncEnumerable<Change<T>> Changes(QueryParts query, bool withPrevious, string? since, CancellationToken cancelled)
    {
        var filters = FeedFilter.Of(query, Format.TypeFilter);
        return Changes(withPrevious ? [IncludePrevious, .. filters] : filters, since, cancelled, query);
    }

    /// <param name="query">The query that the selection stands for; null if there is none.</param>
    private async IAsyncEnumerable<Change<T>> Changes(
        QueryParameter[] selection, string? since, [EnumeratorCancellation] CancellationToken cancellationToken, QueryParts? query = null)
    {
        var position = since ?? await _store.GetPosition(_path, cancellationToken).ConfigureAwait(false);
        if (query is not null)
        {
            await CheckUndecided(query, cancellationToken).ConfigureAwait(false);
        }

        while (true)
        {
            var answer = await _store.GetChanges(Name, position, Wait, cancellationToken, selection).ConfigureAwait(false);
            var page = answer.Read(WireFormat.Default.ChangePage);
            foreach (var committed in page.Events)
            {
                UnreadableDocumentException? first = null;

                // A document that has left a query by becoming another type is returned without a value.
                var changes = committed.Changes.Where(change => query is not null || !Format.IsOfOtherType(change, answer.Body)).ToList();
                foreach (var change in changes)
                {
                    T? value;
                    try
                    {
                        value = change.Document is { } document && (query is null || !Format.IsOfOtherType(change, answer.Body))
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
                    var continueFrom = change == changes[^1] ? committed.Position : position;
                    var (previous, isPreviousUnknown) = ReadPrevious(change, answer.Body);
                    yield return new(change.Collection, change.Id, KindOf(change), value, change.Version, change.UpdatedAt, continueFrom)
                    {
                        ExpiresAt = change.ExpiresAt,
                        UpdatedBy = change.UpdatedBy,
                        DeletedBy = change.DeletedBy,
                        Previous = previous,
                        IsPreviousUnknown = isPreviousUnknown,
                        Matched = change.Matched,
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

    /// <summary>Unreadable content counts as unknown. Otherwise the write that repairs a document would end the enumeration.</summary>
    private (T? Value, bool IsUnknown) ReadPrevious(DocumentChange change, ReadOnlyMemory<byte> body)
    {
        if (change.Previous is not { } json || Format.IsOfOtherType(json, body))
        {
            return (default, change.PreviousUnknown || change.Previous is not null);
        }

        try
        {
            return (Read(change.Id, change.Version, position: null, json.Of(body)), false);
        }
        catch (UnreadableDocumentException)
        {
            return (default, true);
        }
    }

    private static ChangeKind KindOf(DocumentChange change) => change.Kind switch
    {
        "created" => ChangeKind.Created,
        "deleted" => ChangeKind.Deleted,
        _ => ChangeKind.Replaced,
    };
}
