using System.Linq.Expressions;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Creates and runs queries that the compiler checks.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>The largest page that nodes return by default (<c>Documents:MaxPageSize</c>).</summary>
    private const int MaxPageSize = 1000;

    /// <summary>Returns a query for all documents, in the order of their ids.</summary>
    public ReplicaQuery<T> Query() => new(this, new QueryParts(Format.Document));

    /// <summary>Returns a query for the documents that meet a predicate.</summary>
    /// <inheritdoc cref="ReplicaQuery{T}.Where(Expression{Func{T, bool}})"/>
    public ReplicaQuery<T> Where(Expression<Func<T, bool>> predicate) => Query().Where(predicate);

    /// <summary>Returns a query for the documents that match filters which C# cannot express.</summary>
    /// <inheritdoc cref="ReplicaQuery{T}.Where(ListQuery)"/>
    public ReplicaQuery<T> Where(ListQuery filters) => Query().Where(filters);

    /// <inheritdoc cref="ReplicaQuery{T}.OrderBy"/>
    public ReplicaQuery<T> OrderBy<TKey>(Expression<Func<T, TKey>> key) => Query().OrderBy(key);

    /// <inheritdoc cref="ReplicaQuery{T}.OrderByDescending"/>
    public ReplicaQuery<T> OrderByDescending<TKey>(Expression<Func<T, TKey>> key) => Query().OrderByDescending(key);

    internal IAsyncEnumerable<Document<T>> List(QueryParts query, CancellationToken cancelled) =>
        List(query.IsEmpty ? null : RequestFor(query), id: null, cancelled);

    /// <summary>A node ends a page early when it has read many documents, so this asks for the rest until the page is full.</summary>
    internal async Task<Page<T>> GetPage(QueryParts query, int size, string? cursor, CancellationToken cancelled)
    {
        var documents = new List<Document<T>>();
        if (query.IsEmpty)
        {
            return new(documents, ContinuationToken: null);
        }

        var request = RequestFor(query);
        do
        {
            var limit = Math.Min(size - documents.Count, MaxPageSize).ToString(CultureInfo.InvariantCulture);
            var limited = request with { Query = $"limit={limit}&{request.Query}".TrimEnd('&') };
            var answer = await _store.Send(limited.After(cursor) ?? limited, cancelled).ConfigureAwait(false);
            var page = answer.Read(WireFormat.Default.ListPage);
            LogHint(request, page.Hint);
            documents.AddRange(DocumentsOf(page, answer, id: null));
            cursor = page.Next;
        }
        while (cursor is not null && documents.Count < size);

        return new(documents, cursor);
    }

    /// <summary>Counts with a summary, which continues on further pages. The count of a list stops at a limit.</summary>
    internal async Task<long> Count(QueryParts query, CancellationToken cancelled)
    {
        if (query.IsEmpty)
        {
            return 0;
        }

        var groups = await SummarizeAsync(query.Filters, query.Consistency, cancelled).ConfigureAwait(false);
        return groups.Sum(group => group.Count);
    }

    internal async Task<long> Delete(QueryParts query, bool all, string? idempotencyKey, CancellationToken cancelled)
    {
        if (query.Consistency.Query(minPosition: null)?.StartsWith(".at=", StringComparison.Ordinal) == true)
        {
            throw new InvalidOperationException("A query that reads the past cannot delete. Nothing was deleted.");
        }

        if (query.IsEmpty)
        {
            return 0;
        }

        if (query.SelectsAll && !all)
        {
            throw new InvalidOperationException(
                "The query selects all documents: it has no filter, or looks for an empty text. Nothing was deleted. "
                + "If you mean all, pass all: true.");
        }

        var isGuarded = !all && query.MatchesMissingMembers && query.NeedsGuard;
        var request = new Request(HttpMethod.Delete, _path)
        {
            Query = Selection(query, isGuarded),
            IdempotencyKey = idempotencyKey ?? Names.Create(),
        };
        try
        {
            return await DeleteInSteps(request, cancelled).ConfigureAwait(false);
        }
        catch (ReplicaStoreException refusal) when (refusal.StatusCode == HttpStatusCode.BadRequest && isGuarded)
        {
            // The cluster refuses a filter on a member that no document has, even if there is nothing to delete.
            if (await Count(query, cancelled).ConfigureAwait(false) > 0)
            {
                throw;
            }

            return 0;
        }
    }

    private static string Selection(QueryParts query, bool isGuarded)
    {
        if (query.Filters.Length == 0)
        {
            return "all=true&keep=indexes";
        }

        return query.MatchesMissingMembers && !isGuarded ? $"{query.Filters}&all=true" : query.Filters;
    }

    private async Task<long> DeleteInSteps(Request request, CancellationToken cancelled)
    {
        var deleted = 0L;
        for (var next = request; next is not null;)
        {
            var answer = await _store.Send(next, cancelled).ConfigureAwait(false);
            var step = answer.Read(WireFormat.Default.DeleteAnswer);
            deleted += step.Deleted;
            next = request.After(step.Next);
        }

        return deleted;
    }

    private Request RequestFor(QueryParts query) => new(HttpMethod.Get, _path) { Query = query.Text, Consistency = query.Consistency };
}
