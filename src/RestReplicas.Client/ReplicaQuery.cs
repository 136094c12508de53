using System.Linq.Expressions;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client;

/// <summary>
/// The documents of a collection that match filters, in an order. The cluster filters and sorts; the client never does. A query is
/// immutable and thread-safe, and sends requests only when it is enumerated, or one of its asynchronous methods is called.
/// </summary>
/// <remarks>
/// Names and values are written as the serializer writes them in documents. Variables are read when the expression is passed. An
/// expression that the cluster cannot evaluate throws a <see cref="NotSupportedException"/> at that time. A missing field counts
/// as the value that it reads as. If that value is not constant, a query that meets such a document throws when it runs.
/// </remarks>
public sealed partial class ReplicaQuery<T> : ReplicaSequence<T>
    where T : notnull
{
    private readonly ReplicaCollection<T> _collection;
    private readonly QueryParts _parts;

    internal ReplicaQuery(ReplicaCollection<T> collection, QueryParts parts)
        : base(collection, parts, window: default)
    {
        _collection = collection;
        _parts = parts;
    }

    private ReplicaRows<T> Rows => new(_collection.Aggregate(_parts));

    /// <summary>Returns a query for the documents that also meet this predicate.</summary>
    /// <param name="predicate">The condition: <c>p =&gt; p.Price &gt;= min &amp;&amp; skus.Contains(p.Sku)</c>.</param>
    /// <exception cref="NotSupportedException">The cluster has no filter for a part of the predicate. The message names it.</exception>
    public ReplicaQuery<T> Where(Expression<Func<T, bool>> predicate)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        return new(_collection, _parts.Where(predicate));
    }

    /// <summary>Returns a query for the documents that also match filters which C# cannot express.</summary>
    /// <param name="filters">As in a URL: <c>$"name[like]={text}&amp;.updatedAt[gte]={time}"</c>.</param>
    public ReplicaQuery<T> Where(ListQuery filters) => new(_collection, _parts.Where(filters.Write(_collection.Format.Values)));

    /// <summary>Returns a query for the documents that also have one of these ids.</summary>
    /// <param name="ids">Up to 10,000. A text that cannot be an id selects nothing, and so does an empty list.</param>
    /// <exception cref="ArgumentException">The query would have more than 10,000 values.</exception>
    public ReplicaQuery<T> WhereIdIn(IEnumerable<string> ids) => new(_collection, _parts.WhereIdIn(ids));

    /// <summary>Returns a query that is sorted by a property: missing fields and null first, and strings by code points.</summary>
    /// <param name="key">The property: <c>p =&gt; p.Price</c>.</param>
    /// <exception cref="NotSupportedException">The key is not a property, or its stored values have another order than in C#.</exception>
    public ReplicaQuery<T> OrderBy<TKey>(Expression<Func<T, TKey>> key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new(_collection, _parts.OrderBy(key, isDescending: false));
    }

    /// <summary>Returns a query that is sorted by a property, the greatest value first.</summary>
    /// <inheritdoc cref="OrderBy"/>
    public ReplicaQuery<T> OrderByDescending<TKey>(Expression<Func<T, TKey>> key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new(_collection, _parts.OrderBy(key, isDescending: true));
    }

    /// <summary>Returns a query in which documents with equal keys are sorted by another key. There can be four keys in all.</summary>
    /// <inheritdoc cref="OrderBy"/>
    public ReplicaQuery<T> ThenBy<TKey>(Expression<Func<T, TKey>> key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new(_collection, _parts.ThenBy(key, isDescending: false));
    }

    /// <summary>Returns a query in which documents with equal keys are sorted by another key, the greatest value first.</summary>
    /// <inheritdoc cref="OrderBy"/>
    public ReplicaQuery<T> ThenByDescending<TKey>(Expression<Func<T, TKey>> key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new(_collection, _parts.ThenBy(key, isDescending: true));
    }

    /// <summary>Returns a query that reads with another consistency, or reads history.</summary>
    /// <param name="consistency">How fresh the data must be. By default, as in <see cref="ReplicaStoreOptions.Consistency"/>.</param>
    public ReplicaQuery<T> WithConsistency(ReadConsistency consistency) => new(_collection, _parts with { Consistency = consistency });

    /// <summary>
    /// Returns a query that does not transfer a property, which then has its initial value. Do not write such a document back with
    /// <c>PutAsync</c>: that would erase the stored value. Filters, sorts, totals and changes still see the whole document.
    /// </summary>
    /// <param name="property">The property: <c>a =&gt; a.Body</c>.</param>
    /// <exception cref="NotSupportedException">The expression is not a property, or the property is required.</exception>
    public ReplicaQuery<T> Omit<TValue>(Expression<Func<T, TValue>> property)
    {
        ArgumentNullException.ThrowIfNull(property);
        return new(_collection, _parts.Omit(property));
    }

    /// <summary>Returns a page by its number, and the exact total. Writes between two calls can move a document to another page.</summary>
    /// <param name="pageNumber">From 1.</param>
    /// <param name="pageSize">The number of documents on a full page.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<NumberedPage<T>> GetNumberedPageAsync(int pageNumber, int pageSize, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(pageNumber);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(pageSize);
        return _collection.GetNumberedPage(_parts, pageNumber, pageSize, cancellationToken);
    }

    /// <summary>Returns a page. Each document that does not change meanwhile is on exactly one page.</summary>
    /// <param name="pageSize">The number of documents. It may differ from page to page.</param>
    /// <param name="continuationToken">The <see cref="Page{T}.ContinuationToken"/> of the page before; null or empty for the first.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ReplicaStoreException">With <see cref="HttpStatusCode.BadRequest"/>: the token is not of this query.</exception>
    public Task<Page<T>> GetPageAsync(int pageSize, string? continuationToken = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(pageSize);
        return _collection.GetPage(_parts, pageSize, continuationToken is "" ? null : continuationToken, cancellationToken);
    }

    /// <summary>Returns the exact number of matching documents. The cluster counts them; they are not transferred.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    public new Task<long> CountAsync(CancellationToken cancellationToken = default) => Rows.CountAsync(cancellationToken);

    /// <inheritdoc cref="ReplicaRows{TRow}.SumAsync"/>
    public Task<decimal> SumAsync<TNumber>(Expression<Func<T, TNumber>> number, CancellationToken cancellationToken = default) =>
        Rows.SumAsync(number, cancellationToken);

    /// <inheritdoc cref="ReplicaRows{TRow}.SummarizeAsync"/>
    public Task<Totals> SummarizeAsync<TNumber>(Expression<Func<T, TNumber>> number, CancellationToken cancellationToken = default) =>
        Rows.SummarizeAsync(number, cancellationToken);

    /// <inheritdoc cref="ReplicaRows{TRow}.GroupBy"/>
    public ReplicaGroups<TKey, T> GroupBy<TKey>(Expression<Func<T, TKey>> key) => Rows.GroupBy(key);

    /// <summary>Returns all elements of a list in the matching documents, to count, add up or group them.</summary>
    /// <param name="list">The list: <c>o =&gt; o.Lines</c>.</param>
    public ReplicaRows<TElement> SelectMany<TElement>(Expression<Func<T, IEnumerable<TElement>?>> list) =>
        new(_collection.Aggregate(_parts).SelectMany(list, typeof(TElement)));

    /// <summary>
    /// Patches each matching document. This is not atomic: the cluster works in steps, so a call that fails may have changed some.
    /// </summary>
    /// <param name="patch">The changes: <c>patch =&gt; patch.Set(p =&gt; p.Currency, "EUR")</c>.</param>
    /// <param name="all">As for <see cref="DeleteAsync"/>, but a query may select by a new field that the patch sets.</param>
    /// <param name="idempotencyKey">With the same key, each document is patched only once. Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="IncompletePatchException">Matching documents were left unchanged. The others stay changed.</exception>
    public Task<PatchResult> PatchAsync(
        Action<PatchBuilder<T>> patch, bool all = false, string? idempotencyKey = null, CancellationToken cancellationToken = default) =>
        _collection.Patch(_parts, PatchBuilder<T>.Build(patch, _collection.Format), all, idempotencyKey, cancellationToken);

    /// <summary>
    /// Deletes the matching documents, and returns their number. This is not atomic: the cluster deletes them in steps, so a call that
    /// fails may have deleted some.
    /// </summary>
    /// <param name="all">
    /// Confirms a query that may select all documents by mistake: one without filters, one that only looks for an empty string, or one
    /// whose only condition holds because no stored document has its field. Without it, such a query throws and deletes nothing.
    /// </param>
    /// <param name="idempotencyKey">With the same key, the cluster does this only once. Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<long> DeleteAsync(bool all = false, string? idempotencyKey = null, CancellationToken cancellationToken = default) =>
        (await DeleteUndoablyAsync(all, idempotencyKey, cancellationToken).ConfigureAwait(false)).Deleted;

    /// <summary>Like <see cref="DeleteAsync"/>, and also returns the name for <see cref="ReplicaCollection{T}.UndoAsync"/>.</summary>
    /// <inheritdoc cref="DeleteAsync"/>
    public Task<UndoableDeletion> DeleteUndoablyAsync(
        bool all = false, string? idempotencyKey = null, CancellationToken cancellationToken = default) =>
        _collection.Delete(_parts, all, idempotencyKey, cancellationToken);

    /// <summary>Returns the filters and the sort, as a string that this client's other calls take after a cast to ListQuery.</summary>
    /// <remarks>The string also works in a URL, unless a condition needs JSON. It then has <c>.where=</c>, which nodes refuse.</remarks>
    public override string ToString() => _parts.IsEmpty ? ListQuery.NoDocument : _parts.ToString();
}
