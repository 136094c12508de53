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
    /// <summary>Returns a query for all documents, in the order of their ids.</summary>
    public ReplicaQuery<T> Query() => new(this, new QueryParts(Format.Document));

    /// <summary>Returns a query for the documents that meet a predicate.</summary>
    /// <inheritdoc cref="ReplicaQuery{T}.Where(Expression{Func{T, bool}})"/>
    public ReplicaQuery<T> Where(Expression<Func<T, bool>> predicate) => Query().Where(predicate);

    /// <summary>Returns a query for the documents that match filters which C# cannot express.</summary>
    /// <inheritdoc cref="ReplicaQuery{T}.Where(ListQuery)"/>
    public ReplicaQuery<T> Where(ListQuery filters) => Query().Where(filters);

    /// <summary>Returns a query for the documents that have one of these ids.</summary>
    /// <inheritdoc cref="ReplicaQuery{T}.WhereIdIn"/>
    public ReplicaQuery<T> WhereIdIn(IEnumerable<string> ids) => Query().WhereIdIn(ids);

    /// <inheritdoc cref="ReplicaQuery{T}.OrderBy"/>
    public ReplicaQuery<T> OrderBy<TKey>(Expression<Func<T, TKey>> key) => Query().OrderBy(key);

    /// <inheritdoc cref="ReplicaQuery{T}.OrderByDescending"/>
    public ReplicaQuery<T> OrderByDescending<TKey>(Expression<Func<T, TKey>> key) => Query().OrderByDescending(key);

    /// <summary>Returns the documents with these ids, each once and in the order of the ids. Ids without a document are left out.</summary>
    /// <param name="ids">Any number of ids. A request takes up to 1,000.</param>
    /// <param name="consistency">How fresh the data must be. By default, as in <see cref="ReplicaStoreOptions.Consistency"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<IReadOnlyList<Document<T>>> GetManyAsync(
        IEnumerable<string> ids, ReadConsistency consistency = default, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ids);
        var all = new QueryParts(Format.Document) { Consistency = consistency };
        var documents = new List<Document<T>>();
        foreach (var some in ids.Where(DocumentIds.IsPossible).Distinct().Chunk(PageReader.MaxPageSize))
        {
            var query = all.Where(FieldTest.HasId(some));
            var page = await GetPage(query, some.Length, cursor: null, cancellationToken).ConfigureAwait(false);
            documents.AddRange(some.Join(page.Items, id => id, document => document.Id, (_, document) => document));
        }

        return documents;
    }

    internal Aggregation Aggregate(QueryParts query) => new(
        query.WithoutOrder() with { Omitted = [] },
        query.Document,
        Summarize,
        ReadValues,
        path => _store.WarnOfDownload(Name, path));

    private async Task<IReadOnlyList<DocumentGroup>> Summarize(QueryParts query, QueryParameter[] parameters, CancellationToken cancelled)
    {
        var mayMatch = await MayMatch(query, cancelled).ConfigureAwait(false);
        var given = query.Given.Select(filter => ReservedParameters.WithOperator(filter, ReservedParameters.OfSummary));
        var whole = WithType((query with { Given = [.. given] }).Filters.Append(parameters));
        return mayMatch ? await ReadGroups(whole, query.Consistency, cancelled).ConfigureAwait(false) : [];
    }

    private async IAsyncEnumerable<object> ReadValues(QueryParts query, [EnumeratorCancellation] CancellationToken cancelled)
    {
        await foreach (var document in List(query, window: default, cancelled).ConfigureAwait(false))
        {
            yield return document.Value;
        }
    }

    /// <summary>Throws if the result depends on a value that the cluster does not have, such as that of a missing field.</summary>
    private async Task CheckUndecided(QueryParts query, CancellationToken cancelled)
    {
        foreach (var field in query.UsedFields)
        {
            // An earlier state may have other forms than the present.
            var check = query.Consistency.IsHistorical
                ? CheckForms(field, query.Consistency, cancelled)
                : _store.CheckedFields.Check((Name, typeof(T), field.Key), () => CheckForms(field, default, _store.Disposed), cancelled);
            await check.ConfigureAwait(false);
        }

        foreach (var (documents, error) in query.Doubts)
        {
            await ThrowIfAny(documents, error, cancelled).ConfigureAwait(false);
        }
    }

    /// <summary>Searches for all other forms together, because each search may read the whole collection.</summary>
    private async Task CheckForms(UsedField field, ReadConsistency consistency, CancellationToken cancelled)
    {
        var all = new QueryParts(Format.Document) { Consistency = consistency };
        var forms = field.Forms.ToList();
        var inAnyForm = all.Where(Condition.Or(forms.Select(form => form.Documents)));
        if (inAnyForm.IsEmpty || await FindId(inAnyForm, cancelled).ConfigureAwait(false) is not { } id)
        {
            return;
        }

        foreach (var form in forms)
        {
            await ThrowIfAny(all.WhereIdIn([id]).Where(form.Documents), form.Error!, cancelled).ConfigureAwait(false);
        }

        await CheckForms(field, consistency, cancelled).ConfigureAwait(false); // that document was just repaired
    }

    private async Task ThrowIfAny(QueryParts documents, string error, CancellationToken cancelled)
    {
        if (!documents.IsEmpty && await FindId(documents, cancelled).ConfigureAwait(false) is { } id)
        {
            throw new NotSupportedException($"The query was not run: the document '{id}' in '{Name}' {error}");
        }
    }

    /// <summary>Returns the id of any matching document; null if there is none.</summary>
    private async Task<string?> FindId(QueryParts query, CancellationToken cancelled)
    {
        var request = RequestFor(query.WithoutOrder() with { Consistency = query.Consistency.Or(_store.CheckConsistency) });
        request = request with { Query = request.Query.Prepend(QueryParameter.Of("limit", 1)), DeclinesHint = true };
        for (var next = request; next is not null;)
        {
            var answer = await SendForPart(next, cancelled).ConfigureAwait(false);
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
        new(HttpMethod.Get, _path) { Query = WithType(query.Filters.Append(query.Sort)), Consistency = query.Consistency };
}
