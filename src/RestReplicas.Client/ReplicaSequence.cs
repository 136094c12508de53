using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Hosting;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client;

/// <summary>
/// The matches of a query, or a part of them, which can only be read. The methods have the signatures and the meaning of LINQ's, but the
/// cluster sends only the documents that they need.
/// </summary>
public class ReplicaSequence<T> : IAsyncEnumerable<Document<T>>, IJsonSequence
    where T : notnull
{
    private readonly ReplicaCollection<T> _collection;
    private readonly QueryParts _parts;
    private readonly Window _window;

    internal ReplicaSequence(ReplicaCollection<T> collection, QueryParts parts, Window window)
    {
        _collection = collection;
        _parts = parts;
        _window = window;
    }

    /// <summary>Returns the documents after the first ones.</summary>
    /// <param name="count">The number of documents to leave out. Beyond 10,000, each 1,000 take a request for their ids.</param>
    public ReplicaSequence<T> Skip(int count) => new(_collection, _parts, _window.Skip(count));

    /// <summary>Returns the first documents.</summary>
    /// <param name="count">The most documents to return.</param>
    public ReplicaSequence<T> Take(int count) => new(_collection, _parts, _window.Take(count));

    /// <summary>
    /// Converts each document in the program. If the selector only names stored properties, as <c>d =&gt; new { d.Id, d.Value.Name }</c>
    /// does, the fields of the other properties are not transferred.
    /// </summary>
    /// <param name="selector">The conversion.</param>
    /// <param name="selectorText">Filled in by the compiler.</param>
    public IAsyncEnumerable<TResult> Select<TResult>(
        Func<Document<T>, TResult> selector, [CallerArgumentExpression(nameof(selector))] string? selectorText = null)
    {
        ArgumentNullException.ThrowIfNull(selector);

        // Only a whole document shows whether it is unreadable, and has to be skipped.
        var canOmit = _parts.Omitted is [] && !_collection.SkipsUnreadable;
        var parts = canOmit ? _parts with { Omitted = Selection.UnusedBy(selectorText, _parts.Document) } : _parts;
        return new ReplicaSequence<T>(_collection, parts, _window).AsAsyncEnumerable().Select(selector);
    }

    /// <summary>Returns the same documents for LINQ's own methods, which download them, and evaluate lambdas in the program.</summary>
    public IAsyncEnumerable<Document<T>> AsAsyncEnumerable() => this;

    /// <summary>Returns the exact number of documents. The cluster counts them; they are not transferred.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async ValueTask<long> LongCountAsync(CancellationToken cancellationToken = default)
    {
        if (_window.Length == 0)
        {
            return 0;
        }

        var rows = new ReplicaRows<T>(_collection.Aggregate(_parts));
        return _window.CountOf(await rows.CountAsync(cancellationToken).ConfigureAwait(false));
    }

    /// <inheritdoc cref="LongCountAsync"/>
    public async ValueTask<int> CountAsync(CancellationToken cancellationToken = default) =>
        checked((int)await LongCountAsync(cancellationToken).ConfigureAwait(false));

    /// <summary>Returns whether there is a document.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async ValueTask<bool> AnyAsync(CancellationToken cancellationToken = default)
    {
        var unsorted = new ReplicaSequence<T>(_collection, _parts.WithoutOrder(), _window);
        return await unsorted.FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false) is not null;
    }

    /// <summary>Returns the first document; null if there is none.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    public ValueTask<Document<T>?> FirstOrDefaultAsync(CancellationToken cancellationToken = default) =>
        Take(1).SingleOrDefaultAsync(cancellationToken);

    /// <summary>Returns the first document.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidOperationException">There is no document.</exception>
    public ValueTask<Document<T>> FirstAsync(CancellationToken cancellationToken = default) => Take(1).SingleAsync(cancellationToken);

    /// <summary>Returns the only document; null if there is none.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidOperationException">There are several documents.</exception>
    public async ValueTask<Document<T>?> SingleOrDefaultAsync(CancellationToken cancellationToken = default)
    {
        Document<T>? only = null;
        await foreach (var document in Take(2).WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            if (only is not null)
            {
                throw new InvalidOperationException(
                    $"Several documents in '{_collection.Name}' match the query, among them '{only.Id}' and '{document.Id}'.");
            }

            only = document;
        }

        return only;
    }

    /// <summary>Returns the only document.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidOperationException">There is no document, or there are several.</exception>
    public async ValueTask<Document<T>> SingleAsync(CancellationToken cancellationToken = default) =>
        await SingleOrDefaultAsync(cancellationToken).ConfigureAwait(false)
        ?? throw new InvalidOperationException($"No document in '{_collection.Name}' matches the query.");

    /// <summary>Enumerates the documents. Each document that does not change meanwhile is returned exactly once.</summary>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public IAsyncEnumerator<Document<T>> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        _collection.List(_parts, _window, cancellationToken).GetAsyncEnumerator(cancellationToken);

    JsonTypeInfo IJsonSequence.CreateContract(JsonSerializerOptions options) =>
        JsonMetadataServices.CreateIAsyncEnumerableInfo<ReplicaSequence<T>, Document<T>>(options, new());
}
