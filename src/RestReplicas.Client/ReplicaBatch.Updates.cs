using System.Linq.Expressions;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Updates;

namespace RestReplicas.Client;

// Adds typed updates.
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

    internal ReplicaBatch AddUpdate<T>(ReplicaCollection<T> collection, SingleUpdate update)
        where T : notnull => AddPatch(collection.Name, () => new UpdateAttempt<T>(collection, update, mayBeRepeated: true));
}
