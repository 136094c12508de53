using System.Linq.Expressions;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Patches;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client;

/// <summary>Adds patches and conditions that the compiler checks to a <see cref="ReplicaBatch"/>.</summary>
public static class ReplicaBatchExtensions
{
    /// <summary>Changes properties of a document.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="patch">The changes: <c>patch =&gt; patch.Increment(p =&gt; p.Sold, 1)</c>.</param>
    /// <param name="ifVersion">The version to change; null for any.</param>
    public static ReplicaBatch Patch<T>(
        this ReplicaBatch batch, ReplicaCollection<T> collection, string id, Action<PatchBuilder<T>> patch, string? ifVersion = null)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(batch);
        ArgumentNullException.ThrowIfNull(collection);
        var steps = PatchBuilder<T>.Build(patch, collection.Format);
        return batch.AddPatch(collection.Name, () => new PatchAttempt(id, steps, ifVersion));
    }

    /// <summary>
    /// Changes properties of a document that meets a condition. If it does not, the whole batch fails with
    /// <see cref="HttpStatusCode.PreconditionFailed"/>.
    /// </summary>
    /// <param name="batch">The batch.</param>
    /// <param name="collection">The document's collection.</param>
    /// <param name="id">The document's id.</param>
    /// <param name="condition">As in a query: <c>p =&gt; p.Stock &gt;= count</c>.</param>
    /// <param name="update">The changes: <c>u =&gt; u.Increment(p =&gt; p.Stock, -count)</c>.</param>
    public static ReplicaBatch ModifyIf<T>(
        this ReplicaBatch batch,
        ReplicaCollection<T> collection,
        string id,
        Expression<Func<T, bool>> condition,
        Action<UpdateBuilder<T>> update)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(batch);
        ArgumentNullException.ThrowIfNull(collection);
        ArgumentNullException.ThrowIfNull(condition);
        var query = new QueryParts(collection.Format.Document).Where(condition);
        new ComputedConditions(query.Predicate).RefuseForPatch();

        // For an empty query, use a test that never holds. A constant false would replace the whole filter, including the id.
        var filter = query.IsEmpty ? new FieldTest(".version", FilterOperator.In, "[]") : query.Filter;
        var single = collection.UpdateOfId(id, update, upsert: false, ifVersion: null);
        return batch.AddUpdate(collection, single with { Precondition = filter });
    }
}
