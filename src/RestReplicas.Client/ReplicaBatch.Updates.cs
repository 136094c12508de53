using System.Linq.Expressions;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Patches;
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
    /// <exception cref="NotSupportedException">A change would have to start from an initial value, such as a counter's 100.</exception>
    public ReplicaBatch Upsert<T>(ReplicaCollection<T> collection, Expression<Func<T, bool>> key, Action<UpdateBuilder<T>> update)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(collection);
        ArgumentNullException.ThrowIfNull(key);
        var single = collection.UpdateOfFirst(new QueryParts(collection.Format.Document).Where(key), update, upsert: true);
        if (single.Upsert!.Seeds is [var seed, ..])
        {
            throw new NotSupportedException(
                $"In a batch, an upsert by a unique value cannot start from the initial value {seed.Operand} of '{seed.Path}'. "
                + "Use Modify with an id, or ModifyFirstAsync outside the batch.");
        }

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
        var steps = PatchBuilder<T>.Build(patch, collection.Format);
        return AddPatch(collection.Name, () => new PatchAttempt(id, steps, ifVersion));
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
        var query = new QueryParts(collection.Format.Document).Where(condition);
        new ComputedConditions(query.Predicate).RefuseForPatch();

        // For an empty query, use a test that never holds. A constant false would replace the whole filter, including the id.
        var filter = query.IsEmpty ? new FieldTest(".version", FilterOperator.In, "[]") : query.Filter;
        var single = collection.UpdateOfId(id, update, upsert: false, ifVersion: null);
        return AddUpdate(collection, single with { Precondition = filter });
    }

    private ReplicaBatch AddUpdate<T>(ReplicaCollection<T> collection, SingleUpdate update)
        where T : notnull => AddPatch(collection.Name, () => new UpdateAttempt<T>(collection, update, mayBeRepeated: true));
}
