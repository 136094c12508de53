namespace RestReplicas.Client;

// Applies typed updates to the matching documents.
public sealed partial class ReplicaQuery<T>
{
    /// <summary>
    /// Updates each matching document. This is not atomic: the cluster works in steps, so a call that fails may have changed some.
    /// </summary>
    /// <param name="update">The changes: <c>u =&gt; u.AddToSet(p =&gt; p.Tags, "sale")</c>.</param>
    /// <param name="all">As for <see cref="DeleteAsync"/>, but a query may select by a new field that the update sets.</param>
    /// <param name="idempotencyKey">With the same key, each document is updated only once. Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="IncompletePatchException">Matching documents were left unchanged. The others stay changed.</exception>
    public Task<PatchResult> ModifyAsync(
        Action<UpdateBuilder<T>> update, bool all = false, string? idempotencyKey = null, CancellationToken cancellationToken = default) =>
        _collection.ModifyAll(_parts, UpdateBuilder<T>.Build(update, _collection.Format), all, idempotencyKey, cancellationToken);

    /// <summary>
    /// Updates the first match atomically, and returns the whole changed document; null if nothing matches. The document still matches
    /// when it is changed, so no two workers take the same job from a queue.
    /// </summary>
    /// <param name="update">The changes: <c>u =&gt; u.Set(j =&gt; j.State, State.Running)</c>.</param>
    /// <param name="upsert">
    /// Whether a missing document is created, from its type's initial values, the query's equalities and the changes. The query must have
    /// a value for each property of a unique index.
    /// </param>
    /// <param name="idempotencyKey">With the same key, the call returns the same document again. Null to generate one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="UnreadableDocumentException">The update was applied, but the document does not fit its type.</exception>
    public Task<Document<T>?> ModifyFirstAsync(
        Action<UpdateBuilder<T>> update,
        bool upsert = false,
        string? idempotencyKey = null,
        CancellationToken cancellationToken = default) =>
        _collection.ModifyFirst(_parts, _collection.UpdateOfFirst(_parts, update, upsert), idempotencyKey, cancellationToken);
}
