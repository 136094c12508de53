using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using RestReplicas.Client.Indexes;
using RestReplicas.Client.Json;
using RestReplicas.Client.Sending;

namespace RestReplicas.Client;

// Defines indexes and the schema.
public sealed partial class ReplicaCollection<T>
{
    /// <summary>The pause before the next request for a unique index. A node that is shutting down answers without waiting.</summary>
    private static readonly TimeSpan CheckPause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Defines an index, which speeds up filters on its field and sorting by it. A program can call this at each start. A plain index is
    /// filled in the background. For a unique one, the call returns when all stored documents are checked, however long that takes.
    /// </summary>
    /// <param name="name">The index's name, unique in this collection.</param>
    /// <param name="path">The property: <c>p =&gt; p.Sku</c>, a list of values, or <c>o =&gt; o.Lines.Select(l =&gt; l.Sku)</c>.</param>
    /// <param name="unique">Whether no two documents may have the same value. Null is no value.</param>
    /// <param name="ignoreCase">Whether a unique index takes strings for equal that differ only in case.</param>
    /// <param name="where">The documents that a unique index concerns: <c>s =&gt; s.Status != Status.Cancelled</c>. Null for all.</param>
    /// <param name="cancellationToken">Cancels the call, but not the check of the stored documents.</param>
    /// <exception cref="ReplicaStoreException">With the problem <c>not-unique</c>: stored documents break the index.</exception>
    /// <exception cref="NotSupportedException">The expression is unsupported, or computed in a new unique index.</exception>
    public Task PutIndexAsync(
        string name,
        Expression<Func<T, object?>> path,
        bool unique = false,
        bool ignoreCase = false,
        Expression<Func<T, bool>>? where = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(path);
        return PutIndexAsync(name, [path], unique, ignoreCase, where, cancellationToken);
    }

    /// <summary>Defines an index on several properties. A unique one refuses the same combination of values.</summary>
    /// <param name="name">The index's name, unique in this collection.</param>
    /// <param name="paths">Up to four properties, of which one can be a list: <c>[s =&gt; s.Room, s =&gt; s.Nights]</c>.</param>
    /// <param name="unique">Whether no two documents may have the same values. A document with a null among them has none.</param>
    /// <param name="ignoreCase">Whether a unique index takes strings for equal that differ only in case.</param>
    /// <param name="where">The documents that a unique index concerns: <c>s =&gt; s.Status != Status.Cancelled</c>. Null for all.</param>
    /// <param name="cancellationToken">Cancels the call, but not the check of the stored documents.</param>
    /// <exception cref="ReplicaStoreException">With the problem <c>not-unique</c>: stored documents break the index.</exception>
    /// <exception cref="NotSupportedException">The expression is unsupported, or computed in a new unique index.</exception>
    public Task PutIndexAsync(
        string name,
        IEnumerable<Expression<Func<T, object?>>> paths,
        bool unique = false,
        bool ignoreCase = false,
        Expression<Func<T, bool>>? where = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(paths);
        if (!unique && (ignoreCase || where is not null))
        {
            throw new ArgumentException("Only a unique index takes ignoreCase and where.", nameof(unique));
        }

        return PutIndex(name, IndexBody.Of(Format.Document, paths, unique, ignoreCase, where), cancellationToken);
    }

    /// <summary>Defines an index, which speeds up filters on its path and sorting by it. It is filled in the background.</summary>
    /// <param name="name">The index's name, unique in this collection.</param>
    /// <param name="path">The indexed field: <c>"pages"</c>, <c>"customer.country"</c>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task PutIndexAsync(string name, string path, CancellationToken cancellationToken = default) =>
        PutIndex(name, new IndexBody(JsonSerializer.Serialize(new(path), WireFormat.Default.IndexDefinition)), cancellationToken);

    /// <summary>
    /// Makes the cluster refuse documents that do not fit the type, from any program. The schema is that of
    /// <see cref="System.Text.Json.Schema.JsonSchemaExporter"/>, and replaces an earlier one. Stored documents are not checked.
    /// </summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NotSupportedException">The documents are raw JSON, or a converter writes them.</exception>
    public Task PutSchemaAsync(CancellationToken cancellationToken = default) =>
        Format.Document is { HasOwnConverter: false, Contract: { } type }
            ? PutSchemaAsync(TypeSchema.Of(type), cancellationToken)
            : throw new NotSupportedException($"{typeof(T).Name} does not describe the fields of the documents. Pass a schema as JSON.");

    /// <summary>
    /// Makes the cluster refuse documents that do not fit a JSON Schema, which replaces an earlier one. Stored documents are not checked.
    /// </summary>
    /// <param name="schema">A JSON Schema of draft 2020-12, or of draft 7.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task PutSchemaAsync([StringSyntax(StringSyntaxAttribute.Json)] string schema, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(schema);
        return PutRule($"{_path}/_schema", schema, cancellationToken);
    }

    private async Task PutIndex(string name, IndexBody definition, CancellationToken cancelled)
    {
        var path = $"{_path}/_indexes/{Names.Check(name)}";
        if (definition.Computed is { } computed && !await IsEnforced(path, cancelled).ConfigureAwait(false))
        {
            throw new NotSupportedException(
                $"The unique index '{name}' was not created. '{computed}' is computed, so an update in the cluster would leave its stored "
                + "value as it is, and admit duplicates. Index the property that it is computed from, perhaps with ignoreCase. Or keep "
                + "the value in a property with a setter, and set that in each write.");
        }

        await PutRule(path, definition.Json, cancelled).ConfigureAwait(false);
    }

    /// <summary>Whether a unique index exists. A program may put it again at each start.</summary>
    private async Task<bool> IsEnforced(string path, CancellationToken cancelled)
    {
        var request = new Request(HttpMethod.Get, path) { Consistency = ReadConsistency.Linearizable, MayFindNothing = true };
        var answer = await _store.Send(request, cancelled).ConfigureAwait(false);
        if (!answer.IsSuccess)
        {
            return false;
        }

        var index = JsonText.Parse(answer.Body.Span);
        return index.GetProperty("unique").GetBoolean() && !index.GetProperty("state").ValueEquals("failed");
    }

    /// <summary>Repeats the request while the cluster answers 202, which means that it still checks the stored documents.</summary>
    private async Task PutRule(string path, string definition, CancellationToken cancelled)
    {
        var request = new Request(HttpMethod.Put, path) { IdempotencyKey = Names.Create(), Body = Encoding.UTF8.GetBytes(definition) };
        var answer = await _store.Send(request, cancelled).ConfigureAwait(false);
        while (answer.Status == HttpStatusCode.Accepted)
        {
            await Task.Delay(CheckPause, cancelled).ConfigureAwait(false);
            answer = await _store.Send(request, cancelled).ConfigureAwait(false);
        }

        LogHint(request, answer.Body.IsEmpty ? null : answer.Read(WireFormat.Default.ConstraintResponse).Hint);
    }
}
