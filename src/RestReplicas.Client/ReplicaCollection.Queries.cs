using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using RestReplicas.Client.Aggregations;
using RestReplicas.Client.Filters;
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

    /// <summary>Returns the documents with these ids, each once and in the order of the ids. Ids without a document are left out.</summary>
    /// <param name="ids">Any number of ids. A request takes up to 1,000.</param>
    /// <param name="consistency">How fresh the data must be. By default it includes everything that this store has written or read.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<IReadOnlyList<Document<T>>> GetManyAsync(
        IEnumerable<string> ids, ReadConsistency consistency = default, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ids);
        var all = new QueryParts(Format.Document) { Consistency = consistency };
        var documents = new List<Document<T>>();
        foreach (var some in ids.Where(DocumentIds.IsPossible).Distinct().Chunk(MaxPageSize))
        {
            var query = all.Where(FieldTest.In(".id", some.Select(JsonText.Quote)));
            var page = await GetPage(query, some.Length, cursor: null, cancellationToken).ConfigureAwait(false);
            documents.AddRange(some.Join(page.Items, id => id, document => document.Id, (_, document) => document));
        }

        return documents;
    }

    internal async IAsyncEnumerable<Document<T>> List(QueryParts query, [EnumeratorCancellation] CancellationToken cancelled)
    {
        await CheckUndecided(query, cancelled).ConfigureAwait(false);
        await foreach (var document in List(query.IsEmpty ? null : RequestFor(query), id: null, cancelled).ConfigureAwait(false))
        {
            yield return document;
        }
    }

    /// <summary>A node ends a page early when it has read many documents, so this asks for the rest until the page is full.</summary>
    internal async Task<Page<T>> GetPage(QueryParts query, int size, string? cursor, CancellationToken cancelled)
    {
        if (cursor is null)
        {
            await CheckUndecided(query, cancelled).ConfigureAwait(false);
        }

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
            var answer = await SendQuery(limited.After(cursor) ?? limited, cancelled).ConfigureAwait(false);
            var page = answer.Read(WireFormat.Default.ListPage);
            LogHint(request, page.Hint);
            documents.AddRange(DocumentsOf(page, answer, id: null));
            cursor = page.Next;
        }
        while (cursor is not null && documents.Count < size);

        return new(documents, cursor);
    }

    internal Aggregation Aggregate(QueryParts query) => new(query.WithoutOrder(), query.Document, Summarize, ReadValues);

    private async Task<IReadOnlyList<DocumentGroup>> Summarize(QueryParts query, string parameters, CancellationToken cancelled)
    {
        await CheckUndecided(query, cancelled).ConfigureAwait(false);
        var text = FilterText.Query(query.Filters, parameters);
        return query.IsEmpty ? [] : await SummarizeAsync(text, query.Consistency, cancelled).ConfigureAwait(false);
    }

    private async IAsyncEnumerable<object> ReadValues(QueryParts query, [EnumeratorCancellation] CancellationToken cancelled)
    {
        await foreach (var document in List(query, cancelled).ConfigureAwait(false))
        {
            yield return document.Value;
        }
    }

    /// <summary>Throws if a document that may match lacks a field whose value is not known, such as the time of its creation.</summary>
    private async Task CheckUndecided(QueryParts query, CancellationToken cancelled)
    {
        foreach (var undecided in Matches.FindErrors(query.Predicate).DistinctBy(each => WhereJson.Write(Matches.Possible(each))))
        {
            var lacking = query.WithPredicate(Matches.Possible(Condition.And(undecided, query.Predicate)));
            if (await FindId(lacking, cancelled).ConfigureAwait(false) is { } id)
            {
                throw new NotSupportedException($"The query was not run: the document '{id}' in '{Name}' {undecided.Error}");
            }
        }
    }

    /// <summary>Returns the id of any matching document; null if there is none.</summary>
    private async Task<string?> FindId(QueryParts query, CancellationToken cancelled)
    {
        var request = RequestFor(query.WithoutOrder());
        request = request with { Query = FilterText.Query("limit=1", request.Query) };
        for (var next = request; next is not null;)
        {
            var answer = await SendQuery(next, cancelled).ConfigureAwait(false);
            var page = answer.Read(WireFormat.Default.ListPage);
            if (page.Items is [var found, ..])
            {
                return found.Id;
            }

            next = request.After(page.Next);
        }

        return null;
    }

    private Request RequestFor(QueryParts query) =>
        new(HttpMethod.Get, _path) { Query = WithType(query.Text), Consistency = query.Consistency };
}
