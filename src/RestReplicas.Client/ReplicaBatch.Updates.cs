using System.Linq.Expressions;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Updates;

namespace RestReplicas.Client;

// Adds typed updates and patches.
public sealed partial class ReplicaBatch
{
    /// <summary>Changes properties of a document.</summary>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="update">The changes: <c>u =&gt; u.Increment(p =&gt; p.Sold, 1)</c>.</param>
    /// <param name="upsert">Whether a missing document is created. Otherwise it fails the whole batch.</param>
    /// <param name="ifVersion">The version to change; null for any.</param>
    public ReplicaBatch Modify<T>(
        ReplicaCollection<T> collection, string id, Action<UpdateBuilder<T>> update, bool upsert = false, string? ifVersion = null)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(collection);
        return AddUpdate(collection, collection.UpdateOfId(id, update, upsert, ifVersion));
    }

    /// <summary>Changes properties of the document that has a unique value, or creates it.</summary>
    /// <param name="collection">The document's collection.</param>
    /// <param name="key">A value for each property of a unique index: <c>t =&gt; t.Name == name</c>.</param>
    /// <param name="update">The changes: <c>u =&gt; u.Increment(t =&gt; t.Uses, 1)</c>.</param>
    public ReplicaBatch Upsert<T>(ReplicaCollection<T> collection, Expression<Func<T, bool>> key, Action<UpdateBuilder<T>> update)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(collection);
        ArgumentNullException.ThrowIfNull(key);
        var query = new QueryParts(collection.Format.Document with { ExcludesOtherForms = true });
        var single = collection.UpdateOfFirst(query.Where(key), update, upsert: true);
        return AddUpdate(collection, single);
    }

    /// <summary>Changes properties of a document.</summary>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="patch">The changes: <c>patch =&gt; patch.Increment(p =&gt; p.Sold, 1)</c>.</param>
    /// <param name="ifVersion">The version to change; null for any.</param>
    public ReplicaBatch Patch<T>(ReplicaCollection<T> collection, string id, Action<PatchBuilder<T>> patch, string? ifVersion = null)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(collection);
        var typed = PatchBuilder<T>.Build(patch, collection.Format);
        Write("patch", collection.Name, id, Encoding.UTF8.GetBytes(typed.Json), ifVersion);
        _explainers[_count - 1] = typed.Explain;
        return this;
    }

    /// <summary>
    /// Changes properties of a document that meets a condition. If it does not, the whole batch fails with
    /// <see cref="HttpStatusCode.PreconditionFailed"/>.
    /// </summary>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="condition">As in a query: <c>p =&gt; p.Stock &gt;= count</c>.</param>
    /// <param name="update">The changes: <c>u =&gt; u.Increment(p =&gt; p.Stock, -count)</c>.</param>
    public ReplicaBatch ModifyIf<T>(
        ReplicaCollection<T> collection, string id, Expression<Func<T, bool>> condition, Action<UpdateBuilder<T>> update)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(collection);
        ArgumentNullException.ThrowIfNull(condition);
        var query = new QueryParts(collection.Format.Document with { ExcludesOtherForms = true }).Where(condition);

        // For an empty query, use a test that never holds. A constant false would replace the whole filter, including the id.
        var filter = query.IsEmpty ? new FieldTest(".version", FilterOperator.In, "[]") : query.SentFilter;
        var single = collection.UpdateOfId(id, update, upsert: false, ifVersion: null);
        return AddUpdate(collection, single with { Precondition = filter });
    }

    private ReplicaBatch AddUpdate<T>(ReplicaCollection<T> collection, SingleUpdate update)
        where T : notnull
    {
        ThrowIfTakenBack();
        BeginOperation();
        using var json = new Utf8JsonWriter(_operations);
        json.WriteStartObject();
        json.WriteString("op", "patch");
        json.WriteString("collection", collection.Name);
        update.WriteOperation(json);
        json.WriteEndObject();
        _explainers[_count - 1] = refusal => update.Explain(refusal, collection.Name);
        return this;
    }
}
